import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ByteReader } from '../bytes.ts';
import { newerFormat, refuseForeign } from './disk-error.ts';
import { Damage, type RecordLogIdentity, type StoredRecords } from './record-log-contract.ts';
import { endPath, type KnownEnd, readEnd } from './record-log-end.ts';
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
  /** The mark of its records, in hexadecimal. Versions that write no file `end` leave it out. */
  readonly mark?: string | undefined;
}

export function segmentHead(
  { clusterUuid, node, group }: RecordLogIdentity,
  values: Omit<SegmentHead, keyof RecordLogIdentity | 'format'>,
): SegmentHead {
  return { format: FORMAT, clusterUuid, node, group, ...values };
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
  readonly checkpoint: Checkpoint;
  readonly stored: StoredRecords;
  /** The segments in order, at least one. */
  readonly segments: readonly KeptSegment[];
  /** The content of the last segment. */
  readonly last: SegmentContent;
  /** False if a version wrote the log that knows no file `end`. */
  readonly hasEnd: boolean;
}

export function segmentPath(directory: string, number: number): string {
  return join(directory, `log-${String(number).padStart(8, '0')}`);
}

/** Reads the segments of a directory, and changes nothing. */
export class LogReader {
  readonly #directory: string;
  readonly #identity: RecordLogIdentity;
  readonly #segments: KeptSegment[] = [];
  #replay: RecordReplay | undefined;
  #last: { readonly head: SegmentHead; readonly content: SegmentContent } | undefined;

  constructor(directory: string, identity: RecordLogIdentity) {
    this.#directory = directory;
    this.#identity = identity;
  }

  /**
   * Reads and checks all segments. Undefined if there are none, or if they belong to another group. Throws a `DiskError` if
   * this log must not be used, and a `Damage` if it may lack a write that was acknowledged.
   */
  async read(): Promise<FoundLog | undefined> {
    const anyEnd = await readEnd(this.#directory);
    const end = anyEnd?.group === this.#identity.group ? anyEnd : undefined;
    const numbers = (await readdir(this.#directory))
      .flatMap((name) => /^log-(\d+)$/.exec(name)?.[1] ?? [])
      .map(Number)
      .filter((number) => number > 0)
      .sort((a, b) => a - b);
    for (const number of numbers) {
      if (!(await this.#add(number, end))) return undefined;
    }
    this.#checkEnd(end);
    if (this.#replay === undefined || this.#last === undefined) return undefined;
    const stored = this.#replay.stored();
    if (stored === undefined) throw this.#missing(Math.max(1, (numbers[0] ?? 0) - 1));
    return {
      checkpoint: this.#replay.checkpoint,
      stored,
      segments: this.#segments,
      last: this.#last.content,
      hasEnd: end !== undefined,
    };
  }

  /** The content that `read` has reached, also if it has thrown a `Damage`; undefined if it has a gap. */
  get readable(): StoredRecords | undefined {
    return this.#replay?.stored();
  }

  /** False if the segment belongs to another group. */
  async #add(number: number, end: KnownEnd | undefined): Promise<boolean> {
    const path = segmentPath(this.#directory, number);
    const content = await readSegment(path, end?.number === number ? end.mark : undefined);
    const head = JSON.parse(String(content.records[0])) as SegmentHead;
    if (head.format > FORMAT) throw newerFormat(path, head.format, FORMAT);
    refuseForeign(path, head, this.#identity);
    if (head.group !== this.#identity.group) return false;
    const previous = this.#segments.at(-1);
    if (previous !== undefined && number !== previous.number + 1) {
      throw this.#missing(previous.number + 1);
    }
    if (head.number !== number) throw new Damage(path, `it is a copy of file ${head.number}`);
    if (previous !== undefined && previous.bytes !== head.previousBytes) {
      throw this.#shortened(previous, head.previousBytes);
    }
    this.#replay ??= new RecordReplay(head.checkpoint);
    this.#replay.beginSegment(head.checkpoint);
    const lastIndex = replayRecords(path, content, this.#replay);
    this.#segments.push({ number, lastIndex, bytes: content.bytes });
    this.#last = { head, content };
    if (content.damage !== undefined) throw new Damage(path, content.damage);
    if (head.mark !== undefined && head.mark !== content.mark.toString('hex')) {
      throw new Damage(path, 'its first bytes are damaged');
    }
    return true;
  }

  /** A former version may have continued the log without the file `end`, so a log may be longer than that says. */
  #checkEnd(end: KnownEnd | undefined): void {
    if (end === undefined) {
      if (this.#last?.head.mark === undefined) return;
      throw new Damage(endPath(this.#directory), 'it is missing or damaged');
    }
    const newest = this.#segments.at(-1);
    if ((newest?.number ?? 0) < end.number) throw this.#missing(end.number);
    const isSame =
      newest?.number === end.number && this.#last?.content.mark.toString('hex') === end.mark;
    if (isSame && newest.bytes < end.bytes) throw this.#shortened(newest, end.bytes);
  }

  #missing(number: number): Damage {
    return new Damage(segmentPath(this.#directory, number), 'it is missing');
  }

  #shortened({ number, bytes }: KeptSegment, written: number): Damage {
    const detail = `only ${bytes} of its ${written} bytes can be read`;
    return new Damage(segmentPath(this.#directory, number), detail);
  }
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
