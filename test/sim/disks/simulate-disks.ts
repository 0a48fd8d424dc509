import { type FailureOptions, readFailureOptions } from '../failure-options.ts';
import { exitCodes } from '../report.ts';
import { diskBugs, huntDiskBug } from './disk-bugs.ts';
import { runDisks } from './run-disks.ts';

const usage = `npm run sim -- disks [--failures N] [--seed FIRST] [--trace] [--bugs]

Lets a node fail that shared disks can fence: one failure in each seed, by default 10000.
  --trace    print the faults and the writes
  --bugs     put deliberate bugs in, and report the seed that finds each; --failures limits each search`;

function runSeeds({ firstSeed, failures: seeds, isTraced }: FailureOptions): number {
  const failures: string[] = [];
  let takeovers = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const { failure, isTakenOver } = runDisks(seed, undefined, isTraced ? console.log : undefined);
    if (isTakenOver) takeovers += 1;
    if (failure === undefined) continue;
    failures.push(failure);
    console.log(`FAIL ${failure}\n  npm run sim -- disks --seed ${seed} --trace`);
  }
  const doubles = failures.filter((text) => text.startsWith('two owners')).length;
  console.log(`${seeds} seeds, ${failures.length} with a failure`);
  console.log(`${takeovers} takeovers, ${doubles} times two owners`);
  if (doubles > 0) return exitCodes.safety;
  return failures.length > 0 ? exitCodes.liveness : exitCodes.ok;
}

/** `npm run sim -- disks`. Returns the exit code. */
export function simulateDisks(args: readonly string[]): number {
  const options = readFailureOptions(args);
  if (options === undefined) {
    console.error(usage);
    return exitCodes.usage;
  }
  if (!options.huntsBugs) return runSeeds(options);
  const seeds = diskBugs.map((bug) => huntDiskBug(bug, options.failures));
  for (const [at, { rule, name }] of diskBugs.entries()) {
    console.log(`${rule} ${name}: ${seeds[at] === undefined ? 'NOT FOUND' : `seed ${seeds[at]}`}`);
  }
  return seeds.includes(undefined) ? exitCodes.safety : exitCodes.ok;
}
