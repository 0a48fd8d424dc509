import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { Move } from './moves.ts';

/** The number of attempts that follow each other without a pause, because the other node may void a request. */
const FREE_ATTEMPTS = 3;
const FIRST_MS = 100;
/** Clients wait for the urgent moves. The others can make writes stall for a moment if a disk or a link is bad. */
const URGENT_MAX_MS = 1000;
const MAX_MS = 20_000;
const urgent: readonly string[] = [
  'disconnect',
  'thaw',
  'promote',
  'demote',
  'cut-off',
  'leave',
  'look',
  'copy',
  'grow',
];

/** Slows down each kind of move that is made again and again. */
export class Pauses {
  readonly #attempts = new Map<string, { readonly count: number; readonly at: Instant }>();

  /** Counts an attempt, or returns when one is allowed. */
  admit({ ask, step }: Move, now: Instant): Instant | undefined {
    const key = `${ask} ${step.kind}`;
    const last = this.#attempts.get(key);
    const maxMs = urgent.includes(step.kind) ? URGENT_MAX_MS : MAX_MS;
    const isRecent = last !== undefined && msBetween(last.at, now) < 3 * maxMs;
    const count = isRecent ? last.count : 0;
    const pauseMs = Math.min(maxMs, FIRST_MS * 2 ** (count - FREE_ATTEMPTS));
    if (last !== undefined && count >= FREE_ATTEMPTS && now < addMs(last.at, pauseMs))
      return addMs(last.at, pauseMs);
    this.#attempts.set(key, { count: count + 1, at: now });
    return undefined;
  }
}
