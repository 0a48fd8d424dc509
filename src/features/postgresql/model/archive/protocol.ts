/* Between the archivist of a copy, which decides, and its host. Only a call without a task has an answer. */

import type { ResourceId } from '../../../../model/ids.ts';
import { PortProtocol } from '../../../../model/port-protocol.ts';
import type { Label } from '../replicas/protocol.ts';
import type { Stall } from './archive.ts';
import type { Timeline } from './wal-names.ts';

/** `ready`: it waits for the archiver. `done`: the server may remove it. A replica also writes that for all that it receives. */
export type Mark = 'ready' | 'done' | 'none';

/** A term in which the data of this node was the primary. */
export interface LedTerm {
  readonly term: number;
  readonly timeline: number;
}

/** A segment that was completed in `term`, and saved beside the data before a repair. */
export interface SavedFile {
  readonly term: number;
  readonly name: string;
  /** The archiver of this node had finished it, so only that fact was saved. */
  readonly isDone: boolean;
}

/** The WAL on one host. */
export interface Stock {
  /** Undefined: nothing in `files` can be trusted. */
  readonly label?: Label | undefined;
  /** The data has all that its lineage has written up to this position. */
  readonly end: number;
  /** The marks of the files of these terms are those of this node's own archiver. */
  readonly ledTerms: readonly LedTerm[];
  /** The files in pg_wal. */
  readonly files: ReadonlyMap<string, Mark>;
  readonly saved: readonly SavedFile[];
}

/** `backup` and `isAway` are those of the task when the attempt began. A later task with `isAway` sets that too. */
export interface Failure extends Pick<Task, 'backup' | 'isAway'> {
  readonly name: string;
  readonly error: string;
}

export interface Survey extends Stock {
  /** Undefined: the server does not answer. */
  readonly server?: RunningServer | undefined;
  /** The files that this host has archived, or found in the archive. */
  readonly pushed: readonly string[];
  readonly failures: readonly Failure[];
}

export interface RunningServer {
  readonly mode: 'off' | 'on' | 'always';
  readonly hasLibrary: boolean;
  readonly segmentBytes: number;
  /** Undefined for a replica. */
  readonly primary?: RunningPrimary | undefined;
}

export interface RunningPrimary {
  readonly timelines: readonly Timeline[];
  /** The files that have waited for its archiver, so their mark `done` is true. */
  readonly handed: ReadonlySet<string>;
  readonly stall?: Stall | undefined;
  /** Where the newest base backup of a user began. */
  readonly backupAt?: number | undefined;
}

export interface Push {
  readonly name: string;
  /** The term under which it is saved; undefined: it is in pg_wal. */
  readonly savedIn?: number | undefined;
  /** The archiver fails with it. It only gets the mark `done` if the archive has an equal file. */
  readonly isCheck?: boolean | undefined;
}

export interface Task {
  /** The server keeps its WAL from this position on; undefined: it keeps none for the archive. */
  readonly keepsFrom: number | undefined;
  /** `again`: `ready` in place of `done`. */
  readonly marks: readonly (readonly [name: string, Mark | 'again'])[];
  /** They replace those of the last task, and continue in the background. */
  readonly pushes: readonly Push[];
  readonly discards: readonly SavedFile[];
  readonly backup?: number | undefined;
  /** The archiver of the primary is stuck too, so a failure says nothing about this node or about one file. */
  readonly isAway?: boolean | undefined;
}

export interface ArchiveCall {
  readonly resource: ResourceId;
  readonly archive: Task | 'survey';
}

export interface ArchiveAnswer {
  readonly resource: ResourceId;
  /** Undefined: the host cannot be examined now. */
  readonly survey: Survey | undefined;
}

/** The calls go to the same port as the steps of the keeper. The answers have a name of their own, so that the keeper ignores them. */
export const archiveCalls: PortProtocol<ArchiveCall, never> = new PortProtocol('postgresql');
export const archiveAnswers: PortProtocol<never, ArchiveAnswer> = new PortProtocol(
  'postgresql-archive',
);
