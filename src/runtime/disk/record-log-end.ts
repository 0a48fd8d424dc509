import { type FileHandle, open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { ByteReader, ByteWriter } from '../bytes.ts';
import { replaceFileAsync } from '../replace-file.ts';
import { WorkQueue } from '../work-queue.ts';
import { diskError } from './disk-error.ts';
import { syncDirectory } from './sync-directory.ts';

/** The file is synced this long after a change. A power failure before that leaves an earlier end. */
const SYNC_AFTER_MS = 100;
const CHECKSUM_BYTES = 4;

/** A log is at least this long, because everything before this place was on the disk. */
export interface KnownEnd {
  readonly group: number;
  /** Number of the newest segment; 0 before the first one. */
  readonly number: number;
  /** Size of its records. */
  readonly bytes: number;
  /** Its mark, in hexadecimal. A segment that replaces it has the same number and another mark. */
  readonly mark: string;
}

export function endPath(directory: string): string {
  return join(directory, 'end');
}

/** Undefined if the file is missing, or if both copies in it are damaged. */
export async function readEnd(directory: string): Promise<KnownEnd | undefined> {
  const path = endPath(directory);
  const data = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw diskError(error, path);
  });
  return data === undefined ? undefined : (decoded(data, 0) ?? decoded(data, COPY_BYTES));
}

/** Replaces the file atomically and durably. */
export async function createEnd(directory: string, end: KnownEnd): Promise<void> {
  await replaceFileAsync(endPath(directory), encoded(end));
  await syncDirectory(directory);
}

/**
 * Keeps the file `end` up to date. Segments alone cannot show that their last record or the newest of them is lost, because
 * a power failure during a write leaves the same (ADR 96). The file is written after a record is on the disk, so each of its
 * versions is true, and no write of the log has to wait for it.
 */
export class EndFile {
  readonly #file: FileHandle;
  readonly #onError: (error: unknown) => void;
  #unwritten: KnownEnd | undefined;
  #writing: Promise<void> | undefined;
  readonly #syncs = new WorkQueue();
  #timer: NodeJS.Timeout | undefined;

  private constructor(file: FileHandle, onError: (error: unknown) => void) {
    this.#file = file;
    this.#onError = onError;
  }

  /** `onError` gets the errors of `node:fs` that happen in the background. */
  static async open(directory: string, onError: (error: unknown) => void): Promise<EndFile> {
    return new EndFile(await open(endPath(directory), 'r+'), onError);
  }

  /** All before this place is on the disk. */
  advance(end: KnownEnd): void {
    this.#unwritten = end;
    this.#writing ??= this.#write();
  }

  async close(): Promise<void> {
    await this.#writing;
    if (this.#timer !== undefined) this.#sync();
    await this.#syncs.settled();
    await this.#file.close();
  }

  async #write(): Promise<void> {
    for (let end = this.#unwritten; end !== undefined; end = this.#unwritten) {
      this.#unwritten = undefined;
      await this.#file.write(encoded(end), { position: 0 }).catch(this.#onError);
      this.#timer ??= setTimeout(() => this.#sync(), SYNC_AFTER_MS);
    }
    this.#writing = undefined;
  }

  #sync(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    void this.#syncs.run(() => this.#file.datasync().catch(this.#onError));
  }
}

/** Three integers, the mark and the checksum. */
const COPY_BYTES = 4 * 8 + CHECKSUM_BYTES;

/** The file has two copies, so that neither a torn write nor one changed byte makes it unreadable. */
function encoded({ group, number, bytes, mark }: KnownEnd): Buffer {
  const writer = new ByteWriter(COPY_BYTES);
  for (const value of [group, number, bytes]) writer.integer(value);
  writer.raw(Buffer.from(mark.padStart(16, '0'), 'hex'));
  writer.uint32(crc32(writer.finish()));
  return Buffer.concat([writer.finish(), writer.finish()]);
}

function decoded(data: Buffer, at: number): KnownEnd | undefined {
  const checksumAt = at + COPY_BYTES - CHECKSUM_BYTES;
  if (at + COPY_BYTES > data.length) return undefined;
  const body = data.subarray(at, checksumAt);
  if (crc32(body) !== data.readUInt32BE(checksumAt)) return undefined;
  const reader = new ByteReader(body);
  const group = reader.integer();
  const number = reader.integer();
  const bytes = reader.integer();
  return { group, number, bytes, mark: body.subarray(-8).toString('hex') };
}
