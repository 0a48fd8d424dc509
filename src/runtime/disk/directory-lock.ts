import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { diskError } from './disk-error.ts';
import { openSqlite } from './sqlite.ts';

/** The usual wait for a predecessor that is about to end. */
export const LOCK_WAIT_MS = 2000;

/**
 * Keeps other processes out of a directory until it is closed or the process ends. Node.js has no locks for files, but
 * SQLite does: a transaction that is never finished holds one.
 */
export class DirectoryLock {
  readonly #database: DatabaseSync;

  /** Waits up to `waitMs` for another process. Throws a `DiskError` of kind `in-use` after that. */
  constructor(directory: string, waitMs: number) {
    const path = join(directory, 'lock');
    try {
      this.#database = openSqlite(path, waitMs);
    } catch (error) {
      throw diskError(error, path);
    }
    try {
      // A journal in a file would need space on the disk.
      this.#database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
    } catch (error) {
      this.#database.close();
      throw diskError(error, path);
    }
  }

  close(): void {
    this.#database.close();
  }
}
