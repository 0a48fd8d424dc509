import { linkSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readBytesSecurely, writeSecurely } from '../../../runtime/pki/secure-files.ts';
import type { Secret } from '../model.ts';

type Version = Pick<Secret, 'name' | 'id'>;

/**
 * The secrets of one cluster on this node. Each file `NAME` has a second, hidden name with the cluster and the id of its value.
 * So no index can disagree with the files after a crash, and files that an administrator has put there are left alone.
 */
export class SecretFiles {
  readonly #directory: string;
  readonly #prefix: string;

  constructor(directory: string, clusterId: string) {
    this.#directory = directory;
    this.#prefix = `.${clusterId}+`;
  }

  /** The values that are here, also former ones and those whose file `NAME` was removed or replaced. */
  versions(): readonly Version[] {
    if (inodeOf(this.#directory) === undefined) return [];
    return readdirSync(this.#directory)
      .filter((file) => file.startsWith(this.#prefix))
      .map((file) => file.slice(this.#prefix.length).split('+'))
      .map(([name = '', id = '']) => ({ name, id }));
  }

  /** Whether the file `NAME` has this value. */
  has(version: Version): boolean {
    const inode = inodeOf(this.#hidden(version));
    return inode !== undefined && inode === inodeOf(join(this.#directory, version.name));
  }

  value(version: Version): Buffer | undefined {
    const path = this.#hidden(version);
    return inodeOf(path) === undefined ? undefined : readBytesSecurely(path, 'secret');
  }

  keep(version: Version, value: Buffer): void {
    const fresh = join(this.#directory, '.new');
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    writeSecurely(this.#hidden(version), value, 0o600);
    rmSync(fresh, { force: true });
    linkSync(this.#hidden(version), fresh);
    renameSync(fresh, join(this.#directory, version.name));
  }

  remove(version: Version): void {
    if (this.has(version)) rmSync(join(this.#directory, version.name));
    rmSync(this.#hidden(version), { force: true });
  }

  #hidden({ name, id }: Version): string {
    return join(this.#directory, `${this.#prefix}${name}+${id}`);
  }
}

function inodeOf(path: string): bigint | undefined {
  return statSync(path, { throwIfNoEntry: false, bigint: true })?.ino;
}
