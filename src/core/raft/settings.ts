import { assert } from '../../base/assert.ts';

export interface RaftSettings {
  /**
   * A follower campaigns after its leader has been silent for a time between these two. During the shorter one a
   * voter that heard its leader refuses all candidates; during the longer one a leader may miss its quorum. A
   * `peer-silent` input does not wait for either.
   */
  readonly electionMinMs: number;
  readonly electionMaxMs: number;
  /** How often an idle leader sends a heartbeat. At most half of `electionMinMs`. */
  readonly heartbeatMs: number;
  /**
   * While nothing happens, the leader waits this much longer between two heartbeats, and its followers for them (`Rest`).
   * Undefined: it never does.
   */
  readonly restMs?: number | undefined;
  /** Largest number of entries in a message … */
  readonly maxEntriesPerMessage: number;
  /**
   * … and its approximate size in bytes, but always at least one entry; also
   * the size of a piece of a snapshot, in characters or bytes.
   */
  readonly maxBytesPerMessage: number;
  /** Largest number of unanswered appends to one follower. */
  readonly maxInflightMessages: number;
  /** Number of entries before a snapshot that are kept for followers that are a little behind. */
  readonly tailEntries: number;
  /** Their approximate size is limited to this; undefined: it is not limited. */
  readonly tailBytes?: number;
  /** Proposals are refused as `busy` while this number of entries is not committed. */
  readonly maxUncommittedEntries: number;
  /**
   * For groups whose followers answer reads: each follower is sent a commit immediately, and applies it without waiting for
   * its own disk. A majority has the entries on disk by then.
   */
  readonly appliesEarly?: boolean;
  /**
   * Of only two members that both vote, an intact one repairs a damaged one: it has every entry that they have committed
   * together. Not for groups in which one of the two may continue alone.
   */
  readonly repairsPairs?: boolean | undefined;
}

export const defaultRaftSettings: RaftSettings = {
  electionMinMs: 1000,
  electionMaxMs: 2000,
  heartbeatMs: 250,
  maxEntriesPerMessage: 256,
  maxBytesPerMessage: 256 * 1024,
  maxInflightMessages: 32,
  tailEntries: 1000,
  maxUncommittedEntries: 10_000,
};

/** Elections and leaders adapt to writes that take up to this long. A longer one has hung. */
export function slowWriteMaxMs({ electionMaxMs }: RaftSettings): number {
  return 5 * electionMaxMs;
}

/** Ends the program if settings contradict each other: they are computed, never typed by a person. */
export function assertSettings(settings: RaftSettings): void {
  assert(settings.heartbeatMs > 0, 'raft: the heartbeat interval must be positive');
  assert(
    settings.heartbeatMs * 2 <= settings.electionMinMs,
    'raft: at least two heartbeats must fit into the election timeout',
  );
  assert(
    settings.electionMinMs < settings.electionMaxMs,
    'raft: the election timeout must have room to vary',
  );
  assert(settings.maxEntriesPerMessage >= 1, 'raft: a message must carry an entry');
  assert(settings.maxBytesPerMessage >= 2, 'raft: a snapshot piece must carry something');
  assert(settings.maxInflightMessages >= 1, 'raft: one append must be allowed on its way');
  assert(settings.tailEntries >= 0, 'raft: the tail cannot be negative');
  assert(settings.maxUncommittedEntries >= 1, 'raft: one entry must be allowed uncommitted');
}
