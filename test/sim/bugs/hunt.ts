import type { SimOptions } from '../options.ts';
import { realMachines } from '../real-machines.ts';
import { exitCodes } from '../report.ts';
import { type RunResult, runSeed } from '../run-seed.ts';
import { type Bug, installBug } from './bug.ts';
import { changeBugs } from './change-bugs.ts';
import { fenceBugs } from './fence-bugs.ts';
import { fitBugs } from './fit-bugs.ts';
import { grayBugs } from './gray-bugs.ts';
import { healthBugs } from './health-bugs.ts';
import { heartBugs } from './heart-bugs.ts';
import { lastingBugs } from './lasting-bugs.ts';
import { leaseBugs } from './lease-bugs.ts';
import { lossBugs } from './loss-bugs.ts';
import { mistakeBugs } from './mistake-bugs.ts';
import { nodeBugs } from './node-bugs.ts';
import { pairBugs } from './pair-bugs.ts';
import { repairBugs } from './repair-bugs.ts';
import { screenBugs } from './screen-bugs.ts';
import { serviceBugs } from './service-bugs.ts';
import { taskBugs } from './task-bugs.ts';
import { updateBugs } from './update-bugs.ts';
import { volumeBugs } from './volume-bugs.ts';
import { voteBugs } from './vote-bugs.ts';

export const allBugs: readonly Bug[] = [
  ...leaseBugs,
  ...heartBugs,
  ...lastingBugs,
  ...grayBugs,
  ...lossBugs,
  ...voteBugs,
  ...repairBugs,
  ...fenceBugs,
  ...nodeBugs,
  ...pairBugs,
  ...serviceBugs,
  ...taskBugs,
  ...fitBugs,
  ...healthBugs,
  ...updateBugs,
  ...screenBugs,
  ...changeBugs,
  ...mistakeBugs,
  ...volumeBugs,
];

export interface Catch {
  readonly bug: string;
  readonly rule: string;
  /** How many seeds it took; undefined: not found within the stated number. */
  readonly seeds: number | undefined;
  readonly seed: number | undefined;
  readonly seedsMax: number;
  /** The message of the checker. */
  readonly found: string | undefined;
}

/** Runs the bug under one seed after the other until a checker objects that is silent without the bug. */
export function huntBug(bug: Bug, firstSeed: number): Catch {
  const { name, rule, seedsMax } = bug;
  for (let seed = firstSeed; seed < firstSeed + seedsMax; seed += 1) {
    const { failure } = runWith(bug, seed);
    if (failure === undefined || runWith(undefined, seed, bug).failure !== undefined) continue;
    const found = `${failure.kind}/${failure.rule}: ${failure.text.split('\n')[0]}`;
    return { bug: name, rule, seeds: seed - firstSeed + 1, seed, seedsMax, found };
  }
  return { bug: name, rule, seeds: undefined, seed: undefined, seedsMax, found: undefined };
}

/** `npm run sim -- --bugs`: how many seeds each deliberate bug needs. */
export function huntBugs(options: SimOptions): number {
  const bugs = allBugs.filter((bug, i) =>
    options.bug === undefined ? !options.isSample || i % 3 === 0 : bug.name === options.bug,
  );
  if (bugs.length === 0) {
    console.error(`no bug ${options.bug}; there are: ${allBugs.map((bug) => bug.name).join(', ')}`);
    return exitCodes.usage;
  }
  const catches = bugs.map((bug) => {
    const caught = huntBug(bug, (bug.firstSeed ?? 1) + options.firstSeed - 1);
    if (!options.json) console.log(catchText(caught, bug));
    return caught;
  });
  const missed = catches.filter((item) => item.seeds === undefined);
  if (options.json) console.log(JSON.stringify({ version: 1, bugs: catches }));
  else console.log(`${catches.length - missed.length} of ${catches.length} bugs found`);
  return missed.length === 0 ? exitCodes.ok : exitCodes.safety;
}

function runWith(bug: Bug | undefined, seed: number, like = bug): RunResult {
  const installed = bug && installBug(bug);
  try {
    return runSeed({
      seed,
      nodes: like?.nodes,
      profile: like?.profile ?? 'storm',
      nightMs: 0, // Only its storms.
      // Only the check of the screens needs clocks that agree.
      hasNtp: like?.screensEveryMs === undefined ? false : undefined,
      kinds: like?.kinds,
      protection: like?.protection,
      witness: like?.witness,
      services: like?.services,
      screensEveryMs: like?.screensEveryMs,
      warmStandby: false,
      damagesLogs: false,
      drawsLasting: false,
      hasTasks: like?.hasTasks ?? false,
      features: like?.features,
      checksRest: like?.features !== undefined,
      machines: installed?.machines ?? realMachines,
      trace: undefined,
      freeze: false,
    });
  } finally {
    installed?.remove();
  }
}

function catchText({ bug, rule, seeds, seedsMax, found }: Catch, { what }: Bug): string {
  const result = seeds === undefined ? `NOT FOUND in ${seedsMax} seeds` : `${seeds} of ${seedsMax}`;
  return `${bug} (${rule}): ${result}\n    ${what}\n    ${found ?? ''}`;
}
