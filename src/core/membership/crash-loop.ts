import { type Instant, msBetween } from '../../base/instant.ts';

/** An agent that has answered for this long has done useful work. */
const usefulMs = 2500;
/** The same for one that ends with an error of its own: it may need some seconds to get to its first write. */
export const STEADY_MS = 10_000;
/** Fewer ends in a row are restarts. */
const leastEnds = 3;

/** Notices agents that greet and die, one after the other. Each of them ends the grace, and none of them works. */
export class CrashLoop {
  #greetedAt: Instant | undefined;
  /** From the first message of the present agent to its last one. */
  #answeredMs = 0;
  /** The ends in a row: the first one, their number, and the time from the first to the last. */
  #series: { readonly since: Instant; readonly ends: number; readonly forMs: number } | undefined;

  /** Whether agents have died for longer than the grace, and the present one has not shown yet that it does better. */
  isOn(graceMs: number): boolean {
    const series = this.#series;
    if (series === undefined || this.#answeredMs >= usefulMs) return false;
    return series.ends >= leastEnds && series.forMs > graceMs;
  }

  word(now: Instant): void {
    this.#greetedAt ??= now;
    this.#answeredMs = msBetween(this.#greetedAt, now);
  }

  /** `hasFailed`: the agent has ended by itself, with an error. */
  gone(now: Instant, hasFailed: boolean): void {
    if (this.#greetedAt === undefined) return; // The grace has not ended.
    const hasWorked = this.#answeredMs >= (hasFailed ? STEADY_MS : usefulMs);
    const { since = now, ends = 0 } = (hasWorked ? undefined : this.#series) ?? {};
    this.#series = { since, ends: ends + 1, forMs: msBetween(since, now) };
    this.#greetedAt = undefined;
    this.#answeredMs = 0;
  }

  /** The node has a new incarnation: its agent has done that much, and needs a lease now. */
  joined(): void {
    this.#series = undefined;
  }
}
