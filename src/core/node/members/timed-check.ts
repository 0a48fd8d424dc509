import { addMs, type Instant, latest, msBetween } from '../../../base/instant.ts';
import { BUSY_MAX_MS } from '../../../model/nodes/progress.ts';
import { BUSY_LOOK_MS } from '../overload.ts';

/** A check is repeated with the first ping after this time: every second one. */
const AGAIN_MS = 1500;
/** The time for a check while recent ones were quick. */
const PATIENCE_MS = 2000;
/** Recent slow checks extend that to this multiple of the slowest one. */
const SLOW_FACTOR = 1.5;
/** An agent that is woken up later than this has been stalled, and the answer may be waiting to be read. */
const STALL_MS = 200;
/** The least time for an answer. */
const LEAST_MS = 700;

export interface Slowness {
  /** A check that takes longer has met a fault. One that takes less was only slow. */
  readonly maxMs: number;
  readonly rememberedMs: number;
  /** Number of slow checks within that time from which on the next ones get more time. */
  readonly leastCount: number;
  /** The longest wait that load explains. Default: `BUSY_MAX_MS`. */
  readonly busyMaxMs?: number;
}

/** The times of a check that is repeated: when it has last passed, and whether the present one takes too long. */
export class TimedCheck {
  readonly #slowness: Slowness;
  #passedAt: Instant | undefined;
  #open:
    | {
        readonly since: Instant;
        readonly patienceMs: number;
        overdueAt: Instant;
        wasExtended: boolean;
      }
    | undefined;
  #isOverdue = false;
  #slowest: { readonly ms: number; readonly count: number; readonly until: Instant } | undefined;

  constructor(slowness: Slowness) {
    this.#slowness = slowness;
  }

  /** Undefined: not since this agent has started. */
  get passedAt(): Instant | undefined {
    return this.#passedAt;
  }

  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  get isOverdue(): boolean {
    return this.#isOverdue;
  }

  /** It passes before that while all works, so this wakes nothing up. */
  get deadline(): Instant | undefined {
    return this.#isOverdue ? undefined : this.#open?.overdueAt;
  }

  /** How long the present check has taken; undefined: none is open. */
  openMs(now: Instant): number | undefined {
    return this.#open && msBetween(this.#open.since, now);
  }

  isDue(now: Instant): boolean {
    const agoMs = this.#passedAt === undefined ? AGAIN_MS : msBetween(this.#passedAt, now);
    return this.#open === undefined && agoMs >= AGAIN_MS;
  }

  /** `since`: the answer has been expected from then on. */
  begin(now: Instant, since: Instant = now): void {
    const { ms, count } = this.#recentlySlow(now);
    const patienceMs = Math.max(
      PATIENCE_MS,
      count < this.#slowness.leastCount ? 0 : SLOW_FACTOR * ms,
    );
    const overdueAt = latest(addMs(since, patienceMs), addMs(now, LEAST_MS));
    this.#open ??= { since, patienceMs, overdueAt, wasExtended: false };
  }

  /** `isDelayed`: load explains a late answer at present. */
  wake(now: Instant, isDelayed = false): void {
    const open = this.#open;
    if (open === undefined || now < open.overdueAt) return;
    const { busyMaxMs = BUSY_MAX_MS } = this.#slowness;
    if (isDelayed && !this.#isOverdue && msBetween(open.since, now) < busyMaxMs) {
      open.overdueAt = addMs(now, BUSY_LOOK_MS);
      return;
    }
    if (open.wasExtended || msBetween(open.overdueAt, now) <= STALL_MS) {
      this.#isOverdue = true;
      return;
    }
    open.wasExtended = true;
    open.overdueAt = addMs(now, LEAST_MS);
  }

  /** The check has ended with an error, so its time says nothing. */
  fail(): void {
    this.#open = undefined;
    this.#isOverdue = false;
  }

  /** Returns whether it took so long that this was a fault. `isDelayed`: as in `wake`. */
  pass(now: Instant, isDelayed = false): boolean {
    const ms = msBetween(this.#open?.since ?? now, now);
    const isTooLong = ms > this.#slowness.maxMs;
    const isUnexplained = !isDelayed && ms <= (this.#open?.patienceMs ?? 0);
    // Otherwise this agent was stalled or busy, and the answer has waited for it.
    const isFault = isTooLong && (this.#isOverdue || isUnexplained);
    const slow = this.#recentlySlow(now);
    if (!isTooLong && ms >= Math.max(PATIENCE_MS, slow.ms) / SLOW_FACTOR) {
      const until = addMs(now, this.#slowness.rememberedMs);
      this.#slowest = { ms: Math.max(ms, slow.ms), count: slow.count + 1, until };
    }
    this.#open = undefined;
    this.#isOverdue = false;
    this.#passedAt = now;
    return isFault;
  }

  #recentlySlow(now: Instant): { readonly ms: number; readonly count: number } {
    return this.#slowest !== undefined && now < this.#slowest.until
      ? this.#slowest
      : { ms: 0, count: 0 };
  }
}
