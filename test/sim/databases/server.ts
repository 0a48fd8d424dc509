import type {
  Label,
  Offer,
  Source,
  Step,
} from '../../../src/features/postgresql/model/replicas/protocol.ts';
import type { NodeId } from '../../../src/model/ids.ts';

/** Copies share these objects, so two copies with the same record at a position are equal up to there. */
export interface LogRecord {
  isConfirmed: boolean;
}

export type Lead = Extract<Step, { readonly kind: 'lead' }>;

/** A data directory. */
export interface Data {
  readonly identity: string;
  readonly records: LogRecord[];
  /** Only so many records survive a crash. */
  flushed: number;
  /** It can no longer send the records before this position. */
  oldest: number;
  /** After a rewind the server takes no connections before it has this position. */
  consistentAt: number;
  isEmpty: boolean;
  mode: 'primary' | 'replica';
  isShutDown?: boolean;
  label?: Label | undefined;
  isProven?: boolean;
  strayedAt?: number | undefined;
  source?: (Source & { readonly label: Label }) | undefined;
  offer?: Offer | undefined;
  /** As in its configuration file. */
  lead?: Lead | undefined;
  lapsedIn?: number | undefined;
}

/** What a running server has in its memory. */
export interface Process {
  readonly readyAtMs: number;
  /** The condition for commits that it has loaded, and its position at that moment. */
  loaded?: { readonly lead: Lead; readonly position: number };
  /** The positions of the commits whose clients wait. */
  waiting: number[];
  waitingSinceMs?: number | undefined;
  /** It confirms commits without a replica, whatever it has loaded. */
  hasLostList?: boolean;
  /** `movedAtMs`: when the replica last took a record, or had them all. */
  readonly followers: Map<
    NodeId,
    { readonly position: number; readonly atMs: number; readonly movedAtMs: number }
  >;
  /** Of a replica. `mark` is the position that its source had at the beginning. */
  link?: { readonly to: Process; readonly mark: number; atMs: number } | undefined;
  isLost?: boolean;
}

export function newData(identity: string, size: number = 1): Data {
  const records = Array.from({ length: size }, () => ({ isConfirmed: size > 1 }));
  return {
    identity,
    records,
    flushed: size,
    oldest: 0,
    consistentAt: 0,
    isEmpty: size === 1,
    mode: 'primary',
  };
}

export function replicaOf({ identity, records, isEmpty }: Data, flushed: number): Data {
  return {
    ...newData(identity),
    records: records.slice(0, flushed),
    flushed,
    isEmpty,
    mode: 'replica',
  };
}

export function agreeUpTo(one: Data, other: Data, position: number): boolean {
  return one.records[position - 1] === other.records[position - 1];
}
