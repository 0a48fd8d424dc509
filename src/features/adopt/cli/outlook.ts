import { presentSurvival } from '../../../api/present-survival.ts';
import type { StatusReport } from '../../../api/requests.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { acceptOutage } from '../../../model/quorum/survival.ts';
import type { SavedState } from '../../../model/saved-state.ts';
import type { Outlook } from '../model.ts';
import type { FormerManager } from '../provision/former-manager.ts';

/** The outlook of this node. Undefined: the cluster watches no manager, or lacks a node. */
export async function outlookHere(client: ControlClient): Promise<Outlook | undefined> {
  const status = await client.status();
  const { disarmed, members } = status.facts;
  const { managers } = await import('../provision/managers.ts');
  const manager = Object.values(managers).find(({ name }) => name === disarmed?.manager);
  const isWhole = status.raft.quorate && members.every(({ presence }) => presence === 'joined');
  if (manager === undefined || !isWhole) return undefined;
  return outlookOf(status, await client.state(), manager);
}

export async function outlookOf(
  status: StatusReport,
  saved: SavedState,
  manager: Pick<FormerManager, 'stopsAfter'>,
): Promise<Outlook> {
  const { nodeLosses } = await import('../../../forecast/node-losses.ts');
  const losses = await Promise.all(
    nodeLosses(saved).map(async (loss) => {
      const former = await manager.stopsAfter(loss);
      const worse = loss.stops.filter((id) => former?.includes(id) !== true);
      return { node: loss.node, former, stops: loss.stops, worse };
    }),
  );
  const { remedies = [] } = presentSurvival(status, Number.POSITIVE_INFINITY) ?? {};
  return {
    losses,
    isOpen: losses.some(({ worse }) => worse.length > 0) && status.options.acceptOutage !== true,
    remedies: remedies.filter((remedy) => remedy !== acceptOutage),
  };
}
