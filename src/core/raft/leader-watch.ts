import { addMs, type Instant, latest, msBetween } from '../../base/instant.ts';
import type { Prng } from '../../base/prng.ts';
import { FED_HEARTBEAT_MS } from './feeding.ts';
import { type RaftSettings, slowWriteMaxMs } from './settings.ts';

/** Between two ranks: the request of the first one has arrived before the second one would begin. */
const ROUND_TRIPS_PER_RANK = 1.5;
/** From a granted pre-vote until the first message of the new leader, with a reserve. */
const ROUND_TRIPS_TO_LEAD = 3;

/**
 * For a node that does not lead: when it last heard a leader, and when it will campaign. All randomness of elections
 * is here: timeouts differ so that votes are rarely split (3.4). If the voters are far apart, chance would need long timeouts
 * for that: there they take turns by their ranks. Safety depends on none of these times.
 */
export class LeaderWatch {
  readonly #settings: RaftSettings;
  readonly #prng: Prng;
  /** When a leader was last heard; undefined before the first time. */
  #heardAt: Instant | undefined;
  /** The heart reports that the leader is silent: this node no longer waits for it. */
  #isSilent = false;
  #campaignAt: Instant;
  /** How much longer than others this node waits for a leader, in ms. */
  patienceMs = 0;
  /** This node could probably not write its own vote, and its pre-vote would only make the others wait. */
  isDiskInDoubt = false;
  /** The leader sends only rare heartbeats, because another node passes the log on. */
  #isFed = false;
  /** The leader has announced that its next heartbeat may come this much later, in ms. */
  #restMs = 0;
  #rank = 0;
  /** 0: the voters are near to each other. */
  #roundTripMs = 0;
  /** When this node began to wait for its turn, if it does. */
  #queuedAt: Instant | undefined;
  /** Where the last random delay of near voters was in its range, from 0 to 1. */
  #chance = 0;
  #termsWithoutLeader = 0;

  constructor(settings: RaftSettings, prng: Prng, campaignAt: Instant) {
    this.#settings = settings;
    this.#prng = prng;
    this.#campaignAt = campaignAt;
  }

  get campaignAt(): Instant {
    return this.#campaignAt;
  }

  get isFed(): boolean {
    return this.#isFed;
  }

  get restMs(): number {
    return this.#restMs;
  }

  /** Without a source this node expects the leader's heartbeats as often as others do. */
  setFed(isFed: boolean, now: Instant): void {
    this.#isFed = isFed;
    if (!isFed) this.#campaignBy(addMs(now, this.#settings.electionMaxMs));
    else if (this.isHeard(now)) this.#arm(now);
  }

  /**
   * If voters before this one fall silent while it waits, its turn comes earlier. Another rank also moves a running timeout,
   * so that two candidates that have had the same one do not meet again.
   */
  setDistance(rank: number, roundTripMs: number): void {
    if (this.#queuedAt === undefined) {
      const laterMs = (rank - this.#rank) * ROUND_TRIPS_PER_RANK * this.#roundTripMs;
      this.#campaignAt = addMs(this.#campaignAt, laterMs);
    }
    this.#rank = rank;
    this.#roundTripMs = roundTripMs;
    if (this.#queuedAt !== undefined) this.#campaignBy(addMs(this.#queuedAt, this.#turnMs));
  }

  /** A voter that hears its leader refuses candidates, so that a node that returns disturbs no leader (4.2.3). */
  isHeard(now: Instant): boolean {
    if (this.#isSilent || this.#heardAt === undefined) return false;
    return msBetween(this.#heardAt, now) < this.#settings.electionMinMs + this.#restMs;
  }

  /** The time since the last message of the leader; infinite if the heart has lost it too. */
  waitedMs(now: Instant): number {
    return this.#isSilent || this.#heardAt === undefined ? Infinity : msBetween(this.#heardAt, now);
  }

  /** A message of the leader has arrived. */
  heard(now: Instant, restMs: number): void {
    this.#heardAt = now;
    this.#isSilent = false;
    this.#restMs = restMs;
    this.#termsWithoutLeader = 0;
    this.#arm(now);
  }

  /**
   * A write has ended. Candidates and voters write before they speak, and if that outlasts the timeout, each election is replaced by the next.
   * So a slow write gives the present one more time. A quick candidate notices slow voters only by the terms that have passed.
   */
  awaitElection(diskPatienceMs: number, isCandidate: boolean, now: Instant): void {
    if (this.#termsWithoutLeader === 0) return;
    const passed = isCandidate ? this.#termsWithoutLeader - 1 : 0;
    const extraMs = diskPatienceMs + passed * this.#settings.electionMaxMs;
    if (extraMs > 0) this.rearm(addMs(now, Math.min(extraMs, slowWriteMaxMs(this.#settings))));
  }

  termBegun(): void {
    this.#termsWithoutLeader += 1;
  }

  elected(): void {
    this.#termsWithoutLeader = 0;
  }

  /** A whole election timeout from now. */
  rearm(now: Instant): void {
    this.#restMs = 0;
    this.#arm(now);
  }

  /** After a rest the timeouts vary less, so that a leader that hangs is replaced nearly as soon as otherwise. */
  #arm(now: Instant): void {
    const { electionMinMs, electionMaxMs } = this.#settings;
    const patienceMs = this.#isFed ? 1.5 * FED_HEARTBEAT_MS : this.patienceMs;
    const mostMs = electionMaxMs - Math.min(this.#restMs, (electionMaxMs - electionMinMs) / 2);
    const waitMs = Math.max(patienceMs, this.#restMs) + this.#waitMs(electionMinMs, mostMs);
    this.#campaignAt = addMs(now, waitMs);
    this.#queuedAt = undefined;
  }

  /**
   * Campaigns again soon: every voter has answered and no candidate has won, so the only reason to wait is that the
   * next attempts must differ.
   */
  retry(now: Instant): void {
    const { electionMinMs } = this.#settings;
    this.#campaignAt = addMs(now, this.#waitMs(electionMinMs / 10, electionMinMs / 2));
    this.#queuedAt = undefined;
  }

  /** A pre-vote was refused. If the heart has lost the leader, the others will soon know it too. */
  preVoteLost(now: Instant): void {
    if (this.#isSilent) this.retry(now);
  }

  /**
   * A peer can be reached. If no leader was heard since the start, there may be none: after a power cut all nodes
   * start at the same time, and one that asked for votes before any other could answer would wait for a whole
   * timeout. If there is a leader, it sends a message before this delay is over, and its voters refuse.
   */
  peerReached(now: Instant): void {
    if (this.#heardAt !== undefined) return;
    const { electionMinMs } = this.#settings;
    this.#campaignBy(addMs(now, this.#waitMs(electionMinMs / 20, electionMinMs / 4)));
  }

  /** This node must be elected, because no other can: soon, but not at the same time as an equal one. */
  hurry(now: Instant): void {
    this.#campaignBy(addMs(now, this.#waitMs(0, this.#settings.electionMinMs / 10)));
    if (this.#roundTripMs > 0) this.#queuedAt = now;
  }

  /** The heart has lost the leader: campaigns immediately, except for a delay that keeps peers apart. */
  leaderSilent(now: Instant): void {
    if (this.#isSilent) return;
    this.#isSilent = true;
    if (this.patienceMs === 0 && !this.isDiskInDoubt) this.hurry(now);
    else this.#leaveToOthers(now);
  }

  /** Campaigns only if none of the others has won by then. */
  #leaveToOthers(now: Instant): void {
    const { electionMinMs } = this.#settings;
    this.#campaignBy(addMs(now, this.#waitMs(electionMinMs / 2, electionMinMs)));
  }

  /** The heart hears the leader again: undoes `leaderSilent`. */
  leaderHeard(now: Instant): void {
    if (!this.#isSilent) return;
    this.#isSilent = false;
    this.#arm(now);
  }

  /**
   * Another node is about to be elected: leaves it the time. All voters do so at the same moment, so their delays must
   * differ, or they split the vote if that node fails.
   */
  giveWay(now: Instant): void {
    const { electionMinMs } = this.#settings;
    const apartMs = this.#roundTripMs === 0 ? Math.round((this.#chance * electionMinMs) / 10) : 0;
    const waitMs = electionMinMs / 4 + apartMs + ROUND_TRIPS_TO_LEAD * this.#roundTripMs;
    this.#campaignAt = latest(this.#campaignAt, addMs(now, waitMs + this.#turnMs));
    this.#queuedAt = undefined;
  }

  #campaignBy(at: Instant): void {
    if (at < this.#campaignAt) this.#campaignAt = at;
  }

  /** With ranks a little chance remains, because two voters may have different lists. */
  #waitMs(leastMs: number, mostMs: number): number {
    if (this.#roundTripMs === 0) {
      const waitMs = this.#prng.integer(leastMs, mostMs);
      this.#chance = (waitMs - leastMs) / Math.max(1, mostMs - leastMs);
      return waitMs;
    }
    return (
      this.#turnMs +
      this.#prng.integer(leastMs, leastMs + Math.ceil(Math.min(leastMs, this.#roundTripMs) / 2))
    );
  }

  get #turnMs(): number {
    return this.#rank * ROUND_TRIPS_PER_RANK * this.#roundTripMs;
  }
}
