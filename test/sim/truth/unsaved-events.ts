interface Stored {
  readonly report: number;
}

/** The own events that one node has given to its disk. No other node knows them, so a power failure before the sync loses them. */
export class UnsavedEvents {
  /** When each event of the newest write was first written. */
  #writtenAtMs = new Map<number, number>();

  written(events: readonly Stored[], atMs: number): void {
    const before = this.#writtenAtMs;
    this.#writtenAtMs = new Map(events.map(({ report }) => [report, before.get(report) ?? atMs]));
  }

  /** The age of the oldest event that the disk lacks; 0: it has all. */
  poweredOff(onDisk: readonly Stored[], atMs: number): number {
    for (const { report } of onDisk) this.#writtenAtMs.delete(report);
    const oldestMs = Math.min(atMs, ...this.#writtenAtMs.values());
    this.#writtenAtMs.clear();
    return atMs - oldestMs;
  }
}
