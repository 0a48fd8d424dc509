/** Lets questions wait until something changes. */
export class News {
  readonly #waiting = new Set<() => void>();

  /** Resolves with the next `wake`, at the latest after this time. */
  within(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(end);
        resolve();
      };
      const timer = setTimeout(end, Math.max(0, timeoutMs)).unref();
      this.#waiting.add(end);
    });
  }

  wake(): void {
    for (const end of this.#waiting) end();
  }
}

export function pause(ms: number): Promise<void> {
  return new News().within(ms);
}
