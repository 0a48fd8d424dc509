import type { Prng } from '../../../src/base/prng.ts';
import type { EventQueue } from '../event-queue.ts';

/** One direction of a connection: what arrives keeps its order. */
export class OneWay {
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  #lastAt = 0;

  constructor(queue: EventQueue, prng: Prng) {
    this.#queue = queue;
    this.#prng = prng;
  }

  /** Calls back when a message that is sent now arrives. */
  send(arrived: () => void): void {
    const slow = this.#prng.chance(0.01) ? this.#prng.integer(1, 30) : 0;
    const at = this.#queue.now + 0.05 + this.#prng.fraction() * 0.3 + slow;
    this.#lastAt = Math.max(this.#lastAt, at);
    this.#queue.call(this.#lastAt, arrived);
  }
}

/** A connection between two ends. Once it is cut nothing more arrives, and each end notices that on its own. */
export class Link {
  readonly there: OneWay;
  readonly back: OneWay;
  isUp = true;

  constructor(queue: EventQueue, prng: Prng) {
    this.there = new OneWay(queue, prng);
    this.back = new OneWay(queue, prng);
  }
}
