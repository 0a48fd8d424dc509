import { spanText } from '../text/duration.ts';

/** The reason in the log for an instance that was found dead after the end of a lease. Nodes compare it, so it must not change. */
export const ENDED_WITH_LEASE = 'stopped by the cluster, because its node had lost its lease';

/** A time without grants from a majority of the voters, after which the same processes of a node have continued. */
export interface Hiccup {
  readonly forMs: number;
  /** The part of it in which they were frozen; 0: the lease has lasted. */
  readonly pausedMs: number;
}

/** A sentence without its subject, which is the node. */
export function hiccupText({ forMs, pausedMs }: Hiccup): string {
  const effect =
    pausedMs === 0 ? 'kept running' : `continue after a pause of ${spanText(pausedMs)}`;
  return `rode out a hiccup of ${spanText(forMs)} without a majority of the voters: its resources ${effect}`;
}
