import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Lab } from '../test/lab/lab.ts';
import {
  catalogueSampleTest,
  databaseSampleTest,
  failovers,
  leftToSoak,
  measuring,
  readmeTest,
} from './host-tests.ts';
import { countByLastLine } from './outcomes.ts';
import { inIdleTime, type Part, type PartResult, PartRunner, summary } from './parts.ts';
import { bootPackages, modelPackages, prepare, testPackages } from './prepare.ts';
import {
  hostFiles,
  hostPart,
  QUICK_SEEDS,
  reasonAgainstHosts,
  seedsPart,
  unitPart,
} from './test-parts.ts';
import { unitFiles } from './unit-tests.ts';
import { vitestPart } from './vitest-part.ts';

/*
 * The rest of .ci/run after `npm ci` and `npm test`: what else must hold before a change is merged. The arguments are the
 * seconds until the end of each. What takes longer than a change can wait for is in soak.ts.
 */
const root: string = join(import.meta.dirname, '..');

const reports: string = join(root, '.cache/ci');
const SEEDS = 10;

/** Runs a script of package.json. */
function npm(script: string, ...flags: readonly string[]): readonly string[] {
  return ['npm', 'run', '--silent', script, '--', ...flags];
}

/**
 * Parts that only compute, each on one processor; their results do not depend on their speed. They run in the time that
 * the other tests leave. The longest come first, so that both processors are done together.
 */
const computing: readonly Part[] = [
  seedsPart('more seeds of the simulator', [
    `--seed=${QUICK_SEEDS + 1}`,
    `--seeds=${SEEDS - QUICK_SEEDS}`,
  ]),
  {
    name: 'models of the lease protocol',
    argv: ['docs/dev/model/check.sh', '-q'],
    minutesMax: 45,
    count: countByLastLine,
  },
  seedsPart('simulated nights', ['--seed=1642000', '--seeds=3', '--profile=night']),
  { name: 'npm run package', argv: npm('package'), minutesMax: 30 },
  { name: 'npm run types:source', argv: npm('types:source'), minutesMax: 30 },
  { name: 'npm run lint', argv: npm('lint'), minutesMax: 30 },
  // Pacemaker's own scheduler cases; a floor that only rises.
  { name: 'npm run conformance', argv: npm('conformance', '--json'), minutesMax: 30 },
  // The same by way of the YAML that the import makes of each.
  {
    name: 'npm run conformance (imported)',
    argv: npm('conformance', '--json', '--imported'),
    minutesMax: 30,
  },
];

const slowUnitTests: Part = unitPart(
  'slow unit tests',
  join(reports, 'unit.json'),
  unitFiles().slow,
);

const sharingHosts: Part = hostPart({
  name: 'tests on hosts',
  report: join(reports, 'lab.json'),
  files: hostFiles().filter((it) => ![failovers, measuring, leftToSoak].flat().includes(it)),
  places: 2,
});

const readmeSystems: Part = {
  name: 'systems for the machines, and the last release',
  argv: [process.execPath, join(root, 'build/readme-systems.ts')],
  minutesMax: 45,
};

/** These need a calm machine, so nothing runs beside them. */
const measuringParts: readonly Part[] = [
  hostPart({
    name: 'tests on hosts that measure',
    report: join(reports, 'lab-alone.json'),
    files: measuring,
    places: 1,
  }),
  { name: 'npm run demo', argv: npm('demo'), minutesMax: 10 },
];

/** These mostly wait, so two run side by side. They need the package and the systems that earlier parts have built. */
const onMachines: readonly Part[] = [
  vitestPart({
    name: 'README on machines',
    project: 'machines',
    report: join(reports, 'readme.json'),
    files: [readmeTest],
    // Each step needs the one before it.
    flags: ['--bail=1'],
    // The part `npm run package` has built them.
    env: { HOLDFAST_TEST_PACKAGES: join(root, 'dist') },
    minutesMax: 30,
  }),
  vitestPart({
    name: 'a sample of the catalogue of services',
    project: 'machines',
    report: join(reports, 'catalogue.json'),
    files: [catalogueSampleTest],
    // An event that fails can wait for minutes.
    flags: ['--bail=1'],
    env: { HOLDFAST_TEST_PACKAGES: join(root, 'dist') },
    minutesMax: 24,
  }),
  vitestPart({
    name: 'PostgreSQL on machines',
    project: 'machines',
    report: join(reports, 'database.json'),
    files: [databaseSampleTest],
    env: { HOLDFAST_TEST_PACKAGES: join(root, 'dist') },
    minutesMax: 24,
  }),
];

/** What `npm test` has written of its parts; where it did not come to that, one failure. */
function tested(): readonly PartResult[] {
  try {
    return JSON.parse(readFileSync(join(root, '.cache/test/parts.json'), 'utf8'));
  } catch {
    const details = 'It ended before it had a result; see above.';
    return [{ name: 'npm test', seconds: 0, passed: 0, failed: 1, details }];
  }
}

const installSeconds = Number(process.argv[2] ?? 0);
const results: PartResult[] = [
  { name: 'npm ci', seconds: installSeconds, passed: 1, failed: 0 },
  ...tested(),
];
const before = Number(process.argv[3] ?? 0);
const began = performance.now();
const missing = await prepare({ packages: [...testPackages, ...modelPackages, ...bootPackages] });
const against = await reasonAgainstHosts(missing);
const runner = new PartRunner(reports);

/** debootstrap keeps the disk busy, which tests on hosts would notice, so it runs beside the unit tests. */
async function runTests(): Promise<readonly PartResult[]> {
  if (against !== undefined) return [await runner.runQuietly(slowUnitTests)];
  const onHosts = await runner.runQuietly(sharingHosts);
  return [onHosts, ...(await runner.runBeside([slowUnitTests, readmeSystems], 2))];
}

const together = await Promise.all([runTests(), runner.runBeside(computing.map(inIdleTime), 2)]);
results.push(...together.flat());
if (against === undefined) {
  // A file that was ended leaves its hosts behind.
  await Lab.downStale();
  results.push(...(await runner.runBeside(onMachines, 2)));
  await Lab.downStale();
  results.push(...(await runner.runBeside(measuringParts, 1)));
  await Lab.downStale();
} else {
  results.push({ name: 'tests on hosts', seconds: 0, passed: 0, failed: 1, details: against });
}
console.log(summary(results, before + (performance.now() - began) / 1000));
process.exitCode = results.some(({ failed }) => failed > 0) ? 1 : 0;
