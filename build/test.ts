import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Lab } from '../test/lab/lab.ts';
import { failovers } from './host-tests.ts';
import { inIdleTime, type Part, type PartResult, PartRunner, verdict } from './parts.ts';
import { prepare, quickPackages, testPackages } from './prepare.ts';
import {
  hostFiles,
  hostPart,
  QUICK_SEEDS,
  reasonAgainstHosts,
  seedsPart,
  unitPart,
} from './test-parts.ts';
import { filesSharingProcess, unitFiles } from './unit-tests.ts';

/*
 * `npm test`: the quick unit tests, some fixed seeds of the simulator, and, where this machine can have hosts, real
 * failovers. With arguments: all test files whose paths contain one of them, also slow ones. ci.ts runs the rest.
 */
const results: string = join(import.meta.dirname, '../.cache/test');
const exitUsage = 64;

interface Choice {
  readonly unit: readonly string[];
  readonly hosts: readonly string[];
}

function chosenFiles(filters: readonly string[]): Choice {
  const { quick, slow } = unitFiles();
  if (filters.length === 0) return { unit: quick, hosts: failovers };
  const isAsked = (file: string): boolean => filters.some((filter) => file.includes(filter));
  return { unit: [...quick, ...slow].filter(isAsked), hosts: hostFiles().filter(isAsked) };
}

async function onHosts(
  runner: PartRunner,
  files: readonly string[],
  missing: readonly string[],
): Promise<readonly PartResult[]> {
  if (files.length === 0) return [];
  const name = files === failovers ? 'failovers on hosts' : 'tests on hosts';
  const against = await reasonAgainstHosts(missing);
  if (against !== undefined) {
    console.log(`Left out: ${name} (${against}).`);
    // Where a change is judged, what cannot be tested has not passed.
    const missed = { name, seconds: 0, passed: 0, failed: 1, details: against };
    return process.env.CI === undefined ? [] : [missed];
  }
  // Files that are asked for by name may measure times, or be the long ones of `npm run soak`.
  const pace = files === failovers ? { places: 2 } : { places: 1, fileMinutesMax: 30 };
  const report = join(results, 'lab.json');
  const result = await runner.runQuietly(hostPart({ name, report, files, ...pace }));
  // A file that was ended leaves its hosts behind.
  await Lab.downStale();
  return [result];
}

async function main(filters: readonly string[]): Promise<number> {
  const { unit, hosts } = chosenFiles(filters);
  if (unit.length + hosts.length === 0) {
    console.error(
      `No test file has ${filters.join(' or ')} in its path.\nusage: npm test [-- PART-OF-A-PATH…]`,
    );
    return exitUsage;
  }
  rmSync(results, { recursive: true, force: true });
  mkdirSync(results, { recursive: true });
  const runner = new PartRunner(results);
  // The seeds need no Debian package, and use the CPU time that the installation and the other parts leave.
  const seeds = inIdleTime(seedsPart('simulator', [`--seeds=${QUICK_SEEDS}`]));
  const simulated = runner.runBeside(filters.length === 0 ? [seeds] : [], 1);
  const missing = await prepare({ packages: filters.length === 0 ? quickPackages : testPackages });
  console.log(`Running ${unit.length + hosts.length} test files; their output is in .cache/test.`);
  const part = (name: string, report: string, files: readonly string[]): readonly Part[] =>
    files.length === 0 ? [] : [unitPart(name, join(results, report), files)];
  // The failovers mostly wait. Only tests that start no programs and measure no times can live on the CPU time that they leave.
  const sharing = new Set(filters.length === 0 ? filesSharingProcess() : []);
  const [pure, others] = [true, false].map((is) => unit.filter((it) => sharing.has(it) === is));
  const inTurn = async (): Promise<readonly PartResult[]> => [
    ...(await onHosts(runner, hosts, missing)),
    ...(await runner.runBeside(part('unit tests', 'unit.json', others), 1)),
  ];
  const tested = await Promise.all([
    runner.runBeside(part('pure unit tests', 'pure.json', pure).map(inIdleTime), 1),
    inTurn(),
  ]);
  const parts = [...tested.flat(), ...(await simulated)];
  writeFileSync(join(results, 'parts.json'), JSON.stringify(parts));
  console.log(verdict(parts));
  return parts.some(({ failed }) => failed > 0) ? 1 : 0;
}

process.exitCode = await main(process.argv.slice(2));
