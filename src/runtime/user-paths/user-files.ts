import { readSecurely } from '../pki/secure-files.ts';
import { foreignMount } from './mounts.ts';
import { readOwnFile, UserPaths } from './user-paths.ts';

interface Reading {
  /** Undefined until the first read has ended. */
  result: string | Error | undefined;
  isUnderWay: boolean;
}

/**
 * Files that a user has named, for code that reads them again and again and cannot wait. A file on a mount that may hang is
 * read in the background, and each call returns the result of the previous one.
 */
export class UserFiles {
  readonly #readings = new Map<string, Reading>();
  #hasNews = false;

  /** The first read of a file has not ended, so it is too early to act on its error. */
  get isWaiting(): boolean {
    return this.#readings.values().some(({ result }) => result === undefined);
  }

  /** Whether a file has another result than at the last call. */
  takeNews(): boolean {
    const hasNews = this.#hasNews;
    this.#hasNews = false;
    return hasNews;
  }

  text(path: string): string {
    if (foreignMount(path) === undefined) return String(readOwnFile(path));
    return this.#last(`text ${path}`, () => new UserPaths().read(path));
  }

  /** A file that only its owner may read. */
  secret(path: string): string {
    if (foreignMount(path) === undefined) return readSecurely(path, 'secret');
    return this.#last(`secret ${path}`, () => new UserPaths().readSecret(path));
  }

  #last(key: string, read: () => Promise<Buffer>): string {
    const reading = this.#readings.get(key) ?? { result: undefined, isUnderWay: false };
    this.#readings.set(key, reading);
    if (!reading.isUnderWay) void this.#readAgain(reading, read);
    if (typeof reading.result === 'string') return reading.result;
    throw reading.result ?? new Error('its files are still being read');
  }

  async #readAgain(reading: Reading, read: () => Promise<Buffer>): Promise<void> {
    reading.isUnderWay = true;
    const result = await read().then(String, (error: Error) => error);
    this.#hasNews ||= reading.result === undefined || String(result) !== String(reading.result);
    reading.result = result;
    reading.isUnderWay = false;
  }
}
