import { type Instant, instant } from '../../src/base/instant.ts';
import type { EventQueue } from './event-queue.ts';

/** The monotonic clock of one host: it counts suspended time, and runs a little fast or slow. */
export class HostClock {
  readonly #queue: EventQueue;
  #anchorTrue: number;
  #anchorOwn: number;
  #rate: number;
  /** Wall clock minus monotonic clock, in ms. Changes when the time is set. */
  wallOffsetMs: number;

  constructor(queue: EventQueue, own: number, rate: number, wallOffsetMs: number) {
    this.#queue = queue;
    this.#anchorTrue = queue.now;
    this.#anchorOwn = own;
    this.#rate = rate;
    this.wallOffsetMs = wallOffsetMs;
  }

  now(): Instant {
    return instant(this.#anchorOwn + (this.#queue.now - this.#anchorTrue) * this.#rate);
  }

  trueTimeOf(at: Instant): number {
    return this.#anchorTrue + (at - this.#anchorOwn) / this.#rate;
  }

  /** From now on the clock runs at this many own ms per true ms. */
  setRate(rate: number): void {
    this.#anchorOwn = this.now();
    this.#anchorTrue = this.#queue.now;
    this.#rate = rate;
  }

  get rate(): number {
    return this.#rate;
  }
}
