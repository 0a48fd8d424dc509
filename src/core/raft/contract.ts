import type { Prng } from '../../base/prng.ts';
import type { NodeId } from '../../model/ids.ts';
import type {
  Entry,
  RaftConfiguration,
  RaftSnapshot,
  SnapshotData,
  SnapshotFile,
} from './entry.ts';
import type { RaftMessage, SnapshotMessage } from './messages.ts';
import type { RaftNote } from './notes.ts';
import type { RaftSettings } from './settings.ts';

/**
 * Whether a log can be trusted. Only a member with a whole log votes.
 * - damaged: it may lack what this member has acknowledged. Raft repairs it from the leader.
 * - differs: it has another history than the majority. Raft does nothing any more. At the next start the driver moves this
 *   log aside, and begins an empty one that is `damaged`.
 */
export type LogCondition = 'whole' | 'damaged' | 'differs';

/** How commands are compared in a group with members that cannot read all of them. */
export interface CommandView {
  isReadable(command: unknown): boolean;
  /** A JSON value that is the same on all members and in all versions. */
  outlineOf(command: unknown): unknown;
}

/** What a node has on its disk, and its settings. */
export interface RaftStart<Data extends SnapshotData = string> {
  readonly self: NodeId;
  /** The term of the last write; 0 on a new node. */
  readonly term: number;
  readonly votedFor?: NodeId;
  /** An index known to be committed: that of the last write, or a later one that was applied. */
  readonly commit?: number;
  /** The state machine must already hold this snapshot's state: no `restore` is sent for it. */
  readonly snapshot?: RaftSnapshot<Data>;
  /** All entries on disk, in order. They may begin before the snapshot's index (the tail). */
  readonly entries: readonly Entry[];
  /**
   * The configuration that is in force until a snapshot or an entry brings another. The first voters of a new cluster all
   * start with the same one; a node that will be added later starts with `noConfiguration`.
   */
  readonly configuration: RaftConfiguration;
  /**
   * Index of the entry that admitted this node; undefined: it was there from the beginning. Earlier entries may be
   * about a former node of the same name, which voted: what they contain about voters is not about this one.
   */
  readonly admittedAt?: number | undefined;
  /** That of the last write that had one, or what the driver has found; undefined: `whole`. */
  readonly condition?: LogCondition | undefined;
  /** Undefined: all members can read all commands. */
  readonly commandView?: CommandView | undefined;
  readonly settings: RaftSettings;
  readonly prng: Prng;
}

export type RaftInput<Data extends SnapshotData = string> =
  /** The deadline has passed. A resting leader also uses an earlier one for its heartbeats. */
  | { readonly kind: 'wake' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: RaftMessage }
  /** All writes up to this ticket are on disk. */
  | { readonly kind: 'persisted'; readonly ticket: number }
  /** The disk accepts no writes, or accepts them again. In the meantime committed entries are applied without it. */
  | { readonly kind: 'disk'; readonly isFull: boolean }
  /** Answered in the same step by `proposed` or `refused`. Entries are committed when `apply` shows them. */
  | { readonly kind: 'propose'; readonly commands: readonly unknown[] }
  /** Answered in the same step by `proposed` or `refused`. Adds or removes at most one voter. */
  | { readonly kind: 'change-configuration'; readonly configuration: RaftConfiguration }
  /** Transfers leadership to a voter (3.10). Ends with a change of role, or with `refused`. */
  | { readonly kind: 'transfer'; readonly to: NodeId }
  /**
   * One of two voters continues alone: the other has no power, and neither claimed nor
   * can claim the same (docs/dev/model, T1 to T5). The first entries of the new term make
   * this node the only voter. Ignored in any other set.
   */
  | { readonly kind: 'claim'; readonly peer: NodeId }
  /**
   * These members never return. If all others, voters or not, grant their votes, this node has every committed entry that still
   * exists, and becomes the only voter.
   */
  | { readonly kind: 'recover'; readonly lost: readonly NodeId[] }
  /** T6: while held, a lone voter does not begin to lead. */
  | { readonly kind: 'hold'; readonly on: boolean }
  /**
   * While the leader does not need this follower for its quorum, a heartbeat in this time is enough, in ms; 0: as often
   * as usual. The follower leaves elections to others as long as it can.
   */
  | { readonly kind: 'patience'; readonly ms: number }
  /** A check of the disk fails or hangs: when the heart loses the leader, the other voters campaign first. */
  | { readonly kind: 'disk-in-doubt'; readonly on: boolean }
  /**
   * The voters are this far apart, in ms: they campaign one after the other, and `rank` of them come before this one.
   * With a round trip of 0, chance alone keeps them apart.
   */
  | { readonly kind: 'distance'; readonly rank: number; readonly roundTripMs: number }
  /** Entries that are committed in `term` or before, from any node. Ignored if there is a gap before them. */
  | { readonly kind: 'committed'; readonly term: number; readonly entries: readonly Entry[] }
  /** This learner gets all entries by `committed`, or no longer: it reports that to the leader, which then sends it none. */
  | { readonly kind: 'fed'; readonly on: boolean }
  /** For a while the leader sends the log to these peers itself, also if they are fed. */
  | { readonly kind: 'recall'; readonly peers: readonly NodeId[] }
  /** The heart no longer hears a peer, or hears it again. A hint, never a proof. */
  | { readonly kind: 'peer-silent'; readonly peer: NodeId }
  | { readonly kind: 'peer-heard'; readonly peer: NodeId }
  /** Exactly these nodes are alive, and load delays their messages; for this node, its writes. That causes no election for `BUSY_MAX_MS`. */
  | { readonly kind: 'busy'; readonly nodes: readonly NodeId[] }
  /** A new stream to the peer: messages in flight may be lost. */
  | { readonly kind: 'stream-up'; readonly peer: NodeId }
  /**
   * The state machine's state after `index`, which was applied: older entries may be discarded. A file must be complete
   * and on disk; it belongs to Raft until `release-file`. `dropsTail`: none of them is kept for followers that are behind.
   */
  | {
      readonly kind: 'snapshot';
      readonly index: number;
      readonly data: Data;
      readonly dropsTail?: boolean;
    }
  /**
   * For linearizable reads (6.4): answered by `leadership-confirmed` or `leadership-unconfirmed`. With `byLeader` a
   * follower asks its leader; ask once for all reads that wait.
   */
  | { readonly kind: 'confirm-leadership'; readonly id: number; readonly byLeader?: boolean };

/** A part of a received snapshot, to be written to a file that begins with its first piece. */
export interface SnapshotPiece {
  readonly file: string;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/**
 * One atomic change of the disk. Writes are done in the order of their tickets, each completely or not at all, its
 * parts in the order of the fields; several may share one sync.
 */
export interface RaftWrite<Data extends SnapshotData = string> {
  readonly term: number;
  /** Absent: no vote in this term. */
  readonly votedFor?: NodeId;
  /** Commit index as far as this node knows; for `RaftStart.commit`. */
  readonly commit: number;
  readonly piece?: SnapshotPiece;
  /** Replaces the snapshot on disk. Its file, if it has one, is complete with this write. */
  readonly snapshot?: RaftSnapshot<Data>;
  /** Remove the entries with a smaller index. */
  readonly discardBefore?: number;
  /** Remove the entries with this or a greater index. */
  readonly truncateFrom?: number;
  /** Continues without a gap from what is on disk then. */
  readonly append?: readonly Entry[];
  /** For `RaftStart.condition`; undefined: it stays as it is. */
  readonly condition?: LogCondition | undefined;
}

export type RaftRole = 'follower' | 'candidate' | 'leader';

export type RaftRefusal =
  /** `leader` is the leader, if this node knows one. */
  | 'not-leader'
  /** Leadership is being transferred. */
  | 'transferring'
  /** Too many entries wait for their commit. */
  | 'busy'
  /** No entry of this leader's own term is committed yet; that will change soon. */
  | 'not-ready'
  /** The last change of the configuration is not committed yet. */
  | 'change-in-progress'
  /** The requested configuration is the present one. */
  | 'unchanged'
  /** No voter, a node named twice, or a name that is both voter and learner. */
  | 'invalid-configuration'
  /** More than one voter would be added or removed. */
  | 'more-than-one-voter'
  /** The new voter is not a learner yet, is silent, or has too little of the log. */
  | 'not-caught-up'
  /** Leadership can go only to another voter. */
  | 'not-a-voter'
  /** The transfer took longer than an election timeout. */
  | 'timed-out';

export type RaftRequest = 'propose' | 'change-configuration' | 'transfer';

export type RaftEffect<Data extends SnapshotData = string> =
  | { readonly kind: 'persist'; readonly ticket: number; readonly write: RaftWrite<Data> }
  /** Best effort; everything that must be on disk before it is already there. */
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: RaftMessage }
  /**
   * Add `length` bytes of the file, from `message.offset` on, to the message as its `bytes`, then send it. Other
   * messages need not wait for that.
   */
  | {
      readonly kind: 'send-piece';
      readonly to: NodeId;
      readonly message: SnapshotMessage;
      readonly file: SnapshotFile;
      readonly length: number;
    }
  /**
   * Remove this file, once the writes before this effect are on disk. Files that were not released when the process ended
   * are removed at the next start, except that of the snapshot on disk.
   */
  | { readonly kind: 'release-file'; readonly file: string }
  /** Committed and on this node's disk, in order, each entry once per start. */
  | { readonly kind: 'apply'; readonly entries: readonly Entry[] }
  /**
   * The leader's snapshot replaces the state machine's state. It is on disk. If it takes time to read its file, the
   * entries of later `apply` effects have to wait.
   */
  | { readonly kind: 'restore'; readonly snapshot: RaftSnapshot<Data> }
  | {
      readonly kind: 'role';
      readonly role: RaftRole;
      readonly term: number;
      readonly leader?: NodeId;
    }
  | {
      readonly kind: 'proposed';
      readonly term: number;
      readonly firstIndex: number;
      readonly lastIndex: number;
    }
  | {
      readonly kind: 'refused';
      readonly what: RaftRequest;
      readonly reason: RaftRefusal;
      readonly leader?: NodeId;
    }
  /**
   * Everything up to `index` was passed to the state machine, and no later
   * leader had been elected before the question.
   */
  | { readonly kind: 'leadership-confirmed'; readonly id: number; readonly index: number }
  | { readonly kind: 'leadership-unconfirmed'; readonly id: number }
  /** This leader repairs the log of a peer: nothing that the peer has promised may lead to a later entry (R17). */
  | { readonly kind: 'repairing'; readonly peer: NodeId }
  | { readonly kind: 'note'; readonly note: RaftNote };
