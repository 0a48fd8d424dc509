import { closeSync, constants, openSync, statSync, writeSync } from 'node:fs';
import { endText } from '../../base/program-end.ts';
import {
  longestRestartMs,
  RECOMMENDED_TIMEOUT_S,
  type WatchdogSetting,
  watchdogVariable,
} from '../../model/fencing/watchdog.ts';
import { runProgramSync } from '../run-program.ts';
import { type DeviceFacts, deviceFacts, isHeldByInit, sysDirectory } from './device-facts.ts';

/** Thrown where the device cannot protect this host as it is configured; the message is for people. */
export class WatchdogError extends Error {
  override readonly name = 'WatchdogError';
}

/** Why a device cannot be opened that counts for no process of this node: it is gone, or another program feeds it. */
const notOurs: readonly string[] = ['ENOENT', 'ENODEV', 'ENXIO', 'EBUSY'];

const wdctlMs = 5000;

export interface OpenOptions {
  /** An earlier heart has set this timeout, and left the device counting. */
  readonly wasSet?: boolean | undefined;
  readonly sys?: string | undefined;
}

/**
 * A watchdog device (docs/dev/model/watchdog.md): once it is open it resets the host unless something is written to it in
 * time. The letter V before the close takes that back, where the driver allows it. Any other close feeds it.
 */
export class Watchdog {
  readonly setting: WatchdogSetting;
  readonly #file: number;
  readonly #sys: string;

  private constructor(file: number, setting: WatchdogSetting, sys: string) {
    this.#file = file;
    this.setting = setting;
    this.#sys = sys;
  }

  /** Sets the timeout, arms the device, and makes sure that it reports no longer time and outlives this process. */
  static open(setting: WatchdogSetting, options: OpenOptions = {}): Watchdog {
    const { wasSet = false, sys = sysDirectory } = options;
    const { device, timeoutMs } = setting;
    const seconds = timeoutMs / 1000;
    const before = deviceFacts(device, sys);
    // W4: wdctl stops the device, and a heart that ends at that moment would leave the host unwatched.
    const isSet = before.timeoutS === seconds || (wasSet && (before.timeoutS ?? 0) < seconds);
    if (!isSet || before.isCounting === false) setTimeoutOf(device, seconds);
    if (stopsAtClose(device, before, sys)) {
      throw new WatchdogError(
        `${device} stops when the process that feeds it is killed, because its driver has no magic close: use another device, or load the driver with nowayout=1`,
      );
    }
    const watchdog = new Watchdog(openDevice(device), setting, sys);
    const counted = deviceFacts(device, sys).timeoutS;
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

  /** The device counts its timeout once more, for the next heart. */
  close(): void {
    closeSync(this.#file);
  }

  /**
   * This process ends in a restart, and the next one arms the device again. Until then it counts on, with more time for the
   * lease that is left. It is stopped for a moment meanwhile. Throws a `WatchdogError` where the device cannot do that; it
   * is let go then. `resetMs`: its measured time.
   */
  leave(leaseMs: number, resetMs?: number): void {
    const { device } = this.setting;
    const endsAt = performance.now() + longestRestartMs({ ...this.setting, resetMs }, leaseMs);
    // The device counts whole seconds from the moment at which it is opened again.
    const secondsLeft = (): number => Math.floor((endsAt - performance.now()) / 1000);
    this.disarm();
    let seconds = secondsLeft();
    setTimeoutOf(device, seconds);
    if (secondsLeft() < seconds) {
      seconds = secondsLeft(); // wdctl(8) had to wait for a processor.
      setTimeoutOf(device, seconds);
    }
    const file = openDevice(device);
    const counted = deviceFacts(device, this.#sys).timeoutS;
    const isLate = counted !== undefined && counted > seconds;
    if (isLate) writeSync(file, 'V');
    closeSync(file); // Without the letter V it counts on.
    if (isLate) throw new WatchdogError(`${device} counts ${counted} s, not ${seconds} s`);
  }
}

/** W3. Where the kernel does not report it, a close shows it. A device that was counting has outlived one. */
function stopsAtClose(device: string, before: DeviceFacts, sys: string): boolean {
  if (before.isUnstoppable) return false;
  if (before.hasMagicClose !== undefined) return !before.hasMagicClose;
  if (before.isCounting !== false) return false;
  closeSync(openDevice(device));
  return deviceFacts(device, sys).isCounting === false;
}

function openDevice(device: string): number {
  try {
    return openSync(device, constants.O_WRONLY | constants.O_TRUNC);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : String(error);
    if (code === 'ENOENT') throw new WatchdogError(`there is no watchdog device ${device}`);
    throw new WatchdogError(
      code === 'EBUSY'
        ? busyText(device, isHeldByInit(device))
        : `${device} cannot be opened: ${code}`,
    );
  }
}

/** The timeout can be set by an ioctl only: wdctl(8) of util-linux does that. */
function setTimeoutOf(device: string, seconds: number): void {
  const stat = statSync(device, { throwIfNoEntry: false });
  if (stat === undefined) throw new WatchdogError(`there is no watchdog device ${device}`);
  if (!stat.isCharacterDevice()) return;
  const end = runProgramSync(['wdctl', '--settimeout', String(seconds), device], wdctlMs);
  if (end.exitCode === 0) return;
  const isOfInit = isHeldByInit(device);
  if (isOfInit || /already in use/.test(end.stderr)) {
    throw new WatchdogError(busyText(device, isOfInit));
  }
  const longer =
    end.exitCode === 1 && seconds < RECOMMENDED_TIMEOUT_S
      ? `; some devices need a longer time: try ${watchdogVariable}='${device} ${RECOMMENDED_TIMEOUT_S}s'`
      : '';
  throw new WatchdogError(
    `the timeout of ${device} cannot be set to ${seconds} s: ${endText(end)}${longer}`,
  );
}

function busyText(device: string, isOfInit: boolean): string {
  return isOfInit
    ? `systemd uses the watchdog ${device}, and only one program can: set RuntimeWatchdogSec=off in /etc/systemd/system.conf or its drop-ins, then run "systemctl daemon-reexec"`
    : `another program uses the watchdog ${device}, and only one can: stop it (sbd, watchdog, or RuntimeWatchdogSec of systemd), or name another device in ${watchdogVariable}`;
}
