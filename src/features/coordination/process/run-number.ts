import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeAtomically } from '../../../runtime/pki/secure-files.ts';

/**
 * The number of this start, greater than that of all earlier ones: the tree takes each batch of one run once. The wall clock
 * gives a number where the directory was emptied, and the file where the clock was set back.
 */
export function nextRun(dataDirectory: string): number {
  const run = Math.max(lastRun(runPath(dataDirectory)) + 1, Date.now());
  noteRun(dataDirectory, run);
  return run;
}

/** The next start takes a greater number than this one. */
export function noteRun(dataDirectory: string, run: number): void {
  writeAtomically(runPath(dataDirectory), `${run}\n`, 0o600);
}

const runPath = (dataDirectory: string): string => join(dataDirectory, 'run');

function lastRun(path: string): number {
  try {
    return Number.parseInt(readFileSync(path, 'utf8'), 10) || 0;
  } catch {
    return 0; // The first start.
  }
}
