import type { Reason } from '../../../model/reason.ts';

const moves: ReadonlySet<Reason['rule']> = new Set([
  'moved-by-hand',
  'node-standby',
  'node-leaving',
  'update',
  'balance',
  'capacity',
  'colocation',
  'not-allowed',
]);

/**
 * Whether a stop with this reason is the first half of a move that no fault has caused. After a fault the clients must leave
 * the node immediately. A rule with a condition counts as a fault, because conditions usually read the result of a check.
 */
export function isPlannedMove(reason: Reason): boolean {
  if (reason.rule === 'location') return reason.condition === undefined;
  if (reason.rule !== 'better-node') return moves.has(reason.rule);
  return reason.because === undefined || isPlannedMove(reason.because);
}
