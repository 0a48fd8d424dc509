/* Sets of whole numbers. */

/** From the first number up to, but without, the second. */
export type Range = readonly [from: number, to: number];

/** In ascending order. No range is empty, and no two of them touch. */
export type Ranges = readonly Range[];

/** Stands for infinity, which the log cannot store. */
export const END: number = Number.MAX_SAFE_INTEGER;

export function union(...all: readonly Ranges[]): Ranges {
  const merged: [number, number][] = [];
  for (const [from, to] of all.flat().toSorted(([a], [b]) => a - b)) {
    const last = merged.at(-1);
    if (from >= to) continue;
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else merged.push([from, to]);
  }
  return merged;
}

export function common(one: Ranges, other: Ranges): Ranges {
  return union(
    one.flatMap(([a, b]) => other.map(([c, d]): Range => [Math.max(a, c), Math.min(b, d)])),
  );
}

export function without(ranges: Ranges, removed: Ranges): Ranges {
  const gaps = [...removed, [END, END] as const].map(
    ([from], at): Range => [removed[at - 1]?.[1] ?? -END, from],
  );
  return common(ranges, gaps);
}

export function below(ranges: Ranges, end: number): Ranges {
  return common(ranges, [[-END, end]]);
}

export function rangesOf(numbers: readonly number[]): Ranges {
  return union(numbers.map((it) => [it, it + 1]));
}

export function includes(ranges: Ranges, number: number): boolean {
  return ranges.some(([from, to]) => from <= number && number < to);
}

export function sizeOf(ranges: Ranges): number {
  return ranges.reduce((sum, [from, to]) => sum + to - from, 0);
}
