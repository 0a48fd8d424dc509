import type { DatabaseSync } from 'node:sqlite';

/** Opens a database, which waits up to `waitMs` for locks. A process that never calls this does not load SQLite. */
export function openSqlite(path: string, waitMs: number): DatabaseSync {
  return new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, { timeout: waitMs });
}
