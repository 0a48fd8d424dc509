/** In what the watchdogs of real hosts differ. */
export interface WatchdogKind {
  /** The time until the reset, as a multiple of the timeout. */
  readonly rounds: number;
  /** Without it each close stops the device. */
  readonly hasMagicClose: boolean;
  /** `nowayout`: nothing stops the device. */
  readonly isUnstoppable: boolean;
}

/** i6300esb and softdog; Intel's TCO; a driver without magic close that is loaded with `nowayout`. */
export const watchdogKinds: Readonly<Record<'exact' | 'tco' | 'nowayout', WatchdogKind>> = {
  exact: { rounds: 1, hasMagicClose: true, isUnstoppable: false },
  tco: { rounds: 2, hasMagicClose: true, isUnstoppable: false },
  nowayout: { rounds: 1, hasMagicClose: false, isUnstoppable: true },
};

/** A watchdog as drivers/watchdog/watchdog_dev.c of Linux presents it, for the simulator and the lab. */
export class WatchdogDevice {
  /** Undefined: it does not count. */
  resetAt: number | undefined;
  isOpen = false;
  readonly #kind: WatchdogKind;
  readonly #now: () => number;
  #timeoutMs: number;
  #mayStop = false;

  constructor(kind: WatchdogKind, timeoutMs: number, now: () => number) {
    this.#kind = kind;
    this.#timeoutMs = timeoutMs;
    this.#now = now;
  }

  /** Starts a device that is stopped, and does not feed one that counts. */
  open(): void {
    this.isOpen = true;
    if (this.resetAt === undefined) this.#feed();
  }

  write(text: string): void {
    this.#mayStop = text.includes('V');
    this.#feed();
  }

  setTimeout(timeoutMs: number): void {
    this.#timeoutMs = timeoutMs;
    this.#feed();
  }

  /** Also the end of the process that has it open. */
  close(): void {
    if (!this.isOpen) return;
    const { hasMagicClose, isUnstoppable } = this.#kind;
    if (!isUnstoppable && (this.#mayStop || !hasMagicClose)) this.resetAt = undefined;
    else this.#feed();
    this.isOpen = false;
    this.#mayStop = false;
  }

  /** `wdctl --settimeout` of util-linux, which leaves the device stopped. */
  wdctl(timeoutMs: number): void {
    this.open();
    this.write('V');
    this.setTimeout(timeoutMs);
    this.close();
  }

  /** systemd takes a free device at the end of a reboot, with the default of `RebootWatchdogSec`. */
  reboot(): void {
    if (this.isOpen) return;
    this.open();
    this.setTimeout(600_000);
  }

  #feed(): void {
    this.resetAt = this.#now() + this.#kind.rounds * this.#timeoutMs;
  }
}
