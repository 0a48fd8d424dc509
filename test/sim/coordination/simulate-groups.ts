import { parseArgs } from 'node:util';
import { failureWith, groupBugs } from './group-bugs.ts';
import { runGroup } from './run-group.ts';

const usage = `npm run sim -- coordination [--seeds N | --minutes M] [--seed FIRST] [--trace] [--bugs]

Runs groups of the coordination service with clients in virtual time, each under one seed.
  --minutes  continue for this time
  --trace    print the faults of each seed
  --bugs     put deliberate bugs into the servers, and report after how many seeds each is found
Exit codes: 0 nothing found (with --bugs: all were found), 1 otherwise, 2 wrong use.`;

/** Seeds that a deliberate bug may need. */
const bugSeeds = 20;

function runSeeds({ first, seeds, minutes, isTraced }: Options): boolean {
  const began = performance.now();
  const log = isTraced ? (line: string): void => console.log(line) : undefined;
  let answers = 0;
  let disconnects = 0;
  let expired = 0;
  let virtualMs = 0;
  let failed = 0;
  const isOver = (seed: number): boolean =>
    minutes === undefined ? seed >= first + seeds : performance.now() - began >= minutes * 60_000;
  let seed = first;
  for (; !isOver(seed); seed += 1) {
    const result = runGroup(seed, undefined, log);
    answers += result.answers;
    disconnects += result.disconnects;
    expired += result.expired;
    virtualMs += result.virtualMs;
    if (result.failure === undefined) continue;
    failed += 1;
    console.log(`FAIL seed ${seed}: ${result.failure}`);
    console.log(`  npm run sim -- coordination --seed ${seed} --trace`);
  }
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  console.log(
    `${seed - first} seeds, ${failed} with a failure\n${Math.round(virtualMs / 1000)} s simulated in ${seconds} s; ${answers} answers, ${disconnects} lost connections, ${expired} expired sessions`,
  );
  return failed === 0;
}

function huntBugs(first: number): boolean {
  let isAllFound = true;
  for (const bug of groupBugs) {
    let seed = first;
    let failure: string | undefined;
    for (; seed < first + bugSeeds && failure === undefined; seed += 1) {
      failure = failureWith(bug, seed);
    }
    if (failure === undefined) isAllFound = false;
    const found = failure === undefined ? 'NOT FOUND' : `after ${seed - first} seeds: ${failure}`;
    console.log(`${bug.name}: ${found}`);
  }
  return isAllFound;
}

interface Options {
  readonly first: number;
  readonly seeds: number;
  /** In place of a number of seeds. */
  readonly minutes: number | undefined;
  readonly isTraced: boolean;
  readonly bugs: boolean;
}

function readOptions(args: readonly string[]): Options | string {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        seeds: { type: 'string' },
        minutes: { type: 'string' },
        seed: { type: 'string' },
        trace: { type: 'boolean', default: false },
        bugs: { type: 'boolean', default: false },
      },
    });
    const first = Number(values.seed ?? 1);
    const seeds = Number(values.seeds ?? (values.seed === undefined ? 50 : 1));
    if (!Number.isInteger(first) || !Number.isInteger(seeds)) return 'seeds are whole numbers';
    const minutes = values.minutes === undefined ? undefined : Number(values.minutes);
    if (minutes !== undefined && !(minutes > 0)) return 'minutes must be more than 0';
    return { first, seeds, minutes, isTraced: values.trace, bugs: values.bugs };
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** `npm run sim -- coordination`: many seeds, one line for each that fails. Returns the exit code. */
export function simulateGroups(args: readonly string[]): number {
  const options = readOptions(args);
  if (typeof options === 'string') {
    console.error(`${options}\n\n${usage}`);
    return 2;
  }
  return (options.bugs ? huntBugs(options.first) : runSeeds(options)) ? 0 : 1;
}
