import { addMs, type Instant, instant, msBetween } from '../../base/instant.ts';
import { AGE_LIMIT_MS, type Progress, WITNESS_CHECK_MS } from '../../model/nodes/progress.ts';
import { newsOf } from './own-progress.ts';
import type { StatedProgress } from './packet.ts';

/** An agent renews its testimony with each ping. This is the time between two of them, with room for a busy host. */
const RENEWAL_MS = 1500;
/** A view is sent this long before the agent needs it. */
const AHEAD_MS = 150;
/** A testimony is worth an early view if it is newer by this time. */
const GAIN_MS = 250;

/** The way of a peer's statements to the agent of this node. */
export interface StatementWay {
  readonly intervalMs: number;
  /** Time between two slow heartbeats of the peer; 0 at the full rate. */
  readonly pauseMs: number;
  /** Time between two views, if they are too large to be sent early. */
  readonly viewMs: number | undefined;
  readonly isWitness: boolean;
}

/** The newest statement of a peer. Its ages count from its arrival. */
export class PeerProgress {
  #stated: StatedProgress | undefined;
  #at: Instant = instant(0);
  /** The moment of the testimony in the last view. */
  #viewedUntil: Instant = instant(Number.NEGATIVE_INFINITY);

  /** Undefined: the peer is of an older version, or has not been heard. */
  get present(): Progress | undefined {
    return this.#stated && inInstants(this.#stated, this.#at);
  }

  /** Returns whether the agent has to learn of it immediately. */
  take(stated: StatedProgress | undefined, now: Instant): boolean {
    const isNews = newsOf(stated) !== newsOf(this.#stated);
    this.#stated = stated;
    this.#at = now;
    return isNews;
  }

  /** `present`, for the agent. */
  view(): Progress | undefined {
    const { present } = this;
    this.#viewedUntil = present?.testimony?.until ?? this.#viewedUntil;
    return present;
  }

  /** Whether the testimony that the agent has is too old before the next heartbeat, and this heart has a newer one. */
  needsView(intervalMs: number, now: Instant): boolean {
    const agoMs = this.#stated?.testimony?.agoMs;
    if (agoMs === undefined) return false;
    const soonMs = promptLimitMs(intervalMs) - intervalMs - AHEAD_MS;
    const gainMs = msBetween(this.#viewedUntil, this.#at) - agoMs;
    return gainMs >= GAIN_MS && msBetween(this.#viewedUntil, now) >= soonMs;
  }
}

/** A statement that has arrived at that moment. */
export function inInstants(stated: StatedProgress, at: Instant): Progress {
  const { applied, testimony, ableAgoMs, behind, waitingMs } = stated;
  return {
    applied,
    testimony: testimony && { index: testimony.index, until: addMs(at, -testimony.agoMs) },
    ableAt: addMs(at, -ableAgoMs),
    behind,
    waitingSince: waitingMs === undefined ? undefined : addMs(at, -waitingMs),
    asksForWay: stated.asksForWay,
    isBusy: stated.isBusy,
    hasSlowDisk: stated.hasSlowDisk,
  };
}

/** The greatest age that the testimony of a working peer has in the agent of this node. */
export function ageLimitMs({ intervalMs, pauseMs, viewMs, isWitness }: StatementWay): number {
  const waitMs = viewMs ?? (pauseMs > 0 || isWitness ? RENEWAL_MS : undefined);
  if (waitMs === undefined) return promptLimitMs(intervalMs);
  return RENEWAL_MS + (isWitness ? WITNESS_CHECK_MS : 0) + Math.max(pauseMs, intervalMs) + waitMs;
}

function promptLimitMs(intervalMs: number): number {
  return Math.max(AGE_LIMIT_MS, RENEWAL_MS + 2 * intervalMs);
}
