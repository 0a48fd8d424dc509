import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect } from 'vitest';
import { NOTES_VARIABLE, type ProgressNote } from '../build/hung-tests.ts';

/* Setup of every test file: says which test this process runs, so that it can be named if it hangs. */
const directory: string | undefined = process.env[NOTES_VARIABLE];

if (directory !== undefined) {
  const path = join(directory, String(process.pid));
  const file = String(expect.getState().testPath);
  const beganMs = Number(process.hrtime.bigint() / 1_000_000n);
  const note = (test?: string): void =>
    writeFileSync(path, JSON.stringify({ file, beganMs, test } satisfies ProgressNote));
  note();
  beforeEach(({ task }) => note(task.name));
  afterAll(() => rmSync(path, { force: true }));
}
