import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseWatchdog } from '../model/watchdog.ts';
import { journal } from '../runtime/journal.ts';
import { Watchdog, WatchdogError } from '../runtime/watchdog/watchdog.ts';
import type { ResetRecord } from './reset-record.ts';

/** What fencing over a shared disk has promised to other nodes about the watchdog. */
export interface WatchdogBond {
  mayFeed(): boolean;
  mayDisarm(): boolean;
}

type WatchdogRecord = Pick<ResetRecord, 'watchdogIs' | 'watchdogFed'>;

const noBond: WatchdogBond = { mayFeed: () => true, mayDisarm: () => true };

/**
 * The watchdog of this node through all runs of its heart. A device counts on when a heart crashes or restarts. The next
 * heart may not open it, because the setting has changed or because it cannot start: then it must let the device go, or a
 * healthy host resets. So the armed device is noted in the run directory.
 */
export class NodeWatchdog {
  readonly #note: string;
  readonly #bond: WatchdogBond;
  readonly #record: WatchdogRecord | undefined;
  #open: Watchdog | undefined;
  /** The setting of a device that is armed at the first feed that is permitted. */
  #waiting: string | undefined;

  constructor(runDirectory: string, bond: WatchdogBond = noBond, record?: WatchdogRecord) {
    this.#record = record;
    this.#bond = bond;
    this.#note = join(runDirectory, 'watchdog');
  }

  /**
   * Arms the device of the setting, if there is one, and lets go of another one that an earlier heart has armed. Throws a
   * `WatchdogError` where it does not work: a watchdog that is configured and does not work protects nothing, so this node
   * does not start.
   */
  arm(text: string | undefined): void {
    // To open a device feeds it: a heart that crashes again and again would keep a fenced host alive.
    this.#waiting = this.#bond.mayFeed() ? undefined : text;
    if (this.#waiting !== undefined) return;
    const setting = parseWatchdog(text);
    if (typeof setting === 'string') throw new WatchdogError(setting);
    this.#open = setting === undefined ? undefined : Watchdog.open(setting);
    if (this.#noted() !== setting?.device) this.#letGoNoted();
    if (setting !== undefined) this.#write(setting.device);
    this.#record?.watchdogIs(setting);
  }

  feed(): void {
    if (this.#waiting !== undefined) this.arm(this.#waiting);
    else if (this.#bond.mayFeed()) {
      this.#open?.feed();
      this.#record?.watchdogFed();
    }
  }

  /** See `Watchdog.leave`. */
  leave(leaseMs: number): void {
    const watchdog = this.#open;
    this.#open = undefined;
    try {
      watchdog?.leave(leaseMs);
    } catch (error) {
      if (this.#bond.mayDisarm()) {
        this.#record?.watchdogIs(undefined);
        throw error;
      }
      watchdog?.countAgain();
      const words = error instanceof Error ? error.message : String(error);
      journal(
        'warning',
        `heart: the watchdog allows no extra time for this restart, and stays armed because a fence disk relies on it: ${words}`,
      );
    }
  }

  /** Nothing exclusive is left here, and no heart follows by itself: the host may run without being watched. */
  disarm(): void {
    if (!this.#bond.mayDisarm()) {
      return journal(
        'error',
        'heart: the watchdog resets this host unless holdfast starts again: the cluster does not know that its resources have stopped, and relies on the fence disk',
      );
    }
    this.#record?.watchdogIs(undefined);
    if (this.#open === undefined) return this.#letGoNoted();
    this.#open.disarm();
    this.#open = undefined;
    rmSync(this.#note, { force: true });
  }

  #letGoNoted(): void {
    const device = this.#noted();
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
    rmSync(this.#note, { force: true });
  }

  #noted(): string | undefined {
    try {
      return readFileSync(this.#note, 'utf8');
    } catch {
      return undefined;
    }
  }

  /** A full run directory keeps no heart from starting. */
  #write(device: string): void {
    try {
      writeFileSync(this.#note, device);
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      journal(
        'warning',
        `heart: the state of the watchdog ${device} cannot be saved for the next start: ${words}`,
      );
    }
  }
}
