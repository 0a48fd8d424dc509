import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import { writeSecurely } from '../runtime/pki/secure-files.ts';
import { replaceFile } from '../runtime/replace-file.ts';
import { bootId } from '../runtime/time/boot-id.ts';
import { isShortage } from './start-problem.ts';

/** Number of runs in one boot for which one write is enough, so that a lease does not wait for a busy disk. */
const reserved = 32;
/** 2026-01-01: leaves room in 32 bits for long. */
const epochSeconds = 1_767_225_600;

/** No node reaches this number by its clock and its restarts. */
const plausibleRunMax = 3 * 2 ** 30;

/** What the run directory (memory, no disk) says of the last run of this boot. */
interface LastRun {
  readonly boot: string;
  readonly run: number;
  /** Monotonic clock of the boot, in ms; undefined once it ended in order. */
  readonly beganAtMs: number | undefined;
}

export interface NextRun {
  readonly run: number;
  /** How long ago the run before this one began, if it crashed. */
  readonly crashedBeganMsAgo: number | undefined;
}

/**
 * The number of this run of the heart (R1): greater than every one before, whatever happened. It is also a part of the
 * nonce of datagrams. `heart-run` on disk is a number that no run has passed yet; the wall clock helps only where that
 * was lost.
 */
export function nextRun({ state, run: runDirectory }: NodeDirectories): NextRun {
  const path = join(state, 'heart-run');
  const bound = readNumber(path);
  const last = readLast(runDirectory);
  const now = monotonicMs();
  let run = (last?.run ?? bound) + 1;
  if (run > bound) {
    run = Math.max(run, bound + 1, runByClock());
    writeSecurely(path, `${run + reserved}\n`, 0o600);
  }
  try {
    writeLast(runDirectory, { boot: bootId(), run, beganAtMs: now });
  } catch (error) {
    if (!isShortage(error)) throw error;
    // Only the run directory is full. The next run finds none of its numbers there, and goes beyond the bound on disk.
    rmSync(lastPath(runDirectory), { force: true });
  }
  const crashedBeganMsAgo = last?.beganAtMs === undefined ? undefined : now - last.beganAtMs;
  return { run, crashedBeganMsAgo };
}

/** A clock far in the future would use up the 32 bits of the number, and the node could never start again. */
function runByClock(): number {
  const seconds = Math.floor(Date.now() / 1000) - epochSeconds;
  return seconds < 2 ** 31 ? seconds : 0;
}

/**
 * Another machine used this number in the name of this node: the next run takes a higher one. A peer reports the number, and
 * must not be able to use up the 32 bits.
 */
export function raiseRun(runDirectory: string, run: number): void {
  const last = readLast(runDirectory);
  if (last !== undefined && last.run < run && run <= plausibleRunMax)
    writeLast(runDirectory, { ...last, run });
}

/** This run ends on request: the next one must not assume a crash. */
export function endRun(runDirectory: string): void {
  const last = readLast(runDirectory);
  try {
    if (last !== undefined) writeLast(runDirectory, { ...last, beganAtMs: undefined });
  } catch (error) {
    if (!isShortage(error)) throw error; // Then the next one takes a moment longer.
  }
}

function readLast(runDirectory: string): LastRun | undefined {
  try {
    const last = JSON.parse(readFileSync(lastPath(runDirectory), 'utf8')) as LastRun;
    return last.boot === bootId() && Number.isInteger(last.run) ? last : undefined;
  } catch {
    return undefined; // The first one on this boot.
  }
}

function writeLast(runDirectory: string, last: LastRun): void {
  replaceFile(lastPath(runDirectory), JSON.stringify(last));
}

const lastPath = (runDirectory: string): string => join(runDirectory, 'heart-run.json');

function monotonicMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}

function readNumber(path: string): number {
  try {
    const run = Number(readFileSync(path, 'utf8'));
    return Number.isInteger(run) && run > 0 ? run : 0;
  } catch {
    return 0;
  }
}
