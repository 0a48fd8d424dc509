import { readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ByteWriter } from '../bytes.ts';
import { explained } from './disk-error.ts';
import { allowDowngrade, stopDowngrade } from './downgrade-stop.ts';
import { Damage, type RecordLogSettings, type StoredRecords } from './record-log-contract.ts';
import { createEnd, type KnownEnd } from './record-log-end.ts';
import { type KeptSegment, LogReader, segmentHead, segmentPath } from './record-log-reader.ts';
import { type Checkpoint, emptyCheckpoint } from './record-log-replay.ts';
import { RECORD_HEAD_BYTES, Segment } from './record-log-segment.ts';
import { SnapshotFiles } from './snapshot-files.ts';
import { SpareFiles } from './spare-files.ts';
import { syncDirectory } from './sync-directory.ts';

export const SEGMENT_BYTES: number = 16 * 1024 * 1024;

/** What a `RecordLog` works with. */
export interface OpenedLog {
  readonly spares: SpareFiles;
  readonly snapshots: SnapshotFiles;
  readonly segment: Segment;
  readonly segments: readonly KeptSegment[];
  readonly checkpoint: Checkpoint;
}

export interface SegmentPlace extends Pick<RecordLogSettings, 'directory' | 'identity'> {
  readonly number: number;
  readonly previousBytes: number;
}

/** A segment gets its name when its first record is on disk. */
export async function beginSegment(
  spares: SpareFiles,
  { directory, identity, number, previousBytes }: SegmentPlace,
  checkpoint: Checkpoint,
): Promise<Segment> {
  const path = await spares.take();
  const segment = await Segment.begin(path);
  const record = newRecord();
  const head = segmentHead(identity, { number, previousBytes, checkpoint, mark: segment.mark });
  record.raw(Buffer.from(JSON.stringify(head)));
  try {
    await segment.append(record);
    await rename(path, segmentPath(directory, number));
    await syncDirectory(directory);
  } catch (error) {
    await segment.close();
    await rm(path, { force: true });
    throw error;
  }
  return segment;
}

export function newRecord(): ByteWriter {
  const record = new ByteWriter(1024);
  record.raw(Buffer.alloc(RECORD_HEAD_BYTES));
  return record;
}

/** Reads the log in a directory that no other process uses, and removes what a former process left behind. */
export async function openFiles(
  settings: RecordLogSettings,
): Promise<readonly [OpenedLog, StoredRecords | undefined]> {
  const { directory, identity } = settings;
  const snapshots = new SnapshotFiles(directory);
  const spares = new SpareFiles(directory, settings.segmentBytes ?? SEGMENT_BYTES);
  const found = await new LogReader(directory, identity).read();
  if (found === undefined && settings.mustExist)
    throw explained('missing', directory, 'there is no log');
  if (found?.stored.condition === 'differs' && settings.refusesDiffering) {
    throw new Damage(directory, 'it has another history than the majority');
  }
  const file = found?.stored.snapshot?.data;
  if (file !== undefined) await snapshots.check(file);
  // A process that was killed may have left names that a power failure would still take back.
  await syncDirectory(dirname(directory));
  await syncDirectory(directory);
  await removeFiles(directory, /^spare-/);
  const common = { spares, snapshots };
  if (found === undefined) {
    await snapshots.removeAllBut(undefined);
    await removeFiles(directory, /^log-/);
    await createEnd(directory, { group: identity.group, number: 0, bytes: 0, mark: '' });
    const place = { directory, identity, number: 1, previousBytes: 0 };
    const { damage } = settings;
    const checkpoint: Checkpoint =
      damage === undefined ? emptyCheckpoint : { ...emptyCheckpoint, condition: 'damaged', damage };
    if (damage !== undefined) await stopDowngrade(directory);
    const segment = await beginSegment(spares, place, checkpoint);
    const segments = [{ number: 1, lastIndex: 0, bytes: segment.bytes }];
    return [{ ...common, segment, segments, checkpoint }, undefined];
  }
  const { segments, last, checkpoint, stored, hasEnd } = found;
  const segment = await Segment.resume(segmentPath(directory, segments.at(-1)?.number ?? 0), last);
  if (!hasEnd) await createEnd(directory, endOf(identity.group, segments, segment));
  if (checkpoint.condition === undefined) await allowDowngrade(directory);
  await snapshots.removeAllBut(file?.name); // The record that replaces them is on the disk only now.
  return [{ ...common, segment, segments, checkpoint }, stored];
}

/** The place behind the last record of the newest segment. */
export function endOf(
  group: number,
  segments: readonly KeptSegment[],
  { bytes, mark }: Segment,
): KnownEnd {
  return { group, number: segments.at(-1)?.number ?? 0, bytes, mark };
}

async function removeFiles(directory: string, names: RegExp): Promise<void> {
  for (const name of (await readdir(directory)).filter((it) => names.test(it))) {
    await rm(join(directory, name));
  }
}
