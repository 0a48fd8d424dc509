import { type Instant, msBetween } from '../../../base/instant.ts';
import { SLOW_WRITE_MS } from '../../../model/nodes/progress.ts';

/** A single stall, such as that of a snapshot of the virtual machine, does not make a disk slow. */
const IN_A_ROW = 3;
/** A slow disk counts as quick again when it has had no slow write for this long. */
const QUICK_FOR_MS = 20_000;

/** Whether a disk that completes its writes is slow (docs/dev/adr/0165). */
export class SlowWrites {
  #inARow = 0;
  /** The end of the last slow write, while the disk counts as slow. */
  #slowAt: Instant | undefined;

  get isSlow(): boolean {
    return this.#slowAt !== undefined;
  }

  add(writeMs: number, now: Instant): void {
    this.#inARow = writeMs >= SLOW_WRITE_MS ? this.#inARow + 1 : 0;
    if (this.#inARow >= (this.isSlow ? 1 : IN_A_ROW)) this.#slowAt = now;
    else if (msBetween(this.#slowAt ?? now, now) >= QUICK_FOR_MS) this.#slowAt = undefined;
  }
}
