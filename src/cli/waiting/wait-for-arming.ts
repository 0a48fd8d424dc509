import type { StatusReport } from '../../api/requests.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { listText } from '../../model/reason-text.ts';
import { UserError } from '../user-error.ts';
import { poll } from './wait-until-settled.ts';

type Client = Pick<ControlClient, 'status'>;

/**
 * Waits until the cluster is disarmed, and every member has released its resources. Throws if one could not.
 * @param index of the entry that has disarmed it, which the asked node may not have applied yet
 */
export async function untilReleased(
  client: Client,
  timeoutMs: number,
  index: number = 0,
): Promise<StatusReport> {
  const look = (status?: StatusReport): StatusReport | undefined => {
    const { phase, holding = [] } = status?.facts.disarmed ?? {};
    const isKnown = status !== undefined && status.raft.appliedIndex >= index;
    return isKnown && phase === 'on' && holding.length === 0 ? status : undefined;
  };
  const status = await poll(client, timeoutMs, look, (last) => {
    const nodes = listText(last?.facts.disarmed?.holding ?? ['a node']);
    const text = `not within ${timeoutMs / 1000} s: the resources of ${nodes} still end with the lease`;
    return new UserError('timeout', text, 'holdfast status');
  });
  const left = status.facts.disarmed?.unreleased ?? [];
  if (left.length === 0) return status;
  const lines = left.map(({ instance, node, reason }) => `${instance} on ${node}: ${reason}`);
  const text = ['the cluster is disarmed, but these were not released:', ...lines].join('\n');
  throw new UserError('unsatisfied', text, 'holdfast status');
}

/** Waits until the cluster is armed, and has taken over or stopped all that ran outside the lease. */
export function untilArmed(client: Client, timeoutMs: number): Promise<StatusReport> {
  const look = (status?: StatusReport): StatusReport | undefined => {
    if (status === undefined || status.facts.disarmed !== undefined) return undefined;
    const isStopping = (instance: string): boolean =>
      status.actions.some((action) => action.instance === instance && !action.blockedBy);
    const isOpen = viewOf(status).instances.some(
      ({ instance, outside, assignment, failed }) =>
        outside !== undefined && (failed ? isStopping(instance) : assignment !== undefined),
    );
    return isOpen || status.awaitsVerdicts ? undefined : status;
  };
  return poll(client, timeoutMs, look, (last) => {
    const { disarmed, members = [] } = last?.facts ?? {};
    const nodes = disarmed?.unarmed ?? [];
    const away = members.find((it) => nodes.includes(it.node) && it.presence !== 'joined');
    const what =
      nodes.length === 0
        ? 'not all resources are under the lease yet'
        : `${listText(nodes)} may run resources outside the lease, so the cluster starts nothing`;
    const hint =
      away && `start ${away.node}; or once it is off: holdfast fence confirm ${away.node}`;
    return new UserError(
      'timeout',
      `not within ${timeoutMs / 1000} s: ${what}`,
      hint ?? 'holdfast status',
    );
  });
}
