import { notifySystemd } from '../kernel/process-calls.ts';

/** The signs of life within the time that systemd allows. */
const BEATS_PER_TIMEOUT = 5;
/** systemd's queue was full, or it is being executed again. */
const RETRY_MS = 100;

/** Notifies systemd that a unit has started, and sends the beats of its watchdog (sd_notify(3)). Without systemd this does nothing. */
export class UnitNotices {
  readonly #socket: string | undefined;
  readonly #watchdogMs: number;
  /** The lines that systemd has not got yet, by their variable. */
  readonly #unsent = new Map<string, string>();
  #beats: NodeJS.Timeout | undefined;
  #retry: NodeJS.Timeout | undefined;
  #isReady = false;

  /** Takes the variables out of `environment`, because the programs that this one starts must not speak for the unit. */
  constructor(environment: NodeJS.ProcessEnv) {
    this.#socket = environment.NOTIFY_SOCKET;
    this.#watchdogMs = Number(environment.WATCHDOG_USEC ?? 0) / 1000;
    for (const name of ['NOTIFY_SOCKET', 'WATCHDOG_USEC', 'WATCHDOG_PID']) delete environment[name];
  }

  /** May be repeated with another `status`, which `systemctl status` shows. */
  ready(status?: string): void {
    if (status !== undefined) this.#unsent.set('STATUS', status);
    if (!this.#isReady) this.#unsent.set('READY', '1');
    this.#send();
    if (!this.#isReady && this.#watchdogMs > 0)
      this.#beats = setInterval(() => this.#beat(), this.#watchdogMs / BEATS_PER_TIMEOUT).unref();
    this.#isReady = true;
  }

  /** The unit is about to stop. After a beat that follows its end, systemd 252 would wait for the next one, and restart the unit. */
  end(): void {
    this.#isReady = true;
    clearInterval(this.#beats);
    this.#unsent.clear();
  }

  #beat(): void {
    this.#unsent.set('WATCHDOG', '1');
    this.#send();
  }

  #send(): void {
    clearTimeout(this.#retry);
    if (this.#socket === undefined || this.#unsent.size === 0) return;
    const message = [...this.#unsent].map(([name, value]) => `${name}=${value}`).join('\n');
    if (notifySystemd(this.#socket, message)) this.#unsent.clear();
    else this.#retry = setTimeout(() => this.#send(), RETRY_MS).unref();
  }
}
