import type { NodeId } from '../../../model/ids.ts';
import type { RaftConfiguration } from '../../raft/entry.ts';
import { isHeard, type NodeContext } from '../context.ts';

/**
 * The newest voter set that this node knows. A node that lost its vote while it was away has an older one in its log
 * until there is a leader again, but its heart learns the newer one from any node that has it. For reports only.
 */
export function lastVoters({ raft, view }: NodeContext): RaftConfiguration {
  const { configuration, configurationIndex } = raft.configurationStatus();
  const newest = view?.newest;
  if (newest === undefined || newest.configuration <= configurationIndex) return configuration;
  const nodes = [...configuration.voters, ...configuration.learners];
  return { voters: newest.voters, learners: nodes.filter((node) => !newest.voters.includes(node)) };
}

/** The voters that this node hears, including itself if it votes. */
export function votersReached(context: NodeContext): {
  readonly voters: readonly NodeId[];
  readonly reached: readonly NodeId[];
  readonly isMajority: boolean;
} {
  const { voters } = lastVoters(context);
  const reached = voters.filter((voter) => isHeard(context, voter));
  return { voters, reached, isMajority: reached.length * 2 > voters.length };
}
