import { globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { VERSION } from '../src/model/version.ts';
import { run } from '../test/lab/command.ts';
import { Lab } from '../test/lab/lab.ts';
import { checkRequirements } from '../test/lab/requirements.ts';
import { leftToSoak, measuring } from './host-tests.ts';
import { countSeeds } from './outcomes.ts';
import { type Part, PartRunner } from './parts.ts';
import { prepare, testPackages } from './prepare.ts';
import { vitestPart } from './vitest-part.ts';

/*
 * `npm test`: the packages of the machine, then the unit tests (style and golden files among them), some seeds of
 * the simulator, and, where this machine can have hosts, the tests on real hosts. With arguments: only the tests
 * whose file names contain one of them. The results stand in .cache/test/ as well, for machines to read.
 */
const root: string = join(import.meta.dirname, '..');
const results: string = join(root, '.cache/test');
/** A night is an hour. */
const nights = 20;
/** Each stamp of the version brings nights that have never run, and a tree gives the same result on every day. */
const firstNight: number = 1000 * Number(VERSION.split('.').at(-1));
const simulations = [
  { name: 'simulator', flags: ['--seeds=60'] },
  {
    name: 'simulated nights',
    flags: [`--seed=${firstNight}`, `--seeds=${nights}`, '--profile=night'],
  },
];
/** Files of tests on hosts that run side by side; one of them uses about one processor. */
const filesAtOnce = 2;
/** The longest file needs about two minutes. One that needs this long hangs. */
const fileMinutesMax = 7;

/** Why this machine cannot have the hosts that the tests need; undefined where it can. */
async function reasonAgainstHosts(): Promise<string | undefined> {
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

function partsOnHosts(filters: readonly string[]): readonly Part[] {
  const files = globSync('test/{lab,e2e,packaging}/**/*.test.ts', { cwd: root }).filter((file) =>
    filters.length === 0
      ? !leftToSoak.includes(file)
      : filters.some((filter) => file.includes(filter)),
  );
  const alone = files.filter((file) => measuring.includes(file));
  const others = files.filter((file) => !measuring.includes(file));
  const beside = ['--fileParallelism', `--maxWorkers=${filesAtOnce}`];
  // Files that are asked for by name may be the long ones of `npm run soak`.
  const limit = filters.length === 0 ? { fileMinutesMax } : {};
  const lab = { project: 'lab', minutesMax: 60, ...limit } as const;
  return [
    { ...lab, name: 'tests on hosts', report: reportOf('lab'), files: others, flags: beside },
    { ...lab, name: 'tests on hosts that measure', report: reportOf('lab-alone'), files: alone },
  ]
    .filter((part) => part.files.length > 0)
    .map(vitestPart);
}

function reportOf(name: string): string {
  return join(results, `${name}.json`);
}

async function main(filters: readonly string[]): Promise<number> {
  rmSync(results, { recursive: true, force: true });
  mkdirSync(results, { recursive: true });
  const missing = await prepare({ packages: testPackages });
  const runner = new PartRunner(results);
  const unit = vitestPart({
    ...{ name: 'unit tests', project: 'unit', report: reportOf('unit'), files: filters },
    // By default vitest leaves one processor free.
    flags: [`--maxWorkers=${availableParallelism()}`],
    minutesMax: 30,
    fileMinutesMax,
  });
  const parts = [await runner.run(unit)];
  for (const { name, flags } of filters.length === 0 ? simulations : []) {
    const jobs = `--jobs=${availableParallelism()}`;
    const argv = [process.execPath, join(root, 'test/sim/main.ts'), ...flags, jobs];
    parts.push(await runner.run({ name, argv, minutesMax: 30, count: countSeeds }));
  }
  const against = missing.length > 0 ? `missing: ${missing.join(' ')}` : await reasonAgainstHosts();
  if (against === undefined) {
    for (const part of partsOnHosts(filters)) parts.push(await runner.run(part));
    // A file that was ended leaves its hosts behind.
    await Lab.downStale();
  } else {
    console.log(`Left out: the tests on real hosts (${against}).`);
    // Where a change is judged, what cannot be tested has not passed.
    const missed = { name: 'tests on hosts', seconds: 0, passed: 0, failed: 1, details: against };
    if (process.env.CI !== undefined) parts.push(missed);
  }
  writeFileSync(join(results, 'parts.json'), JSON.stringify(parts));
  const failed = parts.filter((part) => part.failed > 0).map(({ name }) => name);
  console.log(failed.length === 0 ? 'Passed.' : `Failed: ${failed.join(', ')}.`);
  return failed.length === 0 ? 0 : 1;
}

process.exitCode = await main(process.argv.slice(2));
