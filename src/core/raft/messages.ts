import type { NodeId } from '../../model/ids.ts';
import type { Entry, RaftConfiguration } from './entry.ts';
import type { LogPosition } from './log.ts';

/**
 * Messages between nodes. Any of them may be lost, duplicated or reordered. `term` is the sender's term, except in a
 * pre-vote and its grant: there it is the coming term.
 */
export type RaftMessage =
  | PreVoteMessage
  | PreVoteReply
  | VoteMessage
  | VoteReply
  | AppendMessage
  | AppendReply
  | CommitMessage
  | HeartbeatMessage
  | HeartbeatReply
  | SnapshotMessage
  | SnapshotReply
  | CommitRequest
  | CommitReply
  | TimeoutNowMessage;

/** Shows a member that its disk is in an older state than it was (R18). Older versions ignore it. */
interface Reminder {
  /** The receiver had this entry on its disk. */
  readonly acknowledged?: LogPosition | undefined;
}

interface VoteRequest extends Reminder {
  /** The receiver may vote also with a damaged log (`RaftSettings.repairsPairs`). */
  readonly isPair?: true | undefined;
}

/** A committed entry that a voter has had on its disk. */
export interface Acknowledgement extends LogPosition {
  readonly voter: NodeId;
}

/** Hashes of the entries after `after`, up to `to`. */
export interface HistoryHash {
  readonly after: number;
  readonly to: number;
  /** Of the parts that every member can read. */
  readonly outline: string;
  /** Of the whole commands. A shared witness neither has nor gets it. */
  readonly content?: string | undefined;
}

/** "Would you vote for me in this coming term?" Changes nothing at the receiver (dissertation 9.6). */
export interface PreVoteMessage extends VoteRequest {
  readonly kind: 'pre-vote';
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface PreVoteReply extends Reminder {
  readonly kind: 'pre-vote-reply';
  /** The coming term if granted, otherwise the term of the node that answers. */
  readonly term: number;
  readonly granted: boolean;
}

/** RequestVote (3.4). */
export interface VoteMessage extends VoteRequest {
  readonly kind: 'vote';
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The old leader asked for this election: voters that hear it do not refuse (4.2.3). */
  readonly transfer: boolean;
  /** The candidate wants to continue without nodes that are gone for good. */
  readonly isRecovery?: true;
}

export interface VoteReply {
  readonly kind: 'vote-reply';
  readonly term: number;
  readonly granted: boolean;
}

/** AppendEntries (3.5). */
export interface AppendMessage extends Reminder {
  readonly kind: 'append';
  readonly term: number;
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  /** Of the last entries up to `previousIndex`, until the two histories have been compared (R19). */
  readonly previousHash?: HistoryHash | undefined;
}

export type AppendReply = AppendAccepted | AppendRejected;

export interface AppendAccepted {
  readonly kind: 'append-accepted';
  readonly term: number;
  /** Up to here the sender's log is on its disk and equal to the leader's. */
  readonly match: number;
}

export interface AppendRejected {
  readonly kind: 'append-rejected';
  readonly term: number;
  /** The `previousIndex` that did not match. */
  readonly previousIndex: number;
  /** The last entry of the sender that may match: at or before `previousIndex`, and of no later term. */
  readonly hintIndex: number;
  readonly hintTerm: number;
}

/** Announces a commit when no entries are due. Needs no reply: the next heartbeat repeats it. */
export interface CommitMessage {
  readonly kind: 'commit';
  readonly term: number;
  readonly commit: number;
}

/** Proof of leadership while there is nothing to append. It never waits for a disk. */
export interface HeartbeatMessage extends Reminder {
  readonly kind: 'heartbeat';
  readonly term: number;
  readonly commit: number;
  /** Returned in the reply, so that the leader knows which round was answered (6.4). */
  readonly round: number;
  /** Answers `HeartbeatReply.repair`: the entry at `index` is newer than that request, and committed (R17). */
  readonly repair?: { readonly request: number; readonly index: number } | undefined;
  /** For the next leader, if this one fails (R18). */
  readonly acknowledgements?: readonly Acknowledgement[] | undefined;
  /** Asks for a hash of the committed entries that follow this index. */
  readonly compareAfter?: number | undefined;
  /** The receiver has reported this hash, and a majority of the voters has other entries there (R19). */
  readonly outvoted?: HistoryHash | undefined;
  /** Nothing happens, so the next heartbeat may come this much later than usual, in ms. */
  readonly restMs?: number | undefined;
}

export interface HeartbeatReply {
  readonly kind: 'heartbeat-reply';
  readonly term: number;
  readonly round: number;
  /**
   * Set while its disk accepts no writes: up to here it has the leader's log in memory. That counts for no commit,
   * but the leader continues to send it entries and commits.
   */
  readonly received?: number;
  /**
   * While the leader does not need the sender for its quorum, a heartbeat in this time is enough, in ms. Older leaders
   * ignore it.
   */
  readonly patienceMs?: number;
  /** The sender waits this much longer than usual for the next heartbeat, as it was asked. Older versions do not. */
  readonly restMs?: number | undefined;
  /** Set while another node passes the committed entries on to the sender: it has them up to here. */
  readonly fedTo?: number;
  /** The sender's log is damaged, and this random number names its request for a repair. The reply counts for nothing else. */
  readonly repair?: number | undefined;
  /** Answers `compareAfter`, or shows why the sender does not accept an append. */
  readonly history?: HistoryHash | undefined;
}

/** One piece of a snapshot (InstallSnapshot, 5.1). The last one is answered by `append-accepted`. */
export interface SnapshotMessage extends Reminder {
  readonly kind: 'snapshot';
  readonly term: number;
  readonly index: number;
  readonly snapshotTerm: number;
  readonly configuration: RaftConfiguration;
  readonly configurationIndex: number;
  /** Where this piece begins, in characters of the data, or in bytes of its file. */
  readonly offset: number;
  readonly text: string;
  /** A piece of a snapshot in a file, in place of `text`. */
  readonly bytes?: Uint8Array;
  readonly last: boolean;
}

export interface SnapshotReply {
  readonly kind: 'snapshot-reply';
  readonly term: number;
  readonly index: number;
  readonly offset: number;
  /** Offset of the next requested piece. */
  readonly next: number;
}

/** A follower has reads that must see everything that is committed now (6.4). */
export interface CommitRequest {
  readonly kind: 'commit-request';
  readonly term: number;
  /** Returned in the reply. Greater than that of the sender's earlier requests. */
  readonly round: number;
}

/** The sender was still the leader when it was asked, and everything up to `commit` was committed. */
export interface CommitReply {
  readonly kind: 'commit-reply';
  readonly term: number;
  readonly round: number;
  readonly commit: number;
}

/** The leader transfers leadership: campaign immediately (3.10). */
export interface TimeoutNowMessage {
  readonly kind: 'timeout-now';
  readonly term: number;
}

/** Messages that only the leader of a term sends. */
export type LeaderMessage =
  | AppendMessage
  | CommitMessage
  | HeartbeatMessage
  | SnapshotMessage
  | CommitReply;

const leaderKinds: ReadonlySet<RaftMessage['kind']> = new Set<LeaderMessage['kind']>([
  'append',
  'commit',
  'heartbeat',
  'snapshot',
  'commit-reply',
]);

export function isOfLeader(message: RaftMessage): message is LeaderMessage {
  const { kind } = message;
  return leaderKinds.has(kind);
}
