import type { DiskState } from '../../core/node/node-io.ts';
import type { RaftWrite } from '../../core/raft/contract.ts';
import type { NodeId } from '../../model/ids.ts';

/** The format of the log of a node or a shared witness. Format 1 was one file, which is converted. */
export const LOG_FORMAT = 2;

/** The owner of a state directory. */
export interface LogIdentity {
  readonly clusterUuid: string;
  readonly node: NodeId;
}

/** All that a log holds. */
export type StoredState = DiskState;

/** One atomic change. Each value beside `raft` replaces the one before it. */
export interface LogWrite extends Partial<Omit<DiskState, keyof RaftWrite | 'entries'>> {
  readonly raft?: RaftWrite;
}

/** The differences between the log of a node and that of a shared witness. */
export interface LogKind {
  /** The log grows no larger than this, so that nothing else on the disk starves. */
  readonly bytesMax: number;
  /** False if only one process can come to open it, so that it needs no lock. */
  readonly needsLock: boolean;
  /**
   * Opens the file of format 1. After the conversion a marker has its name, for which former versions refuse to start.
   * Rejects with a `DiskError` if the file must not be used.
   */
  openFormer(
    directory: string,
    identity: LogIdentity,
    lockWaitMs: number,
  ): Promise<FormerLog | 'marker' | 'missing'>;
  /** Writes that marker for a new log. */
  writeMarker(directory: string, identity: LogIdentity): Promise<void>;
}

/** An open log of format 1. */
export interface FormerLog {
  readonly path: string;
  readonly state: StoredState;
  /** Replaces the content by the marker, atomically and durably. */
  retire(): Promise<void>;
  close(): void;
}
