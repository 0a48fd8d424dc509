import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { type FileHandle, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import type { SnapshotPiece } from '../../core/raft/contract.ts';
import type { SnapshotFile } from '../../core/raft/entry.ts';
import { Damage } from './record-log-contract.ts';
import { syncDirectory } from './sync-directory.ts';

const PREFIX = 'snapshot-';
/** The suffix of a file that is not complete. */
const PARTIAL = '.partial';
/** Length and checksum before each piece. */
const HEAD_BYTES = 8;
/** Smaller pieces are written together. */
const CHUNK_BYTES = 64 * 1024;
/** After each chunk, processor and disk are left to other work for this many times as long as the chunk took. */
const PAUSE_FACTOR = 5;
const PAUSE_MS_MAX = 30;
/** A transfer that begins again within this time does not wait for another check of its file. */
const CHECK_VALID_MS = 300_000;
/** Each write waits for the disk, so that a large file does not delay the log when it is finished. */
const WRITE_FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC;

/** Snapshots in files: own ones, and those that a leader sends. Errors are those of `node:fs`, or a `DiskError`. */
export class SnapshotFiles {
  readonly #directory: string;
  /** Files that are sent or received at present. */
  readonly #open = new Map<string, Promise<FileHandle>>();
  /** The last check of a file that is sent. All its parts wait for it, so they keep their order. */
  #checked:
    | { readonly name: string; readonly atMs: number; readonly done: Promise<void> }
    | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Begins a file with a new name. */
  async create(): Promise<SnapshotWriter> {
    const name = newName();
    const file = await open(this.#partial(name), WRITE_FLAGS | constants.O_EXCL, 0o600);
    return new SnapshotWriter(name, file, {
      complete: (written) => this.#moveIntoPlace(written),
      abandon: () => this.remove(name),
    });
  }

  /** Adds a part of a received file, which begins with its first one. May be repeated. */
  async writePart({ file, offset, bytes }: SnapshotPiece): Promise<void> {
    const handle = await this.#handle(file, this.#partial(file), WRITE_FLAGS);
    for (let at = 0; at < bytes.length; ) {
      const { bytesWritten } = await handle.write(bytes, at, bytes.length - at, offset + at);
      at += bytesWritten;
    }
  }

  /** The last part of a received file was written. May be repeated. */
  async complete(file: SnapshotFile): Promise<void> {
    await this.#close(file.name);
    if (!(await this.has(file))) return this.#moveIntoPlace(file);
    await rm(this.#partial(file.name), { force: true });
    await syncDirectory(this.#directory);
  }

  /** Whether a file is there with all of its bytes. */
  async has({ name, bytes }: SnapshotFile): Promise<boolean> {
    const found = await stat(this.path(name)).catch(() => undefined);
    return found?.size === bytes;
  }

  /** Reads the whole file. Throws a `Damage` if it is missing, or not as it was written. */
  async check(file: SnapshotFile): Promise<void> {
    if (!(await this.has(file))) {
      throw new Damage(this.path(file.name), `it does not have its ${file.bytes} bytes`);
    }
    for await (const _piece of this.read(file));
  }

  /** A part of the file for another server. The whole file is checked first, so that damage does not spread. */
  async readPart(file: SnapshotFile, offset: number, length: number): Promise<Buffer> {
    const { name } = file;
    const isOld = offset === 0 && performance.now() - (this.#checked?.atMs ?? 0) > CHECK_VALID_MS;
    if (this.#checked?.name !== name || isOld) {
      this.#checked = { name, atMs: performance.now(), done: this.check(file) };
    }
    await this.#checked.done;
    const handle = await this.#handle(name, this.path(name), constants.O_RDONLY);
    return readExactly(handle, this.path(name), offset, length);
  }

  /** The pieces that were written. Throws a `DiskError` if one is damaged. The file may be removed meanwhile. */
  async *read({ name, bytes }: SnapshotFile): AsyncGenerator<Buffer, void> {
    const path = this.path(name);
    const handle = await open(path);
    try {
      for (let at = 0; at < bytes; ) {
        const head = await readExactly(handle, path, at, HEAD_BYTES);
        const length = head.readUInt32BE(0);
        // Zeros pass for empty pieces with the right checksum, but the last of several pieces is never empty.
        const isErased = at > 0 && at + HEAD_BYTES === bytes;
        if (isErased || at + HEAD_BYTES + length > bytes) {
          throw new Damage(path, `wrong length at byte ${at}`);
        }
        const piece = await readExactly(handle, path, at + HEAD_BYTES, length);
        if (crc32(piece) !== head.readUInt32BE(4)) throw new Damage(path, `changed at byte ${at}`);
        yield piece;
        at += HEAD_BYTES + length;
      }
    } finally {
      await handle.close();
    }
  }

  async remove(name: string): Promise<void> {
    await this.#close(name);
    await rm(this.path(name), { force: true });
    await rm(this.#partial(name), { force: true });
  }

  /** Removes what a former process left behind. */
  async removeAllBut(kept: string | undefined): Promise<void> {
    for (const file of await readdir(this.#directory)) {
      if (!file.startsWith(PREFIX) || file === `${PREFIX}${kept}`) continue;
      await rm(join(this.#directory, file));
    }
  }

  async close(): Promise<void> {
    for (const name of [...this.#open.keys()]) await this.#close(name);
  }

  path(name: string): string {
    return join(this.#directory, `${PREFIX}${name}`);
  }

  #partial(name: string): string {
    return `${this.path(name)}${PARTIAL}`;
  }

  #handle(name: string, path: string, flags: number): Promise<FileHandle> {
    const known = this.#open.get(name);
    if (known !== undefined) return known;
    const opened = open(path, flags, 0o600);
    this.#open.set(name, opened);
    opened.catch(() => this.#open.delete(name));
    return opened;
  }

  async #close(name: string): Promise<void> {
    const opened = this.#open.get(name);
    this.#open.delete(name);
    await (await opened)?.close();
  }

  async #moveIntoPlace({ name, bytes }: SnapshotFile): Promise<void> {
    const { size } = await stat(this.#partial(name));
    if (size !== bytes) throw new Damage(this.#partial(name), `${size} bytes instead of ${bytes}`);
    await rename(this.#partial(name), this.path(name));
    await syncDirectory(this.#directory);
  }
}

interface WriterCallbacks {
  readonly complete: (file: SnapshotFile) => Promise<void>;
  readonly abandon: () => Promise<void>;
}

/** Writes a snapshot in pieces, each with a checksum. */
export class SnapshotWriter {
  readonly #name: string;
  readonly #file: FileHandle;
  readonly #callbacks: WriterCallbacks;
  #chunk: Uint8Array[] = [];
  #chunkBytes = 0;
  #bytes = 0;
  /** End of the last pause. */
  #pausedAtMs: number = performance.now();

  constructor(name: string, file: FileHandle, callbacks: WriterCallbacks) {
    this.#name = name;
    this.#file = file;
    this.#callbacks = callbacks;
  }

  /** Wait for it before the next piece is made: the pauses are for both. */
  async write(piece: Uint8Array): Promise<void> {
    const head = headOf(piece);
    this.#chunk.push(head, piece);
    this.#chunkBytes += head.length + piece.length;
    if (this.#chunkBytes < CHUNK_BYTES) return;
    await this.#flush();
    const busyMs = performance.now() - this.#pausedAtMs;
    await pause(Math.min(PAUSE_FACTOR * busyMs, PAUSE_MS_MAX));
    this.#pausedAtMs = performance.now();
  }

  /** The complete file, which is on disk. */
  async finish(): Promise<SnapshotFile> {
    await this.#flush();
    await this.#file.close();
    const file = { name: this.#name, bytes: this.#bytes };
    await this.#callbacks.complete(file);
    return file;
  }

  /** Ends it before it is complete, also after an error. */
  async abandon(): Promise<void> {
    await this.#file.close().catch(() => undefined);
    await this.#callbacks.abandon();
  }

  async #flush(): Promise<void> {
    const data = Buffer.concat(this.#chunk, this.#chunkBytes);
    this.#chunk = [];
    this.#chunkBytes = 0;
    for (let at = 0; at < data.length; ) {
      const { bytesWritten } = await this.#file.write(data, at, data.length - at, this.#bytes + at);
      at += bytesWritten;
    }
    this.#bytes += data.length;
  }
}

/** A new file that has one piece, for a write that brings the whole snapshot with it. */
export function wholeSnapshot(data: Uint8Array): {
  readonly piece: SnapshotPiece;
  readonly file: SnapshotFile;
} {
  const name = newName();
  const bytes = Buffer.concat([headOf(data), data]);
  return { piece: { file: name, offset: 0, bytes }, file: { name, bytes: bytes.length } };
}

function newName(): string {
  return `own-${randomBytes(6).toString('hex')}`;
}

function headOf(piece: Uint8Array): Buffer {
  const head = Buffer.allocUnsafe(HEAD_BYTES);
  head.writeUInt32BE(piece.length, 0);
  head.writeUInt32BE(crc32(piece), 4);
  return head;
}

async function readExactly(
  handle: FileHandle,
  path: string,
  offset: number,
  length: number,
): Promise<Buffer> {
  const buffer = Buffer.allocUnsafeSlow(length);
  for (let at = 0; at < length; ) {
    const { bytesRead } = await handle.read(buffer, at, length - at, offset + at);
    if (bytesRead === 0) throw new Damage(path, `it ends at byte ${offset + at}`);
    at += bytesRead;
  }
  return buffer;
}
