import { existsSync } from 'node:fs';
import { access, constants, mkdir } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { AssertionError, assert, defined } from '../../base/assert.ts';
import type { SnapshotFile } from '../../core/raft/entry.ts';
import { DirectoryLock, LOCK_WAIT_MS } from './directory-lock.ts';
import { type DiskError, diskError, explained } from './disk-error.ts';
import { allowDowngrade, stopDowngrade } from './downgrade-stop.ts';
import { distrustCache, noteFailedSync } from './failed-sync.ts';
import type { RecordLogSettings, RecordWrite, StoredRecords } from './record-log-contract.ts';
import { EndFile } from './record-log-end.ts';
import {
  beginSegment,
  endOf,
  newRecord,
  type OpenedLog,
  openFiles,
  SEGMENT_BYTES,
  type SegmentPlace,
} from './record-log-files.ts';
import { writeRecord } from './record-log-format.ts';
import { type KeptSegment, segmentPath } from './record-log-reader.ts';
import { type Checkpoint, checkpointAfter } from './record-log-replay.ts';
import type { Segment } from './record-log-segment.ts';
import type { SnapshotFiles, SnapshotWriter } from './snapshot-files.ts';
import type { SpareFiles } from './spare-files.ts';

const RETRY_MS = 500;

/** Work to be done in order: a write, or the removal of a snapshot's file. */
type Work =
  | { readonly kind: 'write'; readonly ticket: number; readonly write: RecordWrite }
  | { readonly kind: 'release'; readonly file: string };

/**
 * The one log of Raft on disk, whose commands are bytes and whose snapshots are files. The threads of libuv
 * write it. All writes that come while the disk works are one record, so they share the next sync.
 *
 * The directory contains `log-N` (segments, removed when a snapshot replaces them), `snapshot-NAME`, `spare-N` (space for
 * the next segments), `end` (how long the log is at least) and `lock`.
 */
export class RecordLog {
  readonly #settings: RecordLogSettings;
  readonly #segmentBytes: number;
  readonly #lock: DirectoryLock | undefined;
  readonly #spares: SpareFiles;
  readonly #snapshots: SnapshotFiles;
  readonly #end: EndFile;
  #segment: Segment;
  #segments: KeptSegment[];
  /** The place of the last segment, as long as its writes have changed neither entries nor the snapshot. */
  #replaceable: SegmentPlace | undefined;
  /** The checkpoint after the writes that are on disk. */
  #checkpoint: Checkpoint;
  #queue: Work[] = [];
  #isWorking = false;
  #working: Promise<void> = Promise.resolve();
  #isFull = false;
  #isClosing = false;
  /** Nothing is written any more. */
  #isOver = false;

  private constructor(
    settings: RecordLogSettings,
    opened: OpenedLog,
    end: EndFile,
    lock: DirectoryLock | undefined,
  ) {
    this.#settings = settings;
    this.#segmentBytes = settings.segmentBytes ?? SEGMENT_BYTES;
    this.#lock = lock;
    this.#spares = opened.spares;
    this.#snapshots = opened.snapshots;
    this.#segment = opened.segment;
    this.#segments = [...opened.segments];
    this.#checkpoint = opened.checkpoint;
    this.#end = end;
    this.#noteEnd();
    this.#spares.prepare();
  }

  /**
   * Opens and reads the log. The content is undefined if there was none of this group, so that a new one begins: the
   * caller must know whether this server may vote then. Rejects with a `DiskError` whose message says what to do.
   */
  static async open(
    settings: RecordLogSettings,
  ): Promise<readonly [RecordLog, StoredRecords | undefined]> {
    const { directory, needsLock = true, lockWaitMs = LOCK_WAIT_MS } = settings;
    let lock: DirectoryLock | undefined;
    try {
      if (!settings.mustExist) await mkdir(directory, { recursive: true, mode: 0o700 });
      else if (!existsSync(directory)) throw explained('missing', directory, 'there is no log');
      await access(directory, constants.W_OK | constants.X_OK);
      if (needsLock) lock = new DirectoryLock(directory, lockWaitMs);
      distrustCache(directory, settings.failedSyncMark);
      const [opened, stored] = await openFiles(settings);
      const end = await EndFile.open(directory, (error) => log.#endFailed(error));
      const log: RecordLog = new RecordLog(settings, opened, end, lock);
      return [log, stored];
    } catch (error) {
      lock?.close();
      throw diskError(error, directory);
    }
  }

  /** The state of the log after the writes that are on disk. */
  get checkpoint(): Checkpoint {
    return this.#checkpoint;
  }

  /** Queues a write. `onWritten` is called with this ticket, or a later one, when it is durable. */
  write(ticket: number, write: RecordWrite): void {
    this.#add({ kind: 'write', ticket, write });
  }

  /** Removes the file of a snapshot when all writes before this call are durable. */
  release(file: string): void {
    this.#add({ kind: 'release', file });
  }

  /** Begins a snapshot of this server's state. Rejects as its methods do: with an error of `node:fs`. */
  createSnapshot(): Promise<SnapshotWriter> {
    return this.#snapshots.create();
  }

  /** The pieces of a snapshot, as they were written. */
  readSnapshot(file: SnapshotFile): AsyncGenerator<Uint8Array, void> {
    return this.#snapshots.read(file);
  }

  /** Bytes of a snapshot's file for another server. Rejects with a `Damage` if the file is not as it was written. */
  readPart(file: SnapshotFile, offset: number, length: number): Promise<Uint8Array> {
    return this.#snapshots.readPart(file, offset, length);
  }

  /** Writes the queue, as far as the disk accepts it, and ends. */
  async close(): Promise<void> {
    this.#isClosing = true;
    if (this.#isFull) this.#isOver = true;
    await this.#working;
    this.#isOver = true;
    await this.#spares.close();
    await this.#snapshots.close();
    await this.#segment.close();
    await this.#end.close();
    this.#lock?.close();
  }

  #add(work: Work): void {
    if (this.#isOver) return;
    this.#queue.push(work);
    if (this.#isWorking) return;
    this.#isWorking = true;
    this.#working = this.#work();
  }

  async #work(): Promise<void> {
    await undefined; // All writes of this step share the first sync.
    while (this.#queue.length > 0 && !this.#isOver) {
      const batch = this.#queue;
      this.#queue = [];
      if (await this.#tryUntilDone(batch)) this.#done(batch);
    }
    this.#isWorking = false;
  }

  /** Repeats it while the disk is full. False if it cannot be done any more. */
  async #tryUntilDone(batch: readonly Work[]): Promise<boolean> {
    while (!this.#isOver) {
      try {
        await this.#perform(batch);
        return true;
      } catch (error) {
        if (error instanceof AssertionError) throw error;
        await this.#failed(diskError(error, this.#settings.directory));
      }
    }
    return false;
  }

  #done(batch: readonly Work[]): void {
    if (this.#isFull) this.#settings.onRecovered();
    this.#isFull = false;
    const last = batch.findLast((work) => work.kind === 'write');
    if (last !== undefined) this.#settings.onWritten(last.ticket);
  }

  /** A full disk is tried again. After any other failure the content of the disk is unknown. */
  async #failed(error: DiskError): Promise<void> {
    const isFinal = error.kind !== 'full';
    if (error.kind === 'device') noteFailedSync(this.#settings.failedSyncMark);
    if (!this.#isFull || isFinal) this.#settings.onTrouble(error, isFinal);
    this.#isFull = !isFinal;
    this.#isOver ||= isFinal || this.#isClosing;
    if (!this.#isOver) await pause(RETRY_MS);
  }

  async #perform(batch: readonly Work[]): Promise<void> {
    const writes = batch.flatMap((work) => (work.kind === 'write' ? [work.write] : []));
    for (const { piece, snapshot } of writes) {
      if (piece !== undefined) {
        this.#refuseBeyondLimit(piece.offset + piece.bytes.length);
        await this.#snapshots.writePart(piece);
      }
      if (snapshot !== undefined) await this.#snapshots.complete(snapshot.data);
    }
    if (writes.length > 0) await this.#append(writes);
    for (const work of batch) {
      // A file that cannot be removed now is removed at the next start.
      if (work.kind === 'release') await this.#snapshots.remove(work.file).catch(() => undefined);
    }
  }

  async #append(writes: readonly RecordWrite[]): Promise<void> {
    const record = newRecord();
    let checkpoint = this.#checkpoint;
    let lastIndex = 0;
    for (const write of writes) {
      const next = checkpointAfter(checkpoint, write);
      assert(next !== undefined, `a gap in the log after entry ${checkpoint.end.lastIndex}`);
      checkpoint = next;
      lastIndex = Math.max(lastIndex, write.append?.at(-1)?.index ?? 0);
      writeRecord(record, write);
    }
    this.#refuseBeyondLimit(record.length);
    if (this.#hasNoSpaceFor(record.length)) await this.#beginSegment();
    const { directory } = this.#settings;
    const wasWhole = this.#checkpoint.condition === undefined;
    const isWhole = checkpoint.condition === undefined;
    if (wasWhole && !isWhole) await stopDowngrade(directory);
    await this.#segment.append(record);
    this.#noteEnd();
    // A file that cannot be removed now is removed at the next start.
    if (isWhole && !wasWhole) await allowDowngrade(directory).catch(() => undefined);
    const isShorter = checkpoint.discardBefore > this.#checkpoint.discardBefore;
    this.#checkpoint = checkpoint;
    const current = defined(this.#segments.at(-1), 'a segment');
    current.lastIndex = Math.max(current.lastIndex, lastIndex);
    current.bytes = this.#segment.bytes;
    if (writes.some(changesEntries)) this.#replaceable = undefined;
    if (isShorter) this.#removeSegments();
  }

  #noteEnd(): void {
    this.#end.advance(endOf(this.#settings.identity.group, this.#segments, this.#segment));
  }

  /** On a full disk the file keeps an earlier end, which is true as well. */
  #endFailed(cause: unknown): void {
    const error = diskError(cause, this.#settings.directory);
    if (error.kind !== 'full' && !this.#isOver) void this.#failed(error);
  }

  #refuseBeyondLimit(addedBytes: number): void {
    const { directory, bytesMax } = this.#settings;
    if (bytesMax === undefined) return;
    const snapshotBytes = this.#checkpoint.snapshot?.data.bytes ?? 0;
    const used = this.#segments.reduce((sum, { bytes }) => sum + bytes, snapshotBytes);
    if (used + addedBytes <= bytesMax) return;
    throw explained('full', directory, `it may not be larger than ${bytesMax} bytes`);
  }

  /**
   * A record that is larger than a segment gets one of its own. It stays there when the disk is full and it is tried
   * again: another segment for each attempt would take the space that it waits for.
   */
  #hasNoSpaceFor(recordBytes: number): boolean {
    const { records, bytes } = this.#segment;
    return records > 1 && bytes + recordBytes > this.#segmentBytes;
  }

  /**
   * A node without a quorum may write facts for days, and no snapshot shortens its log. So a segment that has nothing else
   * is replaced by the next one, whose first record repeats them. A log without facts stays as former versions read it.
   */
  async #beginSegment(): Promise<void> {
    const { directory, identity } = this.#settings;
    const number = (this.#segments.at(-1)?.number ?? 0) + 1;
    const previous = this.#segment;
    const replaced = this.#checkpoint.facts === undefined ? undefined : this.#replaceable;
    const place = replaced ?? { directory, identity, number, previousBytes: previous.bytes };
    this.#segment = await beginSegment(this.#spares, place, this.#checkpoint);
    this.#replaceable = place;
    if (replaced !== undefined) this.#segments.pop();
    this.#segments.push({ number: place.number, lastIndex: 0, bytes: this.#segment.bytes });
    this.#spares.prepare();
    await previous.close();
  }

  /** All but the last one that contain only entries which a snapshot replaces. */
  #removeSegments(): void {
    const { discardBefore } = this.#checkpoint;
    const isNeeded = ({ lastIndex }: KeptSegment, i: number): boolean =>
      lastIndex >= discardBefore || i === this.#segments.length - 1;
    const removed = this.#segments.splice(0, this.#segments.findIndex(isNeeded));
    const { directory } = this.#settings;
    this.#spares.recycle(removed.map(({ number }) => segmentPath(directory, number)));
  }
}

function changesEntries({ append, snapshot, discardBefore, truncateFrom }: RecordWrite): boolean {
  return (append ?? snapshot ?? discardBefore ?? truncateFrom) !== undefined;
}
