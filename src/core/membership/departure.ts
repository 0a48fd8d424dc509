import type { Instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import { HandOver, outageTerms } from './hand-over.ts';
import type { HeartParts } from './heart-parts.ts';
import { never, sooner } from './never.ts';
import type { PeerWatch } from './peer-watch.ts';

/** The end of this heart, or an outage of its network: it first gets a long lease, or stops everything. */
export class Departure {
  readonly #parts: HeartParts;
  #handOver = new HandOver();
  /** Set while this node asks for a longer lease because its network is about to go down. */
  #outage: HandOver | undefined;
  /** This process ends as soon as everything has stopped. */
  #isStopping = false;

  constructor(parts: HeartParts) {
    this.#parts = parts;
  }

  handOver(now: Instant): void {
    this.#handOver = new HandOver();
    this.#announce(this.#handOver, now);
  }

  outageAhead(now: Instant): void {
    this.#outage ??= new HandOver(outageTerms);
    this.#announce(this.#outage, now);
  }

  stop(now: Instant): void {
    this.#isStopping = true;
    this.#parts.guard.stopAll(now);
  }

  /** A heartbeat of the peer was answered while this voter is leaving. */
  answered(peer: NodeId): void {
    this.#handOver.answered(peer);
  }

  get due(): Instant {
    return sooner(this.#handOver.due(), this.#outage?.due() ?? never);
  }

  /** Whether this node announces a restart or an outage to the others at present. */
  get isAnnounced(): boolean {
    return this.#handOver.isUnderWay || this.#outage !== undefined;
  }

  /**
   * This voter is about to restart. The leases of the others must outlast that: it may be the only voter, or the others
   * may be starting, too. Its next run makes no statement before Dmax (R8), so Dmax for all of them costs nothing.
   */
  get isLeaving(): boolean {
    return this.#handOver.isUnderWay && this.#parts.guard.lease.voters.includes(this.#parts.self);
  }

  /** Reports once that this process may end, or that the network may go down. */
  checkEnd(now: Instant): void {
    const { peers, guard, out } = this.#parts;
    if (this.#isStopping && guard.isAllDown) {
      this.#isStopping = false;
      out.push({ kind: 'may-end', leaseMs: 0 });
    }
    if (!this.isAnnounced) return;
    const { timing } = this.#parts;
    const isAwaited = ({ heard, isSlow, node }: PeerWatch): boolean =>
      heard && !isSlow && !this.#handOver.hasAnswered(node);
    const isNeeded = this.isLeaving && peers.list.some(isAwaited);
    if (this.#handOver.completes(guard, timing, now, isNeeded)) {
      out.push({ kind: 'may-end', leaseMs: guard.handOver(now) });
    }
    // A lease that has ended gets no longer, and stopping resources needs no network.
    const sight = { leaseUntil: guard.leaseUntil, isClosing: false };
    if (this.#outage?.completes(sight, timing, now)) {
      this.#outage = undefined;
      out.push({ kind: 'outage-announced' });
    }
  }

  /** Asks the voters for the longest lease from the next round on. */
  #announce(handOver: HandOver, now: Instant): void {
    handOver.begin(now);
    this.#parts.hurry(now);
  }
}
