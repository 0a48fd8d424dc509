import type { NodeId } from '../../model/ids.ts';

/** The nodes that vote, and those that only receive the log. A node is in at most one of the lists. */
export interface RaftConfiguration {
  /** Their votes and acknowledgements count. For Raft a witness is a voter like any other. */
  readonly voters: readonly NodeId[];
  /** Learners receive the log and never vote, campaign or count. */
  readonly learners: readonly NodeId[];
  /** The wall clock of the leader that made the change, for the history. Raft does not read it. */
  readonly atMs?: number;
}

/** A record of the log. Indexes start at 1 and have no gaps; terms never fall along the log. */
export type Entry = { readonly index: number; readonly term: number } & (
  | NoOpContent
  | CommandContent
  | ConfigurationContent
);

/** Appended by each new leader, so that something of its own term can be committed. */
export interface NoOpContent {
  readonly kind: 'no-op';
}

/** Work for the state machine: a JSON value or a `Uint8Array`, which Raft does not read. */
export interface CommandContent {
  readonly kind: 'command';
  readonly command: unknown;
}

/** The whole new configuration, in force on a node once the entry is in its log (dissertation 4.1). */
export interface ConfigurationContent {
  readonly kind: 'configuration';
  readonly configuration: RaftConfiguration;
}

export type EntryContent = NoOpContent | CommandContent | ConfigurationContent;

/**
 * The state after `index`; it replaces all entries up to there (dissertation 5.1). A state machine decides once whether it
 * writes texts or files.
 */
export interface RaftSnapshot<Data extends SnapshotData = string> {
  readonly index: number;
  readonly term: number;
  /** The configuration in force at `index`. */
  readonly configuration: RaftConfiguration;
  /** The index of the entry that brought the configuration; 0 for the one a node was started with. */
  readonly configurationIndex: number;
  /** The data is cut into pieces when it is sent. */
  readonly data: Data;
}

/** The state machine's state: in its own text form, or in a file if it is too large for that. */
export type SnapshotData = string | SnapshotFile;

/** A file of the driver. Raft only decides which part of it is sent, and how long it is needed. */
export interface SnapshotFile {
  readonly name: string;
  readonly bytes: number;
}
