import { close, constants, fdatasync, open, write } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';

const openFile = promisify(open);
const closeFile = promisify(close);
const syncFile = promisify(fdatasync);
const writeFile = promisify(write);

/** On a memory card, only one check in this time writes. */
const SPARING_MS = 300_000;
const SECTOR_BYTES = 512;
const BLOCK_BYTES = 4096;

export interface WriteCheckSettings {
  /** A file beside the log. It is created, and has one block. */
  readonly path: string;
  /** A result serves all that ask within this time: the clusters of a shared witness have one disk. */
  readonly sharedMs?: number | undefined;
  /** Whether writes wear the device out. The default looks for an SD card or eMMC. */
  readonly wearsOut?: ((directory: string) => Promise<boolean>) | undefined;
}

/**
 * Shows that a disk completes durable writes while the log has none. It has a file of its own, because the content of a file
 * is unknown after a failed write: an error in the log ends the agent, and one here is only reported.
 *
 * It writes one sector past the page cache, which would make a whole page of it.
 *
 * On a memory card most checks write no byte and flush the device. They notice a frozen or read-only file system and a device
 * that hangs, but not one that only refuses writes.
 */
export class WriteCheck {
  readonly #settings: WriteCheckSettings;
  #file: number | undefined;
  /** Direct writes need aligned memory, and a buffer that can be resized begins at a page. */
  readonly #block = new Uint8Array(new ArrayBuffer(BLOCK_BYTES, { maxByteLength: BLOCK_BYTES }));
  #isDirect = true;
  #isSparing = false;
  #wroteAtMs = Number.NEGATIVE_INFINITY;
  #last: { readonly result: Promise<string | undefined>; endedAtMs?: number } | undefined;

  constructor(settings: WriteCheckSettings) {
    this.#settings = settings;
  }

  /** Resolves with the error, or undefined. On a hanging disk it waits, and all calls share one thread. */
  run(): Promise<string | undefined> {
    const { result, endedAtMs = Number.POSITIVE_INFINITY } = this.#last ?? {};
    const { sharedMs = 0 } = this.#settings;
    if (result !== undefined && performance.now() - endedAtMs < sharedMs) return result;
    const next: { result: Promise<string | undefined>; endedAtMs?: number } = {
      result: this.#attempt().finally(() => {
        next.endedAtMs = performance.now();
      }),
    };
    this.#last = next;
    return next.result;
  }

  /** Does not wait for a check that hangs. */
  close(): void {
    void this.#last?.result.then(() => this.#closeFile());
  }

  async #attempt(): Promise<string | undefined> {
    try {
      await this.#write(this.#file ?? (await this.#open()));
      return undefined;
    } catch (error) {
      await this.#closeFile();
      const { code, message } = error as NodeJS.ErrnoException;
      // The device has larger sectors, or the file system has no direct writes.
      if (this.#isDirect && (code === 'EINVAL' || code === 'ENOTSUP')) {
        this.#isDirect = false;
        return await this.#attempt();
      }
      // The log has space in files that exist already, and reports a full disk by itself.
      return code === 'ENOSPC' || code === 'EDQUOT' ? undefined : message;
    }
  }

  async #write(file: number): Promise<void> {
    if (this.#isSparing && performance.now() - this.#wroteAtMs < SPARING_MS) {
      await writeFile(file, this.#block, 0, 0, 0);
      return await syncFile(file);
    }
    // The kernel fills the rest of the block with each write that reaches the end of the file, so the first one is longer.
    const isFirst = this.#wroteAtMs === Number.NEGATIVE_INFINITY;
    await writeFile(file, this.#block, 0, isFirst ? BLOCK_BYTES : SECTOR_BYTES, 0);
    this.#wroteAtMs = performance.now();
  }

  async #open(): Promise<number> {
    const { path, wearsOut = isOnMemoryCard } = this.#settings;
    this.#isSparing = await wearsOut(dirname(path));
    this.#wroteAtMs = Number.NEGATIVE_INFINITY;
    const direct = this.#isDirect && !this.#isSparing ? constants.O_DIRECT : 0;
    this.#file = await openFile(
      path,
      constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC | direct,
      0o600,
    );
    return this.#file;
  }

  async #closeFile(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    if (file !== undefined) await closeFile(file).catch(() => undefined);
  }
}

/** A card below LVM or LUKS is not recognized. */
async function isOnMemoryCard(directory: string): Promise<boolean> {
  const { dev } = await stat(directory, { bigint: true });
  const major = (dev >> 8n) & 0xfffn;
  const minor = (dev & 0xffn) | ((dev >> 12n) & 0xfff00n);
  const device = await realpath(`/sys/dev/block/${major}:${minor}`).catch(() => '');
  return device.includes('/mmcblk');
}
