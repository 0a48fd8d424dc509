import {
  closeSync,
  constants,
  openSync,
  readFileSync,
  realpathSync,
  statSync,
  writeSync,
} from 'node:fs';
import { basename } from 'node:path';
import { endText } from '../../base/program-end.ts';
import type { WatchdogSetting } from '../../model/watchdog.ts';
import { runProgramSync } from '../run-program.ts';

/** Thrown where the device cannot protect this host as it is configured; the message is for people. */
export class WatchdogError extends Error {
  override readonly name = 'WatchdogError';
}

/** Why a device cannot be opened that counts for no process of this node: it is gone, or another program feeds it. */
const notOurs: readonly string[] = ['ENOENT', 'ENODEV', 'ENXIO', 'EBUSY'];

const wdctlMs = 2000;

const sysDirectory = '/sys/class/watchdog';

/**
 * A watchdog device (Documentation/watchdog/watchdog-api.rst of the kernel): once it is open it resets the host unless
 * something is written to it in time. The letter V before the close takes that back, where the driver allows it.
 */
export class Watchdog {
  readonly #file: number;
  readonly #setting: WatchdogSetting;
  readonly #sys: string;

  private constructor(file: number, setting: WatchdogSetting, sys: string) {
    this.#file = file;
    this.#setting = setting;
    this.#sys = sys;
  }

  /** Sets the timeout, arms the device, and makes sure that it counts no longer than was said. */
  static open(setting: WatchdogSetting, sys: string = sysDirectory): Watchdog {
    const { device, timeoutMs } = setting;
    const seconds = timeoutMs / 1000;
    setTimeoutOf(device, seconds);
    let file: number;
    try {
      file = openSync(device, 'w');
    } catch (error) {
      const code = error instanceof Error && 'code' in error ? String(error.code) : String(error);
      const why = code === 'EBUSY' ? 'another program feeds it' : code;
      throw new WatchdogError(`${device} cannot be opened: ${why}`);
    }
    const watchdog = new Watchdog(file, setting, sys);
    const counted = countedSeconds(device, sys);
    if (counted !== undefined && counted > seconds) {
      watchdog.disarm();
      throw new WatchdogError(
        `${device} resets after ${counted} s, not ${seconds} s: others would take over before ` +
          `(${counted} s ≤ ${seconds} s does not hold); configure ${counted}s`,
      );
    }
    return watchdog;
  }

  /** Disarms a device that a process before this one has left counting. */
  static letGo(device: string): void {
    let file: number;
    try {
      file = openSync(device, constants.O_WRONLY);
    } catch (error) {
      if (error instanceof Error && 'code' in error && notOurs.includes(String(error.code))) return;
      throw error;
    }
    writeSync(file, 'V');
    closeSync(file);
  }

  feed(): void {
    writeSync(this.#file, '\0');
  }

  /** Nothing that must not run twice is left here: the host may live on without being watched. */
  disarm(): void {
    writeSync(this.#file, 'V');
    closeSync(this.#file);
  }

  /**
   * This process ends in a restart, and the next one arms the device again. Until then it counts on, as long as the lease
   * lasts and its timeout from there. Throws a `WatchdogError` where the device cannot do that; it is let go then.
   */
  leave(leaseMs: number): void {
    const { device, timeoutMs } = this.#setting;
    const endsAt = performance.now() + leaseMs + timeoutMs;
    // Others take over at that time: the device counts whole seconds from the moment at which it is opened again.
    const secondsLeft = (): number => Math.floor((endsAt - performance.now()) / 1000);
    this.disarm();
    let seconds = secondsLeft();
    setTimeoutOf(device, seconds);
    if (secondsLeft() < seconds) {
      seconds = secondsLeft(); // wdctl(8) had to wait for a processor.
      setTimeoutOf(device, seconds);
    }
    const file = openSync(device, 'w');
    const counted = countedSeconds(device, this.#sys);
    const isLate = counted !== undefined && counted > seconds;
    if (isLate) writeSync(file, 'V');
    closeSync(file); // Without the letter V it counts on.
    if (isLate) throw new WatchdogError(`${device} counts ${counted} s, not ${seconds} s`);
  }

  /** After `leave` has failed: the device counts its plain timeout, or the one that it has if that cannot be set. */
  countAgain(): void {
    const { device, timeoutMs } = this.#setting;
    try {
      setTimeoutOf(device, timeoutMs / 1000);
    } catch {
      // A late reset is better than none.
    }
    closeSync(openSync(device, 'w'));
  }
}

/** The timeout can be set by an ioctl only: wdctl(8) of util-linux does that. */
function setTimeoutOf(device: string, seconds: number): void {
  const stat = statSync(device, { throwIfNoEntry: false });
  if (stat === undefined) throw new WatchdogError(`there is no watchdog device ${device}`);
  if (!stat.isCharacterDevice()) return;
  const end = runProgramSync(['wdctl', '--settimeout', String(seconds), device], wdctlMs);
  if (end.exitCode === 0) return;
  throw new WatchdogError(
    `the timeout of ${device} cannot be set to ${seconds} s: ${endText(end)}`,
  );
}

/** The timeout of the device according to the kernel; undefined: unknown. */
function countedSeconds(device: string, sys: string): number | undefined {
  const name = basename(realpathSync(device));
  // The old name is that of the first device.
  const path = `${sys}/${name === 'watchdog' ? 'watchdog0' : name}/timeout`;
  try {
    const seconds = Number(readFileSync(path, 'utf8').trim());
    return Number.isFinite(seconds) && seconds > 0 ? seconds : undefined;
  } catch {
    return undefined;
  }
}
