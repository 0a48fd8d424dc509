import type { TaskOrder } from '../model.ts';

/** More entries than an agent applies before it saves how far it has come. */
const REMEMBERED_ENTRIES = 2000;

type OpenRuns = Extract<TaskOrder, { readonly kind: 'open' }>;

/**
 * Which runs a host may forget. An agent that has just started may not know the newest entries of the log, and asks again for
 * runs that are over by them. However old such a run is, it must not begin a second time.
 */
export class EndedRuns {
  /** The indexes by run: up to where the log was known when it was first over. */
  readonly #overAt = new Map<number, number>();

  /** Those of the `known` runs that may be forgotten now. */
  forgettable(known: readonly number[], { runs, upTo }: OpenRuns): readonly number[] {
    const open = new Set(runs);
    const over = new Set(known.filter((run) => run <= upTo && !open.has(run)));
    for (const run of this.#overAt.keys()) if (!over.has(run)) this.#overAt.delete(run);
    for (const run of over) if (!this.#overAt.has(run)) this.#overAt.set(run, upTo);
    return [...over].filter((run) => upTo - (this.#overAt.get(run) ?? upTo) > REMEMBERED_ENTRIES);
  }
}
