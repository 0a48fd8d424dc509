import {
  closeSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  openSync,
  renameSync,
  rmSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

const PRIVATE = 0o600;

export interface ReplaceOptions {
  /** By default only the owner may read and write the file. */
  readonly mode?: number;
  readonly owner?: { readonly uid: number; readonly gid: number } | undefined;
  /** The file is also whole after a power failure. It may then be the former one, unless the caller syncs the directory. */
  readonly isFlushed?: boolean;
}

/** The next version of a file, complete and with its rights, beside the present one. */
export interface StagedFile {
  readonly path: string;
  commit(): void;
  discard(): void;
}

/**
 * Writes a file so that readers find the former one or the new one, whole. After an error the former one is unchanged, and nothing
 * else is left. A path must have one writer at a time.
 */
export function replaceFile(
  path: string,
  content: string | Buffer,
  options: ReplaceOptions = {},
): void {
  stageFile(path, content, options).commit();
}

/** The first half of `replaceFile`, for a file that its program must accept first. */
export function stageFile(
  path: string,
  content: string | Buffer,
  options: ReplaceOptions = {},
): StagedFile {
  const { mode = PRIVATE, owner, isFlushed = false } = options;
  const staged = stagedPath(path);
  const discard = (): void => {
    try {
      unlinkSync(staged);
    } catch {
      // The next write removes it. On a broken disk, this error must not hide the first one.
    }
  };
  const orDiscard = (step: () => void): void => {
    try {
      step();
    } catch (error) {
      discard();
      throw error;
    }
  };
  // A file that a crash has left could be a link, or have wider rights.
  rmSync(staged, { force: true });
  orDiscard(() => {
    const file = openSync(staged, 'wx', PRIVATE);
    try {
      writeFileSync(file, content); // On a full disk, `writeSync` may write only a part and succeed.
      if (owner !== undefined) fchownSync(file, owner.uid, owner.gid);
      if (mode !== PRIVATE) fchmodSync(file, mode);
      if (isFlushed) fsyncSync(file);
    } finally {
      closeSync(file);
    }
  });
  return { path: staged, commit: () => orDiscard(() => renameSync(staged, path)), discard };
}

/** `replaceFile` with `isFlushed`, for a stream, or for a process that must not wait for the disk. */
export async function replaceFileAsync(
  path: string,
  content: string | Buffer | AsyncIterable<Buffer>,
): Promise<void> {
  const staged = stagedPath(path);
  await rm(staged, { force: true });
  try {
    await writeFile(staged, content, { flag: 'wx', mode: PRIVATE, flush: true });
    await rename(staged, path);
  } catch (error) {
    await rm(staged, { force: true }).catch(() => undefined);
    throw error;
  }
}

function stagedPath(path: string): string {
  return join(dirname(path), `.${basename(path)}.new`);
}
