import { accessSync, constants, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as programs from '../../test/e2e/programs.ts';
import { underLock } from '../../test/lab/file-lock.ts';
import { Lab } from '../../test/lab/lab.ts';
import { LabError } from '../../test/lab/lab-error.ts';
import { projectRoot } from '../../test/lab/project.ts';
import { bundle } from '../bundle.ts';
import { makePackage } from '../package.ts';
import { type Part, type PartResult, PartRunner, resultLine } from '../parts.ts';
import { prepare } from '../prepare.ts';
import type { Piece } from './pieces.ts';
import type { SoakRecord } from './record.ts';
import { SoakError } from './soak-error.ts';
import { SoakRun } from './soak-run.ts';

/** What one call of the soak or of the release check runs. */
export interface Call {
  readonly pieces: readonly Piece[];
  readonly record: SoakRecord;
  readonly commit: string;
  /** Infinity without a limit. */
  readonly minutes: number;
  readonly lanes: number;
  /** Sees each result before it is recorded, and may change it. If it throws, the call ends without that result. */
  readonly review?: (result: PartResult) => Promise<PartResult>;
}

const lockWaitMs = 500;

/** Installs and builds what the pieces need, and runs them on this machine. Throws SoakError. */
export async function runCall(call: Call): Promise<SoakRun> {
  const { directory } = call.record;
  try {
    mkdirSync(directory, { recursive: true });
    accessSync(directory, constants.W_OK);
  } catch (error) {
    throw new SoakError(
      'unavailable',
      `${(error as Error).message}; name another directory with --record`,
    );
  }
  // Two calls with one record would take the same pieces.
  const lock = join(directory, 'lock');
  return underLock(lock, () => runPieces(call), lockWaitMs).catch((error: unknown) => {
    if (!(error instanceof LabError && error.message.startsWith(lock))) throw error;
    throw new SoakError(
      'unavailable',
      `another call uses ${directory}; wait for it, or follow it with --list`,
    );
  });
}

async function runPieces(call: Call): Promise<SoakRun> {
  const { pieces, record, commit, minutes, lanes, review } = call;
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
    return review?.(result) ?? result;
  };
  const run = new SoakRun({
    record,
    lanes,
    perform,
    commit,
    minutesLeft: () => minutes - process.uptime() / 60,
    prepare: buildFor,
    report: (result) => console.log(resultLine(result)),
  });
  await run.run(pieces);
  return run;
}

/** All pieces of one call use the same programs and the same package. */
async function buildFor({ runs }: Piece): Promise<void> {
  if (runs === 'programs') await programs.setup();
  if (runs !== 'package' || process.env.HOLDFAST_TEST_PACKAGES !== undefined) return;
  const outdir = join(projectRoot, '.cache/soak-packages');
  rmSync(outdir, { recursive: true, force: true });
  await makePackage({ outdir });
  process.env.HOLDFAST_TEST_PACKAGES = outdir;
}
