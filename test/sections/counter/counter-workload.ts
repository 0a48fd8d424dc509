import type { Prng } from '../../../src/base/prng.ts';
import type { SectionCall, SectionWorkload } from '../../../src/sections/section.ts';

/** Adds and reads. A sum has every acknowledged addition, and none that nobody asked for. */
export class CounterWorkload implements SectionWorkload {
  readonly last: SectionCall = { request: 'sum', body: {} };
  readonly #prng: Prng;
  /** Sums of what was asked for, of what was acknowledged, and the greatest that was read. */
  #asked = 0;
  #acknowledged = 0;
  #read = 0;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  next(): SectionCall {
    if (this.#prng.chance(0.5)) return this.last;
    if (this.#prng.chance(0.1)) return { request: 'touch', body: {} };
    return { request: 'add', body: { amount: this.#prng.integer(1, 9) } };
  }

  asked(call: SectionCall): void {
    this.#asked += amountOf(call);
  }

  acknowledged(call: SectionCall): void {
    this.#acknowledged += amountOf(call);
  }

  expect(): (value: unknown) => string | undefined {
    const least = Math.max(this.#acknowledged, this.#read);
    return (value) => {
      const { sum } = value as { readonly sum: number };
      this.#read = Math.max(this.#read, sum);
      if (sum >= least && sum <= this.#asked) return undefined;
      return `the sum is ${sum}, not between ${least} and ${this.#asked}`;
    };
  }
}

function amountOf({ body }: SectionCall): number {
  return Number(body.amount ?? 0);
}
