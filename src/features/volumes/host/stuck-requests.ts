/*
 * DRBD 8.4 never completes a flush that ends while the device is frozen (docs/dev/model/volumes.md). The process that waits for it cannot
 * be killed, and the next resync stops all writes.
 */

const LASTING_MS = 20_000;

/** Finds such a request by the counters in /proc/drbd. */
export class StuckRequests {
  #sinceMs: number | undefined;
  #samples = 0;
  #signs = 0;

  /** Whether some request has been open for long, and mostly waited neither for the disk nor for the peer. */
  isStuck(text: string, minor: number, atMs: number): boolean {
    const pattern = `^ *${minor}: cs:(\\w+) .* ds:\\S+ . r.*\\n.* lo:(\\d+) pe:(\\d+) ua:\\d+ ap:([1-9]\\d*)`;
    const [, link, local, pending, open] = new RegExp(pattern, 'm').exec(text) ?? [];
    if (open === undefined) {
      [this.#sinceMs, this.#samples, this.#signs] = [undefined, 0, 0];
      return false;
    }
    this.#sinceMs ??= atMs;
    this.#samples += 1;
    // A new connection waits for all open requests, and counts as a user of the disk meanwhile.
    const idle = link === 'WFReportParams' ? '1' : '0';
    this.#signs += Number(local === idle && pending === '0');
    return (
      atMs - this.#sinceMs >= LASTING_MS && this.#signs >= 20 && 2 * this.#signs > this.#samples
    );
  }
}
