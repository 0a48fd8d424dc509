import {
  SIGN_AGE_MAX_MS,
  SIGN_EVERY_MS,
  type TrialState,
  trialLimitMs,
} from '../model/fencing/watchdog-trial.ts';
import { durationText } from '../model/text/duration.ts';

export interface TrialPorts {
  readonly timeoutMs: number;
  readonly nowMs: () => number;
  readonly hasLease: () => boolean;
  /** Resolves when the value is on the disk. */
  readonly write: (livedMs: number) => Promise<void>;
  readonly remove: () => Promise<void>;
  /** Feeds the watchdog for the last time. */
  readonly starve: () => void;
  readonly feedAgain: () => void;
  readonly report: (state: TrialState) => void;
}

/**
 * Lets the watchdog reset this host, and keeps the time since the last feed on the disk meanwhile (W6).
 *
 * Guarantee: the watchdog goes unfed only while the newest value on the disk is younger than `SIGN_AGE_MAX_MS`. So the value
 * that the next boot finds is an upper bound with that much added, not only a lower one.
 */
export class WatchdogTrial {
  readonly #ports: TrialPorts;
  #timer: NodeJS.Timeout | undefined;
  #fedAtMs = 0;
  #durableMs = 0;
  #isWriting = false;
  #isCalledOff = false;
  #isOver = false;
  readonly #prepared: Promise<void>;

  constructor(ports: TrialPorts) {
    this.#ports = ports;
    ports.report({ phase: 'running' });
    this.#prepared = ports.write(0).then(
      () => this.#begin(),
      (error: Error) => this.#failed(error),
    );
  }

  /** It was called off, and has left nothing on the disk. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** `reason` follows `the measurement was called off: `. */
  callOff(reason: string): void {
    if (this.#isCalledOff) return;
    this.#isCalledOff = true;
    clearInterval(this.#timer);
    const { feedAgain, remove, report } = this.#ports;
    feedAgain();
    report({ phase: 'called-off', reason });
    void this.#prepared.then(() => this.#clear(remove));
  }

  /** A value that is left would count after the next boot. */
  async #clear(remove: () => Promise<void>): Promise<void> {
    try {
      await remove();
      this.#isOver = true;
    } catch {
      setTimeout(() => void this.#clear(remove), 1000).unref();
    }
  }

  #begin(): void {
    if (this.#isCalledOff) return;
    if (!this.#ports.hasLease()) return this.callOff('the node has no lease');
    this.#fedAtMs = this.#ports.nowMs(); // Before the feed, so that no value is too small.
    this.#ports.starve();
    this.#timer = setInterval(() => this.#sign(), SIGN_EVERY_MS);
  }

  #sign(): void {
    const { nowMs, hasLease, timeoutMs, write } = this.#ports;
    const livedMs = Math.ceil(nowMs() - this.#fedAtMs);
    // A fence device may switch off a node without a lease before its watchdog does.
    if (!hasLease()) return this.callOff('the node lost its lease');
    if (livedMs + SIGN_EVERY_MS - this.#durableMs > SIGN_AGE_MAX_MS) {
      return this.callOff('the node or its disk was too slow to record the time');
    }
    if (livedMs > trialLimitMs(timeoutMs)) {
      const time = durationText(trialLimitMs(timeoutMs));
      return this.callOff(`the watchdog has not reset the host within ${time}: do not rely on it`);
    }
    if (this.#isWriting) return;
    this.#isWriting = true;
    write(livedMs).then(
      () => {
        this.#isWriting = false;
        this.#durableMs = livedMs;
      },
      (error: Error) => this.#failed(error),
    );
  }

  #failed({ message }: Error): void {
    this.callOff(`the node cannot record the time: ${message}`);
  }
}
