import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ByteReader } from '../bytes.ts';
import { newerFormat, refuseForeign } from './disk-error.ts';
import { Damage, type RecordLogIdentity } from './record-log-contract.ts';
import { readRecord } from './record-log-format.ts';
import { type Checkpoint, RecordReplay } from './record-log-replay.ts';
import { readSegment, type SegmentContent } from './record-log-segment.ts';

/** Grows when an older program could not read the files any more. */
const FORMAT = 1;

/** The first record of each segment. */
export interface SegmentHead extends RecordLogIdentity {
  readonly format: number;
  readonly number: number;
  /** Size of the records in the segment before it; 0 for the first one of a log. */
  readonly previousBytes: number;
  /** The checkpoint after all earlier segments. */
  readonly checkpoint: Checkpoint;
}

export function segmentHead(
  identity: RecordLogIdentity,
  number: number,
  previousBytes: number,
  checkpoint: Checkpoint,
): SegmentHead {
  const { clusterUuid, node, group } = identity;
  return { format: FORMAT, clusterUuid, node, group, number, previousBytes, checkpoint };
}

/** A segment that is still needed. */
export interface KeptSegment {
  readonly number: number;
  /** Greatest index of its entries. */
  lastIndex: number;
  /** Size of its records. */
  bytes: number;
}

export interface FoundLog {
  readonly replay: RecordReplay;
  /** The segments in order, at least one. */
  readonly segments: readonly KeptSegment[];
  /** The content of the last segment. */
  readonly last: SegmentContent;
}

export function segmentPath(directory: string, number: number): string {
  return join(directory, `log-${String(number).padStart(8, '0')}`);
}

/**
 * Reads and checks all segments. Undefined if there are none, or if they belong to another group. Throws a `DiskError` if
 * this log must not be used.
 */
export async function readLog(
  directory: string,
  identity: RecordLogIdentity,
): Promise<FoundLog | undefined> {
  const numbers = (await readdir(directory))
    .flatMap((name) => /^log-(\d+)$/.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b);
  const segments: KeptSegment[] = [];
  let replay: RecordReplay | undefined;
  let last: SegmentContent | undefined;
  for (const number of numbers) {
    const path = segmentPath(directory, number);
    const content = await readSegment(path);
    const head = JSON.parse(String(content.records[0])) as SegmentHead;
    if (!isOwn(path, head, identity)) return undefined;
    const expected = segments.at(-1)?.number ?? number - 1;
    if (number !== expected + 1 || head.number !== number) {
      throw new Damage(path, `the file after number ${expected} is missing`);
    }
    if (last !== undefined && last.bytes !== head.previousBytes) {
      throw new Damage(segmentPath(directory, expected), 'its end is missing');
    }
    replay ??= new RecordReplay(head.checkpoint);
    replay.beginSegment(head.checkpoint);
    segments.push({
      number,
      lastIndex: replayRecords(path, content, replay),
      bytes: content.bytes,
    });
    last = content;
  }
  return replay === undefined || last === undefined ? undefined : { replay, segments, last };
}

/** Returns the greatest index of the entries. */
function replayRecords(path: string, { records }: SegmentContent, replay: RecordReplay): number {
  let lastIndex = 0;
  for (const record of records.slice(1)) {
    const reader = new ByteReader(record);
    while (!reader.isAtEnd) {
      const write = readRecord(reader);
      if (!replay.apply(write)) {
        throw new Damage(path, `entries after ${replay.checkpoint.end.lastIndex} are missing`);
      }
      lastIndex = Math.max(lastIndex, write.append?.at(-1)?.index ?? 0);
    }
  }
  return lastIndex;
}

function isOwn(path: string, head: SegmentHead, identity: RecordLogIdentity): boolean {
  if (head.format > FORMAT) throw newerFormat(path, head.format, FORMAT);
  refuseForeign(path, head, identity);
  return head.group === identity.group;
}
