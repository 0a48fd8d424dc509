import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { vi } from 'vitest';

/** A place for directories whose syncs take no time: `PowerFailures` decides what they mean. */
export const inMemory = '/dev/shm';

/** The inodes of a directory by their names. */
type Names = ReadonlyMap<string, number>;

/** A directory after a power failure: the content of each file by its path, and undefined for a directory. */
export type Image = ReadonlyMap<string, Buffer | undefined>;

/**
 * Records all that a power failure could leave of a directory, after each change that this process makes in it. A name is
 * certain only after a sync of its directory, and until then each file may have its old or its new name, whatever the others
 * have. Data is certain when its write has returned, and a write to a file without `O_DSYNC` fails. SQLite looks after its own
 * files, which are taken as they are.
 */
export class PowerFailures {
  readonly #root: string;
  /** A descriptor for each file that was seen: the disk may still have a file that has lost its name. */
  readonly #files = new Map<number, number>();
  readonly #synced = new Map<number, Names>();
  readonly #images = new Map<string, { readonly image: Image; readonly acknowledged: number }>();
  #acknowledged = 0;
  #turn: Promise<unknown> = Promise.resolve();

  private constructor(root: string) {
    this.#root = root;
    for (const [inode, names] of this.#directories()) this.#synced.set(inode, names);
  }

  /** Returns each image once, with the last number that `work` had acknowledged while the image was possible. */
  static async during(
    root: string,
    work: (acknowledge: (number: number) => void) => Promise<void>,
  ): Promise<readonly { readonly image: Image; readonly acknowledged: number }[]> {
    const failures = new PowerFailures(root);
    failures.#watch();
    try {
      await work((number) => {
        failures.#acknowledged = number;
        void failures.#alone(async () => undefined);
      });
      await failures.#alone(async () => undefined);
    } finally {
      vi.restoreAllMocks();
      syncBuiltinESMExports();
      for (const file of failures.#files.values()) fs.closeSync(file);
    }
    return [...failures.#images.values()];
  }

  #watch(): void {
    for (const name of ['rename', 'rm', 'mkdir', 'writeFile'] as const) {
      const real = fs.promises[name] as (...args: unknown[]) => Promise<undefined>;
      vi.spyOn(fs.promises, name).mockImplementation((...args: unknown[]) =>
        this.#alone(() => real(...args)),
      );
    }
    const { open } = fs.promises;
    vi.spyOn(fs.promises, 'open').mockImplementation(async (...args) => {
      const handle = await this.#alone(() => open(...args));
      handle.sync = () => this.#alone(async () => this.#sync(fs.fstatSync(handle.fd).ino));
      return handle;
    });
    type Done = (error: unknown, bytes?: number) => void;
    const write = (
      file: number,
      data: Buffer,
      from: number,
      bytes: number,
      at: number,
      done: Done,
    ): void => {
      const flags = /flags:\s+(\d+)/.exec(fs.readFileSync(`/proc/self/fdinfo/${file}`, 'utf8'));
      if ((Number.parseInt(flags?.[1] ?? '', 8) & fs.constants.O_DSYNC) === 0)
        done(new Error('no O_DSYNC'));
      else
        this.#alone(async () => fs.writeSync(file, data, from, bytes, at)).then(
          (count) => done(null, count),
          done,
        );
    };
    vi.spyOn(fs, 'write').mockImplementation(write as unknown as typeof fs.write);
    syncBuiltinESMExports();
  }

  /** Makes one change at a time, and records its images. */
  #alone<T>(change: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(change).finally(() => this.#record());
    this.#turn = done.catch(() => undefined);
    return done;
  }

  #sync(inode: number): void {
    const names = this.#directories().get(inode);
    if (names !== undefined) this.#synced.set(inode, names);
  }

  #directories(path = this.#root, found = new Map<number, Names>()): ReadonlyMap<number, Names> {
    const names = new Map<string, number>();
    found.set(fs.statSync(path).ino, names);
    for (const name of fs.readdirSync(path).filter((it) => !isOfSqlite(it))) {
      const stat = fs.statSync(join(path, name));
      names.set(name, stat.ino);
      if (!this.#files.has(stat.ino)) this.#files.set(stat.ino, fs.openSync(join(path, name), 'r'));
      if (stat.isDirectory()) this.#directories(join(path, name), found);
    }
    return found;
  }

  #record(): void {
    const present = this.#directories();
    const choices = [present, this.#synced];
    for (const [directory, names] of present) {
      for (const changed of singleChanges(this.#synced.get(directory) ?? new Map(), names)) {
        choices.push(new Map([...this.#synced, [directory, changed]]));
      }
    }
    for (const directories of choices) {
      const image = new Map(this.#filesBelow(fs.statSync(this.#root).ino, '', directories));
      for (const name of fs.readdirSync(this.#root).filter(isOfSqlite)) {
        image.set(name, fs.readFileSync(join(this.#root, name)));
      }
      // Spare files are never read.
      const counted = [...image].filter(([path]) => !path.includes('spare-'));
      const key = counted.map(([path, data]) => `${path} ${crc32(data ?? '')}`).sort();
      this.#images.set(key.join(), { image, acknowledged: this.#acknowledged });
    }
  }

  *#filesBelow(
    directory: number,
    path: string,
    directories: ReadonlyMap<number, Names>,
  ): Generator<readonly [string, Buffer | undefined]> {
    for (const [name, inode] of directories.get(directory) ?? []) {
      const file = `/proc/self/fd/${this.#files.get(inode)}`;
      const isDirectory = fs.statSync(file).isDirectory();
      yield [join(path, name), isDirectory ? undefined : fs.readFileSync(file)];
      if (isDirectory) yield* this.#filesBelow(inode, join(path, name), directories);
    }
  }
}

/** Replaces a directory by an image. */
export function restore(image: Image, directory: string): void {
  fs.rmSync(directory, { recursive: true, force: true });
  fs.mkdirSync(directory);
  for (const [path, data] of image) {
    fs.mkdirSync(join(directory, data === undefined ? path : dirname(path)), { recursive: true });
    if (data !== undefined) fs.writeFileSync(join(directory, path), data);
  }
}

function isOfSqlite(name: string): boolean {
  return name === 'lock' || name.startsWith('log.db');
}

/** The names of a directory if only one file has its new name, or has lost its old one. */
function singleChanges(before: Names, after: Names): readonly Names[] {
  const without = (inode: number): [string, number][] =>
    [...before].filter(([, it]) => it !== inode);
  const named = [...after].filter(([name, inode]) => before.get(name) !== inode);
  const isGone = ([name, inode]: [string, number]): boolean =>
    !after.has(name) && ![...after.values()].includes(inode);
  return [
    ...named.map(([name, inode]) => new Map([...without(inode), [name, inode]])),
    ...[...before].filter(isGone).map(([, inode]) => new Map(without(inode))),
  ];
}
