import { CLOCKS_AGREE_MS } from '../../../model/nodes/time-sync.ts';

/**
 * The clock that a leader gives the cluster: its own, unless more nodes agree on another one. Between as many nodes it stays the
 * present one, so that one node of a pair cannot move it. All are offsets from the leader's monotonic clock.
 */
export function agreedClockMs(stateMs: number, ownMs: number, peersMs: readonly number[]): number {
  const all = [ownMs, ...peersMs];
  const agree = (one: number, other: number): boolean => Math.abs(one - other) < CLOCKS_AGREE_MS;
  const support = (clockMs: number): number => all.filter((ms) => agree(ms, clockMs)).length;
  const bestMs = all.reduce((best, ms) => (support(ms) > support(best) ? ms : best), stateMs);
  return agree(ownMs, bestMs) ? ownMs : bestMs;
}
