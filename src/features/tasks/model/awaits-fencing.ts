import type { ClusterOptions } from '../../../model/config.ts';
import { mayStillRun, needsProof } from '../../../model/fencing/takeover-needs.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { TaskRun } from '../model.ts';

/**
 * Whether a run on a lost node is over only when that node is confirmed to be off. The node may be down before that: as soon as
 * its lease has ended, if some resource needs no such proof.
 */
export function awaitsFencing(
  { task, node, incarnation }: Pick<TaskRun, 'task' | 'node' | 'incarnation'>,
  members: readonly MemberStatus[],
  options: Pick<ClusterOptions, 'takeover'>,
): boolean {
  const member = members.find((item) => item.node === node && item.incarnation === incarnation);
  return member !== undefined && needsProof(undefined, options) && mayStillRun(member, task, true);
}
