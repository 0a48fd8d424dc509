/** Changes of one client that are on their way into the cluster at a time. */
const AT_A_TIME = 4;

interface Line {
  running: number;
  readonly waiting: Set<() => void>;
}

/**
 * Lets each client have only a few changes of the catalog in progress. So one that registers without a pause waits for itself,
 * and neither other clients nor the cluster's own changes wait behind it.
 */
export class Turns {
  readonly #lines = new Map<string, Line>();
  readonly #patienceMs: number;

  constructor(patienceMs: number) {
    this.#patienceMs = patienceMs;
  }

  get isIdle(): boolean {
    return this.#lines.size === 0;
  }

  /** Does the work when it is the client's turn. Undefined: the turn did not come in time, and nothing was done. */
  async take<T>(client: string, work: () => Promise<T>): Promise<T | undefined> {
    const line = this.#lines.get(client) ?? { running: 0, waiting: new Set<() => void>() };
    this.#lines.set(client, line);
    if (line.running < AT_A_TIME) line.running += 1;
    else if (!(await this.#wait(line))) return undefined;
    try {
      return await work();
    } finally {
      const [next] = line.waiting;
      if (next !== undefined) next();
      else line.running -= 1;
      if (line.running === 0) this.#lines.delete(client);
    }
  }

  #wait({ waiting }: Line): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (hasTurn: boolean): void => {
        clearTimeout(timer);
        waiting.delete(begin);
        resolve(hasTurn);
      };
      const begin = (): void => end(true);
      const timer = setTimeout(() => end(false), this.#patienceMs);
      waiting.add(begin);
    });
  }
}
