import { accessSync, constants, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../src/programs/run-program.ts';
import * as programs from '../test/e2e/programs.ts';
import { underLock } from '../test/lab/file-lock.ts';
import { Lab } from '../test/lab/lab.ts';
import { LabError } from '../test/lab/lab-error.ts';
import { projectRoot } from '../test/lab/project.ts';
import { bundle } from './bundle.ts';
import { makePackage } from './package.ts';
import { heading, type Part, type PartResult, PartRunner, resultLine, verdict } from './parts.ts';
import { prepare } from './prepare.ts';
import { readOptions, type SoakOptions, usage } from './soak/options.ts';
import { allPieces, type Piece } from './soak/pieces.ts';
import { SoakError } from './soak/soak-error.ts';
import { SoakRun } from './soak/soak-run.ts';

/* `npm run soak`: the checks that take too long for every change, in pieces. Each call continues where the last one ended. */
const lockWaitMs = 500;

/** All pieces of one call use the same programs and the same package. */
async function buildFor({ runs }: Piece): Promise<void> {
  if (runs === 'programs') await programs.setup();
  if (runs !== 'package' || process.env.HOLDFAST_TEST_PACKAGES !== undefined) return;
  const outdir = join(projectRoot, '.cache/soak-packages');
  rmSync(outdir, { recursive: true, force: true });
  await makePackage({ outdir });
  process.env.HOLDFAST_TEST_PACKAGES = outdir;
}

async function currentCommit(): Promise<string> {
  const describe = ['describe', '--always', '--dirty', '--abbrev=8', '--exclude=*'];
  return (await runProgram(['git', '-C', projectRoot, ...describe])).stdout.trim() || 'unknown';
}

async function soak({ pieces, record, minutes, lanes }: SoakOptions): Promise<SoakRun> {
  const missing = await prepare({ packages: pieces.flatMap(({ packages }) => packages) });
  if (missing.length > 0) throw new SoakError('unavailable', `missing: ${missing.join(' ')}`);
  const hasHosts = pieces.some(({ runs }) => runs !== undefined);
  // Some tests run bin/holdfast, which starts dist/. An interrupted call has left its hosts behind.
  if (hasHosts) await Promise.all([bundle(), Lab.downStale()]);
  const runner = new PartRunner(record.directory);
  const perform = async (part: Part): Promise<PartResult> => {
    console.log(`started  ${part.name}${part.note === undefined ? '' : ` (${part.note})`}`);
    // The outputs of several lanes would mix.
    const result = await runner.perform(part, (text) => lanes === 1 && process.stdout.write(text));
    if (hasHosts && result.failed > 0) await Lab.downStale();
    return result;
  };
  const run = new SoakRun({
    record,
    lanes,
    perform,
    commit: await currentCommit(),
    minutesLeft: () => minutes - process.uptime() / 60,
    prepare: buildFor,
    report: (result) => console.log(resultLine(result)),
  });
  await run.run(pieces);
  return run;
}

/** Two calls with one record would take the same pieces. */
async function alone(directory: string, work: () => Promise<SoakRun>): Promise<SoakRun> {
  try {
    mkdirSync(directory, { recursive: true });
    accessSync(directory, constants.W_OK);
  } catch (error) {
    throw new SoakError(
      'unavailable',
      `${(error as Error).message}; name another directory with --record`,
    );
  }
  const lock = join(directory, 'lock');
  return underLock(lock, work, lockWaitMs).catch((error: unknown) => {
    if (!(error instanceof LabError && error.message.startsWith(lock))) throw error;
    throw new SoakError(
      'unavailable',
      `another soak uses ${directory}; wait for it, or follow it with --list`,
    );
  });
}

async function main(): Promise<number> {
  const all = allPieces();
  const options = await readOptions(process.argv.slice(2), all);
  const { action, pieces, record } = options;
  if (action === 'help' || pieces.length === 0) {
    console.log(action === 'help' ? usage : 'No piece matches these options.');
    return 0;
  }
  if (action === 'list') {
    for (const piece of record.inTurn(pieces)) console.log(record.line(piece));
    console.log(record.totals(pieces));
    return record.failed(pieces).length > 0 ? 1 : 0;
  }
  const { results, postponed } = await alone(record.directory, () => soak(options));
  console.log(heading(`Record and outputs: ${record.directory}`));
  for (const piece of record.failed(all)) console.log(record.line(piece));
  console.log(record.totals(all));
  const [next] = record.inTurn(postponed);
  if (next !== undefined)
    console.log(`No time was left for ${postponed.length}; the next is ${next.name}.`);
  if (results.length === 0)
    throw new SoakError(
      'unavailable',
      `no piece has finished in ${options.minutes} min; raise --minutes`,
    );
  console.log([heading('This call'), ...results.map(resultLine), verdict(results)].join('\n'));
  return results.some(({ failed }) => failed > 0) ? 1 : 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof SoakError)) throw error;
  console.error(`soak: ${error.message}${error.kind === 'usage' ? `\n${usage}` : ''}`);
  process.exitCode = error.exitCode;
}
