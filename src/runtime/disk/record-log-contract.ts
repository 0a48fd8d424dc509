import type { LogCondition, RaftWrite } from '../../core/raft/contract.ts';
import type { Entry, RaftSnapshot, SnapshotData, SnapshotFile } from '../../core/raft/entry.ts';
import { DiskError } from './disk-error.ts';
import type { LogIdentity } from './log-contract.ts';

/** The owner of a record log. */
export interface RecordLogIdentity extends LogIdentity {
  /** A log of another group is void. */
  readonly group: number;
}

/** JSON values by their names, which the owner of a log stores atomically with the writes of Raft. */
export type Facts = Readonly<Record<string, unknown>>;

export type HardState = Pick<RaftWrite, 'term' | 'votedFor' | 'commit'>;

/** One atomic change of a log whose commands are bytes and whose snapshots are files. */
export interface RecordWrite<Data extends SnapshotData = SnapshotFile> extends RaftWrite<Data> {
  /** Each replaces the one of the same name. */
  readonly facts?: Facts;
}

/** Why a log was replaced by an empty one. */
export interface LogDamage {
  /** The file, and what is wrong with it. */
  readonly finding: string;
  /** The directory to which the damaged log was moved; undefined: there was none. */
  readonly copy: string | undefined;
}

/** A whole log has neither field. */
export interface LogHealth {
  readonly condition?: LogCondition | undefined;
  /** Undefined if Raft has found the damage, and no file shows it. */
  readonly damage?: LogDamage | undefined;
}

/** The content of the log, as `RaftStart` needs it. */
export interface StoredRecords<Data extends SnapshotData = SnapshotFile>
  extends HardState,
    LogHealth {
  readonly snapshot?: RaftSnapshot<Data>;
  readonly facts?: Facts;
  readonly entries: readonly Entry[];
}

export interface RecordLogSettings {
  /** Created if it is missing. Nothing else may be in it. */
  readonly directory: string;
  readonly identity: RecordLogIdentity;
  /** All writes up to this ticket are on disk. */
  readonly onWritten: (ticket: number) => void;
  /**
   * Writes do not get to the disk. Not final: they are tried again twice a second, and `onRecovered` follows. Final:
   * nothing will be written any more, and the process has to restart.
   */
  readonly onTrouble: (error: DiskError, final: boolean) => void;
  readonly onRecovered: () => void;
  /** Where a failed write is remembered until the host boots again (`failed-sync.ts`). */
  readonly failedSyncMark?: string;
  /** True if a missing log is an error, and no new one begins. */
  readonly mustExist?: boolean;
  /** A log that begins now is `damaged` for this reason, from its first record on. */
  readonly damage?: LogDamage | undefined;
  /** True if a log whose condition is `differs` counts as damaged. */
  readonly refusesDiffering?: boolean | undefined;
  /** False if the caller keeps other processes out of the directory. */
  readonly needsLock?: boolean;
  /** Beyond this size of segments and snapshots, the disk counts as full. */
  readonly bytesMax?: number;
  /** The size of one file of the log. */
  readonly segmentBytes?: number;
  /** How long another process may still hold the log: a predecessor that is about to end. */
  readonly lockWaitMs?: number;
}

/** The data of a file is not what was written. Only this server has lost it. */
export class Damage extends DiskError {
  readonly path: string;
  readonly detail: string;

  constructor(path: string, detail: string) {
    const remedy =
      'the disk has lost or changed data. The next start gets it from the other servers';
    super('corrupt', `${path}: ${detail}`, remedy);
    this.path = path;
    this.detail = detail;
  }
}
