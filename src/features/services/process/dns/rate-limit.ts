const windowMs = 1000;
/** Clients that are counted at the same time. */
const clientsMax = 10_000;

/** Counts the questions of each client in the present second. */
export class RateLimit {
  readonly #perSecond: number;
  #counts = new Map<string, number>();
  #since = 0;

  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  /** False: the client has had its share. `nowMs` never goes back. */
  allows(client: string, nowMs: number): boolean {
    if (nowMs - this.#since >= windowMs) {
      this.#since = nowMs;
      this.#counts = new Map();
    }
    const count = this.#counts.get(client) ?? 0;
    // That many addresses within a second are most likely invented.
    if (count === 0 && this.#counts.size >= clientsMax) return false;
    this.#counts.set(client, count + 1);
    return count < this.#perSecond;
  }
}
