/** Time until a command that failed is tried again; it doubles up to the second value. */
const AGAIN_MS = [1000, 60_000] as const;

/**
 * Runs work for the newest input: never twice at the same time, and after each run again if there is a newer input. Work that
 * fails is repeated, because a configuration that was not reloaded would stay old until the next change.
 */
export class NewestRun<T> {
  readonly #work: (input: T) => Promise<boolean>;
  #next: { readonly input: T } | undefined;
  #isRunning = false;
  #timer: NodeJS.Timeout | undefined;

  /** `work` resolves with false if it failed. */
  constructor(work: (input: T) => Promise<boolean>) {
    this.#work = work;
  }

  offer(input: T): void {
    this.#next = { input };
    clearTimeout(this.#timer);
    void this.#run(AGAIN_MS[0]);
  }

  async #run(againMs: number): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    let waitMs = againMs;
    let isDone = true;
    for (let next = this.#next; next !== undefined; next = this.#next) {
      this.#next = undefined;
      isDone = await this.#work(next.input);
      if (isDone) waitMs = AGAIN_MS[0];
      else if (this.#next === undefined) {
        this.#next = next;
        break;
      }
    }
    this.#isRunning = false;
    if (isDone) return;
    this.#timer = setTimeout(() => void this.#run(Math.min(waitMs * 2, AGAIN_MS[1])), waitMs);
  }
}
