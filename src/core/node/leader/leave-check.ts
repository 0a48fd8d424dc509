import type { ApiResponse } from '../../../api/requests.ts';
import type { NodeId } from '../../../model/ids.ts';
import { canVote, type NodeContext } from '../context.ts';
import { errorResponse } from '../next-command.ts';
import { keepsAllVotes } from './voter-policy.ts';

/** Nodes that have left, or are about to: they no longer want a vote. */
export function goingNodes({ state }: Pick<NodeContext, 'state'>): readonly NodeId[] {
  const left = state.members().filter((member) => member.presence === 'left');
  return [...left.map((member) => member.node), ...state.leaving];
}

/**
 * A voter hands over its vote when it leaves. That needs a majority of the remaining voters, so lost ones must not be
 * half of them: the cluster would stop everything. If no node remains, there is nothing to protect.
 */
export function whyNotLeave(context: NodeContext): ApiResponse | undefined {
  const { voters } = context.raft.configurationStatus().configuration;
  const members = context.state.members().filter((member) => member.presence === 'joined');
  const isAlone = members.every((member) => member.node === context.self);
  if (!voters.includes(context.self) || isAlone) return undefined;
  const going = goingNodes(context);
  const staying = voters.filter((voter) => voter !== context.self && !going.includes(voter));
  const heard = staying.filter((voter) => canVote(context, voter));
  if (staying.length === 0 || heard.length * 2 > staying.length) return undefined;
  const silent = staying.filter((voter) => !heard.includes(voter)).join(', ');
  return errorResponse(
    'unsafe',
    `without ${context.self} only ${heard.length} of ${staying.length} voters would be left (silent or behind: ${silent}): the cluster would lose its quorum and stop everything`,
    'bring other voters back first; see "holdfast quorum status"',
  );
}

/**
 * Whether this node's program may end now without costing the others their quorum. If all nodes have left, followers
 * may end immediately; the leader stays until there is no node left that may still have to learn of it.
 */
export function mayStop(context: NodeContext): boolean {
  const { configuration, configurationIndex, commit } = context.raft.configurationStatus();
  const { voters } = configuration;
  const others = voters.filter((voter) => voter !== context.self);
  if (others.length === voters.length) return configurationIndex <= commit;
  const heard = others.filter((voter) => canVote(context, voter));
  const joined = context.state.members().filter(({ presence }) => presence === 'joined');
  // One that has left as well may have ended a moment ago.
  const carrying = heard.filter((voter) => joined.some(({ node }) => node === voter));
  if (carrying.length * 2 > voters.length) return true;
  if (joined.length > 0) {
    // The other node must have finished leaving; if it has not learned that yet, the witness sends it the commit.
    const isLast = joined.length === 1 && carrying.length === 1 && configurationIndex <= commit;
    return isLast && keepsAllVotes(configuration, context.state.members(), goingNodes(context));
  }
  return context.raft.role !== 'leader' || heard.length === 0;
}
