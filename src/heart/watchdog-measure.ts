import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  measuredVariable,
  parseWatchdog,
  ROUNDS_MAX,
  watchdogVariable,
} from '../model/fencing/watchdog.ts';
import { resetBoundMs, type TrialState } from '../model/fencing/watchdog-trial.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import { durationText } from '../model/text/duration.ts';
import { journal } from '../runtime/journal.ts';
import { bootName } from '../runtime/reset-notes.ts';
import { deviceIdentity } from '../runtime/watchdog/device-facts.ts';
import { MeasurementFile } from '../runtime/watchdog/measurement-file.ts';
import type { NodeWatchdog } from './node-watchdog.ts';
import type { ResetRecord } from './reset-record.ts';
import { WatchdogTrial } from './watchdog-trial.ts';

/** The values of the two variables, which other nodes rely on. */
interface Pin {
  readonly setting: string;
  readonly measured: string;
}

export interface TrialWish {
  readonly by: string;
  readonly watchdog: Pick<NodeWatchdog, 'setting' | 'starve' | 'feedAgain'>;
  readonly resets: Pick<ResetRecord, 'expect' | 'withdraw'>;
  readonly hasLease: () => boolean;
  readonly report: (state: TrialState) => void;
}

/** The measured time of this host's watchdog (W6): whether it counts for this heart, and the trial that gives a new one. */
export class WatchdogMeasure {
  readonly #file: MeasurementFile;
  readonly #pin: string;
  #trial: WatchdogTrial | undefined;

  constructor(directories: Pick<NodeDirectories, 'run' | 'state'>) {
    this.#file = new MeasurementFile(directories.state);
    this.#pin = join(directories.run, 'watchdog-measured');
  }

  /**
   * Puts the measurement into the environment if it counts, for this heart and its agent. The node joins with it, so it is
   * kept with its setting through restarts, until `release`.
   */
  async resume(env: NodeJS.ProcessEnv): Promise<void> {
    delete env[measuredVariable];
    const pinned = this.#pinned();
    if (pinned === undefined && env[watchdogVariable] === undefined) return;
    // The previous heart has ended during a trial.
    const isUnfinished = this.#file.read()?.boot === bootName();
    if (isUnfinished) {
      await this.#file.remove().catch(({ message }: Error) => {
        journal('error', `heart: remove ${this.#file.path} before the next boot: ${message}`);
      });
    }
    const pin = pinned ?? (isUnfinished ? undefined : this.#pinNew(env[watchdogVariable] ?? ''));
    if (pin === undefined) return;
    if (pin.setting !== env[watchdogVariable]) {
      journal(
        'warning',
        `heart: the watchdog stays '${pin.setting}' until holdfast is stopped and started, because the cluster relies on its measured time`,
      );
    }
    env[watchdogVariable] = pin.setting;
    env[measuredVariable] = pin.measured;
  }

  /** The incarnation is over, and no heart follows by itself. */
  release(): void {
    rmSync(this.#pin, { force: true });
  }

  begin({ by, watchdog, resets, hasLease, report }: TrialWish): void {
    const { setting } = watchdog;
    if (setting === undefined)
      return report({ phase: 'called-off', reason: 'no watchdog is armed' });
    if (this.#trial?.isOver === false) {
      return report({ phase: 'called-off', reason: 'the previous one has not ended yet' });
    }
    const { timeoutMs } = setting;
    const facts = { boot: bootName(), identity: deviceIdentity(setting), timeoutMs };
    journal('notice', `heart: letting the watchdog reset this host: ${by} asked to measure it`);
    resets.expect('asked', `${by} asked to measure its watchdog`);
    this.#trial = new WatchdogTrial({
      timeoutMs,
      nowMs: () => performance.now(),
      hasLease,
      write: (livedMs) => this.#file.write({ ...facts, livedMs }),
      remove: () => this.#file.remove(),
      starve: () => watchdog.starve(),
      feedAgain: () => watchdog.feedAgain(hasLease()),
      report: (state) => {
        report(state);
        if (state.phase !== 'called-off') return;
        resets.withdraw('asked');
        journal(
          'warning',
          `heart: the measurement of the watchdog was called off: ${state.reason}`,
        );
      },
    });
  }

  /** This heart ends. */
  close(): void {
    this.#trial?.callOff('holdfast stopped or restarted');
  }

  #pinned(): Pin | undefined {
    try {
      return JSON.parse(readFileSync(this.#pin, 'utf8')) as Pin;
    } catch {
      return undefined;
    }
  }

  #pinNew(text: string): Pin | undefined {
    const setting = parseWatchdog(text);
    const measurement = this.#file.read();
    if (typeof setting !== 'object' || measurement === undefined) return undefined;
    const ignore = (why: string): undefined => {
      journal('notice', `heart: the measurement of the watchdog does not count: ${why}`);
    };
    const boundMs = resetBoundMs(measurement.timeoutMs, measurement.livedMs);
    if (boundMs === undefined) {
      return ignore(
        `the host ended after ${durationText(measurement.livedMs)}, before the timeout`,
      );
    }
    // A device that was slower than all known ones is not trusted more after a change.
    const isSlow = boundMs > ROUNDS_MAX * measurement.timeoutMs;
    if (measurement.identity !== deviceIdentity(setting) && !isSlow) {
      return ignore('its device, driver or timeout, the kernel or the firmware has changed');
    }
    const resetMs = Math.ceil((boundMs * setting.timeoutMs) / measurement.timeoutMs);
    const pin = { setting: text, measured: `${resetMs} ${text}` };
    try {
      writeFileSync(this.#pin, JSON.stringify(pin));
      return pin;
    } catch {
      return ignore(`${this.#pin} cannot be written`);
    }
  }
}
