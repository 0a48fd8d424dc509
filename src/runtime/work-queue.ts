/** Runs pieces of work one after the other. A failure does not hold up the next piece, and is lost unless the caller takes the result. */
export class WorkQueue {
  #last: Promise<void> = Promise.resolve();

  run<Value>(work: () => Value | Promise<Value>): Promise<Value> {
    const result = this.#last.then(work);
    this.#last = result.then(ignore, ignore);
    return result;
  }

  /** Resolves when all work that is in the queue now has ended. */
  settled(): Promise<void> {
    return this.#last;
  }

  /** Makes a function whose callers share the run of `work` that has not begun yet. So each gets a result from after its call. */
  shared<Value>(work: () => Promise<Value>): () => Promise<Value> {
    let waiting: Promise<Value> | undefined;
    return () => {
      waiting ??= this.run(() => {
        waiting = undefined;
        return work();
      });
      return waiting;
    };
  }
}

function ignore(): void {}
