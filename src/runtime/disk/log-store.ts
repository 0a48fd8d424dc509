import { existsSync } from 'node:fs';
import { access, constants, cp, mkdir, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { assert, defined } from '../../base/assert.ts';
import { openOrReplace } from './damaged-log.ts';
import { DirectoryLock, LOCK_WAIT_MS } from './directory-lock.ts';
import { type DiskError, diskError, explained } from './disk-error.ts';
import { distrustCache, noteFailedSync } from './failed-sync.ts';
import type { FormerLog, LogIdentity, LogKind, LogWrite, StoredState } from './log-contract.ts';
import { nodeLog } from './log-kinds.ts';
import { readState, recordWrite, writesOf } from './log-records.ts';
import { RecordLog } from './record-log.ts';
import { Damage, type LogDamage, type RecordLogSettings } from './record-log-contract.ts';
import { LogReader } from './record-log-reader.ts';
import { type Checkpoint, checkpointAfter } from './record-log-replay.ts';
import { SnapshotFiles } from './snapshot-files.ts';
import { syncDirectory } from './sync-directory.ts';

/** A node writes little, and a shared witness has many logs. */
const SEGMENT_BYTES = 256 * 1024;
const SEGMENTS = 'segments';
/** The segments have this name until the log of format 1 is retired. */
const UNFINISHED = 'segments.new';

/** The file of the `WriteCheck` for the log in this directory. It is beside the segments, so that it has their faults. */
export function writeCheckPath(directory: string): string {
  return join(directory, SEGMENTS, 'check');
}

export interface LogSettings
  extends Pick<
    RecordLogSettings,
    'onTrouble' | 'onRecovered' | 'failedSyncMark' | 'lockWaitMs' | 'refusesDiffering'
  > {
  readonly directory: string;
  readonly identity: LogIdentity;
  /** The default is the log of a node. */
  readonly kind?: LogKind;
  /** All of this write is on disk. Called once per write, in the order of the writes. */
  readonly onWritten: (ticket: number) => void;
}

/**
 * The data that a node or a shared witness must not forget: its log, vote, snapshot, promises and floor. The directory has a
 * `RecordLog` in `segments`, and a marker with the name of the file of format 1 (ADR 74).
 */
export class LogStore {
  /** The data on the disk when it was opened. */
  readonly state: StoredState;
  readonly #settings: LogSettings;
  readonly #records: RecordLog;
  /** The tickets of the writes that are not durable yet, oldest first. */
  readonly #tickets: number[] = [];
  #writes = 0;
  /** The state of the log after all queued writes. */
  #queued: Checkpoint;
  #lock: DirectoryLock | undefined;
  #closed: Promise<void> | undefined;

  private constructor(settings: LogSettings, records: RecordLog, state: StoredState) {
    this.#settings = settings;
    this.#records = records;
    this.#queued = records.checkpoint;
    this.state = state;
  }

  /** Creates a directory with a log and its first write. With `damage` it replaces a damaged one. Rejects with a `DiskError`. */
  static async create(
    directory: string,
    identity: LogIdentity,
    first: LogWrite,
    kind: LogKind = nodeLog,
    damage?: LogDamage,
  ): Promise<void> {
    try {
      await mkdir(directory, { mode: 0o700 });
      await LogStore.#fill(join(directory, SEGMENTS), identity, [first], damage);
      await kind.writeMarker(directory, identity);
      await syncDirectory(directory);
    } catch (error) {
      throw storeError(error, directory);
    }
  }

  /** Opens and reads a log, which is converted if it has format 1. Rejects with a `DiskError` that says what to do. */
  static async open(settings: LogSettings): Promise<LogStore> {
    const { directory, kind = nodeLog, lockWaitMs = LOCK_WAIT_MS, failedSyncMark } = settings;
    let lock: DirectoryLock | undefined;
    try {
      await access(directory, constants.W_OK | constants.X_OK);
      if (kind.needsLock) lock = new DirectoryLock(directory, lockWaitMs);
      distrustCache(directory, failedSyncMark);
      await LogStore.#convert(
        settings,
        await kind.openFormer(directory, settings.identity, lockWaitMs),
      );
      const store = await LogStore.#openSegments(join(directory, SEGMENTS), settings, false);
      store.#lock = lock;
      return store;
    } catch (cause) {
      lock?.close();
      const error = storeError(cause, directory);
      if (error.kind === 'device') noteFailedSync(failedSyncMark);
      throw error;
    }
  }

  /** Like `open`, but a log that is damaged or missing is moved aside, and replaced by an empty one for Raft to repair. */
  static openToRepair(settings: LogSettings): Promise<LogStore> {
    const { directory, identity, kind } = settings;
    return openOrReplace({
      directory,
      open: () => LogStore.open({ ...settings, refusesDiffering: true }),
      create: (path, damage) => LogStore.create(path, identity, { floor: 0 }, kind, damage),
    });
  }

  /** The content of a damaged log before the damaged place; undefined if nothing can be read. It changes no file. */
  static async readable(
    directory: string,
    identity: LogIdentity,
  ): Promise<StoredState | undefined> {
    const segments = join(directory, SEGMENTS);
    const reader = new LogReader(segments, { ...identity, group: 0 });
    await reader.read().catch(() => undefined);
    const stored = reader.readable;
    const snapshots = new SnapshotFiles(segments);
    return stored && readState(stored, (file) => snapshots.read(file)).catch(() => undefined);
  }

  /** Reads a log and leaves it in its format, so that a former version can still use it. Rejects with a `DiskError`. */
  static async read(settings: LogSettings): Promise<Pick<LogStore, 'state' | 'damage'>> {
    const { directory, identity, kind = nodeLog, lockWaitMs = LOCK_WAIT_MS } = settings;
    try {
      await access(directory, constants.W_OK | constants.X_OK);
      const former = await kind.openFormer(directory, identity, lockWaitMs);
      if (typeof former === 'object') {
        former.close();
        if (!existsSync(join(directory, SEGMENTS)))
          return { state: former.state, damage: undefined };
      }
    } catch (cause) {
      throw storeError(cause, directory);
    }
    const store = await LogStore.open(settings);
    await store.close();
    return store;
  }

  /** Why this log has replaced another one; undefined once it is whole. */
  get damage(): LogDamage | undefined {
    return this.#records.checkpoint.damage;
  }

  /** Queues a write. `onWritten` gets its ticket when it is durable. */
  write(ticket: number, write: LogWrite): void {
    const before = this.#queued;
    const record = recordWrite(write, before.hardState);
    const next = checkpointAfter(before, record);
    assert(next !== undefined, `a gap in the log after entry ${before.end.lastIndex}`);
    this.#queued = next;
    this.#tickets.push(ticket);
    this.#writes += 1;
    this.#records.write(this.#writes, record);
    if (record.snapshot !== undefined && before.snapshot !== undefined) {
      this.#records.release(before.snapshot.data.name);
    }
  }

  /** Copies the log to a new directory. No write may be queued. */
  async copyTo(directory: string): Promise<void> {
    // A process loses its lock when it closes any descriptor of that file (fcntl(2)).
    const filter = (path: string): boolean => !/^(?:lock|check|spare-\d+)$/.test(basename(path));
    const options = { recursive: true, force: false, errorOnExist: true, filter };
    await cp(this.#settings.directory, directory, options);
  }

  /** Writes what is queued, as far as the disk takes it, and ends. */
  close(): Promise<void> {
    this.#closed ??= this.#records.close().finally(() => this.#lock?.close());
    return this.#closed;
  }

  /** The first `count` writes are on disk. */
  #written(count: number): void {
    const done = this.#tickets.splice(0, this.#tickets.length - (this.#writes - count));
    for (const ticket of done) this.#settings.onWritten(ticket);
  }

  /**
   * The marker decides which of the two logs counts. Before it is written the former one does, and unfinished segments are
   * made again: a former version may have run in between. After it only the segments do.
   */
  static async #convert(
    { directory, identity }: LogSettings,
    former: FormerLog | 'marker' | 'missing',
  ): Promise<void> {
    const segments = join(directory, SEGMENTS);
    const unfinished = join(directory, UNFINISHED);
    if (typeof former === 'object') {
      try {
        if (existsSync(segments)) {
          throw explained(
            'foreign',
            directory,
            `it has two logs: ${basename(former.path)} and ${SEGMENTS}`,
          );
        }
        await rm(unfinished, { recursive: true, force: true });
        const copy = await LogStore.#fill(unfinished, identity, writesOf(former.state));
        if (!isDeepStrictEqual(withoutUndefined(copy), withoutUndefined(former.state))) {
          throw explained(
            'device',
            unfinished,
            `it differs from ${former.path}, which is unchanged`,
          );
        }
        await former.retire();
      } finally {
        former.close();
      }
    }
    if (former !== 'missing' && !existsSync(segments)) {
      await syncDirectory(directory); // The process that wrote the marker may have been killed before its sync.
      await rename(unfinished, segments);
    }
  }

  /** Creates segments with these writes, and returns what the next process reads from them. */
  static async #fill(
    directory: string,
    identity: LogIdentity,
    writes: readonly LogWrite[],
    damage?: LogDamage,
  ): Promise<StoredState> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const onWritten = (ticket: number): void => {
      if (ticket === writes.length - 1) resolve();
    };
    const settings = { directory, identity, onWritten, onTrouble: reject, onRecovered: () => {} };
    const store = await LogStore.#openSegments(directory, { ...settings, damage }, true);
    try {
      for (const [ticket, write] of writes.entries()) store.write(ticket, write);
      await promise;
    } finally {
      await store.close();
    }
    const again = await LogStore.#openSegments(directory, settings, false);
    await again.close();
    return again.state;
  }

  static async #openSegments(
    directory: string,
    settings: LogSettings & Pick<RecordLogSettings, 'damage'>,
    isNew: boolean,
  ): Promise<LogStore> {
    let store: LogStore | undefined;
    const [records, stored = { term: 0, commit: 0, entries: [] }] = await RecordLog.open({
      ...settings,
      directory,
      identity: { ...settings.identity, group: 0 },
      mustExist: !isNew,
      needsLock: false,
      segmentBytes: SEGMENT_BYTES,
      bytesMax: (settings.kind ?? nodeLog).bytesMax,
      onWritten: (count) => defined(store, 'the store that has written').#written(count),
    });
    try {
      const state = await readState(stored, (file) => records.readSnapshot(file));
      store = new LogStore(settings, records, state);
      return store;
    } catch (error) {
      await records.close();
      throw error;
    }
  }
}

/** The same state without the keys whose values are undefined. */
function withoutUndefined(state: StoredState): object {
  return Object.fromEntries(Object.entries(state).filter(([, value]) => value !== undefined));
}

/** A node has another remedy for damage than a server of the coordination service. */
function storeError(cause: unknown, directory: string): DiskError {
  if (cause instanceof Damage) return explained('corrupt', cause.path, cause.detail);
  const { code } = cause as NodeJS.ErrnoException;
  const isMissing = code === 'ENOENT' || code === 'ENOTDIR';
  return isMissing
    ? explained('missing', directory, 'there is no log')
    : diskError(cause, directory);
}
