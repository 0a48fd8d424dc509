import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { HealthCheck } from '../../../model/health/health-checks.ts';
import type { SightingNews } from '../../../model/health/health-status.ts';
import type { FailureCause } from '../../../model/health/question.ts';
import { Streak } from '../../../model/health/streak.ts';
import type { Asking, HealthAnswer } from '../model/protocol.ts';

/** Under strain a check waits up to this many times its timeout. */
export const STRAIN_FACTOR = 5;
/** After a slow answer the next ones may take this many times as long. */
const SLOW_FACTOR = 3;
/** A slow answer, or a saturated host, is remembered for this time. */
const STRAIN_MS = 15_000;
/** A server that has just started or got its address is asked more often, so that its first answer is not missed. */
const EAGER_EVERY_MS = 100;
const EAGER_MS = 3000;

type Timing = Pick<HealthCheck, 'everyMs' | 'timeoutMs' | 'fall' | 'rise'>;

/**
 * What a series of checks shows. `since` is the beginning of the first check with that result. `slow`: a check has timed out on a
 * saturated host, and the longer ones are not over.
 */
export type Seen = {
  readonly since: Instant;
  readonly text: string;
} & (
  | { readonly kind: 'passing' | 'blind' | 'slow' }
  | { readonly kind: 'failing'; readonly cause: FailureCause; readonly isVague: boolean }
);

/** The checks of one node against one run of a server: when the next one is due, and what they show. */
export class CheckSeries {
  readonly #begunAt: Instant;
  /** The checks in a row that had the same result as the last one. */
  #row: Seen | undefined;
  readonly #streak = new Streak<Seen['kind']>();
  #seen: Seen | undefined;
  #hasPassed = false;
  #lastAskedAt: Instant | undefined;
  #strain: { readonly timeoutMs: number; readonly until: Instant } | undefined;

  constructor(now: Instant) {
    this.#begunAt = now;
  }

  /** `passing` needs one answer, or `rise` after a failure; the other results need `fall` checks in a row. Undefined: not known yet. */
  get seen(): Seen | undefined {
    return this.#seen;
  }

  /** The same, from the first check on. */
  get last(): Seen | undefined {
    return this.#row;
  }

  /** Earlier failures, also those of other nodes, do not count. */
  get begunAt(): Instant {
    return this.#begunAt;
  }

  get hasPassed(): boolean {
    return this.#hasPassed;
  }

  /** Whether the server was slow recently, or this host was saturated. */
  isStrained(now: Instant): boolean {
    return this.#strain !== undefined && now < this.#strain.until;
  }

  /** @param isUrgent another node's check fails, and this one is asked for its opinion */
  next(
    timing: Timing,
    isUrgent: boolean,
    now: Instant,
  ): Pick<Asking, 'delayMs' | 'repeat'> & { readonly timeoutMs: number } {
    const isStrained = this.isStrained(now);
    const timeoutMs = Math.max(timing.timeoutMs, isStrained ? (this.#strain?.timeoutMs ?? 0) : 0);
    const isPassing = this.#row?.kind === 'passing' && this.#seen === this.#row;
    if (this.#lastAskedAt === undefined || (isUrgent && isPassing))
      return { timeoutMs, delayMs: 0 };
    const isEager = !this.#hasPassed && msBetween(this.#begunAt, now) < EAGER_MS;
    const everyMs = isEager ? Math.max(EAGER_EVERY_MS, timing.everyMs / 5) : timing.everyMs;
    const delayMs = Math.max(0, everyMs - msBetween(this.#lastAskedAt, now));
    if (!isPassing || isStrained) return { timeoutMs, delayMs };
    return { timeoutMs, delayMs, repeat: { everyMs, withinMs: timeoutMs / 2 } };
  }

  take(
    {
      finding,
      agoMs,
      busyMs = 0,
      isSaturated,
      isVague = false,
      isAfterGap,
    }: Omit<HealthAnswer, 'key'>,
    timing: Timing,
    now: Instant,
  ): void {
    const since = addMs(now, -agoMs);
    const { text } = finding;
    const longestMs = STRAIN_FACTOR * timing.timeoutMs;
    this.#lastAskedAt = since;
    if (finding.kind === 'passed') {
      const rise = this.#hasPassed && this.#seen?.kind === 'failing' ? timing.rise : 1;
      this.#hasPassed = true;
      // `since` of a passing row proves that the server answered while other nodes failed, so the row must have no gap.
      if (isAfterGap) this.#row = undefined;
      if (agoMs - busyMs > timing.timeoutMs / 2)
        this.#strained(Math.min(longestMs, SLOW_FACTOR * agoMs), now);
      return this.#add({ kind: 'passing', since: now, text }, { ...timing, rise });
    }
    const isStalled = finding.kind === 'unasked' && finding.cause === 'stalled';
    // The server may have stood still together with this node.
    if (isStalled && this.#row?.kind === 'failing') this.#row = undefined;
    if (isStalled || isSaturated) {
      const wasPatient = this.isStrained(now) && this.#strain?.timeoutMs === longestMs;
      this.#strained(longestMs, now);
      if (!wasPatient)
        return isSaturated ? this.#add({ kind: 'slow', since, text }, timing) : undefined;
    }
    if (finding.kind === 'unasked') return this.#add({ kind: 'blind', since, text }, timing);
    this.#add({ kind: 'failing', since, text, cause: finding.cause, isVague }, timing);
  }

  #strained(timeoutMs: number, now: Instant): void {
    const before = this.isStrained(now) ? (this.#strain?.timeoutMs ?? 0) : 0;
    this.#strain = { timeoutMs: Math.max(before, timeoutMs), until: addMs(now, STRAIN_MS) };
  }

  #add(result: Seen, { fall, rise = 1, everyMs }: Timing): void {
    const row = this.#row?.kind === result.kind ? this.#row : undefined;
    const first = result.kind === 'failing' && this.#row?.kind === 'slow' ? this.#row : row;
    this.#row = { ...result, since: first?.since ?? result.since };
    if (row === undefined) this.#streak.reset();
    // Eager checks must not reach `fall` sooner than the usual ones.
    const lastsMs = msBetween(this.#row.since, result.since) + everyMs / 2;
    const count = this.#streak.add(result.kind);
    const isLong = count >= fall && lastsMs >= (fall - 1) * everyMs;
    if (result.kind === 'passing' ? count >= rise : result.kind === 'slow' || isLong)
      this.#seen = this.#row;
  }
}

/** A series as the log names it. */
export function resultOf(seen: Seen, isStarting: boolean): SightingNews['result'] {
  if (seen.kind !== 'failing') return seen.kind === 'passing' ? 'passed' : seen.kind;
  if (isStarting) return 'starting';
  return seen.isVague ? 'vague' : 'failed';
}
