import type { Profile } from '../fault-plan.ts';
import type { Failure } from '../observer.ts';

/** A seed that shows a wrong screen, which has not been repaired. */
export interface KnownCase {
  readonly seed: number;
  readonly profile: Profile;
  /** A part of the text of the failure. Other wrong screens of the seed still count. */
  readonly says: string;
  /** The cause, as far as it is known. */
  readonly cause: string;
}

/** The wrong screens of one run. Only the check of the screens reports here, so a known case can hide nothing else. */
export class WrongScreens {
  /** Without a list of known cases, the first wrong screen ends the run. */
  readonly endsRun: boolean;
  readonly #cases: readonly KnownCase[];
  readonly #seen = new Set<KnownCase>();
  #first: Failure | undefined;

  constructor(seed: number, profile: Profile, cases: readonly KnownCase[] | undefined) {
    this.endsRun = cases === undefined;
    this.#cases = (cases ?? []).filter((item) => item.seed === seed && item.profile === profile);
  }

  /** The first one that is no known case. */
  get failure(): Failure | undefined {
    return this.#first;
  }

  /** Number of known cases that have appeared. */
  get known(): number {
    return this.#seen.size;
  }

  /** Returns whether this one is the `failure`. */
  note(text: string, atMs: number): boolean {
    const known = this.#cases.find(({ says }) => text.includes(says));
    if (known !== undefined) this.#seen.add(known);
    if (known !== undefined || this.#first !== undefined) return false;
    this.#first = { kind: 'safety', rule: 'truth', text, atMs };
    return true;
  }
}
