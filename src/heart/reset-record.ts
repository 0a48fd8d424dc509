import type { ResetNote } from '../model/fencing/reset-note.ts';
import type { WatchdogSetting } from '../model/fencing/watchdog.ts';
import type { ResetNoteFile } from './reset-note-file.ts';

/** Why a reset is near. Of several the first one is reported. */
const causes = ['reset', 'asked', 'agent', 'late-stop', 'unfed'] as const;

export type ResetCause = (typeof causes)[number];

type Facts = Omit<ResetNote, 'atMs'>;

const heartEnded = 'holdfast had ended or was killed, so its watchdog was no longer fed';

/**
 * Explains each reset of this host, in the kernel's log and in the note for the next boot. A reset waits for neither, so
 * both are written as soon as it can be foreseen. A reason is a sentence that follows `alpha reset itself: `.
 */
export class ResetRecord {
  readonly #file: Pick<ResetNoteFile, 'open' | 'write'>;
  readonly #log: (line: string) => void;
  readonly #reasons = new Map<ResetCause, string>();
  #facts: Facts = {};
  /** Until this heart has taken over the watchdog, the note of the previous one is still true. */
  #hasTakenOver = false;
  /** Neither a reset nor a watchdog works on this host. */
  #isPowerless = false;
  #written: string | undefined;
  /** The reason that the kernel's log has. */
  #logged: string | undefined;
  /** What a stop in progress waits for. */
  #stop: string | undefined;
  #unfedTimer: NodeJS.Timeout | undefined;

  constructor(file: Pick<ResetNoteFile, 'open' | 'write'>, log: (line: string) => void) {
    this.#file = file;
    this.#log = log;
    file.open();
  }

  /** The host will reset unless `withdraw` follows. The disk needs a moment before that. */
  expect(cause: Exclude<ResetCause, 'reset'>, reason: string): void {
    if (this.#isPowerless) return;
    if (this.#logged === undefined) {
      this.#logged = reason;
      this.#log(`this host is about to be reset: ${reason}`);
    }
    this.#reasons.set(cause, reason);
    this.#save();
  }

  withdraw(cause: ResetCause): void {
    if (!this.#reasons.delete(cause)) return;
    if (this.#reasons.size === 0) {
      this.#logged = undefined;
      this.#log('this host is not reset after all');
    }
    this.#save();
  }

  /** The reset follows immediately. A serial console takes up to 1 ms for a letter, so a reason is not repeated. */
  resets(reason: string): void {
    this.#log(reason === this.#logged ? 'resetting this host' : `resetting this host: ${reason}`);
    this.#logged = reason;
    this.#reasons.set('reset', reason);
    this.#save();
  }

  /** The reset has failed: only a watchdog can still do it. */
  cannotReset(): void {
    if (this.#facts.watchdog !== undefined) return;
    this.#isPowerless = true;
    this.#reasons.clear();
    this.#save();
  }

  /** The reason of a reset if the stop in progress does not end; undefined: it has ended. */
  stopWaits(reason: string | undefined): void {
    this.#stop = reason;
    if (reason === undefined) this.withdraw('late-stop');
  }

  /** The watchdog counts from now on; undefined: there is none, or it is disarmed. */
  watchdogIs(setting: WatchdogSetting | undefined): void {
    clearTimeout(this.#unfedTimer);
    this.#unfedTimer =
      setting &&
      setTimeout(() => this.expect('unfed', this.#unfed()), setting.timeoutMs / 2).unref();
    this.#hasTakenOver = true;
    this.#facts = { ...this.#facts, watchdog: setting?.device };
    this.withdraw('unfed');
    this.#save();
  }

  watchdogFed(): void {
    this.#unfedTimer?.refresh();
    this.withdraw('unfed');
  }

  /** An order on the disks of this device resets the host at the moment at which it is read. */
  diskIs(disk: ResetNote['disk']): void {
    this.#facts = { ...this.#facts, disk };
    this.#save();
  }

  leaseIs(isStanding: boolean): void {
    this.#facts = { ...this.#facts, isCutOff: !isStanding };
    if (isStanding) this.#file.open();
    this.#save();
  }

  #unfed(): string {
    const { disk, isCutOff } = this.#facts;
    if (this.#stop !== undefined) return `its watchdog was no longer fed: ${this.#stop}`;
    return disk !== undefined && isCutOff !== false
      ? `its watchdog was no longer fed: it had no lease, and could not read the disks of the fence device ${disk.device}`
      : 'its watchdog was not fed in time: the host was frozen or overloaded';
  }

  #save(): void {
    const cause = causes.find((item) => this.#reasons.has(item));
    if (!this.#hasTakenOver && cause === undefined && this.#written === undefined) return;
    const { watchdog, disk, isCutOff } = this.#facts;
    const reason = cause && this.#reasons.get(cause);
    const isAsked = this.#reasons.has('asked') || undefined;
    const facts: Facts = { reason, isAsked, watchdog, disk, isCutOff: disk && isCutOff };
    // Without a heart only the watchdog resets the host.
    const atEnd = watchdog === undefined ? undefined : (reason ?? heartEnded);
    const isSame = cause === 'reset' || atEnd === reason;
    const text = JSON.stringify([facts, isSame]);
    if (text === this.#written) return;
    this.#written = text;
    const note = { ...facts, atMs: Date.now() };
    this.#file.write(note, isSame ? undefined : { ...note, reason: atEnd });
  }
}
