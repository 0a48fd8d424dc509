import { type Instant, msBetween } from '../../base/instant.ts';
import type { Hiccup } from '../../model/lease/hiccup.ts';
import type { HeartParts } from './heart-parts.ts';

/** Finds the hiccups that this node has ridden out, by its patience or in a pause. Only the history depends on it. */
export class HiccupWatch {
  /** The last moment at which the processes ran with fresh grants. */
  #last: Instant | undefined;
  /** The beginning of the last pause that was reported. */
  #reported: Instant | undefined;

  check({ guard, configure }: HeartParts, now: Instant): Hiccup | undefined {
    const { confirmedAt: at } = guard.lease;
    if (!guard.hasProcesses) this.#last = undefined;
    if (!guard.isRunning || at === undefined || at === this.#last) return undefined;
    const last = this.#last;
    this.#last = at;
    if (last === undefined || configure?.pauseMaxMs === undefined) return undefined;
    const forMs = Math.round(msBetween(last, at));
    const { wasShut } = guard.shutGate;
    if (wasShut?.pause === 'begins' && wasShut.at > last && wasShut.at !== this.#reported) {
      this.#reported = wasShut.at;
      return { forMs, pausedMs: Math.ceil(msBetween(wasShut.at, now)) };
    }
    const isSaved = configure.patienceMs !== undefined && forMs > configure.timing.detectMinMs;
    return isSaved ? { forMs, pausedMs: 0 } : undefined;
  }
}
