import { execFileSync } from 'node:child_process';
import { constants, openSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Host } from './host.ts';

/**
 * In place of the watchdog of a host: a named pipe that is read outside the host, so it also counts while the host is
 * frozen. Each byte starts the time again, the letter V ends it, and at its end the host loses its power.
 */
export class LabWatchdog {
  /** How often it has reset its host. */
  resets = 0;
  readonly #pipe: Socket;
  #timer: NodeJS.Timeout | undefined;
  #feeds = 0;
  #resetting: Promise<void> = Promise.resolve();

  /** `path`: for the pipe, in a directory that the host sees. */
  constructor(host: Host, path: string, timeoutMs: number) {
    execFileSync('mkfifo', [path]);
    const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    this.#pipe = new Socket({ fd, writable: false });
    this.#pipe.on('data', (bytes: Buffer) => {
      clearTimeout(this.#timer);
      this.#feeds += 1;
      if (bytes.toString().endsWith('V')) return;
      const { pid } = host;
      const feeds = this.#feeds;
      const reset = (): void => {
        if (feeds !== this.#feeds || pid === undefined || host.pid !== pid) return;
        this.resets += 1;
        this.#resetting = host.powerOff();
      };
      // If this process was held up, it first reads what has arrived meanwhile.
      this.#timer = setTimeout(() => setImmediate(reset), timeoutMs);
    });
  }

  /** Waits for the end of a reset in progress. */
  idle(): Promise<void> {
    return this.#resetting;
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    this.#pipe.destroy();
    await this.idle();
  }
}
