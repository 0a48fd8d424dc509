import { durationText, parseDuration } from './duration.ts';

/** The variable of the unit that names the watchdog: a device and its timeout, `/dev/watchdog0 2s`. */
export const watchdogVariable = 'HOLDFAST_WATCHDOG';

export interface WatchdogSetting {
  readonly device: string;
  /** The watchdog resets the host when it has not been fed for this time. */
  readonly timeoutMs: number;
}

/**
 * After its timeout a device resets the host, and what it ran is gone: room for the grain of its timer and for the way
 * of the reset through the machine.
 */
export const RESET_GRAIN_MS = 500;
const timeoutMinMs = 1000;
const timeoutMaxMs = 60_000;

/** A text is what is wrong with the setting. Undefined or empty: there is no watchdog. */
export function parseWatchdog(text: string | undefined): WatchdogSetting | string | undefined {
  const words = (text ?? '').trim();
  if (words === '') return undefined;
  const [device = '', timeout = '', ...rest] = words.split(/\s+/);
  const timeoutMs = parseDuration(timeout);
  if (!device.startsWith('/') || timeoutMs === undefined || rest.length > 0) {
    return `${watchdogVariable}='${words}' must name a device and its timeout, such as '/dev/watchdog0 2s'`;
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

/**
 * When a node has certainly stopped everything, counted from the end of its lease: it has stopped by itself, or its
 * watchdog has reset it. The heart feeds the watchdog only while it has the lease.
 */
export function certainEndMs(selfStopMs: number, watchdogMs: number | undefined): number {
  return watchdogMs === undefined ? selfStopMs : Math.max(selfStopMs, watchdogMs + RESET_GRAIN_MS);
}
