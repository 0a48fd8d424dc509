import type { WireReader, WireWriter } from './wire.ts';

/*
 * What the rest of the coordination service knows of the tree. All texts are byte strings (`wire.ts`).
 *
 * Every change goes through `apply`, which is given each committed entry of the log once, in its order, on every server.
 * It checks nothing that is not in the entry or the state, so all servers decide alike. Each operation gets the next
 * zxid, also one that is refused. Reads and watches are local: they never change the state.
 */

/** Who a client is, for ACLs: `ip` and an address, `digest` and `user:hash`, `x509` and a subject, `super` and nothing. */
export interface Identity {
  readonly scheme: string;
  readonly id: string;
}

/** Limits of the tree and what `/zookeeper/config` shows. In the state, because all servers must refuse alike. */
export interface TreeSettings {
  /** Beyond these limits, requests that make the tree larger get -125; all others continue. Nothing is deleted. */
  readonly nodesMax: number;
  /** Sum of the lengths of all paths and data. */
  readonly bytesMax: number;
  /** The largest data of one node. */
  readonly nodeBytesMax: number;
  /** Lines `server.N=HOST:PORT:PORT:participant;HOST:CLIENTPORT`; the tree adds the line `version=`. */
  readonly members: string;
}

export interface Session {
  /** The zxid of the operation that opened it. */
  readonly id: number;
  /** 16 bytes. */
  readonly password: string;
  readonly timeoutMs: number;
  /** The server that has its connection, and the run of that server. */
  readonly server: string;
  readonly run: number;
  /** The zxid of the last open or attach operation. Writes and ends with another number have no effect. */
  readonly attachment: number;
  readonly identities: readonly Identity[];
}

/** What a server learns while it applies entries. Called in the order of the changes, after the events of each. */
export interface Outcomes {
  /**
   * An operation of this run of this server was applied; `zxid` of the tree is its zxid. `record` is what follows the
   * header of the answer (empty after an error), and is only valid during the call.
   */
  applied(batch: number, position: number, error: number, record: WireWriter): void;
  /** A connection of this run has lost its session, because it ended or came to another connection. */
  detached(attachment: number, reason: 'ended' | 'moved'): void;
}

/** The connection of a client with a session: what reads and watches belong to. */
export interface TreeClient {
  readonly session: Session;
  /** Number of its watches; a path counts once. */
  readonly watches: number;
}

export interface TreeCounts {
  readonly nodes: number;
  readonly ephemerals: number;
  /** Sum of the lengths of all paths and data. */
  readonly bytes: number;
  readonly sessions: number;
  /** Watches of this server: a path that a connection watches counts once. */
  readonly watches: number;
  readonly watchedPaths: number;
  readonly watchingClients: number;
}

export interface TreeOptions {
  /** This server and its run, as in its `BatchWriter`: `Outcomes` gets only their operations. */
  readonly server: string;
  readonly run: number;
  readonly outcomes: Outcomes;
  /** A client with so many watches gets -127 when it sets more; no limit by default. */
  readonly clientWatchesMax?: number;
}

export interface ReplicatedTree {
  /** The last change. Positive, below 2^53, never smaller than before. */
  readonly zxid: number;
  readonly settings: TreeSettings;
  /**
   * Time after the last entry at which the leader must append a `tidy` operation; undefined: nothing becomes due. May be
   * negative.
   */
  readonly tidyInMs: number | undefined;

  apply(entry: Uint8Array): void;

  session(id: number): Session | undefined;
  sessions(): Iterable<Session>;
  /** The number of the last batch of this server that was applied; 0 if its run is another one. */
  lastBatch(server: string, run: number): number;
  /** The newest run of a server that has written anything; 0: none. */
  lastRun(server: string): number;

  /**
   * The session is one of this tree, or for a client that only reads one that is in no tree. `deliver` gets each event for
   * this client as a whole frame with its length. The frame is only valid during the call; it must reach the client before
   * all answers that are written later.
   */
  connect(session: Session, deliver: (frame: WireWriter) => void): TreeClient;
  /** Ends the watches of the connection, not the session. */
  disconnect(client: TreeClient): void;
  /**
   * Answers an operation whose `wayOf` is `read`. Appends the record of the answer to `out`, without a header, and
   * returns the error code: after an error nothing is appended.
   */
  read(operation: number, request: WireReader, client: TreeClient, out: WireWriter): number;

  counts(): TreeCounts;
  /** The same on all servers with the same zxid. Reads the whole tree: for tests and checks. */
  hash(): string;
  /** Ephemeral nodes by session, for the four-letter word `dump`. */
  ephemerals(): Iterable<readonly [session: number, paths: readonly string[]]>;
  /** Watched paths and the sessions that watch them, for `wchp` and `wchc`. */
  watched(): Iterable<readonly [path: string, sessions: readonly number[]]>;

  /**
   * The state of this moment in pieces, which may be taken over many turns while changes go on. Only one at a time;
   * `return()` ends it early. Restored by a `TreeLoader`, which takes the bytes in pieces of any size.
   */
  snapshot(): IterableIterator<Uint8Array>;
  /**
   * After a backup was restored: ends all sessions and moves the zxid ahead by 2^40, and at least to `leastZxid`, so
   * that clients of the former tree learn that their sessions expired instead of looking for a server with their zxid.
   * Before the first entry. `sessionFolders`: each node in them stands for a session of another protocol, and goes too.
   */
  beginAgain(leastZxid?: number, sessionFolders?: readonly string[]): void;
}
