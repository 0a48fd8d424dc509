import {
  closeSync,
  constants,
  fstatSync,
  fsyncSync,
  openSync,
  readlinkSync,
  realpathSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** Holds the new and the former files beside a path while they are exchanged. No scan sees it. */
export const WORK_NAME = '.holdfast-push';

/** Something that a user can repair; the message says what. */
export class FileTrouble extends Error {
  override readonly name = 'FileTrouble';
}

/**
 * Acts in a directory through a descriptor. The owner of a directory above could otherwise replace it with a link at the right
 * moment, and make root read or write elsewhere.
 * @param directory a path without symbolic links
 * @param act gets a path that leads to the open directory
 */
export function inDirectory<T>(directory: string, act: (held: string, descriptor: number) => T): T {
  const descriptor = openSync(directory, constants.O_RDONLY | constants.O_DIRECTORY);
  const held = `/proc/self/fd/${descriptor}`;
  try {
    if (readlinkSync(held) !== directory) {
      throw Object.assign(new FileTrouble(`${directory} has become a link`), { code: 'ENOTDIR' });
    }
    return act(held, descriptor);
  } catch (error) {
    if (error instanceof Error)
      error.message = error.message.replaceAll(`${held}/`, `${directory}/`);
    throw error;
  } finally {
    closeSync(descriptor);
  }
}

/** The same for the directory of a file; `act` gets a path of the file. */
export function atPlace<T>(path: string, act: (held: string) => T): T {
  return inDirectory(dirname(path), (held) => act(`${held}/${basename(path)}`));
}

/** The same for a directory that no other user may have made. */
export function inOwnDirectory<T>(directory: string, act: (held: string) => T): T {
  return inDirectory(directory, (held, descriptor) => {
    const { uid, mode } = fstatSync(descriptor);
    if (uid === process.geteuid?.() && (mode & 0o077) === 0) return act(held);
    throw new FileTrouble(`${directory} is not that of holdfast: remove it`);
  });
}

export function flushDirectory(directory: string): void {
  inDirectory(directory, (_, descriptor) => fsyncSync(descriptor));
}

/** A path with the links above it resolved; undefined: its directory does not exist. */
export function realPlace(path: string): string | undefined {
  return unlessMissing(() => join(realpathSync.native(dirname(path)), basename(path)));
}

/** Undefined if the path, or a directory above it, does not exist. */
export function unlessMissing<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (['ENOENT', 'ENOTDIR', 'ELOOP'].includes(code)) return undefined;
    throw error;
  }
}
