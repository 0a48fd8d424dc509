import { addMs, type Instant, instant, latest } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { ConfigurationIndex, Incarnation } from './packet.ts';

/** Rounds of heartbeats within the shortest lease time: the lease survives the loss of some in a row. */
export const ROUNDS_PER_LEASE = 4;

const unset: Instant = instant(Number.NEGATIVE_INFINITY);

/**
 * R2, the holder's side. Take (own clock when the heartbeat was sent + D) for each voter of the newest set that this
 * node knows: the lease of its present incarnation ends at the majority-th largest of these times. A lease once
 * gained lasts to its end.
 */
export class Lease {
  readonly #self: NodeId;
  #incarnation: Incarnation = 0;
  /** Acks of earlier rounds belong to an earlier incarnation (R1). */
  #firstSequence = 1;
  #configuration: ConfigurationIndex = 0;
  #voters: readonly NodeId[] = [];
  /** End of each node's grant to this incarnation; also kept for nodes that become voters only in the next set. */
  readonly #grants = new Map<NodeId, Instant>();
  /** The same for the present voters, in their order. */
  #ends: Instant[] = [];
  /** The length of each node's newest grant, in ms. An older and longer one may end later. */
  readonly #lengths = new Map<NodeId, number>();
  #until: Instant = unset;
  /** When the newest heartbeat was sent that each node has answered with a grant. */
  readonly #answered = new Map<NodeId, Instant>();
  #confirmedAt: Instant = unset;

  constructor(self: NodeId) {
    this.#self = self;
  }

  get incarnation(): Incarnation {
    return this.#incarnation;
  }

  get configuration(): ConfigurationIndex {
    return this.#configuration;
  }

  get voters(): readonly NodeId[] {
    return this.#voters;
  }

  /** Whether this node is outside the newest set that it knows. */
  get isLearner(): boolean {
    return this.#configuration > 0 && !this.#voters.includes(this.#self);
  }

  /** End of the lease; minus infinity if there was none. Never moves back within an incarnation. */
  get until(): Instant {
    return this.#until;
  }

  /** When the newest heartbeat was sent for which a majority has given grants. */
  get confirmedAt(): Instant | undefined {
    return this.#confirmedAt === unset ? undefined : this.#confirmedAt;
  }

  /** When the lease would end if these voters had granted nothing. */
  untilWithout(isLeftOut: (voter: NodeId) => boolean): Instant {
    return majorityEnd(
      this.#voters.map((voter, at) => (isLeftOut(voter) ? unset : (this.#ends[at] ?? unset))),
    );
  }

  standing(now: Instant): boolean {
    return now < this.#until;
  }

  /**
   * The time until the next round. A node may learn of a longer `detect.min` before its voters do, and their grants are short
   * until then. So it keeps the pace of the shortest grants, except for voters that no longer answer.
   */
  intervalMs(configuredMs: number, now: Instant): number {
    let intervalMs = configuredMs;
    for (const voter of this.#voters) {
      const lengthMs = this.#lengths.get(voter);
      const holds = voter !== this.#self && now < (this.#grants.get(voter) ?? unset);
      if (holds && lengthMs !== undefined)
        intervalMs = Math.min(intervalMs, Math.round(lengthMs / ROUNDS_PER_LEASE));
    }
    return intervalMs;
  }

  /** Begins an incarnation: no ack sent before `firstSequence` counts for it (R1). */
  begin(incarnation: Incarnation, firstSequence: number): void {
    this.#incarnation = incarnation;
    this.#firstSequence = firstSequence;
    this.#grants.clear();
    this.#lengths.clear();
    this.#answered.clear();
    this.#confirmedAt = unset;
    this.#ends.fill(unset);
    this.#until = unset;
  }

  /** Continues a lease that an earlier run has gained on this boot, to its end (R2). */
  resume(until: Instant): void {
    this.#until = until;
  }

  /** R14: a newer set counts immediately, whichever node reports it. Returns whether it is newer. */
  adopt(configuration: ConfigurationIndex, voters: readonly NodeId[]): boolean {
    if (configuration <= this.#configuration) return false;
    this.#configuration = configuration;
    this.#voters = voters;
    this.#ends = voters.map((voter) => this.#grants.get(voter) ?? unset);
    this.#renew();
    return true;
  }

  /** A round was sent at `now`: a voter counts its own send time. */
  sent(now: Instant, ownMs: number): void {
    if (this.#incarnation > 0) this.#grant(this.#self, now, ownMs);
  }

  /** R1: an ack counts only for a heartbeat that this run sent as this incarnation. */
  acked(
    from: NodeId,
    incarnation: Incarnation,
    sequence: number,
    sentAt: Instant,
    grantMs: number,
  ): void {
    if (incarnation !== this.#incarnation || incarnation === 0) return;
    if (sequence < this.#firstSequence || from === this.#self) return;
    this.#grant(from, sentAt, grantMs);
  }

  #grant(node: NodeId, sentAt: Instant, forMs: number): void {
    if (sentAt > this.#confirmedAt) {
      this.#answered.set(node, sentAt);
      const times = this.#voters.map((voter) => this.#answered.get(voter) ?? unset);
      this.#confirmedAt = latest(this.#confirmedAt, majorityEnd(times));
    }
    this.#lengths.set(node, forMs);
    const end = addMs(sentAt, forMs);
    const before = this.#grants.get(node);
    if (before !== undefined && before >= end) return;
    this.#grants.set(node, end);
    const at = this.#voters.indexOf(node);
    if (at < 0) return; // R2: learners do not count.
    this.#ends[at] = end;
    if (end > this.#until) this.#renew();
  }

  #renew(): void {
    this.#until = latest(this.#until, majorityEnd(this.#ends));
  }
}

/** The majority-th largest. */
export function majorityEnd(ends: readonly Instant[]): Instant {
  const majority = Math.floor(ends.length / 2) + 1;
  let best = unset;
  for (const end of ends) {
    if (end <= best) continue;
    let reached = 0;
    for (const other of ends) if (other >= end) reached += 1;
    if (reached >= majority) best = end;
  }
  return best;
}
