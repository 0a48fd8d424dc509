import { INFINITY_SCORE } from '../../config.ts';

/** Score of `prefer` and `avoid` where none is written. */
export const PREFER_SCORE = 100;

export function scoreOf(written: number | 'infinity'): number {
  return written === 'infinity' ? INFINITY_SCORE : written;
}

/** A score as it is written: the sign is said by the verb. */
export function writtenScore(score: number): number | 'infinity' {
  return Math.abs(score) >= INFINITY_SCORE ? 'infinity' : Math.abs(score);
}
