import { open, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { WorkQueue } from '../work-queue.ts';
import { syncDirectory } from './sync-directory.ts';

/** Files of removed segments that are kept: about as many as are removed after a snapshot. */
const KEPT_MAX = 4;
const CHUNK_BYTES = 1 << 20;

/**
 * Files of a fixed size that were written before they are used: a write to them changes no more than their data, which
 * makes each sync cheaper, and succeeds on a full disk.
 */
export class SpareFiles {
  readonly #directory: string;
  readonly #bytes: number;
  #ready: string[] = [];
  /** Segments that are not needed any more and still have their names, oldest first. */
  readonly #obsolete: string[] = [];
  #created = 0;
  /** One change after the other. */
  readonly #changes = new WorkQueue();

  constructor(directory: string, bytes: number) {
    this.#directory = directory;
    this.#bytes = bytes;
  }

  /** The path of a file that the caller owns from now on. Rejects if there is no space for one. */
  async take(): Promise<string> {
    if (this.#ready.length === 0) await this.#changes.settled();
    return this.#ready.pop() ?? (await this.#create());
  }

  /** Creates a file in the background if there is none. A failure shows when it is needed. */
  prepare(): void {
    void this.#changes.run(async () => {
      if (this.#ready.length === 0) this.#ready.push(await this.#create());
    });
  }

  /**
   * Takes segments that are not needed any more, oldest first, to use or to remove them. Each loses its name on the disk
   * before the next one does and before it is written again: otherwise a power failure could leave a log with a gap.
   */
  recycle(paths: readonly string[]): void {
    this.#obsolete.push(...paths);
    void this.#changes.run(async () => {
      for (let path = this.#obsolete[0]; path !== undefined; path = this.#obsolete[0]) {
        const spare = await this.#takeName(path);
        await syncDirectory(this.#directory);
        this.#obsolete.shift();
        if (spare !== undefined) this.#ready.push(spare);
      }
    });
  }

  async close(): Promise<void> {
    await this.#changes.settled();
  }

  /** Returns the new path of the file, or undefined if it is removed. May be repeated. */
  async #takeName(path: string): Promise<string | undefined> {
    const found = await stat(path).catch(() => undefined);
    const spare =
      this.#ready.length < KEPT_MAX && found?.size === this.#bytes ? this.#nextPath() : undefined;
    await (spare === undefined ? rm(path, { force: true }) : rename(path, spare));
    return spare;
  }

  #nextPath(): string {
    this.#created += 1;
    return join(this.#directory, `spare-${this.#created}`);
  }

  async #create(): Promise<string> {
    const path = this.#nextPath();
    const file = await open(path, 'w', 0o600);
    try {
      const zeros = Buffer.alloc(Math.min(CHUNK_BYTES, this.#bytes));
      for (let at = 0; at < this.#bytes; at += zeros.length) {
        await file.write(zeros, 0, Math.min(zeros.length, this.#bytes - at), at);
        await file.datasync(); // In small steps: a large one would delay the writes of the log.
      }
    } catch (error) {
      await rm(path, { force: true });
      throw error;
    } finally {
      await file.close();
    }
    return path;
  }
}
