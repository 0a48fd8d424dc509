import { runProgram } from '../run-program.ts';

const beatsPerTimeout = 3;

/**
 * What systemd wants to hear of the unit (sd_notify(3)): that it has started, and the beats of its watchdog. Node has no
 * unix datagram sockets, so a short program sends each. Without systemd this does nothing.
 */
export class UnitNotices {
  readonly #environment: Readonly<Record<string, string>> | undefined;
  readonly #watchdogMs: number;
  #beats: NodeJS.Timeout | undefined;

  constructor({ NOTIFY_SOCKET, WATCHDOG_USEC }: NodeJS.ProcessEnv) {
    this.#environment = NOTIFY_SOCKET === undefined ? undefined : { NOTIFY_SOCKET };
    this.#watchdogMs = Number(WATCHDOG_USEC ?? 0) / 1000;
  }

  /** May be repeated with another `status`, which `systemctl status` shows. */
  ready(status?: string): void {
    if (this.#environment === undefined) return;
    this.#send('READY=1', ...(status === undefined ? [] : [`STATUS=${status}`]));
    if (this.#watchdogMs <= 0 || this.#beats !== undefined) return;
    this.#beats = setInterval(() => this.#send('WATCHDOG=1'), this.#watchdogMs / beatsPerTimeout);
    this.#beats.unref();
  }

  #send(...lines: readonly string[]): void {
    void runProgram(['systemd-notify', ...lines], { env: this.#environment ?? {} });
  }
}
