/** A former owner usually removes its addresses within half a second, so the first rounds follow each other quickly. */
const QUICK_MS = 300;
const QUICK_ROUNDS = 3;
const SLOW_MS = 1000;

/**
 * Calls `round` immediately, and again until a given time has passed. Requests that overlap share their rounds, so a hundred
 * nodes that return cost as much as one.
 */
export class AnnouncementRounds {
  readonly #round: () => void;
  #untilMs = 0;
  #lastMs = Number.NEGATIVE_INFINITY;
  #quickLeft = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(round: () => void) {
    this.#round = round;
  }

  /** The last round is `forMs` or more from now. */
  ask(forMs: number): void {
    const nowMs = performance.now();
    this.#untilMs = Math.max(this.#untilMs, nowMs + forMs);
    this.#quickLeft = QUICK_ROUNDS;
    this.#after(Math.max(0, this.#lastMs + QUICK_MS - nowMs));
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #after(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#run(), delayMs).unref();
  }

  #run(): void {
    this.#lastMs = performance.now();
    this.#quickLeft -= 1;
    if (this.#lastMs < this.#untilMs) this.#after(this.#quickLeft > 0 ? QUICK_MS : SLOW_MS);
    this.#round();
  }
}
