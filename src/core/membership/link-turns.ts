import { addMs, type Instant } from '../../base/instant.ts';
import type { LinkWatch } from './link-watch.ts';
import { never, sooner } from './never.ts';
import type { HeartbeatPacket } from './packet.ts';
import type { PeerWatch } from './peer-watch.ts';

/** With more links, each one would be silent for too long between its turns. */
const linksMax = 3;
/** A heartbeat is repeated when its ack is late by this share of an interval. */
const repeatShare = 1 / 4;
/** Longest round trip as a share of an interval: the repetition must come before the next round. */
const roundTripShare = 1 / 2;
/** Largest difference between the round trips of the links, in the same unit: it makes the heartbeats irregular. */
const spreadShare = 1 / 8;
/** After a repetition this many rounds go on all links. That is enough to find a link that is down. */
const allLinksRounds = 8;

/** A heartbeat that went on one link only. */
export interface SingleHeartbeat {
  readonly peer: PeerWatch;
  readonly link: LinkWatch;
  readonly packet: HeartbeatPacket;
  readonly repeatAt: Instant;
}

/**
 * While all links to a peer work equally well, they take turns: each round goes on one of them. If its ack is late, the
 * same round goes on the other links, so a link that fails delays one heartbeat by a quarter of an interval (ADR 79).
 */
export class LinkTurns {
  /** Those of the newest round. */
  #singles: SingleHeartbeat[] = [];
  readonly #allLinksUntil = new WeakMap<PeerWatch, number>();

  /** A new round replaces the repetitions of the one before. */
  begin(): void {
    this.#singles = [];
  }

  /** The one link for this round to a calm peer; undefined if it has to go on all. */
  linkFor(peer: PeerWatch, sequence: number, intervalMs: number): LinkWatch | undefined {
    const { links } = peer;
    if (links.length < 2 || links.length > linksMax) return undefined;
    if (sequence <= (this.#allLinksUntil.get(peer) ?? 0)) return undefined;
    let shortestMs = Number.POSITIVE_INFINITY;
    let longestMs = 0;
    for (const { rttMs = 0 } of links) {
      shortestMs = Math.min(shortestMs, rttMs);
      longestMs = Math.max(longestMs, rttMs);
    }
    const isAlike = longestMs - shortestMs <= spreadShare * intervalMs;
    const isNear = longestMs <= roundTripShare * intervalMs;
    return isAlike && isNear ? links[sequence % links.length] : undefined;
  }

  sent(
    peer: PeerWatch,
    link: LinkWatch,
    packet: HeartbeatPacket,
    intervalMs: number,
    now: Instant,
  ): void {
    const repeatAt = addMs(now, (link.rttMs ?? 0) + repeatShare * intervalMs);
    this.#singles.push({ peer, link, packet, repeatAt });
  }

  get due(): Instant {
    let due = never;
    for (const { peer, repeatAt } of this.#singles) {
      if (!peer.isAnswered) due = sooner(due, repeatAt);
    }
    return due;
  }

  /** The heartbeats whose acks are late; each is returned once. */
  overdue(now: Instant): readonly SingleHeartbeat[] {
    if (now < this.due) return [];
    const waiting = this.#singles.filter(({ peer }) => !peer.isAnswered);
    const late = waiting.filter(({ repeatAt }) => now >= repeatAt);
    this.#singles = waiting.filter(({ repeatAt }) => now < repeatAt);
    for (const { peer, packet } of late) {
      this.#allLinksUntil.set(peer, packet.sequence + allLinksRounds);
    }
    return late;
  }
}
