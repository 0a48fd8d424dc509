/* The data of a copy is a prefix of what a line of primaries has written. A lineage and a position say which prefix. */

/** The time of one primary. Its number is the index of the log entry that granted it, so numbers never repeat. */
export interface Term {
  readonly term: number;
  /** The position at which this primary began to write. */
  readonly start: number;
  /** A person has accepted a loss, so what other copies have beyond `start` may be confirmed. */
  readonly isForced?: true | undefined;
}

/** Oldest term first. */
export type Lineage = readonly Term[];

/** The end of the data of a copy, and the term of its last record. */
export interface Tip {
  readonly term: number;
  readonly position: number;
}

/** A copy that has missed more promotions than this needs `resource reinit`. */
const TERMS_KEPT = 100;

export function lastTerm(lineage: Lineage): number {
  return lineage.at(-1)?.term ?? 0;
}

/** The terms of which a copy at this position has a record. */
export function reached(lineage: Lineage, position: number): Lineage {
  return lineage.filter(({ start }) => start < position);
}

export function tipOf(lineage: Lineage, position: number): Tip {
  return { term: lastTerm(reached(lineage, position)), position };
}

export function compareTips(a: Tip, b: Tip): number {
  return a.term - b.term || a.position - b.position;
}

export function extended(lineage: Lineage, next: Term): Lineage {
  return [...reached(lineage, next.start), next].slice(-TERMS_KEPT);
}

export type Kinship =
  | { readonly kind: 'prefix' | 'unrelated' }
  /** `isPrecious`: the records beyond the fork may include confirmed commits. */
  | { readonly kind: 'diverged'; readonly fork: number; readonly isPrecious: boolean };

/** How the data of a copy relates to that of a primary. */
export function kinship(own: Lineage, position: number, primary: Lineage): Kinship {
  const terms = reached(own, position);
  const common = terms.findLast(({ term }) => primary.some((it) => it.term === term));
  if (common === undefined) return { kind: 'unrelated' };
  const after = (lineage: Lineage): Lineage => lineage.filter(({ term }) => term > common.term);
  const ends = [terms, primary].map((it) => after(it)[0]?.start ?? position);
  const fork = Math.min(...ends);
  if (fork >= position) return { kind: 'prefix' };
  return { kind: 'diverged', fork, isPrecious: after(primary).some((it) => it.isForced) };
}
