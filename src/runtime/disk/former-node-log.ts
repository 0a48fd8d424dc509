import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import type { Entry, RaftSnapshot } from '../../core/raft/entry.ts';
import { diskError, explained, newerFormat } from './disk-error.ts';
import { type FormerLog, LOG_FORMAT, type LogIdentity, type StoredState } from './log-contract.ts';
import { openSqlite } from './sqlite.ts';

/** "hfld": distinguishes these files from other SQLite databases. */
const APPLICATION_ID = 0x68_66_6c_64;
/** Places in the header of a database (sqlite.org/fileformat.html, 1.3). */
const HEADER = { bytes: 100, userVersion: 60, applicationId: 68 } as const;

/** Opens `log.db`, the SQLite database in which a node had its log in format 1. */
export async function openFormerNodeLog(
  directory: string,
  identity: LogIdentity,
  lockWaitMs: number,
): Promise<FormerLog | 'marker' | 'missing'> {
  const path = pathIn(directory);
  let database: DatabaseSync | undefined;
  try {
    if (await hasMarkerHeader(path)) return 'marker';
    database = openSqlite(path, lockWaitMs);
    const found = readDatabase(database, path, identity);
    if (typeof found === 'string') database.close();
    return found;
  } catch (error) {
    database?.close();
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 'missing';
    throw diskError(error, path);
  }
}

/** The marker is a database without tables whose format former versions do not know. */
export async function writeNodeMarker(directory: string): Promise<void> {
  const path = pathIn(directory);
  await writeFile(path, '', { mode: 0o600 });
  const database = openSqlite(path, 0);
  try {
    database.exec(`
      BEGIN;
      PRAGMA application_id = ${APPLICATION_ID};
      PRAGMA user_version = ${LOG_FORMAT};
      COMMIT;
    `);
  } finally {
    database.close();
  }
}

function pathIn(directory: string): string {
  return join(directory, 'log.db');
}

/** The header may be behind SQLite's write-ahead log, but never ahead of it: only a yes is certain. */
async function hasMarkerHeader(path: string): Promise<boolean> {
  const file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(HEADER.bytes)).finally(() => file.close());
  return (
    buffer.readUInt32BE(HEADER.applicationId) === APPLICATION_ID &&
    buffer.readUInt32BE(HEADER.userVersion) === LOG_FORMAT
  );
}

function readDatabase(
  database: DatabaseSync,
  path: string,
  identity: LogIdentity,
): FormerLog | 'marker' | 'missing' {
  const pragma = (name: string): unknown =>
    Object.values(database.prepare(`PRAGMA ${name}`).get() ?? {})[0];
  // The lock is kept until the end, so an agent of a former version neither runs nor starts meanwhile.
  database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL');
  if (pragma('page_count') === 0) return 'missing';
  if (pragma('application_id') !== APPLICATION_ID) {
    throw explained('corrupt', path, 'this is not a log of holdfast');
  }
  const format = Number(pragma('user_version'));
  if (format > LOG_FORMAT) throw newerFormat(path, format, LOG_FORMAT);
  if (format === LOG_FORMAT) {
    // The process that wrote the marker may have been killed before its sync.
    database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
    return 'marker';
  }
  if (format < 1) throw explained('corrupt', path, 'its header is damaged');
  database.exec('BEGIN IMMEDIATE; COMMIT');
  const problem = pragma('quick_check(1)');
  if (problem !== 'ok') throw explained('corrupt', path, `damaged: ${problem}`);
  return {
    path,
    state: new Tables(database, path).read(identity),
    retire: async () => retire(database, path),
    close: () => database.close(),
  };
}

/** The file is changed in place: a former agent that waits for its lock would not notice a file that replaces it. */
function retire(database: DatabaseSync, path: string): void {
  try {
    database.exec(`
      BEGIN IMMEDIATE;
      DROP TABLE facts;
      DROP TABLE entries;
      DROP TABLE snapshot;
      PRAGMA user_version = ${LOG_FORMAT};
      COMMIT;
      VACUUM;
    `);
  } catch (error) {
    throw diskError(error, path);
  }
}

/** The tables of format 1. Every row has a checksum of its values, because SQLite has none for its pages. */
class Tables {
  readonly #database: DatabaseSync;
  readonly #path: string;

  constructor(database: DatabaseSync, path: string) {
    this.#database = database;
    this.#path = path;
  }

  read(identity: LogIdentity): StoredState {
    this.#checkIdentity(identity);
    const hard = this.#fact<Pick<StoredState, 'term' | 'votedFor' | 'commit'>>('hard-state');
    const snapshot = this.#snapshot();
    return {
      term: hard?.term ?? 0,
      votedFor: hard?.votedFor,
      commit: hard?.commit ?? 0,
      snapshot,
      entries: this.#entries(snapshot?.index ?? 0),
      promises: this.#fact('promises') ?? [],
      floor: this.#fact('floor') ?? 0,
      detectMaxMs: this.#fact('detect-max') ?? 0,
      unreported: this.#fact('unreported'),
    };
  }

  #checkIdentity({ clusterUuid, node }: LogIdentity): void {
    const cluster = this.#fact('cluster');
    const owner = this.#fact('node');
    if (cluster !== clusterUuid) {
      throw explained(
        'foreign',
        this.#path,
        `belongs to cluster ${cluster}, not to ${clusterUuid}`,
      );
    }
    if (owner !== node) {
      throw explained('foreign', this.#path, `belongs to node ${owner}, not to ${node}`);
    }
  }

  #fact<T>(key: string): T | undefined {
    const row = this.#database.prepare('SELECT value, crc FROM facts WHERE key = ?').get(key);
    if (row === undefined) return undefined;
    const text = String(row.value);
    this.#check(row.crc === checksum(key, text), `the record "${key}"`);
    return JSON.parse(text) as T;
  }

  #snapshot(): RaftSnapshot | undefined {
    const row = this.#database.prepare('SELECT header, data, crc FROM snapshot').get();
    if (row === undefined) return undefined;
    const header = String(row.header);
    const data = String(row.data);
    this.#check(row.crc === checksum(header, data), 'the snapshot');
    return { ...(JSON.parse(header) as Omit<RaftSnapshot, 'data'>), data };
  }

  #entries(snapshotIndex: number): readonly Entry[] {
    const entries: Entry[] = [];
    const rows = this.#database.prepare('SELECT idx, term, body, crc FROM entries ORDER BY idx');
    for (const { idx, term, body, crc } of rows.all()) {
      const index = Number(idx);
      const text = String(body);
      const last = entries.at(-1);
      this.#check(crc === checksum(`${index}/${term}`, text), `entry ${index} of the log`);
      const follows = last === undefined ? index <= snapshotIndex + 1 : index === last.index + 1;
      this.#check(follows, `the log before entry ${index}`);
      entries.push(JSON.parse(text) as Entry);
    }
    return entries;
  }

  #check(isSound: boolean, what: string): void {
    if (!isSound) throw explained('corrupt', this.#path, `${what} is damaged`);
  }
}

function checksum(a: string, b: string): number {
  return crc32(b, crc32(a));
}
