/** After a failure, which for a copy may have taken long, the next attempt waits for this time. */
const RETRY_MS = 30_000;

/** One long piece of work at a time, beside the steps of a keeper. */
export class Background {
  readonly #onEnd: () => void;
  #work: { readonly abort: AbortController; readonly done: Promise<void> } | undefined;
  #retryAtMs = 0;
  trouble: string | undefined;

  constructor(onEnd: () => void) {
    this.#onEnd = onEnd;
  }

  /** Does nothing while other work is under way, or soon after a failure. */
  begin(work: (signal: AbortSignal) => Promise<void>): void {
    if (this.#work !== undefined || performance.now() < this.#retryAtMs) return;
    const abort = new AbortController();
    const done = work(abort.signal)
      .then(
        () => {
          this.trouble = undefined;
        },
        (error: Error) => abort.signal.aborted || this.failed(error),
      )
      .then(() => {
        this.#work = undefined;
        this.#onEnd();
      });
    this.#work = { abort, done };
  }

  failed({ message }: Error): void {
    [this.trouble, this.#retryAtMs] = [message, performance.now() + RETRY_MS];
  }

  async interrupt(): Promise<void> {
    this.#work?.abort.abort();
    await this.#work?.done;
    this.trouble = undefined;
  }
}
