import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { segmentPath } from './record-log-reader.ts';
import { onlyRecord } from './record-log-segment.ts';
import { syncDirectory } from './sync-directory.ts';

/**
 * Versions up to feature level 12 do not know that a log can be under repair, and would vote with it. They read the file
 * `log-00000000` first, and refuse to start because of its format. Later versions ignore it.
 */
export async function stopDowngrade(directory: string): Promise<void> {
  const made = join(directory, 'spare-0');
  await writeFile(made, onlyRecord(JSON.stringify({ format: 2 })), { mode: 0o600, flush: true });
  await rename(made, segmentPath(directory, 0));
  await syncDirectory(directory);
}

/** The log is whole again. */
export async function allowDowngrade(directory: string): Promise<void> {
  await rm(segmentPath(directory, 0), { force: true });
}
