import { setTimeout as pause } from 'node:timers/promises';
import { FileChanges } from '../../../runtime/kernel/file-changes.ts';
import { runProgram } from '../../../runtime/run-program.ts';

/** Between two flushes, so that a service which writes many files shares them. */
const PAUSE_MS = 50;
const FLUSH_MS = 600_000;

/**
 * Writes a file system out as soon as a program has closed a file in it. Most programs never sync, and the kernel would keep their
 * files from the other node for half a minute. A child does the flush, because an unmount kills each process that has the volume open.
 */
export class Flusher {
  readonly #path: string;
  readonly #changes: FileChanges;
  #flush: Promise<unknown> | undefined;
  #isClosed = false;

  /** Throws if the kernel does not report the changes. */
  constructor(path: string) {
    this.#path = path;
    this.#changes = new FileChanges(path);
    void this.#round();
  }

  /** Returns when it no longer keeps the file system busy. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#changes.close();
    await this.#flush;
  }

  /** A flush that fails needs no answer here: the file system then has an error, which ends the volume. */
  async #round(): Promise<void> {
    this.#flush = runProgram(['sync', '-f', this.#path], { timeoutMs: FLUSH_MS });
    await this.#flush;
    await pause(PAUSE_MS, undefined, { ref: false });
    if (!this.#isClosed) this.#changes.next(() => void this.#round());
  }
}
