import { assert } from '../../base/assert.ts';
import { type Instant, msBetween } from '../../base/instant.ts';
import type { RaftSnapshot, SnapshotData } from './entry.ts';
import { Feeding } from './feeding.ts';
import type { LogPosition } from './log.ts';
import type { Acknowledgement, HeartbeatMessage } from './messages.ts';

/**
 * How entries are sent to one follower.
 * - probe: it is not known where its log agrees. One append at a time, until an answer arrives.
 * - replicate: appends follow each other without waiting for answers, within a window.
 * - snapshot: the follower lacks entries that this log no longer has. One piece at a time; `offset` is the one in
 *   flight.
 *
 *   probe --accepted--> replicate --rejected, new stream--> probe
 *   any state --entries are gone here--> snapshot --accepted up to its index--> replicate
 */
export type ProgressState =
  | { readonly kind: 'probe'; readonly isWaiting: boolean }
  | {
      readonly kind: 'replicate' /** The last index of each append under way. */;
      inflight: number[];
    }
  | {
      readonly kind: 'snapshot';
      readonly snapshot: RaftSnapshot<SnapshotData>;
      readonly offset: number;
    };

/**
 * What a leader knows of one follower in its term (as Progress in etcd;
 * dissertation 10.2.1). Invariant: match < next.
 */
export class Progress {
  /** The follower has everything up to here on its disk. Only grows, unless that disk loses something. */
  #match = 0;
  /** The next entry to send. Always greater than `match`. */
  #next: number;
  #state: ProgressState = { kind: 'probe', isWaiting: false };
  /** `match` at the last heartbeat reply. If it has not grown since, something may be lost. */
  #matchAtHeartbeat = 0;
  /** The piece of a file that was under way at the last heartbeat reply, and since when. */
  #piece: { readonly offset: number; readonly since: Instant } | undefined;
  /** When the follower last answered anything in this term. */
  heardAt: Instant;
  /** What the follower has in memory while its disk accepts no writes; 0 otherwise. It counts for no commit. */
  #received = 0;
  /** The greatest commit index that was sent. */
  commitSent = 0;
  /** The latest heartbeat round that was answered. */
  round = 0;
  /** How long the follower waits for a heartbeat while it is not needed, in ms; 0: as long as all others. */
  patienceMs = 0;
  /** The follower is not needed at present: no heartbeat goes to it before this time. */
  sparedUntil: Instant | undefined;
  /** How much longer than usual it waits for the next heartbeat, in ms, according to its last reply. */
  restMs = 0;
  readonly feeding: Feeding = new Feeding();
  /** R17: its last request for a repair, and the entry that this leader has appended for it. */
  repair: HeartbeatMessage['repair'];
  /** R18: the newest entry that it has acknowledged in this term, also if it has lost that since. */
  acknowledged: LogPosition | undefined;
  /** R18: what it was last sent about all voters. */
  acknowledgementsSent: readonly Acknowledgement[] | undefined;

  constructor(next: number, heardAt: Instant) {
    this.#next = next;
    this.heardAt = heardAt;
  }

  get match(): number {
    return this.#match;
  }

  /** Up to here its log equals the leader's, on disk or not. */
  get known(): number {
    return Math.max(this.#match, this.#received);
  }

  get next(): number {
    return this.#next;
  }

  get state(): ProgressState {
    return this.#state;
  }

  /** It has asked for a repair, and does not have the entry yet that completes it. */
  get isDamaged(): boolean {
    return this.repair !== undefined && this.#match < this.repair.index;
  }

  /** The time since its last answer, without the rest in which it was not asked, in ms. */
  silentMs(now: Instant): number {
    return Math.max(0, msBetween(this.heardAt, now) - this.restMs);
  }

  /** Whether another append may go out now. */
  canAppend(maxInflight: number): boolean {
    if (this.#state.kind === 'snapshot') return false;
    if (this.#state.kind === 'probe') return !this.#state.isWaiting;
    return this.#state.inflight.length < maxInflight;
  }

  /** Whether no answer is outstanding for which a commit could wait. */
  isIdle(): boolean {
    return this.#state.kind === 'replicate' && this.#state.inflight.length === 0;
  }

  /** The follower's disk accepts no writes: entries are sent as if it had written them. Undefined: it writes. */
  hasReceived(index: number | undefined): void {
    this.#received = index ?? 0;
    const state = this.#state;
    if (index === undefined || state.kind === 'snapshot') return;
    if (state.kind === 'replicate') {
      state.inflight = state.inflight.filter((last) => last > index);
    } else if (index >= this.#next - 1) {
      this.#state = { kind: 'replicate', inflight: [] };
      this.#next = index + 1;
    }
  }

  /** An append was sent, with entries up to `last`. */
  appendSent(last: number): void {
    if (this.#state.kind === 'probe') {
      this.#state = { kind: 'probe', isWaiting: true };
    } else if (this.#state.kind === 'replicate' && last >= this.#next) {
      this.#state.inflight.push(last);
      this.#next = last + 1;
    }
  }

  /** The follower's log agrees up to `match`. */
  accepted(match: number): void {
    this.#match = Math.max(this.#match, match);
    this.#next = Math.max(this.#next, this.#match + 1);
    if (this.#state.kind === 'replicate') {
      const open = this.#state.inflight.findIndex((last) => last > this.#match);
      this.#state.inflight.splice(0, open < 0 ? this.#state.inflight.length : open);
      return;
    }
    if (this.#state.kind === 'snapshot' && this.#match < this.#state.snapshot.index) return;
    this.#next = this.#match + 1;
    this.#state = { kind: 'replicate', inflight: [] };
  }

  /**
   * The follower does not have the previous entry. `stale`: the answer is out of date. `lost`: it does not have what
   * it acknowledged, because its disk was reset to an older state.
   */
  rejected(previousIndex: number, nextProbe: number): 'behind' | 'lost' | 'stale' {
    const state = this.#state;
    if (state.kind === 'snapshot') return 'stale';
    if (state.kind === 'probe' && previousIndex !== this.#next - 1) return 'stale';
    const isLost = previousIndex <= this.#match;
    // With several appends in flight an old answer may arrive late; a probe has one answer.
    if (isLost && !(state.kind === 'probe' && state.isWaiting)) return 'stale';
    if (isLost) this.#forget();
    this.probeFrom(nextProbe);
    return isLost ? 'lost' : 'behind';
  }

  #forget(): void {
    this.#match = 0;
    this.#matchAtHeartbeat = 0;
    this.commitSent = 0;
  }

  /** Forgets what is in flight, and probes again from the last match. */
  restart(): void {
    this.patienceMs = 0; // Another process may be at the other end.
    this.restMs = 0;
    this.acknowledgementsSent = undefined;
    if (this.#state.kind !== 'snapshot') this.probeFrom(this.#match + 1);
  }

  probeFrom(next: number): void {
    this.#next = Math.max(next, this.#match + 1);
    this.#state = { kind: 'probe', isWaiting: false };
  }

  snapshotAt(snapshot: RaftSnapshot<SnapshotData>, offset: number): void {
    this.#state = { kind: 'snapshot', snapshot, offset };
  }

  /** A heartbeat was answered. Returns true if nothing was acknowledged since the previous one. */
  heartbeatAnswered(round: number, now: Instant): boolean {
    this.heardAt = now;
    this.round = Math.max(this.round, round);
    const isStuck = this.#matchAtHeartbeat === this.#match;
    this.#matchAtHeartbeat = this.#match;
    if (isStuck && this.#state.kind === 'probe') this.#state = { kind: 'probe', isWaiting: false };
    return isStuck;
  }

  /**
   * Whether to wait longer for the answer to a piece of a file: up to `patienceMs`, because on a slow link repeated pieces
   * would only delay each other. To be called at each heartbeat reply.
   */
  expectsPiece(now: Instant, patienceMs: number): boolean {
    if (this.#state.kind !== 'snapshot' || typeof this.#state.snapshot.data === 'string') {
      return false;
    }
    const { offset } = this.#state;
    if (this.#piece?.offset === offset && msBetween(this.#piece.since, now) >= patienceMs) {
      this.#piece = undefined;
      return false;
    }
    if (this.#piece?.offset !== offset) this.#piece = { offset, since: now };
    return true;
  }

  assertInvariants(): void {
    assert(this.#next > this.#match, 'raft: the next entry was acknowledged already');
    if (this.#state.kind !== 'replicate') return;
    for (const last of this.#state.inflight) {
      assert(last > this.#match && last < this.#next, 'raft: an append outside its window');
    }
  }
}
