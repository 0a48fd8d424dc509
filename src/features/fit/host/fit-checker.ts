import { freemem, totalmem } from 'node:os';
import { howEnded } from '../../../base/program-end.ts';
import type { NodeId } from '../../../model/ids.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { HangingPathError, UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import type { CheckEnd, FitSample, Space } from '../model/fit-finding.ts';
import type { FitCheck } from '../model/protocol.ts';
import { dataDirectory } from './data-directory.ts';
import { PostgresqlLag } from './postgresql-lag.ts';
import { ReplicaGaps } from './replica-gaps.ts';

/** A longer check counts as a bad one. */
const CHECK_MS = 5000;
const LINE_MAX = 300;

/** Measures what the conditions of copies on this host are about. */
export class FitChecker {
  readonly #node: NodeId;
  /** By data directory, because a copy can get another number at its next start. */
  readonly #lags = new Map<string, PostgresqlLag>();
  readonly #gaps: ReplicaGaps;

  constructor(node: NodeId, stateDirectory: string) {
    this.#node = node;
    this.#gaps = new ReplicaGaps(stateDirectory);
  }

  async check(copy: FitCheck): Promise<FitSample> {
    const { lag, diskFree, memoryFree, check, path } = copy.fit;
    const directory = path ?? dataDirectory(copy);
    const [lagFound, disk, end] = await Promise.all([
      lag === undefined ? undefined : this.#lagOf(copy, directory),
      diskFree === undefined ? undefined : spaceAt(directory ?? '/'),
      check === undefined ? undefined : this.#run(check, copy),
    ]);
    return {
      ...(lagFound === undefined ? {} : { lag: lagFound }),
      ...(disk === undefined ? {} : { disk }),
      // The kernel's estimate of what programs can still get (MemAvailable).
      ...(memoryFree === undefined
        ? {}
        : { memory: { freeBytes: freemem(), totalBytes: totalmem() } }),
      ...(end === undefined ? {} : { check: end }),
    };
  }

  async #lagOf(
    { hasPrimary, isPrimaryElsewhere }: FitCheck,
    directory: string | undefined,
  ): Promise<FitSample['lag']> {
    if (directory === undefined) return 'its data directory is not known: set path';
    const known = this.#lags.get(directory) ?? new PostgresqlLag(this.#gaps.of(directory));
    this.#lags.set(directory, known);
    const lag = await known.measure(directory, hasPrimary, isPrimaryElsewhere);
    this.#gaps.keep(directory, known.gap);
    return lag;
  }

  async #run(line: string, { instance }: FitCheck): Promise<CheckEnd | string> {
    const end = await runProgram(['/bin/sh', '-c', line], {
      env: { HOLDFAST_INSTANCE: instance, HOLDFAST_NODE: this.#node },
      timeoutMs: CHECK_MS,
      endsWithParent: true,
    });
    if (end.exitCode === undefined) return `its check ${howEnded(end)}`;
    const said = (end.stdout.trim() || end.stderr.trim()).split('\n')[0]?.trim() ?? '';
    return { exitCode: end.exitCode, line: said.slice(0, LINE_MAX).toWellFormed() };
  }
}

/** The space as df(1) counts: without what only root may use. */
async function spaceAt(path: string): Promise<Space | string> {
  try {
    const { blocks, bfree, bavail, bsize } = await new UserPaths(CHECK_MS).space(path);
    return { freeBytes: bavail * bsize, totalBytes: (blocks - bfree + bavail) * bsize };
  } catch (error) {
    if (error instanceof HangingPathError) return error.message;
    return `${path} cannot be read (${(error as NodeJS.ErrnoException).code})`;
  }
}
