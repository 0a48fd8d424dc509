import { addMs, type Instant, instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { HeartTiming } from './heart-protocol.ts';
import type { Lease } from './lease.ts';
import type { PeerWatch } from './peer-watch.ts';
import type { Peers } from './peers.ts';
import { workerPauseMs } from './workers.ts';

/** Longest time between two slow heartbeats … */
const longestPauseMs = 4000;
/** … and the same as a share of Dmax, because a witness keeps its lease in the meantime. */
const pauseShare = 0.8;
/** A pause of fewer intervals would save little. */
const leastIntervals = 8;
/** The hearts of a shared witness send in this number of slots, so that several clusters wake its process once. */
const slotsPerPause = 8;
/** After a voter was missed, heartbeats stay at the full rate for this long. */
const uneasyMs = 3000;
/** A witness that answers later than this number of intervals could not save a lease in time. */
const roundTripIntervals = 1;
/** The newest grants of the other voters are for a heartbeat of at most this number of intervals ago. */
const grantIntervals = 1.5;

/**
 * How often heartbeats go to a witness, from it, and between two nodes without a vote.
 *
 * While the other voters answer and are a majority by themselves, a node needs no grant of the witness. It then sends
 * slow heartbeats, which only show that both are alive. It returns to the full rate as soon as one of the other voters
 * misses a round: the lease still lasts for two more rounds, so the grant of the witness comes in time.
 *
 * A witness sends slowly while all nodes that it hears do. A node that returns to the full rate misses another one, so
 * the witness immediately asks all of them whether they are alive.
 *
 * Two nodes without a vote grant each other nothing and never declare each other lost. In a large cluster they have no
 * contact at all, and the voters send slowly to them (`Workers`).
 */
export class Pace {
  readonly #self: NodeId;
  #isWitness = false;
  #isLarge = false;
  #fullUntil: Instant = instant(Number.NEGATIVE_INFINITY);

  constructor(self: NodeId) {
    this.#self = self;
  }

  get isWitness(): boolean {
    return this.#isWitness;
  }

  configure(isWitness: boolean, isLarge: boolean): void {
    this.#isWitness = isWitness;
    this.#isLarge = isLarge;
  }

  /** Whether this node is a voter of a large cluster, and the peer is none. The peer may know a newer set. */
  isWorker(peer: PeerWatch, { voters }: Lease): boolean {
    if (!this.#isLarge || (peer.heard && !peer.isLearner)) return false;
    return voters.includes(this.#self) && !voters.includes(peer.node);
  }

  /** Returns to the full rate for a while. */
  hasten(now: Instant): void {
    this.#fullUntil = addMs(now, uneasyMs);
  }

  /**
   * Whether to send the own slow heartbeat now, because that of a witness has just arrived: the witness is still awake. Not
   * if the last one is recent, so that no witness can make this node send faster.
   */
  joinsWitness(peer: PeerWatch, now: Instant): boolean {
    if (this.#isWitness || this.#isLarge || !peer.isWitness) return false;
    return peer.isSlow && peer.isSpared && now >= addMs(peer.sentAt, peer.ownPauseMs / 2);
  }

  /** Decides for each peer how often heartbeats go to it from now on. `isUrgent`: each grant is needed. */
  choose(peers: Peers, lease: Lease, timing: HeartTiming, isUrgent: boolean, now: Instant): void {
    const pauseMs = slowPauseMs(timing);
    const isCalm =
      !isUrgent &&
      pauseMs > 0 &&
      lease.standing(now) &&
      (this.#isWitness ? areAllSlow(peers) : this.#needsNoWitness(peers, lease, timing, now));
    if (!isCalm && !this.#isWitness) this.hasten(now);
    const mayBeSlow = isCalm && now >= this.#fullUntil;
    for (const peer of peers.list) {
      // A witness has to ask a worker that sends slowly whether it is alive.
      if (!(this.#isWitness && peer.isSlow) && this.isWorker(peer, lease)) {
        peer.slowDown(workerPauseMs(timing));
        continue;
      }
      const isSlow =
        (areLearners(peer, lease) && lease.standing(now) && pauseMs > 0 && isConnected(peer)) ||
        (mayBeSlow && (this.#isWitness ? peer.isSlow : peer.isWitness) && isSteady(peer, timing));
      if (isSlow) peer.slowDown(pauseMs, this.#isWitness ? pauseMs / slotsPerPause : 0);
      else if (peer.speedUp(now, timing, this.#isWitness)) peers.checkBy(peer.due(timing));
    }
  }

  #needsNoWitness(peers: Peers, lease: Lease, timing: HeartTiming, now: Instant): boolean {
    const isWitness = (voter: NodeId): boolean => peers.get(voter)?.isWitness === true;
    const missesNone = lease.voters.every((voter) => {
      const peer = peers.get(voter);
      return voter === this.#self || isWitness(voter) || (peer?.heard && peer.isAnswered);
    });
    const neededMs = timing.detectMinMs - grantIntervals * timing.intervalMs;
    return missesNone && lease.untilWithout(isWitness) >= addMs(now, neededMs);
  }
}

function slowPauseMs({ detectMaxMs, intervalMs }: HeartTiming): number {
  const pauseMs = Math.min(longestPauseMs, Math.floor(pauseShare * detectMaxMs));
  return pauseMs < leastIntervals * intervalMs ? 0 : pauseMs;
}

/** Nodes that are silent do not count: it asks them at the full rate anyway. */
function areAllSlow(peers: Peers): boolean {
  const heard = peers.list.filter((peer) => peer.heard);
  return heard.length > 0 && heard.every((peer) => peer.isSlow);
}

/** The peer may not know yet that it is a voter now. */
function areLearners(peer: PeerWatch, lease: Lease): boolean {
  return peer.isLearner && lease.isLearner && !lease.voters.includes(peer.node);
}

function isConnected({ heard, links }: PeerWatch): boolean {
  return heard && links.every(({ up }) => up);
}

/** The last heartbeat was answered, and quickly enough, on links that are all up. */
function isSteady(peer: PeerWatch, { intervalMs }: HeartTiming): boolean {
  return (
    peer.heard &&
    peer.isAnswered &&
    peer.links.every(({ up, rttMs }) => up && (rttMs ?? 0) <= roundTripIntervals * intervalMs)
  );
}
