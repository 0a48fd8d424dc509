import { inWorkers } from './in-workers.ts';
import { knownCases } from './known-cases.ts';
import type { SimOptions } from './options.ts';
import { realMachines } from './real-machines.ts';
import { type RunResult, runSeed } from './run-seed.ts';

/** Runs the seeds of the command line, in this thread or in several. `onResult` may say that it is enough. */
export async function runMany(
  options: SimOptions,
  trace: ((line: string) => void) | undefined,
  onResult: (result: RunResult) => boolean,
): Promise<readonly RunResult[]> {
  const results: RunResult[] = [];
  let virtualMs = 0;
  let isEnough = false;
  let seed = options.firstSeed;
  const { firstSeed, seeds, hours, minutes } = options;
  const endsAtMs = minutes === undefined ? undefined : performance.now() + minutes * 60_000;
  const isOver = (): boolean => {
    if (endsAtMs !== undefined) return performance.now() >= endsAtMs;
    return hours === undefined ? seed >= firstSeed + seeds : virtualMs >= hours * 3_600_000;
  };
  const next = (): number | undefined => {
    if (isEnough || isOver()) return undefined;
    seed += 1;
    return seed - 1;
  };
  const take = (result: RunResult): void => {
    results.push(result);
    virtualMs += result.virtualMs;
    if (onResult(result)) isEnough = true;
  };
  const { nodes, profile, protection, witness, kinds, freeze, screensEveryMs, jobs } = options;
  const { sites, features, forced, without, hasStory } = options;
  const wishes = {
    nodes,
    sites,
    features,
    forced,
    without,
    hasStory,
    checksRest: true,
    meetsUsers: true,
    profile,
    protection,
    witness,
    kinds,
    freeze,
    screensEveryMs,
    knownCases,
  };
  if (jobs > 1 && trace === undefined) {
    await inWorkers(new URL('./worker.ts', import.meta.url), wishes, jobs, next, take);
  } else {
    for (let at = next(); at !== undefined; at = next()) {
      take(runSeed({ ...wishes, seed: at, trace, machines: realMachines }));
    }
  }
  return results.sort((a, b) => a.seed - b.seed);
}
