import { type Echo, isSilence } from '../model.ts';

/** Between two pings, in ms. A firewall that drops them may log each one. */
const pausesMs = { usual: 10_000, suspect: 3000, unknown: 30_000 };
/** Number of silent tries in a row after which the address counts as silent. */
const TRIES = 3;

/** When this node asks one run of an address, and what it has found. */
export class Pinged {
  #askedMs: number;
  #last: Echo | undefined;
  #silences = 0;

  constructor(nowMs: number) {
    this.#askedMs = nowMs;
  }

  /** Undefined: it is too early to say. */
  get echo(): Echo | undefined {
    return this.#silences > 0 && this.#silences < TRIES ? undefined : this.#last;
  }

  get askedMs(): number {
    return this.#askedMs;
  }

  /** The time between two pings, while nothing is wrong. */
  get idleMs(): number | undefined {
    if (this.echo === 'answers') return pausesMs.usual;
    return this.echo === 'unknown' ? pausesMs.unknown : undefined;
  }

  /** Returns whether a ping is due, which then counts as begun. */
  begins(nowMs: number): boolean {
    const steadyMs = this.idleMs ?? pausesMs.usual;
    if (nowMs - this.#askedMs < (this.echo === undefined ? pausesMs.suspect : steadyMs))
      return false;
    this.#askedMs = nowMs;
    return true;
  }

  heard(echo: Echo): void {
    this.#last = echo;
    this.#silences = isSilence(echo) ? this.#silences + 1 : 0;
  }
}
