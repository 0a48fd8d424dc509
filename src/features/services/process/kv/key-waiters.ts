/** What a blocking query waits for: one key, or all that begin with a text. */
export interface KeyRange {
  readonly key: string;
  readonly isPrefix: boolean;
}

interface Waiter {
  /** Changed since the caller has looked. */
  isDue: boolean;
  wake: () => void;
}

interface Waiting {
  readonly waiters: Set<Waiter>;
  /** Looks that began after the last change, by their kind: thousands may wait for the same. */
  readonly looks: Map<string, Promise<unknown>>;
}

export interface Look<T> {
  /** Looks of one kind at one range have the same result. */
  readonly kind: string;
  readonly look: () => Promise<T>;
  /** Whether the result ends the waiting. */
  readonly isNews: (result: T) => boolean;
}

/** Wakes those that wait for a key when it changes, and no others. */
export class KeyWaiters {
  readonly #keys = new Map<string, Waiting>();
  readonly #prefixes = new Map<string, Waiting>();

  changed(key: string): void {
    wakeAll(this.#keys.get(key));
    for (const [prefix, waiting] of this.#prefixes) if (key.startsWith(prefix)) wakeAll(waiting);
  }

  /** Anything may have changed. */
  allChanged(): void {
    for (const waiting of [...this.#keys.values(), ...this.#prefixes.values()]) wakeAll(waiting);
  }

  /**
   * Looks now and after each change until there is news, and a last time at `deadlineMs` (of `performance.now()`). Undefined:
   * the client has gone.
   */
  async until<T>(
    { key, isPrefix }: KeyRange,
    deadlineMs: number,
    signal: AbortSignal,
    { kind, look, isNews }: Look<T>,
  ): Promise<T | undefined> {
    const all = isPrefix ? this.#prefixes : this.#keys;
    const waiting = all.get(key) ?? { waiters: new Set(), looks: new Map() };
    all.set(key, waiting);
    const waiter: Waiter = { isDue: false, wake: () => {} };
    waiting.waiters.add(waiter);
    try {
      for (;;) {
        waiter.isDue = false;
        const isLast = performance.now() >= deadlineMs;
        const result = await shared(waiting.looks, kind, look);
        if (isLast || isNews(result)) return result;
        await nextChange(waiter, deadlineMs, signal);
        if (signal.aborted) return undefined;
      }
    } finally {
      waiting.waiters.delete(waiter);
      if (waiting.waiters.size === 0) all.delete(key);
    }
  }
}

function wakeAll(waiting: Waiting | undefined): void {
  if (waiting === undefined) return;
  waiting.looks.clear();
  for (const waiter of waiting.waiters) {
    waiter.isDue = true;
    waiter.wake();
  }
}

/** Joins the look that is under way, or begins one. */
function shared<T>(
  looks: Map<string, Promise<unknown>>,
  kind: string,
  look: () => Promise<T>,
): Promise<T> {
  const present = looks.get(kind) as Promise<T> | undefined;
  if (present !== undefined) return present;
  const begun = look().finally(() => {
    if (looks.get(kind) === begun) looks.delete(kind);
  });
  looks.set(kind, begun);
  return begun;
}

/** Resolves with the next change, at the deadline, or when the client has gone. */
function nextChange(waiter: Waiter, deadlineMs: number, signal: AbortSignal): Promise<void> {
  if (waiter.isDue || signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = setTimeout(done, deadlineMs - performance.now());
    signal.addEventListener('abort', done, { once: true });
    waiter.wake = done;
  });
}
