import type { NodeId } from '../ids.ts';

/**
 * Whether a node hears exactly half of an even number of voters; a voter counts itself. Those are too few for its lease,
 * and the others are too few to declare it lost.
 */
export function hearsHalf(
  { node, hears }: { readonly node: NodeId; readonly hears: readonly NodeId[] },
  voters: readonly NodeId[],
): boolean {
  if (voters.length === 0 || voters.length % 2 === 1) return false;
  const heard = voters.filter((voter) => voter === node || hears.includes(voter));
  return 2 * heard.length === voters.length;
}
