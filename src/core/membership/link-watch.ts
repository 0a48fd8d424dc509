import { addMs, type Instant, msBetween } from '../../base/instant.ts';
import type { LinkId } from '../../model/ids.ts';
import type { LinkView } from './heart-protocol.ts';
import { never } from './never.ts';

/** Intervals without any packet after which the link is down. */
const silentIntervals = 6;
/** Intervals without an ack, although heartbeats arrive, after which the other direction is down. */
const unansweredIntervals = 20;
/** Acks in a row that bring a link up again. */
const acksToRise = 5;
/** A wider gap between two acks, in intervals, breaks the row. */
const rowIntervals = 3.5;
const lossShare = 1 / 50;
/** A single lost heartbeat keeps the loss above this for about 35 more. */
const calmLossMax = 0.01;
const rttShare = 1 / 8;

/** While heartbeats are slow: how much longer a link may be without a packet, and without an ack, in ms. */
export interface LinkPauses {
  readonly silentMs: number;
  readonly unansweredMs: number;
}

const noPauses: LinkPauses = { silentMs: 0, unansweredMs: 0 };

/**
 * One link to one peer. It is up while packets make the round trip. Several samples decide, so that one lost packet
 * changes nothing. A link that is down says nothing about the node behind it.
 *
 *   unknown --ack--> up --silence--> down --acks in a row--> up
 */
export class LinkWatch {
  readonly link: LinkId;
  /** The first ack brings a link up immediately; later ones must come in a row. */
  #state: 'unknown' | 'up' | 'down' = 'unknown';
  #changedAt: Instant;
  #heardAt: Instant;
  #ackedAt: Instant;
  #row = 0;
  #rttMs: number | undefined;
  /** Smoothed share of the peer's heartbeats that did not arrive, from 0 to 1. */
  #loss = 0;
  /** Newest sequence of the peer on this link; 0 before the first. */
  #sequence = 0;
  #wasSlow = false;
  /** Heartbeats of the peer in a row, since the link last went down. */
  #arrivals = 0;
  #skipped = 0;
  /** The newest round that was sent on this link later than on another one. */
  #repeat: { readonly sequence: number; readonly at: Instant } | undefined;

  constructor(link: LinkId, now: Instant) {
    this.link = link;
    this.#changedAt = now;
    this.#heardAt = now;
    this.#ackedAt = now;
  }

  get up(): boolean {
    return this.#state === 'up';
  }

  /** Up, and without recent loss. */
  get calm(): boolean {
    return this.#state === 'up' && this.#loss < calmLossMax;
  }

  /** Smoothed round-trip time in ms; undefined before the first ack. */
  get rttMs(): number | undefined {
    return this.#rttMs;
  }

  /** Number of this node's rounds that were not sent on this link, because another one had its turn. */
  get skipped(): number {
    return this.#skipped;
  }

  skip(): void {
    this.#skipped += 1;
  }

  /** The round that was skipped last is sent after all. */
  repeated(sequence: number, now: Instant): void {
    this.#skipped = Math.max(0, this.#skipped - 1);
    this.#repeat = { sequence, at: now };
  }

  /** When the round was sent on this link, if that was a repetition. */
  repeatedAt(sequence: number): Instant | undefined {
    return this.#repeat?.sequence === sequence ? this.#repeat.at : undefined;
  }

  /** Heartbeats arrive regularly, but no ack has confirmed the other direction since `sentAt`. */
  awaitsAck(sentAt: Instant): boolean {
    return this.#arrivals >= acksToRise && (!this.up || this.#ackedAt < sentAt);
  }

  /** The link was down together with its node, which says nothing about it: the next ack brings it up. */
  excuse(): void {
    if (this.#state === 'down') this.#state = 'unknown';
  }

  /** The peer's heart was restarted: its sequence numbers begin again. */
  restart(): void {
    this.#sequence = 0;
  }

  /** `sequence`: without the rounds that skipped this link. `isSlow`: the rounds before the next heartbeat are not sent to this node. */
  heartbeat(sequence: number, now: Instant, isSlow = false): void {
    this.#heardAt = now;
    if (this.#wasSlow || isSlow) this.#sequence = 0;
    this.#wasSlow = isSlow;
    if (sequence > this.#sequence) {
      if (this.#sequence > 0) this.#missed(sequence - this.#sequence - 1);
      this.#sequence = sequence;
      this.#arrivals += 1;
    }
    // Also for a late heartbeat, because it was counted as missed.
    this.#loss -= this.#loss * lossShare;
  }

  /**
   * An ack has arrived for a heartbeat sent at `sentAt` on this link. Returns whether that brought the link up. `isSlow`:
   * acks are rare, so the peer's heartbeats make the row.
   */
  acked(sentAt: Instant, now: Instant, intervalMs: number, isSlow = false): boolean {
    const rttMs = msBetween(sentAt, now);
    this.#rttMs =
      this.#rttMs === undefined ? rttMs : this.#rttMs + (rttMs - this.#rttMs) * rttShare;
    this.#row = msBetween(this.#ackedAt, now) > rowIntervals * intervalMs ? 1 : this.#row + 1;
    this.#heardAt = now;
    this.#ackedAt = now;
    const row = isSlow ? this.#arrivals : this.#row;
    if (this.#state === 'up' || (this.#state === 'down' && row < acksToRise)) return false;
    this.#change('up', now);
    return true;
  }

  /** Returns whether the link went down because nothing arrived on it for too long. */
  check(now: Instant, intervalMs: number, pauses: LinkPauses = noPauses): boolean {
    if (now < this.due(intervalMs, pauses)) return false;
    this.#change('down', now);
    this.#row = 0;
    this.#arrivals = 0;
    return true;
  }

  /** The earliest time at which `check` can find a change. */
  due(intervalMs: number, { silentMs, unansweredMs }: LinkPauses = noPauses): Instant {
    if (this.#state !== 'up') return never;
    const silentAt = addMs(this.#heardAt, silentIntervals * intervalMs + silentMs);
    const unansweredAt = addMs(this.#ackedAt, unansweredIntervals * intervalMs + unansweredMs);
    return silentAt < unansweredAt ? silentAt : unansweredAt;
  }

  /** This node was stalled: silence before now says nothing. */
  stalled(now: Instant): void {
    this.#heardAt = now;
    this.#ackedAt = now;
  }

  view(now: Instant): LinkView {
    const down = this.#state !== 'up';
    return {
      link: this.link,
      up: !down,
      forMs: msBetween(this.#changedAt, now),
      rttMs: this.#rttMs,
      lossPercent: down ? 100 : Math.round(this.#loss * 100),
    };
  }

  #change(state: 'up' | 'down', now: Instant): void {
    this.#state = state;
    this.#changedAt = now;
    this.#loss = 0;
  }

  #missed(count: number): void {
    if (count > 0) this.#arrivals = 0;
    for (let i = Math.min(count, 100); i > 0; i -= 1) this.#loss += (1 - this.#loss) * lossShare;
  }
}
