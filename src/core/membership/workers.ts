import { addMs, type Instant } from '../../base/instant.ts';
import type { HeartTiming } from './heart-protocol.ts';
import type { PeerWatch } from './peer-watch.ts';

/** Time between two heartbeats of a voter to a worker: at least this, and at least this number of intervals. */
const leastPauseMs = 4000;
const pauseIntervals = 16;
/** A link that receives but is not confirmed by an ack is tried again after this number of intervals. */
const retryIntervals = 4;
/** Most workers in one round: their acks must fit into the buffer of a socket. */
const roundMax = 128;

/**
 * Which workers get a heartbeat of this voter. A worker is a node without a vote in a large cluster. It grants nothing,
 * and the acks show it that the voter is alive. So these heartbeats only measure the links and report changes.
 *
 * A worker that is not heard gets none. It begins by itself, and packets to many dead hosts would fill the socket while
 * the kernel waits for their ARP replies.
 */
export class Workers {
  /** What each worker last got, and which run of its heart. */
  readonly #reported = new WeakMap<PeerWatch, { readonly news: string; readonly run: number }>();

  /** `news`: differs whenever this node has something else to say about itself. */
  receivers(
    workers: readonly PeerWatch[],
    news: string,
    { intervalMs }: HeartTiming,
    now: Instant,
  ): readonly PeerWatch[] {
    const receivers: PeerWatch[] = [];
    for (const peer of workers) {
      if (!peer.heard) this.#reported.delete(peer);
      // A witness that sends at the full rate gives the worker only a moment to answer.
      if (!peer.heard || (peer.isSpared && receivers.length >= roundMax)) continue;
      const reported = this.#reported.get(peer);
      const isKnown = reported?.news === news && reported.run === peer.run;
      if (isKnown && now < peer.sendAt && !needsRetry(peer, intervalMs, now)) continue;
      this.#reported.set(peer, { news, run: peer.run });
      receivers.push(peer);
    }
    return receivers;
  }
}

export function workerPauseMs({ intervalMs }: HeartTiming): number {
  return Math.max(leastPauseMs, pauseIntervals * intervalMs);
}

function needsRetry({ links, sentAt }: PeerWatch, intervalMs: number, now: Instant): boolean {
  if (now < addMs(sentAt, retryIntervals * intervalMs)) return false;
  return links.some((watch) => watch.awaitsAck(sentAt));
}
