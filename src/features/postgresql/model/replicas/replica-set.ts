/* What the cluster's log holds about one replicated database (docs/dev/model/replicas.md). Nothing here is specific to PostgreSQL. */

import type { NodeId, ResourceId } from '../../../../model/ids.ts';
import type { Archive, ArchiveChange } from '../archive/archive.ts';
import type { Risk } from '../risks.ts';
import type { Lineage, Tip } from './lineage.ts';

/**
 * Invariant: with one member, that member has each confirmed commit. With more, each confirmed commit has been on the disks of
 * two members.
 */
export interface ReplicaSet {
  /** The primitive whose copies are the servers. */
  readonly resource: ResourceId;
  /** Undefined until the first primary is chosen. */
  readonly origin?: Origin | undefined;
  /** The first primary had data already, and so has access rules of its own. Since feature level 30. */
  readonly wasInUse?: true | undefined;
  readonly lineage: Lineage;
  /** The holder of the last term, and the order that promoted it. */
  readonly primary?: { readonly node: NodeId; readonly order: number } | undefined;
  readonly members: readonly NodeId[];
  /** The primary, and the replicas of which commits are to wait for any one. */
  readonly wanted: readonly NodeId[];
  /** The index of the entry that last changed the fields above, or began an election. */
  readonly version: number;
  /** From an order to promote until the next term. */
  readonly election?: Election | undefined;
  /** A person has chosen the data of this node, whatever others have. */
  readonly forced?: NodeId | undefined;
  /** A person has allowed the data of these nodes to be replaced. */
  readonly replaced?: readonly NodeId[] | undefined;
  /** Those of `replaced` whose data need not be kept. Since feature level 29. */
  readonly discarded?: readonly NodeId[] | undefined;
  /** D9: the one node that may begin each kind of repair. Since feature level 29. */
  readonly turns?: Readonly<Partial<Record<RepairKind, NodeId>>> | undefined;
  /** Why each of these nodes has not carried out its last such request. */
  readonly refusals?: Readonly<Record<string, string>> | undefined;
  /** The last report of each node, which stays while the node is away. */
  readonly copies: Readonly<Record<string, CopyReport>>;
  /** Undefined: the primary does not archive its records. Since feature level 29. */
  readonly archive?: Archive | undefined;
}

export type RepairKind = 'copy' | 'rewind';

export interface Origin {
  /** `id` is in the labels of the copies, and `identity` in their data. */
  readonly id: string;
  readonly identity: string;
  /** The first primary has not reported its label yet. Later, data without a label is never the origin, whatever its identity. */
  readonly isPending?: true | undefined;
}

export interface Election {
  readonly sinceMs: number;
  /** These copies accept no more records from earlier primaries. */
  readonly seals: Readonly<Record<string, Tip>>;
  /** The candidates that have not won in time, the most recent last. */
  readonly late?: readonly NodeId[] | undefined;
}

/** `empty`: as its package has created it. `unknown`: it cannot be examined. */
export type DataState = 'none' | 'empty' | 'some' | 'unknown';

export type CopyState =
  | 'stopped'
  | 'starting'
  | 'primary'
  | 'streaming'
  | 'waiting'
  | 'rewinding'
  | 'copying'
  /** Its data does not fit that of the primary, and only a person may give it up. */
  | 'blocked';

export interface CopyReport {
  readonly data: DataState;
  readonly identity?: string | undefined;
  /** It is, or last was, a primary. */
  readonly isOrigin?: boolean | undefined;
  /** It has all that it has ever acknowledged, so it can take part in an election. */
  readonly counts: boolean;
  /** It can do so without being started. */
  readonly sealsStopped?: boolean | undefined;
  /** As in a look. */
  readonly hasUnreplicated?: true | undefined;
  /** The term of its last record. */
  readonly term?: number | undefined;
  readonly state: CopyState;
  readonly percent?: number | undefined;
  /** What keeps it from its next step. */
  readonly trouble?: string | undefined;
  /** It needs a full copy, and its disk has no room for that beside the present data. */
  readonly lacksRoom?: true | undefined;
  /** It cannot connect before it has applied the records on its disk. */
  readonly isReplaying?: true | undefined;
  /** Of a primary: replicas cannot log in yet. */
  readonly isPreparing?: true | undefined;
  /** Of a primary: a commit has been waiting for a replica for seconds. */
  readonly commitsHang?: true | undefined;
  /** Identifies the settings that it runs with. */
  readonly goal?: number | undefined;
  /** Of a primary: the bytes that each connected replica has yet to apply. */
  readonly lags?: Readonly<Record<string, number>> | undefined;
  /** Of a primary: the replicas that are too far behind for readers, or have stopped taking records. */
  readonly lagging?: readonly NodeId[] | undefined;
  readonly server?: ServerFacts | undefined;
}

export interface ServerFacts {
  readonly port: number;
  readonly startedAt?: string;
  /** It does not listen on the floating address. */
  readonly missesAddress?: boolean;
  /** Settings that must be at least as high on a replica as on its primary. */
  readonly limits: Readonly<Record<string, number>>;
  /** What must be equal on all copies, or clients notice a promotion. */
  readonly traits: Readonly<Record<string, string>>;
  readonly pendingRestart: readonly string[];
  /** The slots of logical consumers that are to survive a promotion. A replica lists those that would. */
  readonly slots?: readonly string[] | undefined;
  readonly risks?: readonly Risk[] | undefined;
}

/** What a node asks of the log. A change with a `version` is void once the set has another one. */
export type SetChange =
  | { readonly kind: 'report'; readonly report: CopyReport }
  | { readonly kind: 'seal'; readonly version: number; readonly tip: Tip }
  /** For the next term. Without a lineage, the data of this node begins the set again. */
  | {
      readonly kind: 'claim';
      readonly version: number;
      readonly lineage?: Lineage | undefined;
      readonly position: number;
    }
  | { readonly kind: 'regroup'; readonly version: number; readonly wanted: readonly NodeId[] }
  | { readonly kind: 'settle' | 'late'; readonly version: number }
  | { readonly kind: 'decline'; readonly version: number; readonly reason: string }
  | ArchiveChange
  /** The primary has confirmed commits without the members. Since feature level 29. */
  | { readonly kind: 'lapse'; readonly version: number }
  /** Takes the turn for this repair if it is free, and gives up any other. Since feature level 29. */
  | { readonly kind: 'turn'; readonly repair: RepairKind | undefined }
  /** The decisions of a person; `discard` since feature level 29. */
  | { readonly kind: 'force' | 'replace' | 'discard' };

export interface SetCommand {
  readonly kind: 'replica-set';
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly incarnation: number;
  readonly change: SetChange;
}

declare module '../../../../model/command.ts' {
  interface LogCommands {
    /** Since feature level 28. */
    readonly postgresql: SetCommand;
  }
}

declare module '../../../../model/status.ts' {
  interface ClusterStatus {
    readonly replicaSets?: readonly ReplicaSet[] | undefined;
  }
}

export function emptySet(resource: ResourceId, version: number): ReplicaSet {
  return { resource, lineage: [], members: [], wanted: [], version, copies: {} };
}

/** The slots of the last primary that a promotion of this copy would lose. */
export function missingSlots({ copies, primary }: ReplicaSet, node: NodeId): readonly string[] {
  const own = copies[node]?.server?.slots ?? [];
  return copies[primary?.node ?? '']?.server?.slots?.filter((it) => !own.includes(it)) ?? [];
}
