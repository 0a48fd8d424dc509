import type { NodeId } from '../ids.ts';

/**
 * Whether the other voters have no majority without this one. A node that is removed loses its keys immediately, so it could not
 * even vote for the change that takes its vote. That also holds for a silent one: its return would commit the removal.
 */
export function isVoteNeeded(
  node: NodeId,
  voters: readonly NodeId[],
  isHeard: (node: NodeId) => boolean,
): boolean {
  if (!voters.includes(node)) return false;
  return 2 * voters.filter((voter) => voter !== node && isHeard(voter)).length <= voters.length;
}
