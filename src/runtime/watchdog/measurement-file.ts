import { constants, readFileSync } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** One sector, which a disk writes whole or not at all. */
const FILE_BYTES = 512;

/** The last sign of life of a trial. After the boot that follows it, this is the measurement. */
export interface Measurement {
  readonly boot: string;
  /** See `deviceIdentity`. */
  readonly identity: string;
  readonly timeoutMs: number;
  /** The time since the last feed. */
  readonly livedMs: number;
}

/** The measurement of this host's watchdog. Each change is on the disk when its promise resolves. */
export class MeasurementFile {
  readonly path: string;
  #file: FileHandle | undefined;

  constructor(stateDirectory: string) {
    this.path = join(stateDirectory, 'watchdog-measurement');
  }

  /** Undefined: there is none, or it is damaged. */
  read(): Measurement | undefined {
    try {
      const { boot, identity, timeoutMs, livedMs } = JSON.parse(readFileSync(this.path, 'utf8'));
      const isWhole = typeof boot === 'string' && timeoutMs > 0 && Number.isInteger(livedMs);
      return isWhole ? { boot, identity, timeoutMs, livedMs } : undefined;
    } catch {
      return undefined;
    }
  }

  /** One call at a time. */
  async write(measurement: Measurement): Promise<void> {
    const isNew = this.#file === undefined;
    const { O_CREAT, O_DSYNC, O_WRONLY } = constants;
    this.#file ??= await open(this.path, O_WRONLY | O_CREAT | O_DSYNC, 0o600);
    const text = `${JSON.stringify(measurement).padEnd(FILE_BYTES - 1)}\n`;
    const { bytesWritten } = await this.#file.write(text, 0);
    if (bytesWritten < FILE_BYTES) throw new Error('the disk is full');
    if (isNew) await this.#syncDirectory();
  }

  /** Also while a write is in progress, unless it is the first one. */
  async remove(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await rm(this.path, { force: true });
    await this.#syncDirectory();
    await file?.close();
  }

  async #syncDirectory(): Promise<void> {
    const directory = await open(dirname(this.path), 'r');
    await directory.sync().finally(() => directory.close());
  }
}
