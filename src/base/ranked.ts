import { sortedBy } from './order.ts';

/** An entry of a registry in `src/features`. */
export interface Ranked {
  /** Entries with lower ranks come first. Those without a rank come last, by the names of their features. */
  readonly rank?: number;
}

/** The entries of a registry in order. A module has its exports in an order that depends on the loader. */
export function inRankOrder<T extends Ranked>(registry: Readonly<Record<string, T>>): readonly T[] {
  const rankOf = ({ rank = Number.MAX_SAFE_INTEGER }: T): number => rank;
  return sortedBy(Object.entries(registry), ([name]) => name)
    .map(([, entry]) => entry)
    .sort((a, b) => rankOf(a) - rankOf(b));
}
