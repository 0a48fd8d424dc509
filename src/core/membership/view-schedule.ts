import { addMs, type Instant, instant } from '../../base/instant.ts';
import { never } from './never.ts';

/** Time between two views without a change: for an agent in another process, and for one in this process (a witness). */
const periodMs = { usual: 1000, embedded: 30_000 } as const;
/** A view of many peers takes milliseconds in both processes. So it is repeated less often, … */
const periodPerPeerMs = 5;
/** … and above this number of peers the changes within a short time are reported together. */
const promptPeersMax = 32;
const gapPerPeerMs = 0.1;

/** Time between two views without a change, for an agent in another process. */
export function viewPeriodMs(peers: number): number {
  return Math.max(periodMs.usual, peers * periodPerPeerMs);
}

/** When the heart reports its view to the agent: after each change, and regularly with new figures. */
export class ViewSchedule {
  readonly #isEmbedded: boolean;
  #routineAt: Instant = never;
  #earliestAt: Instant = instant(Number.NEGATIVE_INFINITY);
  #isStale = false;
  #fixedPeriodMs: number | undefined;

  constructor(isEmbedded: boolean) {
    this.#isEmbedded = isEmbedded;
  }

  /** When the next view without a change is due. It may wait for the next round of heartbeats. */
  get routineAt(): Instant {
    return this.#routineAt;
  }

  /** When the heart has to wake up for that view. A witness has many hearts, and each waits for its next round. */
  get wakeAt(): Instant {
    return this.#isEmbedded ? never : this.#routineAt;
  }

  /** When a change that is held back has to be reported. */
  get due(): Instant {
    return this.#isStale ? this.#earliestAt : never;
  }

  /** The time between two views where they are not sent early for new figures, because that would cost too much. */
  get fixedPeriodMs(): number | undefined {
    return this.#fixedPeriodMs;
  }

  changed(): void {
    this.#isStale = true;
  }

  /** The regular view is due immediately, and the next ping goes with it. */
  restart(now: Instant): void {
    this.#routineAt = now;
  }

  isDue(now: Instant): boolean {
    return now >= this.due || now >= this.#routineAt;
  }

  sent(peers: number, now: Instant): void {
    this.#isStale = false;
    const nextMs = this.#isEmbedded ? periodMs.embedded : viewPeriodMs(peers);
    this.#routineAt = addMs(now, nextMs);
    this.#fixedPeriodMs = this.#isEmbedded || peers > promptPeersMax ? nextMs : undefined;
    this.#earliestAt = peers > promptPeersMax ? addMs(now, peers * gapPerPeerMs) : now;
  }
}
