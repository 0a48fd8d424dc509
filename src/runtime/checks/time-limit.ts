import { busyMs } from './busy-time.ts';

/** The time is counted in steps, so that a frozen host uses up only one of them. */
const STEPS = 4;

/**
 * The time that a server has for its answer. While this process is busy, the request may wait in it, so that time is added at the
 * end. It is added only once, because a process that is always busy must still find a server that hangs.
 */
export class TimeLimit {
  #timer: NodeJS.Timeout | undefined;
  #isCancelled = false;

  /** `expire` gets the time by which the timers were late. */
  constructor(limitMs: number, expire: (lateMs: number) => void) {
    const began = performance.now();
    const busyBefore = busyMs();
    const lateMs = (): number => performance.now() - began - limitMs;
    this.#wait(limitMs, () => {
      const owedMs = Math.max(0, busyMs() - busyBefore - lateMs());
      this.#wait(owedMs, () => expire(Math.round(lateMs() - owedMs)));
    });
  }

  /** The limit no longer keeps the process alive. */
  unref(): void {
    this.#timer?.unref();
  }

  cancel(): void {
    this.#isCancelled = true;
    clearTimeout(this.#timer);
  }

  #wait(ms: number, done: () => void): void {
    let steps = 0;
    const timer = setTimeout(() => {
      if (++steps < STEPS) timer.refresh();
      // Timers run before sockets are read, immediates after it.
      else setImmediate(() => this.#isCancelled || done());
    }, ms / STEPS);
    if (this.#timer?.hasRef() === false) timer.unref();
    this.#timer = timer;
  }
}
