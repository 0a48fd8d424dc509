/** What a node states about itself in its heartbeats (docs/dev/adr/0104). */

import type { Instant } from '../../base/instant.ts';

/** Heartbeats carry the position in this list, so a new cause goes to its end. */
export const behindCauses = [
  'disk-hangs',
  'disk-fails',
  /** No voter answers over TCP, although their heartbeats arrive: a blocked port, or lost large packets. */
  'stream',
  /** The same for the node that feeds it the log alone. Another voter answers, and has a leader. */
  'leader-stream',
  /** No node that it reaches has a leader. The fault may be elsewhere. */
  'no-leader',
  /** The node that feeds it answers, but it has not applied what was committed. */
  'log',
  'agent-down',
  'agent-restarts',
] as const;

/** Why a node cannot work although it has a lease, as far as it knows that itself. */
export type BehindCause = (typeof behindCauses)[number];

/** The log up to `index` has all that happened on a node until that moment. */
export interface Testimony {
  readonly index: number;
  readonly until: Instant;
}

/** How far a node is. All instants are of the clock of the node that holds this object. */
export interface Progress {
  readonly applied: number;
  /** Undefined: it has given none since the start of its heart. */
  readonly testimony?: Testimony | undefined;
  /** When it had last passed all its checks, or the start of its heart. Some seconds ago is usual. */
  readonly ableAt: Instant;
  /** Set while a check has failed or is overdue. */
  readonly behind?: BehindCause | undefined;
  /** Since then its oldest result or failure has been waiting for the log. */
  readonly waitingSince?: Instant | undefined;
  /** R21: a server on the only voter does not answer this node, which could take its clients. */
  readonly asksForWay?: true | undefined;
  /** Its agent computes or waits for a processor nearly all the time, so its answers may be late. */
  readonly isBusy?: true | undefined;
  /** Its disk completes writes, but each takes `SLOW_WRITE_MS` or more. */
  readonly hasSlowDisk?: true | undefined;
}

/** The testimony of a working node is never older, unless its heartbeats are slow or the cluster is large. */
export const AGE_LIMIT_MS = 2000;
/** The longest wait for a busy agent. A fault that hides behind the load is noticed after this time. */
export const BUSY_MAX_MS = 15_000;
/** The same for its own disk. A snapshot or a new file of the log takes a dozen steps, and each waits for the agent. */
export const BUSY_DISK_MAX_MS = 60_000;
/** A recovery waits for 4 to 15 writes, so from here on it takes many times as long as usual. */
export const SLOW_WRITE_MS = 1000;
/** Time between two checks of a witness that runs in one process with its heart. */
export const WITNESS_CHECK_MS = 4000;

const causeTexts: Readonly<Record<BehindCause, string>> = {
  'disk-hangs': 'its disk does not complete writes',
  'disk-fails': 'writes to its disk fail',
  stream: 'it has no working TCP connection',
  'leader-stream': 'it has no working TCP connection to the leader',
  'no-leader': 'it finds no leader',
  log: 'it has not caught up with the changes of the cluster',
  'agent-down': 'its agent does not answer',
  'agent-restarts': 'its agent is restarted again and again',
};

/** The other causes may also be the fault of the leader. */
export function isOwnFault(cause: BehindCause | undefined): boolean {
  return cause !== undefined && (cause.startsWith('disk-') || cause.startsWith('agent-'));
}

export function behindText(cause: BehindCause): string {
  return causeTexts[cause];
}
