/**
 * Time limits of calls to systemd. Their clock stands still while systemd works off a queue of this agent's own calls, so the
 * operation of one unit never times out because of many others. It keeps running while systemd answers nothing.
 */

import type { Urgency } from './call-window.ts';

/** How long an answer is waited for, and asked for again. */
export interface Patience {
  readonly untilMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Default: `operation`. */
  readonly urgency?: Urgency | undefined;
}

/** The rest of a longer time between two answers is a silence of systemd. */
const ANSWER_GAP_MS = 1000;

let excusedMs = 0;
/** When the last answer came, if calls were waiting then. */
let queuedSinceMs: number | undefined;

/** systemd has answered a call. `hasQueue`: others wait for their turn. */
export function noteAnswer(hasQueue: boolean): void {
  const nowMs = performance.now();
  excusedMs += Math.min(ANSWER_GAP_MS, nowMs - (queuedSinceMs ?? nowMs));
  queuedSinceMs = hasQueue ? nowMs : undefined;
}

export function patienceOf(timeoutMs: number, signal?: AbortSignal): Patience {
  return { untilMs: performance.now() - excusedMs + timeoutMs, signal };
}

/** At least 1. */
export function leftMs({ untilMs }: Patience): number {
  return Math.max(1, Math.round(untilMs + excusedMs - performance.now()));
}

/** Calls back when the time is up, and returns how to cancel that. */
export function atEndOf(patience: Patience, callback: () => void): () => void {
  const look = (): void => {
    if (leftMs(patience) > 1) timer = setTimeout(look, leftMs(patience));
    else callback();
  };
  let timer = setTimeout(look, leftMs(patience));
  return () => clearTimeout(timer);
}
