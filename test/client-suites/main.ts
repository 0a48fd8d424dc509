import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundle } from '../../build/bundle.ts';
import { endText } from '../../src/base/program-end.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { nicenessOf } from '../e2e/service-unit.ts';
import { cSuite } from './c-suite.ts';
import { DebianSources } from './debian-source.ts';
import { goSuite } from './go-suite.ts';
import { writeServerFiles } from './server-files.ts';
import type { Suite } from './suite.ts';

/*
 * `node test/client-suites/main.ts [C|Go]`, as root: the test suites of ZooKeeper's clients against the coordination service.
 * Their sources are fetched for each run, and removed after it.
 */
const COMMAND_MAX_MS = 600_000;
/** The suites use fixed ports and look up host names: they get a loopback device and nothing else, and leave no process. */
const isolated = [
  ...['unshare', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'],
  ...['sh', '-c', 'ip link set lo up && "$@"; exit $?', 'sh'],
];

const directory: string = mkdtempSync(join(tmpdir(), 'suites-'));
const env = {
  SERVERS: join(directory, 'servers'),
  NODE: process.execPath,
  PROGRAM: join(directory, 'dist/coordination.js'),
  NICENESS: String(nicenessOf('coordination')),
  TMPDIR: directory,
};
const counts = { passed: 0, failed: 0 };

function report(isRight: boolean, text: string): void {
  counts[isRight ? 'passed' : 'failed'] += 1;
  console.log(`${isRight ? 'ok  ' : 'FAIL'} ${text}`);
}

async function run(
  { name, source, build, results, differences }: Suite,
  sources: DebianSources,
): Promise<void> {
  const unpacked = await sources.fetch(source);
  for (const argv of await build(unpacked)) {
    const command = [...isolated, 'env', '-C', unpacked, ...argv];
    const end = await runProgram(command, { env, timeoutMs: COMMAND_MAX_MS });
    const found = results(end.stdout);
    const failedBefore = counts.failed;
    for (const [test, passed] of found) {
      const difference = differences[test];
      if (difference === undefined) report(passed, `${name}: ${test}`);
      else report(!passed, `${name}: ${test} is known to fail: ${difference}`);
    }
    // A failed test gives 1. Anything else has ended the program before its last test.
    const expected = found.every(([, passed]) => passed) ? 0 : 1;
    if (found.length === 0 || end.exitCode !== expected) {
      report(false, `${name}: ${argv.at(-1)}: ${endText(end)}`);
    }
    if (counts.failed > failedBefore) console.log(end.stdout, end.stderr.slice(-5000));
  }
}

try {
  await bundle(join(directory, 'dist'));
  await writeServerFiles(env.SERVERS);
  const sources = await DebianSources.open(join(directory, 'apt'));
  const asked = process.argv.slice(2);
  const suites = [cSuite, goSuite].filter(({ name }) => asked.length === 0 || asked.includes(name));
  if (suites.length === 0) report(false, `there is no suite ${asked.join(', ')}: only C and Go`);
  for (const suite of suites) await run(suite, sources);
} finally {
  rmSync(directory, { recursive: true, force: true });
}
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed === 0 ? 0 : 1;
