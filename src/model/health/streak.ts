/** Counts equal results of a check in a row, for `fall` and `rise`. The owner of the check decides what follows. */
export class Streak<Result = boolean> {
  #last: Result | undefined;
  #length = 0;

  /** Returns how often in a row the check has now had this result. */
  add(result: Result): number {
    this.#length = result === (this.#last ?? result) ? this.#length + 1 : 1;
    this.#last = result;
    return this.#length;
  }

  /** Earlier results no longer count. `isNextEnough`: the next result counts as if the check had always had it. */
  reset(isNextEnough = false): void {
    this.#last = undefined;
    this.#length = isNextEnough ? Number.POSITIVE_INFINITY : 0;
  }
}
