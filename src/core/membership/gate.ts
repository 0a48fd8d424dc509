import { addMs, type Instant, latest, msBetween } from '../../base/instant.ts';
import { never, sooner } from './never.ts';
import type { Incarnation } from './packet.ts';

/** Time between two questions about the progress of a stop, and the same once nothing in the gate can act. */
const askMs = 25;
const watchMs = 100;
/** After a pass that took longer than that, the heart first reads the answers of ip(8) and the packets of its peers. */
const restMs = 15;
/** A timer that is late by no more than this does not move the end of S. */
const timerMs = 10;
/** A reset that did not happen is requested again after this time. */
const resetAgainMs = 1000;

/** What has to be done for the gate. */
export type GateAction =
  | { readonly kind: 'open'; readonly incarnation: Incarnation }
  | {
      readonly kind: 'put-down';
      readonly incarnation: Incarnation;
      readonly signal: 'term' | 'kill';
      /** Processes are frozen in place of the signal. `kills`: those that have not stopped running by now are killed. */
      readonly pause?: { readonly kills: boolean };
    }
  | {
      readonly kind: 'all-down' | 'paused';
      readonly incarnation: Incarnation;
      readonly tookMs: number;
    }
  | { readonly kind: 'reset'; readonly reason: string };

/** The answer to one `put-down`. */
export interface StopProgress {
  /** What has neither ended nor, in a pause, been frozen. */
  readonly left: readonly string[];
  /** All of that was killed, and can write nothing that another node may see. */
  readonly isHarmless?: boolean | undefined;
  /** It answers a pause, so it says nothing about frozen processes. */
  readonly isPause?: boolean | undefined;
}

interface Closing {
  readonly kind: 'closing';
  readonly incarnation: Incarnation;
  readonly since: Instant;
  readonly killAt: Instant;
  /** Set by the first kill that leaves something harmful. */
  readonly resetAt: Instant | undefined;
  /** The reset was put off once, because the heart had stalled. */
  readonly isPutOff: boolean;
  readonly askAt: Instant;
  /** Set if the answer to the last pass came when the next one was already due. */
  readonly restUntil?: Instant | undefined;
  readonly progress: StopProgress | undefined;
  readonly isPause: boolean;
}

type State =
  | { readonly kind: 'shut' }
  | { readonly kind: 'open'; readonly incarnation: Incarnation }
  | Closing;

/**
 * R10, R11: the gate of one incarnation, inside which all exclusive resources run. It is paused or shut immediately when
 * the lease ends. Nothing inside it can act S later, or the host resets itself.
 *
 *   shut --lease of e--> open(e) --lost, asked, lease ends--> closing(e) --nothing left--> shut
 *                        open(e) --lease ends--> pausing(e) --all frozen--> paused(e) --lease of e--> open(e)
 *                                                pausing(e), paused(e) --lost, asked--> closing(e)
 */
export class Gate {
  #state: State = { kind: 'shut' };
  /** R12: it never opens again for incarnations up to this one. */
  #retired: Incarnation;
  #failed = false;

  constructor(retired: Incarnation) {
    this.#retired = retired;
  }

  get retired(): Incarnation {
    return this.#retired;
  }

  get isOpen(): boolean {
    return this.#state.kind === 'open';
  }

  /** A stop or a freeze is under way. */
  get isClosing(): boolean {
    return this.#state.kind === 'closing' && !this.isPaused;
  }

  /** Everything inside is frozen, or is being frozen. */
  get isInPause(): boolean {
    return this.#state.kind === 'closing' && this.#state.isPause;
  }

  /** The host has confirmed that everything inside is frozen. */
  get isPaused(): boolean {
    return this.#state.kind === 'closing' && this.#state.progress?.left.length === 0;
  }

  /** Nothing inside can act. */
  get isQuiet(): boolean {
    const state = this.#state;
    return state.kind === 'closing' ? isQuiet(state.progress) : state.kind === 'shut';
  }

  /** The incarnation that may still have something running; undefined once everything has stopped. */
  get incarnation(): Incarnation | undefined {
    return this.#state.kind === 'shut' ? undefined : this.#state.incarnation;
  }

  /** Something did not stop in time: the watchdog must not be fed any more. */
  get failed(): boolean {
    return this.#failed;
  }

  /** Whether the gate may open for an incarnation now. */
  mayOpen(incarnation: Incarnation): boolean {
    const isFree = this.isPaused ? incarnation === this.incarnation : this.#state.kind === 'shut';
    return isFree && incarnation > this.#retired && !this.#failed;
  }

  open(incarnation: Incarnation): GateAction {
    this.#state = { kind: 'open', incarnation };
    return { kind: 'open', incarnation };
  }

  /** R12: this incarnation is over for this node, whatever the lease says. */
  retire(incarnation: Incarnation): void {
    this.#retired = Math.max(this.#retired, incarnation);
  }

  /**
   * R10: shuts an open gate, whose lease ended at `endedAt`; everything must have stopped S
   * later. If that is noticed late, for instance after a stall, the processes are killed
   * immediately, and half of S remains to see that it worked. Frozen processes are killed without running again (H3).
   */
  shut(endedAt: Instant, selfStopMs: number, now: Instant): GateAction | undefined {
    const state = this.#state;
    if (state.kind === 'open')
      return this.resumeClosing(state.incarnation, endedAt, selfStopMs, now);
    if (state.kind === 'shut' || !state.isPause) return undefined;
    const next = { ...state, since: now, killAt: now, isPause: false, progress: undefined };
    return this.#ask(next, selfStopMs, now);
  }

  /** H1: the same for a gate whose processes may continue later. */
  pause(endedAt: Instant, selfStopMs: number, now: Instant): GateAction | undefined {
    if (this.#state.kind !== 'open') return undefined;
    const state = closing(this.#state.incarnation, endedAt, selfStopMs, now);
    return this.#ask({ ...state, isPause: true }, selfStopMs, now);
  }

  /**
   * H1: a killed process still waits, and half of the time until the reset is over. It may wait for a frozen one, as the user
   * of a FUSE file system does, so the whole gate must be killed now. An answer from before a stall does not count.
   */
  isPauseStuck(now: Instant, selfStopMs: number): boolean {
    const state = this.#state;
    if (state.kind !== 'closing' || !state.isPause || state.resetAt === undefined) return false;
    const lateMs = msBetween(this.due(), now);
    return msBetween(now, state.resetAt) <= selfStopMs / 4 && lateMs >= 0 && lateMs <= askMs;
  }

  /** H7: a paused gate passes to the next incarnation. The pause must be confirmed again, because it spares less. */
  passOn(incarnation: Incarnation, selfStopMs: number, now: Instant): GateAction {
    const state = closing(incarnation, now, selfStopMs, now);
    return this.#ask({ ...state, killAt: now, isPause: true }, selfStopMs, now);
  }

  /** An earlier run has left something of an incarnation whose lease has ended. */
  resumeClosing(
    incarnation: Incarnation,
    endedAt: Instant,
    selfStopMs: number,
    now: Instant,
  ): GateAction {
    return this.#ask(closing(incarnation, endedAt, selfStopMs, now), selfStopMs, now);
  }

  progress(incarnation: Incarnation, progress: StopProgress, now: Instant): GateAction | undefined {
    const state = this.#state;
    if (state.kind !== 'closing' || state.incarnation !== incarnation) return undefined;
    if (state.isPause !== (progress.isPause ?? false)) return undefined;
    const isNews = progress.left.length === 0 && !this.isPaused;
    const resetAt = isQuiet(progress) ? undefined : state.resetAt;
    const restUntil = state.restUntil ?? (now > state.askAt ? addMs(now, restMs) : undefined);
    this.#state = { ...state, progress, resetAt, restUntil };
    if (!isNews) return undefined;
    if (!state.isPause) this.#state = { kind: 'shut' };
    const tookMs = msBetween(state.since, now);
    return { kind: state.isPause ? 'paused' : 'all-down', incarnation, tookMs };
  }

  /** `leaseUntil`: while a lease is valid a reset is not urgent. */
  check(now: Instant, leaseUntil: Instant, selfStopMs: number): readonly GateAction[] {
    const state = this.#state;
    if (state.kind !== 'closing' || now < this.due()) return [];
    if (now < (state.resetAt ?? never)) return [this.#ask(state, selfStopMs, now)];
    // After a stall the last answer is old: the processes have probably ended meanwhile.
    if (!state.isPutOff && msBetween(state.askAt, now) > askMs)
      return [this.#ask({ ...state, resetAt: undefined, isPutOff: true }, selfStopMs, now)];
    const resetAt = latest(addMs(now, resetAgainMs), addMs(latest(leaseUntil, now), selfStopMs));
    const ask = this.#ask({ ...state, resetAt }, selfStopMs, now);
    if (now < leaseUntil) return [ask];
    this.#failed = true;
    return [{ kind: 'reset', reason: notStoppedText(state.progress?.left) }, ask];
  }

  due(): Instant {
    const state = this.#state;
    if (state.kind !== 'closing') return never;
    return state.restUntil ?? sooner(state.askAt, state.resetAt ?? never);
  }

  /** One pass over the gate. A kill gets half of S before the host is reset, however late it comes. */
  #ask(state: Closing, selfStopMs: number, now: Instant): GateAction {
    const { incarnation, killAt, isPause, progress } = state;
    const isLate = now >= killAt;
    // A freeze is tried once in any case.
    const kills = isLate && (!isPause || now > state.since);
    const nextAt = addMs(now, isQuiet(progress) ? watchMs : askMs);
    const killedAt = msBetween(killAt, now) <= timerMs ? killAt : now;
    const resetAt = kills && !isQuiet(progress) ? addMs(killedAt, selfStopMs / 2) : undefined;
    this.#state = {
      ...state,
      resetAt: state.resetAt ?? resetAt,
      restUntil: undefined,
      askAt: isLate ? nextAt : sooner(nextAt, killAt),
    };
    const signal = isLate ? 'kill' : 'term';
    return { kind: 'put-down', incarnation, signal, ...(isPause && { pause: { kills } }) };
  }
}

function closing(
  incarnation: Incarnation,
  endedAt: Instant,
  selfStopMs: number,
  now: Instant,
): Closing {
  return {
    kind: 'closing',
    incarnation,
    since: now,
    killAt: addMs(endedAt, selfStopMs / 2),
    resetAt: undefined,
    isPutOff: false,
    askAt: now,
    progress: undefined,
    isPause: false,
  };
}

function isQuiet(progress: StopProgress | undefined): boolean {
  return progress !== undefined && (progress.left.length === 0 || progress.isHarmless === true);
}

/** The rest is only counted: a node may have hundreds of addresses. */
const namedMax = 5;

/** `left`: the processes and addresses that are still there; undefined: there was no report. */
export function notStoppedText(left: readonly string[] = ['its resources']): string {
  const more = left.length <= namedMax ? '' : ` and ${left.length - namedMax} more`;
  return `${left.slice(0, namedMax).join(', ')}${more} did not stop in time`;
}
