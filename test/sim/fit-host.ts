import type { Prng } from '../../src/base/prng.ts';
import type { FitCheck, NodeInput } from '../../src/core/node/node-io.ts';
import { between } from './random-streams.ts';
import type { World } from './world.ts';

/** Measures the copies of one host. */
export class FitHost {
  readonly #host: number;
  readonly #world: World;
  readonly #prng: Prng;
  readonly #deliver: (input: NodeInput) => void;

  /** Why the copies on this host are bad at present; undefined: they are fit. */
  trouble: string | undefined;
  /** During the faults of a run, copies become unfit and fit by themselves. */
  #isSettled = false;

  constructor(host: number, world: World, prng: Prng, deliver: (input: NodeInput) => void) {
    this.#host = host;
    this.#world = world;
    this.#prng = prng;
    this.#deliver = deliver;
  }

  settle(): void {
    this.#isSettled = true;
    this.trouble = undefined;
  }

  check({ instance, assignment }: FitCheck): void {
    if (!this.#isSettled && this.#prng.chance(0.1)) {
      this.trouble = this.trouble === undefined ? 'it has trouble' : undefined;
    }
    this.#world.onHost(this.#host, between(this.#prng, 1, 50), () => {
      const check = { exitCode: this.trouble === undefined ? 0 : 1, line: this.trouble ?? '' };
      const copy = { instance, assignment };
      this.#deliver({ kind: 'fit-checked', copy, sample: { check } });
    });
  }
}
