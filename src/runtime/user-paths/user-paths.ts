import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { statfs } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import type { Mount } from '../mount-table.ts';
import { checkDirectoryFacts, checkFileFacts, readBytesSecurely } from '../pki/secure-files.ts';
import { foreignMount } from './mounts.ts';
import { pathCommand } from './path-command.ts';

/** The fields of stat(2). */
export interface PathFacts {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly ino: number;
  readonly mtimeMs: number;
}

/** The fields of statfs(2). */
export interface FileSystemSpace {
  readonly bsize: number;
  readonly blocks: number;
  readonly bfree: number;
  readonly bavail: number;
}

/** The time is over, or the caller has given up. */
export class HangingPathError extends Error {
  override readonly name = 'HangingPathError';

  constructor(path: string, mount: Mount | undefined) {
    const where = mount === undefined ? '' : `: check the mount ${mount.path} (${mount.type})`;
    super(`${path} does not answer${where}`);
  }
}

/** For callers without a timeout of their own. */
const PATIENCE_MS = 5000;
/** No certificate, password or definition is larger. */
const FILE_MAX_BYTES = 16 << 20;

/**
 * Calls on paths that a user has named (docs/dev/adr/0112). A call that leaves the file systems of the node itself runs in a
 * process of its own. All calls of one object share its timeout, and then throw `HangingPathError`. Other errors are those
 * of `node:fs`.
 */
export class UserPaths {
  readonly #endsAtMs: number;
  readonly #signal: AbortSignal | undefined;

  constructor(timeoutMs: number = PATIENCE_MS, signal?: AbortSignal) {
    this.#endsAtMs = performance.now() + timeoutMs;
    this.#signal = signal;
  }

  /** Undefined: it does not exist. */
  stat(path: string): Promise<PathFacts | undefined> {
    return this.#facts(path, statSync, ['-L']);
  }

  lstat(path: string): Promise<PathFacts | undefined> {
    return this.#facts(path, lstatSync, []);
  }

  /** Only makes sure that a call which cannot be given up, such as connect(2), would be answered now. */
  async reach(path: string): Promise<void> {
    if (foreignMount(path) !== undefined) await this.stat(path).catch(unlessHanging);
  }

  async realPath(path: string): Promise<string> {
    if (foreignMount(path) === undefined) return realpathSync(path);
    await this.run(path, ['stat', '-L', '--', path]); // readlink(1) also accepts a file that does not exist.
    return String(await this.run(path, ['readlink', '-f', '--', path])).slice(0, -1);
  }

  /** The names in a directory. */
  async list(path: string): Promise<readonly string[]> {
    if (foreignMount(path) === undefined) return readdirSync(path);
    const argv = ['find', `${path}/`, '-mindepth', '1', '-maxdepth', '1', '-print0'] as const;
    const found = String(await this.run(path, argv)).split('\0');
    return found.slice(0, -1).map((item) => basename(item));
  }

  async read(path: string): Promise<Buffer> {
    if (foreignMount(path) === undefined) return readOwnFile(path);
    const bytes = await this.beginning(path, FILE_MAX_BYTES + 1);
    if (bytes.length > FILE_MAX_BYTES) throw tooLarge(path);
    return bytes;
  }

  async beginning(path: string, bytes: number): Promise<Buffer> {
    if (foreignMount(path) === undefined) return readOwnFile(path, bytes);
    return await this.run(path, ['head', '-c', String(bytes), '--', path]);
  }

  /** Reads a file that only its owner may read. Throws `CredentialError` for any other. */
  async readSecret(path: string): Promise<Buffer> {
    if (foreignMount(path) === undefined) return readBytesSecurely(path, 'secret');
    const file = await this.lstat(path);
    checkDirectoryFacts(dirname(path), await this.lstat(dirname(path)));
    checkFileFacts(path, file, 'secret');
    return await this.read(path);
  }

  async space(path: string): Promise<FileSystemSpace> {
    if (foreignMount(path) === undefined) return await statfs(path);
    const text = await this.run(path, ['stat', '-f', '-c', '%S %b %f %a', '--', path]);
    const [bsize = 0, blocks = 0, bfree = 0, bavail = 0] = String(text).split(' ').map(Number);
    return { bsize, blocks, bfree, bavail };
  }

  /** Runs a program of coreutils that works on this path, and returns its output. */
  async run(path: string, argv: readonly [string, ...string[]]): Promise<Buffer> {
    const mount = foreignMount(path);
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), Math.max(1, this.#endsAtMs - performance.now()));
    const signal = this.#signal ? AbortSignal.any([this.#signal, late.signal]) : late.signal;
    const output = await pathCommand(`${mount?.id} ${path}`, argv, signal).finally(() =>
      clearTimeout(timer),
    );
    if (output === undefined) throw new HangingPathError(path, mount);
    return output;
  }

  async #facts(
    path: string,
    own: (path: string) => PathFacts,
    flags: readonly string[],
  ): Promise<PathFacts | undefined> {
    try {
      if (foreignMount(path) === undefined) return own(path);
      const text = await this.run(path, [
        'stat',
        ...flags,
        '-c',
        '0x%f %u %g %s %i %Y %y',
        '--',
        path,
      ]);
      const [mode = 0, uid = 0, gid = 0, size = 0, ino = 0, seconds = 0] = String(text)
        .split(' ')
        .map(Number);
      const [, ms = 0] = /\.(\d{3})/.exec(String(text)) ?? []; // Only GNU's stat has `%.3Y`.
      return { mode, uid, gid, size, ino, mtimeMs: seconds * 1000 + Number(ms) };
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
      throw error;
    }
  }
}

export function isDirectory(facts: PathFacts | undefined): boolean {
  return ((facts?.mode ?? 0) & constants.S_IFMT) === constants.S_IFDIR;
}

export function isFile(facts: PathFacts | undefined): boolean {
  return ((facts?.mode ?? 0) & constants.S_IFMT) === constants.S_IFREG;
}

export function isProgram(facts: PathFacts | undefined): boolean {
  return isFile(facts) && ((facts?.mode ?? 0) & 0o111) !== 0;
}

/** For `catch`: ignores every error, except that the path hangs. */
export function unlessHanging(error: unknown): undefined {
  if (error instanceof HangingPathError) throw error;
  return undefined;
}

/** For a path without a `foreignMount`. A pipe or a device may never end, so only a regular file is read. */
export function readOwnFile(path: string, firstBytes?: number): Buffer {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const facts = fstatSync(file);
    if (!isFile(facts)) {
      const code = isDirectory(facts) ? 'EISDIR' : 'EINVAL';
      throw Object.assign(new Error(`${path} is not a regular file`), { code });
    }
    if (firstBytes === undefined && facts.size > FILE_MAX_BYTES) throw tooLarge(path);
    if (firstBytes === undefined) return readFileSync(file);
    const buffer = Buffer.alloc(firstBytes);
    return buffer.subarray(0, readSync(file, buffer));
  } finally {
    closeSync(file);
  }
}

function tooLarge(path: string): Error {
  return Object.assign(new Error(`${path} is larger than 16 MiB`), { code: 'EFBIG' });
}
