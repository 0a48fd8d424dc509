import {
  closeSync,
  existsSync,
  fdatasyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { dropCachedPages } from '../kernel/process-calls.ts';
import { explained } from './disk-error.ts';

/**
 * After a failed sync the kernel takes the pages for written (fsync(2)): who reads them gets what was never on the disk,
 * and a later sync succeeds without writing it. So an agent that starts after one must not believe the page cache. `mark` is
 * a file that ends with the boot, as the cache does.
 */
export function noteFailedSync(mark: string | undefined): void {
  if (mark === undefined) return;
  mkdirSync(dirname(mark), { recursive: true, mode: 0o755 }); // A recovery may come before the first start of this boot.
  writeFileSync(mark, '', { mode: 0o600 });
}

/** Before the log is opened: makes sure that it is read from the disk. Throws a `DiskError` where that is impossible. */
export function distrustCache(directory: string, mark: string | undefined): void {
  if (mark === undefined || !existsSync(mark)) return;
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path).isFile());
  for (const path of files) dropCache(path);
  rmSync(mark);
}

function dropCache(path: string): void {
  try {
    const descriptor = openSync(path, 'r');
    try {
      fdatasyncSync(descriptor); // The kernel drops only clean pages.
      dropCachedPages(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    const text = `after a failed write it cannot be read from the disk again (${(error as Error).message})`;
    throw explained('device', path, text);
  }
}
