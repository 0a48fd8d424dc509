import { createHash, type Hash, randomUUID } from 'node:crypto';
import {
  appendFileSync,
  createReadStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { LastInstall } from '../api/requests.ts';
import { isPackageVersion, type WantedBuild } from '../model/package-manager/package-manager.ts';
import { UserPaths } from '../runtime/user-paths/user-paths.ts';

export const installLog = 'install.log';
export const installCode = 'install.code';

export interface PackageOffer {
  /** Name of the file: what follows the last slash. */
  readonly name: string;
  readonly bytes: number;
  readonly sha256: string;
}

export interface TakenState {
  readonly received: number;
  readonly state: 'receiving' | 'installing' | 'failed';
  readonly reason: string;
}

/** The part of the installation log that is shown. */
const LOG_BYTES = 2000;
const COPY_MS = 20_000;

export interface PackageStoreOptions {
  /** A directory of this node alone, on a disk. */
  readonly directory: string;
  /** Begins to install; leaves `install.log` and `install.code` in the directory. Returns what is wrong. */
  readonly install: (build: WantedBuild, directory: string) => string | undefined;
}

/** A whole package takes seconds on a slow host, and the agent must work meanwhile. */
export async function sha256Of(pieces: AsyncIterable<Buffer>): Promise<string> {
  const hash = createHash('sha256');
  for await (const piece of pieces) hash.update(piece);
  return hash.digest('hex');
}

/** Takes a package piece by piece, checks it, and has it installed. */
export class PackageStore {
  readonly #options: PackageStoreOptions;
  readonly #directory: string;
  #offer: PackageOffer | undefined;
  #received = 0;
  /** Covers the pieces that were received. */
  #hash: Hash = createHash('sha256');

  constructor(options: PackageStoreOptions) {
    this.#options = options;
    this.#directory = options.directory;
  }

  begin(offer: PackageOffer): TakenState {
    if (!/^[\w.+~-]+\.(deb|rpm|tar\.gz)$/.test(offer.name))
      return this.#failed('invalid file name');
    try {
      this.#empty();
      writeFileSync(this.#part, '', { mode: 0o600 });
    } catch (error) {
      return this.#failed(`no space for the package: ${error}`);
    }
    this.#offer = offer;
    this.#hash = createHash('sha256');
    this.#received = 0;
    return { received: 0, state: 'receiving', reason: '' };
  }

  take(sha256: string, at: number, data: Buffer): TakenState {
    const offer = this.#offer;
    if (offer?.sha256 !== sha256)
      return this.#failed('the transfer was not announced: start again');
    // A chunk that comes twice after a stream moved to another link.
    if (at !== this.#received) return { received: this.#received, state: 'receiving', reason: '' };
    try {
      appendFileSync(this.#part, data);
    } catch (error) {
      return this.#failed(`the package cannot be written: ${error}`);
    }
    this.#received += data.length;
    this.#hash.update(data);
    if (this.#received < offer.bytes) {
      return { received: this.#received, state: 'receiving', reason: '' };
    }
    this.#offer = undefined;
    const found = this.#hash.digest('hex');
    if (found !== sha256) return this.#failed('the received file has a different checksum');
    const file = join(this.#directory, offer.name);
    renameSync(this.#part, file);
    const trouble = this.#options.install({ file }, this.#directory);
    return trouble === undefined
      ? { received: offer.bytes, state: 'installing', reason: '' }
      : this.#failed(trouble);
  }

  /** Installs a version from the repository of this host. */
  installVersion(version: string): TakenState {
    if (!isPackageVersion(version)) return this.#failed('invalid version');
    this.#offer = undefined;
    this.#received = 0;
    try {
      this.#empty();
    } catch (error) {
      return this.#failed(`no space for the package: ${error}`);
    }
    const trouble = this.#options.install({ version }, this.#directory);
    if (trouble !== undefined) return this.#failed(trouble);
    return { received: 0, state: 'installing', reason: '' };
  }

  /** Copies a file with its owner and mode to this node's disk, in place of earlier copies. Returns the new path. */
  async copyOf(file: string): Promise<string> {
    const directory = `${this.#directory}.outgoing`;
    const copy = join(directory, basename(file));
    const fresh = `${copy}.${randomUUID()}`;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    await new UserPaths(COPY_MS).run(file, ['cp', '-P', '-p', '--', file, fresh]);
    renameSync(fresh, copy);
    for (const name of readdirSync(directory)) {
      if (!name.startsWith(basename(file))) rmSync(join(directory, name), { force: true });
    }
    return copy;
  }

  /** Installs a file of this node. Returns what is wrong, if anything. */
  async installFile(file: string, offer: PackageOffer): Promise<string | undefined> {
    const begun = this.begin(offer);
    if (begun.state === 'failed') return begun.reason;
    const copy = join(this.#directory, offer.name);
    let found: string;
    try {
      await copyFile(file, copy);
      found = await sha256Of(createReadStream(copy));
    } catch (error) {
      return `the package cannot be written: ${error}`;
    }
    if (this.#offer !== offer) return 'another installation has begun on this node';
    this.#offer = undefined;
    return found === offer.sha256
      ? this.#options.install({ file: copy }, this.#directory)
      : `${file} has changed during the transfer`;
  }

  /** The result of the newest installation; undefined: there was none, or it still runs. */
  lastInstall(): LastInstall | undefined {
    if (!existsSync(this.#codeFile)) return undefined;
    const exitCode = Number(readFileSync(this.#codeFile, 'utf8').trim());
    const log = existsSync(this.#logFile) ? readFileSync(this.#logFile, 'utf8') : '';
    return { exitCode, log: log.slice(-LOG_BYTES) };
  }

  #empty(): void {
    // A copy that is under way may create its file during the removal.
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 1 });
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
  }

  #failed(reason: string): TakenState {
    this.#offer = undefined;
    return { received: this.#received, state: 'failed', reason };
  }

  get #part(): string {
    return join(this.#directory, 'part');
  }

  get #logFile(): string {
    return join(this.#directory, installLog);
  }

  get #codeFile(): string {
    return join(this.#directory, installCode);
  }
}
