import { parseArgs } from 'node:util';
import { inWorkers } from '../in-workers.ts';
import { exitCodes } from '../report.ts';
import { clockChanges } from './clock-changes.ts';
import type { LocalCounts } from './local-ledger.ts';
import { runLocalTasks } from './run-local-tasks.ts';
import { runTasks, type TaskRunResult } from './run-tasks.ts';

const usage = `npm run sim -- tasks [--seeds N | --dues N | --minutes M] [--seed FIRST] [--jobs J] [--json] [--trace]
npm run sim -- tasks --without-quorum [--seeds N] [--seed FIRST] [--trace]

Runs clusters with 150 tasks in virtual time, each under one seed, while the clocks of a time zone are changed. It compares
every due time with a calendar of its own.
  --without-quorum  instead: small clusters that often have no quorum, with tasks that run all the same, and positions
  --dues     continue until this number of due times is simulated
  --minutes  continue for this time
  --json     the figures as one line of JSON
  --trace    print the events of each seed
Exit codes: 0 nothing found, 2 wrong use, 3 liveness, 4 safety, 5 crash.`;

interface Options {
  readonly first: number;
  readonly seeds: number;
  /** In place of a number of seeds. */
  readonly dues: number | undefined;
  readonly minutes: number | undefined;
  readonly jobs: number;
  readonly json: boolean;
  readonly trace: boolean;
  readonly withoutQuorum: boolean;
}

export interface TaskSummary {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly failures: number;
  readonly handled: number;
  readonly leftOut: number;
  readonly replaced: number;
  readonly begun: number;
  readonly leaders: number;
  /** Of the time zones that were covered. */
  readonly clockChanges: number;
  readonly virtualHours: number;
  readonly seconds: number;
}

/** `npm run sim -- tasks`: many seeds, one line for each that fails. Returns the exit code. */
export async function simulateTasks(args: readonly string[]): Promise<number> {
  const options = readOptions(args);
  if (typeof options === 'string') {
    console.error(`${options}\n\n${usage}`);
    return exitCodes.usage;
  }
  if (options.withoutQuorum) return simulateLocal(options);
  const began = performance.now();
  const results = await runSeeds(options, (result) => {
    if (result.failure !== undefined) console.error(failureText(result));
  });
  const summary = summarize(results, options.first, (performance.now() - began) / 1000);
  console.log(options.json ? JSON.stringify(summary) : summaryText(summary));
  return exitCodeOf(results);
}

function simulateLocal({ first, seeds, trace }: Options): number {
  const results = Array.from({ length: seeds }, (_, i) => {
    const result = runLocalTasks(first + i, trace ? (line) => console.log(line) : undefined);
    if (result.failure !== undefined) console.error(failureText(result, ' --without-quorum'));
    return result;
  });
  const sum = (key: 'checked' | keyof LocalCounts): number =>
    results.reduce((total, result) => total + result[key], 0);
  console.log(
    [
      `${seeds} seeds, ${results.filter(({ failure }) => failure).length} with a failure`,
      `${sum('checked')} due times with a working host; ${sum('local')} runs without a quorum, ${sum('recorded')} recorded`,
      `${sum('saved')} positions saved, ${sum('refused')} late saves refused`,
    ].join('\n'),
  );
  return exitCodeOf(results);
}

function exitCodeOf(results: readonly Pick<TaskRunResult, 'failure'>[]): number {
  const kinds = results.flatMap(({ failure }) => failure?.kind ?? []);
  const worst = (['safety', 'crash', 'liveness'] as const).find((kind) => kinds.includes(kind));
  return worst === undefined ? exitCodes.ok : exitCodes[worst];
}

async function runSeeds(
  { first, seeds, dues, minutes = Number.POSITIVE_INFINITY, jobs, trace }: Options,
  done: (result: TaskRunResult) => void,
): Promise<readonly TaskRunResult[]> {
  const results: TaskRunResult[] = [];
  const endsAt = performance.now() + minutes * 60_000;
  let handled = 0;
  let seed = first - 1;
  const next = (): number | undefined => {
    const isOver = dues === undefined ? seed + 1 >= first + seeds : handled >= dues;
    if (isOver || performance.now() >= endsAt) return undefined;
    seed += 1;
    return seed;
  };
  const take = (result: TaskRunResult): void => {
    results.push(result);
    handled += result.handled;
    done(result);
  };
  if (jobs > 1 && !trace) {
    await inWorkers(new URL('./task-seeds.ts', import.meta.url), undefined, jobs, next, take);
  } else {
    const log = trace ? (line: string): void => console.log(line) : undefined;
    for (let at = next(); at !== undefined; at = next()) take(runTasks(at, log));
  }
  return results;
}

function failureText(
  { seed, failure }: Pick<TaskRunResult, 'seed' | 'failure'>,
  flags = '',
): string {
  const { kind, rule, text, atMs } = failure ?? {};
  const what = text?.split('\n')[0];
  return `FAIL ${kind}/${rule} at ${(atMs ?? 0) / 1000} s: ${what} | replay: npm run sim -- tasks${flags} --seed ${seed} --trace`;
}

function summarize(
  results: readonly TaskRunResult[],
  firstSeed: number,
  seconds: number,
): TaskSummary {
  const sum = (figure: (result: TaskRunResult) => number): number =>
    results.reduce((total, result) => total + figure(result), 0);
  return {
    firstSeed,
    seeds: results.length,
    failures: results.filter(({ failure }) => failure !== undefined).length,
    handled: sum(({ handled }) => handled),
    leftOut: sum(({ leftOut }) => leftOut),
    replaced: sum(({ replaced }) => replaced),
    begun: sum(({ begun }) => begun),
    leaders: sum(({ leaders }) => leaders),
    clockChanges: Math.min(results.length, clockChanges.length),
    virtualHours: sum(({ virtualMs }) => virtualMs) / 3_600_000,
    seconds,
  };
}

function summaryText(summary: TaskSummary): string {
  const { seeds, failures, handled, leftOut, begun, leaders } = summary;
  return [
    `${seeds} seeds, ${failures} with a failure`,
    `${handled} due times, ${leftOut} of them left out as configured; ${begun} commands began`,
    `${leaders} leaders, ${summary.clockChanges} of ${clockChanges.length} clock changes in five time zones`,
    `${summary.virtualHours.toFixed(1)} h simulated in ${summary.seconds.toFixed(0)} s`,
  ].join('\n');
}

function readOptions(args: readonly string[]): Options | string {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        seeds: { type: 'string' },
        dues: { type: 'string' },
        minutes: { type: 'string' },
        seed: { type: 'string' },
        jobs: { type: 'string' },
        json: { type: 'boolean', default: false },
        trace: { type: 'boolean', default: false },
        'without-quorum': { type: 'boolean', default: false },
      },
    });
    const number = (text: string | undefined, name: string): number | undefined => {
      const value = text === undefined ? undefined : Number(text);
      if (value === undefined || value > 0) return value;
      throw new RangeError(`--${name} must be a number above 0`);
    };
    const usual = values.seed === undefined ? 85 : 1;
    return {
      first: number(values.seed, 'seed') ?? 1,
      seeds:
        number(values.seeds, 'seeds') ??
        (values.minutes === undefined || values['without-quorum']
          ? usual
          : Number.POSITIVE_INFINITY),
      dues: number(values.dues, 'dues'),
      minutes: number(values.minutes, 'minutes'),
      jobs: number(values.jobs, 'jobs') ?? 1,
      json: values.json,
      trace: values.trace,
      withoutQuorum: values['without-quorum'],
    };
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
