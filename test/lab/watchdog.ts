import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import type { Host } from './host.ts';
import { WatchdogDevice, type WatchdogKind, watchdogKinds } from './watchdog-device.ts';

const LOOK_MS = 10;

/**
 * In place of the watchdog of a host: a named pipe that is read outside the host, so it also counts while the host is
 * frozen. Opens, writes and closes act on a `WatchdogDevice`, and at the end of its time the host loses its power. A pipe
 * has no ioctl, so the timeout is fixed.
 */
export class LabWatchdog {
  /** How often it has reset its host. */
  resets = 0;
  /** For the next boot of the host. */
  kind: WatchdogKind = watchdogKinds.exact;
  readonly #host: Host;
  readonly #timeoutMs: number;
  readonly #pipe: number;
  readonly #timer: NodeJS.Timeout;
  readonly #bytes = Buffer.alloc(4096);
  #device: WatchdogDevice | undefined;
  /** Identifies the boot to which the device belongs. */
  #pid: number | undefined;
  #resetting: Promise<void> = Promise.resolve();

  /** `path`: for the pipe, in a directory that the host sees. */
  constructor(host: Host, path: string, timeoutMs: number) {
    this.#host = host;
    this.#timeoutMs = timeoutMs;
    execFileSync('mkfifo', [path]);
    this.#pipe = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    this.#timer = setInterval(() => this.#look(), LOOK_MS);
  }

  /** The time until the reset; undefined: it does not count. */
  get leftMs(): number | undefined {
    const at = this.#device?.resetAt;
    return at === undefined ? undefined : at - performance.now();
  }

  /** Waits for the end of a reset in progress. */
  idle(): Promise<void> {
    return this.#resetting;
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    closeSync(this.#pipe);
    await this.idle();
  }

  /** If this process was held up, it first reads what has arrived meanwhile. */
  #look(): void {
    const { pid } = this.#host;
    if (pid !== this.#pid) {
      this.#pid = pid;
      this.#device = new WatchdogDevice(this.kind, this.#timeoutMs, () => performance.now());
    }
    let text = this.#read();
    for (; text !== undefined && text !== ''; text = this.#read()) {
      this.#device?.open();
      this.#device?.write(text.slice(-1));
    }
    if (text === undefined) this.#device?.open();
    else this.#device?.close();
    if (pid === undefined || (this.leftMs ?? 1) > 0) return;
    this.#device = undefined;
    this.resets += 1;
    this.#resetting = this.#host.powerOff();
  }

  /** Empty: no process has the pipe open. Undefined: one has, and has written nothing more. */
  #read(): string | undefined {
    try {
      return this.#bytes.toString('latin1', 0, readSync(this.#pipe, this.#bytes));
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'EAGAIN') return undefined;
      throw error;
    }
  }
}
