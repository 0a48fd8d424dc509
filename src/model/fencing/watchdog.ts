import { durationText, parseDuration } from '../text/duration.ts';

/** The variable of the unit that names the watchdog: a device and its timeout, `/dev/watchdog0 5s`. */
export const watchdogVariable = 'HOLDFAST_WATCHDOG';
/** From the heart to its agent: the measured time in ms, and the setting for which it counts. */
export const measuredVariable = 'HOLDFAST_WATCHDOG_MEASURED';

export interface WatchdogSetting {
  readonly device: string;
  /** The time that the device is asked to count. It may need longer (W1). */
  readonly timeoutMs: number;
  /** W6: a measured upper bound of the time from a feed to the reset. */
  readonly resetMs?: number | undefined;
}

/**
 * After its timeout a device resets the host, and what it ran is gone: room for the grain of its timer and for the way
 * of the reset through the machine.
 */
export const RESET_GRAIN_MS = 500;
/** Every known device accepts it. Intel's TCO needs 3 s, and its first version 5 s. */
export const RECOMMENDED_TIMEOUT_S = 5;
/** W1: the timer of Intel's TCO runs out twice before it resets the host, and Linux reports one round. */
export const ROUNDS_MAX = 2;
const timeoutMinMs = 1000;
const timeoutMaxMs = 60_000;

/** A text is what is wrong with the setting. Undefined or empty: there is no watchdog. */
export function parseWatchdog(text: string | undefined): WatchdogSetting | string | undefined {
  const words = (text ?? '').trim();
  if (words === '') return undefined;
  const [device = '', timeout = '', ...rest] = words.split(/\s+/);
  const timeoutMs = parseDuration(timeout);
  if (!device.startsWith('/') || timeoutMs === undefined || rest.length > 0) {
    return `${watchdogVariable}='${words}' must name a device and its timeout, such as '/dev/watchdog0 5s'`;
  }
  if (timeoutMs % 1000 !== 0) {
    return `${watchdogVariable}: ${durationText(timeoutMs)} is not a whole number of seconds, as a watchdog device needs`;
  }
  if (timeoutMs < timeoutMinMs || timeoutMs > timeoutMaxMs) {
    const bounds = `${durationText(timeoutMinMs)} to ${durationText(timeoutMaxMs)}`;
    return `${watchdogVariable}: a timeout of ${durationText(timeoutMs)} is outside ${bounds}`;
  }
  return { device, timeoutMs };
}

/** The watchdog of the heart with this environment; undefined: it has none, or its setting is wrong. */
export function watchdogIn(
  env: Readonly<Record<string, string | undefined>>,
): WatchdogSetting | undefined {
  const text = env[watchdogVariable];
  const setting = parseWatchdog(text);
  if (typeof setting !== 'object') return undefined;
  const [, ms, measuredFor] = /^(\d+) (.*)$/s.exec(env[measuredVariable] ?? '') ?? [];
  return { ...setting, resetMs: measuredFor === text ? Number(ms) : undefined };
}

/**
 * The longest time from the last permission to feed until the reset (docs/dev/model/watchdog.md). It is twice the time of the
 * device, because a heart that is killed just before the reset feeds it once more (W2).
 */
export function watchdogWaitMs(
  timeoutMs: number,
  resetMs: number = ROUNDS_MAX * timeoutMs,
): number {
  return 2 * resetMs;
}

/** The timeout for a restart with this much of the lease left. Also a slow device ends it within the wait of the others. */
export function longestRestartMs(
  { timeoutMs, resetMs = 0 }: WatchdogSetting,
  leaseMs: number,
): number {
  const rounds = Math.max(ROUNDS_MAX, resetMs / timeoutMs);
  return Math.min(leaseMs + timeoutMs, leaseMs / rounds + 2 * timeoutMs);
}

/** The times with which a node has joined. */
export interface StopTimes {
  readonly selfStopMs: number;
  readonly watchdogMs?: number | undefined;
  readonly watchdogResetMs?: number | undefined;
}

/**
 * When a node has certainly stopped everything, counted from the end of its lease: it has stopped by itself, or its
 * watchdog has reset it. The heart feeds the watchdog only while it has the lease.
 */
export function certainEndMs({ selfStopMs, watchdogMs, watchdogResetMs }: StopTimes): number {
  if (watchdogMs === undefined) return selfStopMs;
  return Math.max(selfStopMs, watchdogWaitMs(watchdogMs, watchdogResetMs) + RESET_GRAIN_MS);
}
