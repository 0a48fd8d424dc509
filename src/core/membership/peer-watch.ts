import { addMs, type Instant, instant, msBetween } from '../../base/instant.ts';
import type { LinkId, NodeId } from '../../model/ids.ts';
import { hearsHalf } from '../../model/quorum/half-of-voters.ts';
import { Grant, type GrantBounds } from './grant.ts';
import type { PeerView } from './heart-protocol.ts';
import { type LinkPauses, LinkWatch } from './link-watch.ts';
import { never } from './never.ts';
import type { HeartbeatPacket, Incarnation } from './packet.ts';
import { ageLimitMs, PeerProgress } from './peer-progress.ts';

/** Intervals without a packet on any link after which a peer is silent: more than one lost round. */
const silentIntervals = 2.5;
/** This number of intervals before that, a peer is late. */
const lateIntervals = 1;
/** Pauses without a slow heartbeat after which a peer is silent: one may be lost, and a lost ack ends the pauses. */
const silentPauses = 2.5;
/** Intervals within which a node must answer a witness that has heard of trouble. */
const urgentIntervals = 0.5;
/** After a round without an ack, every copy of this many further rounds is to be answered. */
const uneasyRounds = 50;
/** The same with intervals above this one: a voter of many nodes is not to get twice the packets for half a minute. */
const longInterval = { fromMs: 250, uneasyRounds: 12 } as const;
/** Packets that are read this soon after a stall may have waited since its beginning. */
const backlogMs = 20;
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);

/**
 * One peer as this heart hears it, over all links. Only packets that are proven to be fresh arrive here: they name
 * this run of this heart.
 */
export class PeerWatch {
  readonly node: NodeId;
  readonly grant: Grant = new Grant();
  readonly progress: PeerProgress = new PeerProgress();
  #links: readonly LinkWatch[] = [];
  /** The peer's run as last proven; 0 before that. */
  #run = 0;
  #sequence = 0;
  /** The newest round that was sent to the peer, and when. */
  #sentSequence = 0;
  #sentAt: Instant = longAgo;
  #ackedSequence = 0;
  /** Time between two slow heartbeats to the peer, and from it; 0 at the full rate. */
  #ownPauseMs = 0;
  #pauseMs = 0;
  /** Slow heartbeats to the peer go out at multiples of this time; 0: at any time. */
  #gridMs = 0;
  #isWitness = false;
  #isLearner = false;
  /** After the return to the full rate: when the peer must have answered. */
  #answerBy: Instant | undefined;
  /** From this round on, one ack for each round is enough again. */
  #calmFrom = 0;
  #heard = false;
  #isLate = false;
  #changedAt: Instant;
  #heardAt: Instant;
  #lastAt: Instant | undefined;
  /** The end of the last stall of this node. */
  #resumedAt: Instant = longAgo;
  /** No heartbeat has come since then, apart from those that had waited. */
  #isUnproven = false;
  /** When the peer last reported that it hears this node. */
  #heardSelfAt: Instant | undefined;
  /** Since when its heartbeats say that it hears only half of the voters. */
  #halfSince: Instant | undefined;
  #agent = false;
  /** Since when all its heartbeats have reported a working agent. */
  #agentSince: Instant | undefined;
  #reportsLate = false;
  #patienceMs: number | undefined;
  #incarnation: Incarnation = 0;
  /** The peer's newest incarnation. Unlike the one above, it is kept while the peer is no member. */
  #admission: Incarnation = 0;
  #hears: readonly NodeId[] = [];

  constructor(node: NodeId, now: Instant) {
    this.node = node;
    this.#changedAt = now;
    this.#heardAt = now;
  }

  get run(): number {
    return this.#run;
  }

  get heard(): boolean {
    return this.#heard;
  }

  get links(): readonly LinkWatch[] {
    return this.#links;
  }

  /** Whether the peer votes and runs no resources, and understands slow heartbeats. */
  get isWitness(): boolean {
    return this.#isWitness;
  }

  /** Whether the peer has no vote, and understands slow heartbeats. */
  get isLearner(): boolean {
    return this.#isLearner;
  }

  /** Whether the peer's newest heartbeat was a slow one. */
  get isSlow(): boolean {
    return this.#pauseMs > 0;
  }

  /** Whether heartbeats to the peer are slow at present. */
  get isSpared(): boolean {
    return this.#ownPauseMs > 0;
  }

  /** Time between two slow heartbeats to the peer, in ms; 0 at the full rate. */
  get ownPauseMs(): number {
    return this.#ownPauseMs;
  }

  /** Whether the peer has acked the newest round that was sent to it. */
  get isAnswered(): boolean {
    return this.#ackedSequence >= this.#sentSequence;
  }

  /** For how long the peer has had a working agent without a break, in ms; 0 while it is silent. */
  agentWorksMs(now: Instant): number {
    return this.#heard ? msBetween(this.#agentSince ?? now, now) : 0;
  }

  link(link: LinkId): LinkWatch | undefined {
    for (const watch of this.#links) if (watch.link === link) return watch;
    return undefined;
  }

  /** Keeps the state of links that stay. Returns whether a link is new. */
  setLinks(links: readonly LinkId[], now: Instant): boolean {
    const before = this.#links;
    this.#links = links.map((link) => this.link(link) ?? new LinkWatch(link, now));
    return this.#links.some((watch) => !before.includes(watch));
  }

  /** Takes a proven run number. Returns whether it is newer: then all counts begin again. */
  setRun(run: number): boolean {
    if (run <= this.#run) return false;
    this.#run = run;
    this.#incarnation = 0; // It may have booted, so its next heartbeat decides.
    this.#sequence = 0;
    this.#ackedSequence = 0;
    this.#pauseMs = 0;
    this.#isWitness = false;
    this.#isLearner = false;
    this.grant.interrupted();
    for (const watch of this.#links) watch.restart();
    return true;
  }

  /** Whether the peer has recently reported that it hears `self`: otherwise a grant would not reach it. */
  hearsLately(self: NodeId, packet: HeartbeatPacket, now: Instant, withinMs: number): boolean {
    if (packet.hears.includes(self)) this.#heardSelfAt = now;
    return this.#heardSelfAt !== undefined && msBetween(this.#heardSelfAt, now) <= withinMs;
  }

  /** For how long the peer has been reporting that it hears exactly half of the voters, in ms. */
  hearsHalfMs(voters: readonly NodeId[], packet: HeartbeatPacket, now: Instant): number {
    const isHalf = hearsHalf({ node: this.node, hears: packet.hears }, voters);
    this.#halfSince = isHalf ? (this.#halfSince ?? now) : undefined;
    return msBetween(this.#halfSince ?? now, now);
  }

  /** Whether a heartbeat is a copy of a round that already came on another link. */
  isCopy(packet: HeartbeatPacket): boolean {
    return packet.sequence <= this.#sequence;
  }

  /**
   * Whether one ack is enough for the round that this heart is about to send: the previous
   * rounds were answered, and no link loses packets. If that ack is lost, the lease still
   * covers four rounds, and the next round asks for all acks.
   */
  isCalm(sequence: number, intervalMs: number): boolean {
    if (this.#ownPauseMs > 0 || sequence < this.#calmFrom) return false;
    if (!this.isAnswered) {
      const isLong = intervalMs > longInterval.fromMs;
      this.#calmFrom = sequence + (isLong ? longInterval.uneasyRounds : uneasyRounds);
      return false;
    }
    return this.#links.every((watch) => watch.calm);
  }

  get sentAt(): Instant {
    return this.#sentAt;
  }

  /** When the next heartbeat to the peer is due. */
  get sendAt(): Instant {
    const at = addMs(this.#sentAt, this.#ownPauseMs);
    return this.#gridMs === 0 ? at : instant(Math.floor(at / this.#gridMs) * this.#gridMs);
  }

  sent(sequence: number, now: Instant): void {
    this.#sentSequence = sequence;
    this.#sentAt = now;
  }

  /** The first slow heartbeat follows immediately, because it announces the pause. */
  slowDown(pauseMs: number, gridMs = 0): void {
    this.#gridMs = gridMs;
    if (this.#ownPauseMs === 0) this.#sentAt = longAgo;
    this.#ownPauseMs = pauseMs;
  }

  /** The next slow heartbeat goes with the next round. */
  sendSoon(): void {
    this.#sentAt = longAgo;
  }

  /**
   * Returns to the full rate, and gives the peer a moment to answer. Returns whether that is a change. `isUrgent`:
   * another node misses a peer that may be this one, and an election may depend on it.
   */
  speedUp(now: Instant, { intervalMs }: GrantBounds, isUrgent: boolean): boolean {
    if (this.#ownPauseMs === 0) return false;
    this.#ownPauseMs = 0;
    this.#gridMs = 0;
    const roundTripMs = Math.max(0, ...this.#links.map(({ rttMs }) => rttMs ?? 0));
    const answerMs = isUrgent
      ? Math.max(urgentIntervals * intervalMs, 2 * roundTripMs)
      : silentIntervals * intervalMs;
    this.#answerBy = addMs(now, answerMs);
    for (const watch of this.#links) watch.stalled(now);
    return true;
  }

  /** Takes a fresh heartbeat; returns what it changed. */
  heartbeat(packet: HeartbeatPacket, now: Instant, bounds: GrantBounds): PeerChange {
    if (packet.sequence <= this.#sequence) return 'nothing'; // The same round by another link.
    this.#sequence = packet.sequence;
    // The gap before or after a slow heartbeat does not show how regular the peer is.
    if (this.#pauseMs > 0) this.grant.interrupted();
    this.#pauseMs = packet.pauseMs ?? 0;
    this.#isWitness = packet.witness === true;
    this.#isLearner = packet.learner === true;
    if (packet.incarnation > this.#admission) {
      if (this.#admission > 0) this.grant.renewed();
      this.#admission = packet.incarnation;
    }
    this.grant.arrived(now, packet.rttMs, bounds);
    const hasWaited = msBetween(this.#resumedAt, now) <= backlogMs;
    const hasNews = !hasWaited && this.progress.take(packet.progress, now);
    const isProof = this.#isUnproven && !hasWaited;
    if (isProof) this.#isUnproven = false;
    const same =
      !isProof &&
      !hasNews &&
      this.#agent === packet.agent &&
      this.#reportsLate === (packet.reportsLate === true) &&
      this.#incarnation === packet.incarnation &&
      sameNodes(this.#hears, packet.hears);
    this.#agent = packet.agent;
    this.#agentSince = packet.agent ? (this.#agentSince ?? now) : undefined;
    this.#reportsLate = packet.reportsLate === true;
    this.#incarnation = packet.incarnation;
    this.#hears = packet.hears;
    this.#patienceMs = packet.patienceMs;
    return this.#hear(now) ? 'heard' : same ? 'nothing' : 'figures';
  }

  /** An ack for a round of this heart also proves that the peer is alive. Returns whether it was silent before. */
  acked(sequence: number, now: Instant): boolean {
    if (sequence <= this.#ackedSequence) return false;
    this.#ackedSequence = sequence;
    return this.#hear(now);
  }

  /** Returns what has changed: the peer is late, if that `matters`, or has fallen silent. */
  check(now: Instant, bounds: GrantBounds, matters: boolean): 'late' | 'silent' | undefined {
    if (now < this.checkAt(bounds, matters)) return undefined;
    if (now < this.due(bounds)) {
      this.#isLate = true;
      return 'late';
    }
    this.#heard = false;
    this.#changedAt = this.#heardAt;
    this.#halfSince = undefined;
    return 'silent';
  }

  /** When `check` can find the next change: the peer becomes late, and silent after that. */
  checkAt(bounds: GrantBounds, matters: boolean): Instant {
    const silentAt = this.due(bounds);
    const isUsual = this.#answerBy === undefined && this.#bothPauseMs === 0;
    if (!matters || !this.#heard || this.#isLate || !isUsual) return silentAt;
    return addMs(silentAt, -lateIntervals * bounds.intervalMs);
  }

  /** When the peer becomes silent if nothing arrives. */
  due(bounds: GrantBounds): Instant {
    if (!this.#heard) return never;
    if (this.#answerBy !== undefined) return this.#answerBy;
    if (this.#bothPauseMs > 0) return addMs(this.#heardAt, silentPauses * this.#bothPauseMs);
    const usualMs = 1.25 * this.grant.gapMs + 0.5 * bounds.intervalMs;
    const calmMs = Math.max(silentIntervals * bounds.intervalMs, usualMs);
    return addMs(this.#heardAt, Math.min(calmMs, this.grant.grantMs(bounds)));
  }

  /** The longest time between two packets of the peer while both are slow; 0 otherwise. */
  get #bothPauseMs(): number {
    return this.#pauseMs > 0 && this.#ownPauseMs > 0
      ? Math.max(this.#pauseMs, this.#ownPauseMs)
      : 0;
  }

  /** How much longer than usual the links to the peer may be without a packet, and without an ack, in ms. */
  get linkPauses(): LinkPauses {
    return {
      silentMs: silentPauses * this.#bothPauseMs,
      unansweredMs: silentPauses * this.#ownPauseMs,
    };
  }

  /** This node was stalled: what it did not hear in that time says nothing about others. */
  stalled(now: Instant): void {
    this.#resumedAt = now;
    this.#isUnproven = true;
    this.grant.interrupted();
    if (this.#heard) this.#heardAt = now;
    this.#isLate = false;
    this.#answerBy = undefined;
    for (const watch of this.#links) watch.stalled(now);
  }

  view(now: Instant, bounds: GrantBounds, viewMs?: number): PeerView {
    const { intervalMs } = bounds;
    const pauseMs = this.#heard ? this.#pauseMs : 0;
    return {
      node: this.node,
      heard: this.#heard,
      forMs: msBetween(this.#changedAt, now),
      ...this.#lastSign(),
      ...(this.#heard && this.#isLate ? { late: true } : {}),
      ...this.#overdue(now, bounds),
      agent: this.#agent,
      ...(this.#reportsLate ? { reportsLate: true } : {}),
      progress: this.progress.view(),
      ageLimitMs: ageLimitMs({ intervalMs, pauseMs, viewMs, isWitness: this.#isWitness }),
      incarnation: this.#incarnation,
      hears: this.#hears,
      grantMs: this.grant.grantMs(bounds),
      ...(this.#patienceMs !== undefined && { patienceMs: this.#patienceMs }),
      links: this.#links.map((watch) => watch.view(now)),
    };
  }

  #overdue(now: Instant, bounds: GrantBounds): Pick<PeerView, 'overdueMs'> {
    const overdueMs = msBetween(this.#lastAt ?? this.#changedAt, now);
    return this.#heard && overdueMs > this.#usualSilenceMs(bounds) ? { overdueMs } : {};
  }

  #usualSilenceMs({ intervalMs }: GrantBounds): number {
    const fullRateMs = silentIntervals * intervalMs;
    if (this.#answerBy === undefined) return Math.max(fullRateMs, silentPauses * this.#bothPauseMs);
    // Just after slow heartbeats, a long pause is usual. Only a stall can have hidden that one of them is missing.
    return this.#isUnproven ? this.#pauseMs + fullRateMs : Number.POSITIVE_INFINITY;
  }

  /** Its last packet may have been under way for a round trip. */
  #lastSign(): Pick<PeerView, 'lastAt'> {
    if (this.#lastAt === undefined) return {};
    if (this.#heard) return { lastAt: this.#lastAt };
    const tripsMs = this.#links.flatMap(({ rttMs }) => rttMs ?? []);
    return { lastAt: addMs(this.#lastAt, tripsMs.length === 0 ? 0 : -Math.min(...tripsMs)) };
  }

  #hear(now: Instant): boolean {
    if (msBetween(this.#resumedAt, now) > backlogMs) this.#lastAt = now;
    this.#heardAt = now;
    this.#isLate = false;
    this.#answerBy = undefined;
    if (this.#heard) return false;
    this.#heard = true;
    // A row of slow heartbeats would take long.
    if (this.isSpared) for (const watch of this.#links) watch.excuse();
    this.#changedAt = now;
    return true;
  }
}

/** What a heartbeat changed: the peer was silent before, or only its report about itself differs, or nothing. */
export type PeerChange = 'heard' | 'figures' | 'nothing';

function sameNodes(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i += 1) if (a[i] !== b[i]) return false;
  return true;
}
