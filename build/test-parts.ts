import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { run } from '../test/lab/command.ts';
import { checkRequirements } from '../test/lab/requirements.ts';
import { countSeeds } from './outcomes.ts';
import type { Part } from './parts.ts';
import { vitestPart } from './vitest-part.ts';

/* The kinds of parts that `npm test` and `.ci/run` have in common. */
const root: string = join(import.meta.dirname, '..');

/** `npm test` runs the simulator's seeds from 1 to this one, and `.ci/run` continues. */
export const QUICK_SEEDS = 3;
/** The longest file needs about two minutes. One that needs this long hangs. */
const FILE_MINUTES_MAX = 7;

/** @param report where vitest writes its results */
export function unitPart(name: string, report: string, files: readonly string[]): Part {
  // By default vitest leaves one processor free.
  const flags = [`--maxWorkers=${availableParallelism()}`];
  const limits = { minutesMax: 30, fileMinutesMax: FILE_MINUTES_MAX };
  return vitestPart({ name, project: 'unit', report, files, flags, ...limits });
}

export interface HostRun {
  readonly name: string;
  readonly report: string;
  readonly files: readonly string[];
  /** Files that run side by side; one of them uses up to one processor. */
  readonly places: number;
  /** Default: enough for each file that is not left to `npm run soak`. */
  readonly fileMinutesMax?: number | undefined;
}

export function hostPart({ places, fileMinutesMax = FILE_MINUTES_MAX, ...rest }: HostRun): Part {
  const flags = places === 1 ? [] : ['--fileParallelism', `--maxWorkers=${places}`];
  return vitestPart({ ...rest, project: 'lab', flags, minutesMax: 60, fileMinutesMax });
}

export function seedsPart(name: string, flags: readonly string[]): Part {
  const argv = [process.execPath, join(root, 'test/sim/main.ts'), ...flags];
  return { name, argv, minutesMax: 45, count: countSeeds };
}

/** The paths of all tests on hosts. */
export function hostFiles(): readonly string[] {
  return globSync('test/{lab,e2e,packaging}/**/*.test.ts', { cwd: root }).toSorted();
}

/** Why this machine cannot have the hosts that the tests need; undefined where it can. */
export async function reasonAgainstHosts(missing: readonly string[]): Promise<string | undefined> {
  if (missing.length > 0) return `missing: ${missing.join(' ')}`;
  if (process.getuid?.() !== 0) return 'they need root';
  try {
    await checkRequirements();
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  const kinds = ['--net', '--mount', '--pid', '--uts', '--ipc', '--fork'];
  const trial = await run(['unshare', ...kinds, 'true']);
  return trial.exitCode === 0
    ? undefined
    : `the kernel refuses namespaces (${trial.stderr.trim()})`;
}
