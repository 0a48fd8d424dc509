import type { NodeId } from '../model/ids.ts';
import { isLargeCluster } from '../model/quorum/cluster-size.ts';
import type { StatusReport } from './requests.ts';

type Sight = Pick<StatusReport, 'facts' | 'raft' | 'self'>;

export function isLarge({ facts }: Pick<StatusReport, 'facts'>): boolean {
  return isLargeCluster(facts.level ?? 1, facts.members.length);
}

/** Whether the asked node has no vote in a large cluster: its `peers` and `links` then name only the voters. */
export function watchesOnlyVoters(status: Sight): boolean {
  return isLarge(status) && !status.raft.voters.includes(status.self);
}

/** Whether the asked node exchanges no heartbeats with this member, so that only the log says how it is. */
export function isUnwatched(status: Sight, node: NodeId): boolean {
  return node !== status.self && watchesOnlyVoters(status) && !status.raft.voters.includes(node);
}
