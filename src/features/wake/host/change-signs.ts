import type { TcpCounters } from '../../../runtime/tcp-counters.ts';

export interface Signs extends TcpCounters {
  /** Forwarded packets; 0 on a host without NAT. */
  readonly forwarded: number;
}

/** The signs at the time of the last list, its number of connections, and its age. */
export type Listed = Signs & { readonly count: number; readonly ageMs: number };

/** A first client may come at the moment at which another connection of the host ends. */
const WITHOUT_CLIENTS_MS = 10_000;
/** A list takes about 5 µs for each connection. These pauses limit that to 7 % and to 0.7 % of a processor. */
const PAUSE_MS_EACH = { changed: 0.07, unchanged: 0.7 };

/**
 * Whether the connections must be listed again. While their number stays the same, new ones have mostly come and gone, as
 * those of health checks do all the time. But one may have replaced another.
 */
export function isListDue(now: Signs, listed: Listed): boolean {
  const { count, ageMs } = listed;
  if (now.forwarded !== listed.forwarded || now.established !== listed.established) {
    return ageMs >= count * PAUSE_MS_EACH.changed;
  }
  const pauseMs = count === 0 ? WITHOUT_CLIENTS_MS : count * PAUSE_MS_EACH.unchanged;
  return now.opened !== listed.opened && ageMs >= pauseMs;
}
