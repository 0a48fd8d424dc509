/**
 * Numbers of the parts of a task, as ranges in ascending order: `1-20,25`. The log contains them in this form, so that ten
 * thousand parts need no more room than ten.
 */
export type PartSet = string;

type Range = readonly [from: number, to: number];

export const noParts: PartSet = '';

/** The parts from 1 to `count`. */
export function allParts(count: number): PartSet {
  return textOf([[1, count]]);
}

export function partSet(numbers: readonly number[]): PartSet {
  return textOf(merged(numbers.map((number) => [number, number])));
}

export function partNumbers(set: PartSet): readonly number[] {
  return rangesOf(set).flatMap(([from, to]) =>
    Array.from({ length: to - from + 1 }, (_, i) => from + i),
  );
}

export function partCount(set: PartSet): number {
  return rangesOf(set).reduce((count, [from, to]) => count + to - from + 1, 0);
}

export function hasPart(set: PartSet, part: number): boolean {
  return rangesOf(set).some(([from, to]) => from <= part && part <= to);
}

/** The parts of any of these sets. */
export function unitedParts(...sets: readonly PartSet[]): PartSet {
  return textOf(merged(sets.flatMap(rangesOf)));
}

/** The parts of the first set that are not in the second one. */
export function withoutParts(set: PartSet, others: PartSet): PartSet {
  const cut = rangesOf(others).reduce<readonly Range[]>(
    (left, [from, to]) =>
      left.flatMap(([first, last]) =>
        existing([
          [first, Math.min(last, from - 1)],
          [Math.max(first, to + 1), last],
        ]),
      ),
    rangesOf(set),
  );
  return textOf(cut);
}

/** The parts that are in both sets. */
export function commonParts(set: PartSet, other: PartSet): PartSet {
  return withoutParts(set, withoutParts(set, other));
}

/** The first ones, at most `count`. */
export function firstParts(set: PartSet, count: number): PartSet {
  let left = count;
  return textOf(
    rangesOf(set).map(([from, to]): Range => {
      const last = Math.min(to, from + left - 1);
      left -= Math.max(0, last - from + 1);
      return [from, last];
    }),
  );
}

function rangesOf(set: PartSet): readonly Range[] {
  if (set === noParts) return [];
  return set.split(',').map((text): Range => {
    const [from = 0, to = from] = text.split('-').map(Number);
    return [from, to];
  });
}

function merged(ranges: readonly Range[]): readonly Range[] {
  const result: [number, number][] = [];
  for (const [from, to] of ranges.toSorted(([one], [other]) => one - other)) {
    const last = result.at(-1);
    if (last !== undefined && from <= last[1] + 1) last[1] = Math.max(last[1], to);
    else result.push([from, to]);
  }
  return result;
}

/** The ranges that are not empty. */
function existing(ranges: readonly Range[]): readonly Range[] {
  return ranges.filter(([from, to]) => from <= to);
}

function textOf(ranges: readonly Range[]): PartSet {
  return existing(ranges)
    .map(([from, to]) => (from === to ? String(from) : `${from}-${to}`))
    .join(',');
}
