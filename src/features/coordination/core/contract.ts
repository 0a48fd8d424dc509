import type { Prng } from '../../../base/prng.ts';
import type { RaftEffect, RaftStart } from '../../../core/raft/contract.ts';
import type { SnapshotFile } from '../../../core/raft/entry.ts';
import type { RaftMessage } from '../../../core/raft/messages.ts';
import type { RaftNote } from '../../../core/raft/notes.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { AccessRules, Clearance } from '../model/access.ts';
import type { TreePart } from '../model/tree-part.ts';
import type { Identity, TreeSettings } from '../tree/contract.ts';

/** A server of the service, as the configuration has it. */
export interface ServiceMember {
  readonly node: NodeId;
  /** False: it only follows. */
  readonly votes: boolean;
}

export interface ServiceSettings {
  /** The leader takes all others out of the group. */
  readonly members: readonly ServiceMember[];
  /** Grows whenever `members` changes. Servers send it to each other, so that none acts on an older list than another one has. */
  readonly membersVersion?: number | undefined;
  /** Limits and texts that belong to the replicated state: the leader writes them there. */
  readonly tree: TreeSettings;
  /** Sessions of the whole service. */
  readonly sessionsMax: number;
  readonly sessionMinMs: number;
  readonly sessionMaxMs: number;
  /** The longest timeout that a client is answered; its session still has the one that it asked for. */
  readonly connectionTimeoutMs?: number | undefined;
  /** `NAME:BASE64`: a client that proves this digest may do everything. */
  readonly superDigest?: string | undefined;
  /** The same for the agent of this node, which alone may change `readOnlyParts`. */
  readonly agentDigest?: string | undefined;
  /** Copies of the data of other sites. */
  readonly readOnlyParts?: readonly TreePart[] | undefined;
  /** Users who may authenticate by SASL, with MD5 of `user:realm:password`. Undefined: SASL is refused. */
  readonly saslUsers?: ReadonlyMap<string, string> | undefined;
  /** Without a leader, clients that accept a server for reads alone are served. */
  readonly readOnly?: boolean | undefined;
  /** Undefined: only ACLs limit what clients do. */
  readonly access?: AccessRules | undefined;
}

/** How a client has reached the server. `network`: from another machine, without TLS. */
export type ClientOrigin = 'this-host' | 'tls' | 'network';

export interface CoordinationStart {
  readonly raft: Omit<RaftStart<SnapshotFile>, 'prng'>;
  readonly prng: Prng;
  /** Greater than in all former starts of this server. */
  readonly run: number;
  readonly settings: ServiceSettings;
  /** A snapshot is written once the log since the last one is half as long as the data, but at least this long. */
  readonly logBytesMin: number;
}

/** A batch of operations for the leader, from a server that has clients. */
export interface BatchMessage {
  readonly kind: 'batch';
  readonly group: Uint8Array;
}

/** The `membersVersion` of the sender's settings. */
export interface VersionMessage {
  readonly kind: 'members-version';
  readonly version: number;
}

export type PeerMessage = RaftMessage | BatchMessage | VersionMessage;

export type CoordinationInput =
  /** The deadline has passed. */
  | { readonly kind: 'wake' }
  /**
   * Nothing else has arrived for now. Entries are applied, batches formed and answers sent only here, so this must follow
   * all other inputs soon. `wallClockMs` is for the times that clients see.
   */
  | { readonly kind: 'turn-ended'; readonly wallClockMs: number }
  | {
      readonly kind: 'client-connected';
      readonly connection: number;
      readonly address: string;
      /** What the connection itself proves: its address, and the certificate of a TLS client. */
      readonly identities: readonly Identity[];
      /** 16 random bytes, for a new session. */
      readonly password: string;
      /** Random hexadecimal digits that no other connection has, for SASL. */
      readonly nonce: string;
      /** Undefined: `network`. */
      readonly origin?: ClientOrigin | undefined;
    }
  /** What the groups of its user give to a client on this host. They can change while it is connected. */
  | { readonly kind: 'client-user'; readonly connection: number; readonly clearance: Clearance }
  /** One frame, without its length. The buffer must not change later. */
  | { readonly kind: 'client-frame'; readonly connection: number; readonly frame: Buffer }
  /** A request that was larger than allowed; `head` is its beginning. */
  | { readonly kind: 'client-oversized'; readonly connection: number; readonly head: Buffer }
  | { readonly kind: 'client-closed'; readonly connection: number }
  | { readonly kind: 'peer-message'; readonly from: NodeId; readonly message: PeerMessage }
  /** A new stream to the peer: messages in flight may be lost. */
  | { readonly kind: 'peer-up'; readonly peer: NodeId }
  | { readonly kind: 'peer-down'; readonly peer: NodeId }
  /** All writes up to this ticket are on disk. */
  | { readonly kind: 'persisted'; readonly ticket: number }
  /** The disk accepts no writes, or accepts them again. */
  | { readonly kind: 'disk'; readonly isFull: boolean }
  /** Answers `write-snapshot`: the file is complete and on disk. Undefined: it could not be written. */
  | { readonly kind: 'snapshot-written'; readonly file: SnapshotFile | undefined }
  /** Answers `read-snapshot`: pieces of any size, in order; the last one has `isLast`. */
  | {
      readonly kind: 'snapshot-read';
      readonly file: string;
      readonly bytes: Uint8Array;
      readonly isLast: boolean;
    }
  /** Write a snapshot now, for a backup. */
  | { readonly kind: 'make-snapshot' }
  | { readonly kind: 'settings'; readonly settings: ServiceSettings }
  /** This server is about to end: a leader hands over first. Answered by `ended`. */
  | { readonly kind: 'end' };

/** What happens to a client, for the journal. */
export type ClientNote =
  /** The client's first frame is no connect request. */
  | 'other-protocol'
  | 'sessions-full'
  /** The client asks for SASL, which is not configured. */
  | 'sasl-off'
  | 'sasl-failed'
  /** The `AccessRules` refuse a request of the client, or its password. */
  | ('own-keys' | 'own-locks' | 'local-write' | 'remote-write' | 'clear-text')
  /** The client has seen changes that a majority of the servers does not know. */
  | 'ahead';

export type CoordinationNote =
  | { readonly kind: 'raft'; readonly note: RaftNote }
  | { readonly kind: 'client'; readonly address: string; readonly what: ClientNote }
  /** More than half of what is allowed. The path is a byte string, and empty where the request has none. */
  | {
      readonly kind: 'large';
      readonly address: string;
      readonly what: 'request' | 'answer';
      readonly path: string;
      readonly bytes: number;
    }
  /** `silentMs`: the shortest silence among them. */
  | {
      readonly kind: 'sessions-expired';
      readonly sessions: readonly number[];
      readonly silentMs: number;
    }
  /** No leader for too long: these clients must look for another server. */
  | { readonly kind: 'cut-off'; readonly clients: number }
  | { readonly kind: 'state-loaded'; readonly nodes: number; readonly zxid: number }
  | {
      readonly kind: 'members';
      readonly voters: readonly NodeId[];
      readonly learners: readonly NodeId[];
    };

export type CoordinationEffect =
  | Extract<RaftEffect<SnapshotFile>, { readonly kind: 'persist' | 'send-piece' | 'release-file' }>
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: PeerMessage }
  /** Whole frames with their lengths. */
  | { readonly kind: 'answer'; readonly connection: number; readonly bytes: Buffer }
  /** Closes a connection after all answers were sent. No input of this connection is expected any more. */
  | { readonly kind: 'close'; readonly connection: number }
  /** Stop reading from this client, or continue: too many of its requests wait. */
  | { readonly kind: 'intake'; readonly connection: number; readonly isOpen: boolean }
  /** Write these pieces to a new file, a few in each turn, and sync it. */
  | { readonly kind: 'write-snapshot'; readonly pieces: IterableIterator<Uint8Array> }
  | { readonly kind: 'read-snapshot'; readonly file: SnapshotFile }
  | { readonly kind: 'note'; readonly note: CoordinationNote }
  | { readonly kind: 'ended' };
