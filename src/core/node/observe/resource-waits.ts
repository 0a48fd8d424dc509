import { floatingOf, healthChecks, placedWith } from '../../../model/health/health-checks.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { mustRunOnce } from '../../../model/lease/outlasting.ts';
import { patienceWithConnection, patienceWithServer } from '../../../model/patience/patience.ts';
import type { Waits } from '../../../model/patience/patience-text.ts';
import { chainTo, settingsOf } from '../../../model/resources/resource-settings.ts';
import { resourceContains } from '../../../model/resources/resources.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { nodePatience } from '../work/own-patience.ts';

/** The waits for a running resource; of a clone for its promoted copy. That for its node may come from another resource. */
export function resourceWaits(state: ClusterState, resource: ResourceId): Waits | undefined {
  const { config } = state;
  const top = chainTo(config?.resources ?? [], resource).at(-1);
  if (config === undefined || top === undefined) return undefined;
  const isPart = (id: ResourceId): boolean => resourceContains(config, resource, id);
  const running = state
    .facts()
    .instances.filter((it) => it.assignment !== undefined && isPart(primitiveOf(it.instance)));
  const main = running.find(({ role }) => role === 'promoted') ?? running[0];
  if (main === undefined) return undefined;
  const id = primitiveOf(main.instance);
  const check = healthChecks(config).find(({ server }) => isPart(server));
  const [address] = floatingOf([top, ...placedWith(config, top)]);
  const isTakenOver = mustRunOnce(config, id) && settingsOf(config, id).overlap !== 'allowed';
  const waits = {
    node: isTakenOver ? nodePatience(state, main.node) : undefined,
    health:
      check &&
      patienceWithServer(state, check, { isPromoted: main.role === 'promoted', isMoved: false }),
    connection: address && patienceWithConnection(state, address.resource),
  };
  return Object.values(waits).some(Boolean) ? waits : undefined;
}
