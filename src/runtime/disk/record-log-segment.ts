import { randomBytes } from 'node:crypto';
import { close, constants, fdatasync, open, write } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import type { ByteWriter } from '../bytes.ts';
import { diskError } from './disk-error.ts';
import { Damage } from './record-log-contract.ts';

const openFile = promisify(open);
const closeFile = promisify(close);
const syncFile = promisify(fdatasync);

const MARK_BYTES = 8;
/** Mark of the segment, length of the body, checksum of the body. */
export const RECORD_HEAD_BYTES: number = MARK_BYTES + 8;

/**
 * One file of the log. Its space was written before, and a write returns when it is on the disk (`O_DSYNC`), so a record
 * costs one system call in a thread of libuv and no change of the file system.
 *
 * All that shares one sync is one record. Each begins with the random mark of the segment: what a former use of the file
 * left behind it is no record. The next record is written when this one is on disk, so only the last can be incomplete.
 */
export class Segment {
  readonly #file: number;
  readonly #mark: Buffer;
  #bytes: number;
  #records: number;

  private constructor(file: number, { mark, bytes, records }: SegmentContent) {
    this.#file = file;
    this.#mark = mark;
    this.#bytes = bytes;
    this.#records = records.length;
  }

  /** The size of all records. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The mark of its records, in hexadecimal. */
  get mark(): string {
    return this.#mark.toString('hex');
  }

  /** How many are complete, with the one that begins the file. */
  get records(): number {
    return this.#records;
  }

  /** Begins to use a file whose old content is void. */
  static async begin(path: string): Promise<Segment> {
    const empty = { mark: randomBytes(MARK_BYTES), bytes: 0, records: [] };
    return new Segment(await openToWrite(path), empty);
  }

  /** Goes on after the last complete record, whose writer may have been killed before it was on the disk. */
  static async resume(path: string, content: SegmentContent): Promise<Segment> {
    const file = await openToWrite(path);
    try {
      await syncFile(file);
    } catch (error) {
      await closeFile(file);
      throw error;
    }
    return new Segment(file, content);
  }

  /**
   * Appends what was written behind `RECORD_HEAD_BYTES` reserved bytes, and returns when it is on the disk. If it fails
   * because the disk is full, the next attempt replaces it.
   */
  async append(record: ByteWriter): Promise<void> {
    const data = record.finish();
    fillHead(data, this.#mark);
    await writeAll(this.#file, data, this.#bytes);
    this.#bytes += data.length;
    this.#records += 1;
  }

  async close(): Promise<void> {
    await closeFile(this.#file);
  }
}

function fillHead(record: Buffer, mark: Buffer): void {
  mark.copy(record);
  record.writeUInt32BE(record.length - RECORD_HEAD_BYTES, MARK_BYTES);
  record.writeUInt32BE(crc32(record.subarray(RECORD_HEAD_BYTES)), MARK_BYTES + 4);
}

/** The bytes of a segment that has this one record. */
export function onlyRecord(body: string): Buffer {
  const record = Buffer.concat([Buffer.alloc(RECORD_HEAD_BYTES), Buffer.from(body)]);
  fillHead(record, randomBytes(MARK_BYTES));
  return record;
}

export interface SegmentContent {
  readonly mark: Buffer;
  /** The bodies of all complete records. */
  readonly records: readonly Buffer[];
  /** The size of all complete records. */
  readonly bytes: number;
  /** Says what is wrong, if the file has damage that no interrupted write leaves. */
  readonly damage?: string | undefined;
}

/**
 * Reads the records of a segment. Throws a `DiskError` if not even the first one can be read. `knownMark`: the mark that
 * this segment had, in hexadecimal, unless it was replaced since.
 */
export async function readSegment(path: string, knownMark?: string): Promise<SegmentContent> {
  const data = await readFile(path).catch((error: unknown) => {
    throw diskError(error, path);
  });
  const firstMark = data.subarray(0, MARK_BYTES);
  const first = recordAt(data, firstMark, 0);
  if (first === undefined) throw new Damage(path, 'its first record is damaged');
  const records = [first];
  let bytes = RECORD_HEAD_BYTES + first.length;
  // No checksum covers a mark. With a changed first one, all other records would look like former content of the file.
  const nextMark = data.subarray(bytes, bytes + MARK_BYTES);
  const isMarkDamaged =
    !nextMark.equals(firstMark) &&
    (isNearly(nextMark, firstMark) || nextMark.toString('hex') === knownMark) &&
    recordAt(data, nextMark, bytes) !== undefined;
  const mark = Buffer.from(isMarkDamaged ? nextMark : firstMark);
  for (let body = recordAt(data, mark, bytes); body; body = recordAt(data, mark, bytes)) {
    records.push(body);
    bytes += RECORD_HEAD_BYTES + body.length;
  }
  const damage = isMarkDamaged ? 'its first bytes are damaged' : damageAt(data, mark, bytes);
  return { mark, records, bytes, damage };
}

/** Only the last write can be incomplete, so a record behind a broken one shows damage. */
function damageAt(data: Buffer, mark: Buffer, bytes: number): string | undefined {
  for (let at = data.indexOf(mark, bytes + 1); at >= 0; at = data.indexOf(mark, at + 1)) {
    if (recordAt(data, mark, at) === undefined) continue;
    return `the record at byte ${bytes} is damaged, but not the one at ${at}`;
  }
  return undefined;
}

/** Whether most bytes are equal, which those of two random marks never are. */
function isNearly(one: Buffer, other: Buffer): boolean {
  return one.filter((byte, at) => byte === other[at]).length > MARK_BYTES / 2;
}

function recordAt(data: Buffer, mark: Buffer, at: number): Buffer | undefined {
  const begin = at + RECORD_HEAD_BYTES;
  if (begin > data.length || data.compare(mark, 0, MARK_BYTES, at, at + MARK_BYTES) !== 0) {
    return undefined;
  }
  const end = begin + data.readUInt32BE(at + MARK_BYTES);
  // Zeros would pass for an empty record with the right checksum.
  if (end === begin || end > data.length) return undefined;
  const body = data.subarray(begin, end);
  return crc32(body) === data.readUInt32BE(at + MARK_BYTES + 4) ? body : undefined;
}

async function openToWrite(path: string): Promise<number> {
  return openFile(path, constants.O_WRONLY | constants.O_DSYNC);
}

/** Writes by callbacks: each write of the service waits for this, and a `FileHandle` would take longer. */
function writeAll(file: number, data: Buffer, position: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const writeFrom = (at: number): void => {
      write(file, data, at, data.length - at, position + at, (error, written) => {
        if (error !== null) reject(error);
        else if (at + written < data.length) writeFrom(at + written);
        else resolve();
      });
    };
    writeFrom(0);
  });
}
