/** The measurement of a watchdog: rule W6 of docs/dev/model/watchdog.md. */

import { ROUNDS_MAX } from './watchdog.ts';

/** Time between two signs of life on the disk. */
export const SIGN_EVERY_MS = 100;
/** At the reset the newest sign on the disk is at most this old. */
export const SIGN_AGE_MAX_MS = 500;
/** A feed falls anywhere into a tick of the device, so two resets may differ by one. The longest known tick is a TCO's. */
const TICK_MS = 1000;

export type TrialState =
  /** No trial has begun since the agent started. */
  | { readonly phase: 'none' }
  | { readonly phase: 'running' }
  /** The watchdog is fed again. */
  | { readonly phase: 'called-off'; readonly reason: string };

/** A watchdog that has not reset its host after this time is taken not to work. */
export function trialLimitMs(timeoutMs: number): number {
  return 2 * ROUNDS_MAX * timeoutMs + 5000;
}

/**
 * An upper bound of the time from a feed to the reset, from the last sign of life of a trial. Undefined: the host ended too
 * early for its watchdog to be the cause.
 */
export function resetBoundMs(timeoutMs: number, livedMs: number): number | undefined {
  const latestMs = livedMs + SIGN_AGE_MAX_MS;
  if (latestMs + TICK_MS < timeoutMs) return undefined;
  const boundMs = Math.ceil((latestMs + TICK_MS) / 100) * 100;
  // W1 holds for a device that the trial has not shown to be slower than all known ones.
  const knownMs = ROUNDS_MAX * timeoutMs;
  return latestMs <= knownMs ? Math.min(boundMs, knownMs) : boundMs;
}
