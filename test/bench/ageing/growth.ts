import { type Measurement, measurement } from '../measurement.ts';
import type { Figure, Sample } from './samples.ts';

/** The figures that must be flat, with the growth that still counts as noise. */
const judged: readonly (readonly [figure: Figure, title: string, unit: string, most: number])[] = [
  ['heapKb', 'heap', 'KiB', 512],
  ['descriptors', 'descriptors', '', 2],
  ['threads', 'threads', '', 0],
  ['files', 'files', '', 5],
  ['sizeKb', 'size', 'KiB', 512],
  ['count', 'number', '', 2],
];

/**
 * How much each figure grows in the second half of a run, with one value for each host. It compares the lowest samples of
 * the last two quarters: operations under way and logs before their compaction make peaks, but a leak raises the minimum.
 */
export function growthOf(samples: readonly Sample[], minutes: number): readonly Measurement[] {
  const subjects = Map.groupBy(samples, ({ of }) => of);
  return [...subjects].flatMap(([of, own]) => {
    const hosts = [...Map.groupBy(own, ({ host }) => host).values()];
    const report = (metric: string, unit: string, values: number[], maxMost: number): Measurement =>
      measurement({ name: 'ageing', metric: `${of}: ${metric}`, unit }, values, { maxMost });
    const growths = judged
      .filter(([figure]) => valuesOf(own, figure).length > 0)
      .map(([figure, title, unit, most]) => {
        const values = hosts.map((series) => growth(series, figure, minutes));
        return report(`growth of ${title}`, unit, values, most);
      });
    if (growths.length === 0) throw new Error(`${of} could never be read`);
    if (valuesOf(own, 'pid').length === 0) return growths;
    // A new process would hide a leak.
    const restarts = hosts.map((series) => new Set(valuesOf(series, 'pid')).size - 1);
    return [...growths, report('restarts', '', restarts, 0)];
  });
}

/** Infinite if a quarter has no sample. */
function growth(series: readonly Sample[], figure: Figure, minutes: number): number {
  const lowest = (from: number, to: number): number => {
    const within = series.filter(({ minute }) => minute >= from * minutes && minute < to * minutes);
    return Math.min(...valuesOf(within, figure));
  };
  const difference = lowest(0.75, Infinity) - lowest(0.5, 0.75);
  return Number.isFinite(difference) ? difference : Infinity;
}

function valuesOf(samples: readonly Sample[], figure: Figure): readonly number[] {
  return samples.flatMap((sample) => sample[figure] ?? []);
}
