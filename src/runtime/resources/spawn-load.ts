/** Share of its time that a process may spend on starts of commands without being busy. */
const calmShare = 0.01;
/** Time above that share from which it is busy: forty starts on a calm machine, two on a saturated one. */
const busyMs = 100;
/** A minute without starts pays this back. */
const debtMaxMs = 600;

/** How much time the recent starts of commands have taken: a leaky bucket. Times are in ms of a monotonic clock. */
export class SpawnLoad {
  #debtMs = 0;
  #atMs = 0;

  add(tookMs: number, nowMs: number): void {
    this.#debtMs = Math.min(debtMaxMs, this.#debtAt(nowMs) + tookMs);
    this.#atMs = nowMs;
  }

  isBusy(nowMs: number): boolean {
    return this.#debtAt(nowMs) >= busyMs;
  }

  /** Time until the starts so far no longer count; 0 if they do not. */
  calmInMs(nowMs: number): number {
    return this.#debtAt(nowMs) / calmShare;
  }

  #debtAt(nowMs: number): number {
    return Math.max(0, this.#debtMs - (nowMs - this.#atMs) * calmShare);
  }
}
