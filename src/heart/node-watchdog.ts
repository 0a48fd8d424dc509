import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseWatchdog, type WatchdogSetting } from '../model/fencing/watchdog.ts';
import { journal } from '../runtime/journal.ts';
import { runProgramSync } from '../runtime/run-program.ts';
import { deviceFacts } from '../runtime/watchdog/device-facts.ts';
import { Watchdog, WatchdogError } from '../runtime/watchdog/watchdog.ts';
import type { ResetRecord } from './reset-record.ts';

/** What fencing over a shared disk has promised to other nodes about the watchdog. */
export interface WatchdogBond {
  mayFeed(): boolean;
  mayDisarm(): boolean;
}

type WatchdogRecord = Pick<ResetRecord, 'watchdogIs' | 'watchdogFed'>;

const systemctlMs = 2000;
const reliedOn =
  'the cluster does not know that the resources of this node have stopped, and relies on the fence disk';

const noBond: WatchdogBond = { mayFeed: () => true, mayDisarm: () => true };

/**
 * The watchdog of this node through all runs of its heart. A device counts on when a heart crashes or restarts. The next
 * heart may not open it, because the setting has changed or because it cannot start: then it must let the device go, or a
 * healthy host resets. So the armed device is noted in the run directory.
 */
export class NodeWatchdog {
  readonly #note: string;
  /** Has the setting while the device counts with its timeout. */
  readonly #timeoutNote: string;
  readonly #bond: WatchdogBond;
  readonly #record: WatchdogRecord | undefined;
  #open: Watchdog | undefined;
  #isStarved = false;
  #isPaused = false;
  /** The setting of a device that is armed at the first feed that is permitted. */
  #waiting: string | undefined;

  constructor(runDirectory: string, bond: WatchdogBond = noBond, record?: WatchdogRecord) {
    this.#record = record;
    this.#bond = bond;
    this.#note = join(runDirectory, 'watchdog');
    this.#timeoutNote = join(runDirectory, 'watchdog-timeout');
  }

  /**
   * Arms the device of the setting, if there is one, and lets go of another one that an earlier heart has armed. Throws a
   * `WatchdogError` where it does not work: a watchdog that is configured and does not work protects nothing, so this node
   * does not start. `isOverdue`: the lease has ended, and the resources of an earlier heart are not stopped yet.
   */
  arm(text: string | undefined, isOverdue = false): void {
    const setting = parseWatchdog(text);
    if (typeof setting === 'string') throw new WatchdogError(setting);
    this.#waiting =
      setting !== undefined && this.#mustWait(setting.device, isOverdue) ? text : undefined;
    if (this.#waiting !== undefined) return;
    const wasSet = read(this.#timeoutNote) === text;
    this.#open = setting === undefined ? undefined : Watchdog.open(setting, { wasSet });
    this.#open?.feed(); // To open a device that counts does not feed it.
    if (read(this.#note) !== setting?.device) this.#letGoNoted();
    if (setting !== undefined) this.#write(setting.device, text ?? '');
    this.#record?.watchdogIs(setting);
  }

  /** The cluster is disarmed. A device that cannot be stopped, or on which a fence disk relies, is fed as before. */
  pause(): void {
    this.#isPaused = true;
    const device = this.#open?.setting.device;
    if (device === undefined || !this.#bond.mayDisarm()) return;
    if (!deviceFacts(device).isUnstoppable) this.disarm();
  }

  /** Arms the device again after `pause`. Throws like `arm`. */
  resume(text: string | undefined): void {
    const wasPaused = this.#isPaused;
    this.#isPaused = false;
    if (wasPaused && this.#open === undefined) this.arm(text);
  }

  /** In place of `arm` for a heart that is disarmed, unless an earlier one has left a device counting. */
  beginPaused(text: string | undefined): void {
    if (read(this.#note) !== undefined) this.arm(text);
    this.pause();
  }

  feed(): void {
    if (this.#waiting !== undefined) this.arm(this.#waiting);
    else if (this.#bond.mayFeed() && !this.#isStarved) {
      this.#open?.feed();
      this.#record?.watchdogFed();
    }
  }

  /** Undefined: no device is open. */
  get setting(): WatchdogSetting | undefined {
    return this.#open?.setting;
  }

  /** Feeds the device for the last time, to measure it. */
  starve(): void {
    this.feed();
    this.#isStarved = true;
  }

  /** Feeds immediately if the lease permits it: the device may be about to run out. */
  feedAgain(hasLease: boolean): void {
    this.#isStarved = false;
    if (hasLease) this.feed();
  }

  /** See `Watchdog.leave`. W4: a device on which a fence disk relies is never stopped, so it gets no more time. */
  leave(leaseMs: number, resetMs?: number): void {
    const watchdog = this.#open;
    this.#open = undefined;
    if (watchdog === undefined) return;
    if (!this.#bond.mayDisarm()) return watchdog.close();
    rmSync(this.#timeoutNote, { force: true });
    try {
      watchdog.leave(leaseMs, resetMs);
    } catch (error) {
      this.#record?.watchdogIs(undefined);
      throw error;
    }
  }

  /** Nothing exclusive is left here: the host may run without being watched, unless a fence disk relies on the device. */
  disarm(): void {
    if (!this.#bond.mayDisarm())
      return journal('error', `heart: the watchdog stays armed: ${reliedOn}`);
    const device = read(this.#note);
    if (device !== undefined && deviceFacts(device).isUnstoppable) {
      journal(
        'error',
        `heart: the watchdog ${device} resets this host unless holdfast starts again: its driver has nowayout`,
      );
    } else this.#record?.watchdogIs(undefined);
    if (this.#open === undefined) return this.#letGoNoted();
    this.#open.disarm();
    this.#open = undefined;
    this.#forget();
  }

  /**
   * No heart follows by itself. W5: a reset on which others rely is not left to the device, because systemd gives a free one
   * ten minutes at the end of a reboot. It does not do that in a power-off, which must not turn into a boot.
   */
  end(resetHost: (reason: string) => void): void {
    if (this.#bond.mayDisarm()) return;
    const jobs = runProgramSync(['systemctl', 'list-jobs', '--no-legend'], systemctlMs).stdout;
    if (!/ (poweroff|halt)\.target +start /.test(jobs))
      resetHost(`holdfast stops, but ${reliedOn}`);
  }

  /** W4: the close of each heart that crashes would feed the device. One that has stopped can only gain from an open. */
  #mustWait(device: string, isOverdue: boolean): boolean {
    const isForbidden = !this.#bond.mayFeed() || (isOverdue && read(this.#note) === device);
    return isForbidden && deviceFacts(device).isCounting !== false;
  }

  #letGoNoted(): void {
    const device = read(this.#note);
    if (device === undefined) return;
    try {
      Watchdog.letGo(device);
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      journal(
        'warning',
        `heart: the watchdog ${device} may reset this host, because it cannot be disarmed: ${words}`,
      );
    }
    this.#forget();
  }

  #forget(): void {
    for (const note of [this.#note, this.#timeoutNote]) rmSync(note, { force: true });
  }

  /** A full run directory keeps no heart from starting. */
  #write(device: string, text: string): void {
    try {
      writeFileSync(this.#note, device);
      writeFileSync(this.#timeoutNote, text);
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      journal(
        'warning',
        `heart: the state of the watchdog ${device} cannot be saved for the next start: ${words}`,
      );
    }
  }
}

function read(note: string): string | undefined {
  try {
    return readFileSync(note, 'utf8');
  } catch {
    return undefined;
  }
}
