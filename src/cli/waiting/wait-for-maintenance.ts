import { outsideProblems } from '../../api/disarm-problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import type { InstanceView } from '../../api/view/instance-view.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { primitiveOf } from '../../model/ids.ts';
import { pendingReleases } from '../../model/lease/released.ts';
import { RELEASE_LEVEL } from '../../model/levels.ts';
import { listText } from '../../model/reason-text.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import type { ChangeResult } from '../changes/change.ts';
import { UserError } from '../user-error.ts';
import { poll } from './wait-until-settled.ts';

/** The person's work may begin only after the release, so it is waited for even without `--wait`. */
const WAIT_MS = 30_000;

/**
 * Waits until the working nodes have released or adopted what a change of maintenance asks for. Returns notes about the rest.
 * The change is made in any case, so a timeout is no error.
 * @param resource undefined: the maintenance is that of the cluster
 */
export async function maintenanceNotes(
  client: Pick<ControlClient, 'status'>,
  { dryRun, index }: Pick<ChangeResult, 'dryRun' | 'index'>,
  { isOn, resource }: { readonly isOn: boolean; readonly resource?: string },
): Promise<readonly string[]> {
  if (dryRun) return [];
  const endsAt = performance.now() + WAIT_MS;
  const look = (it?: StatusReport): StatusReport | undefined =>
    it && ((it.raft.appliedIndex >= index && !isChanging(it)) || performance.now() > endsAt)
      ? it
      : undefined;
  const status = await poll(
    client,
    2 * WAIT_MS,
    look,
    () => new UserError('timeout', 'the agent does not answer', 'holdfast status'),
  );
  if (!isOn) return outsideProblems(status).map(({ text, next }) => `${text}; ${next}`);
  if (status.facts.disarmed !== undefined) return [];
  if ((status.facts.level ?? 1) < RELEASE_LEVEL)
    return [
      'until `holdfast cluster upgrade --finish`, a node that loses its lease still pauses or stops its resources. To prevent that: holdfast maintenance on --disarm',
    ];
  const isMeant = ({ instance }: InstanceView): boolean =>
    resource === undefined ||
    chainTo(status.resources, primitiveOf(instance)).some(({ id }) => id === resource);
  const bound = viewOf(status)
    .instances.filter(
      (it) =>
        isMeant(it) && it.last === 'working' && (it.outside === undefined || it.outside.isPending),
    )
    .filter(({ node }) =>
      status.facts.members.some((it) => it.node === node && it.presence === 'joined'),
    )
    .map(
      ({ instance, node, keepsLease }) =>
        `${instance} on ${node}${keepsLease ? ` (${keepsLease})` : ''}`,
    );
  return bound.length === 0
    ? []
    : [`a node that is cut off still pauses or stops these: ${listText(bound)}`];
}

function isChanging(status: StatusReport): boolean {
  const { facts, actions, awaitsVerdicts } = status;
  const { released = [], members } = facts;
  const working = members.flatMap((it) => (it.presence === 'joined' && !it.behind ? it.node : []));
  return (
    awaitsVerdicts ||
    pendingReleases(facts).length > 0 ||
    actions.some(
      ({ action, instance, node, inFlight, reason }) =>
        working.includes(node) &&
        (reason.rule === 'probe-again' ||
          (inFlight && action !== 'probe' && released.includes(primitiveOf(instance)))),
    ) ||
    viewOf(status).instances.some(
      (it) => working.includes(it.node) && it.outside && it.assignment !== undefined && !it.failed,
    )
  );
}
