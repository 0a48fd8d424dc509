import type { ClusterConfig } from './config.ts';
import type { InstanceId, NodeId, ResourceId } from './ids.ts';
import type { Reason, ReasonOf } from './reason.ts';
import type { NodeFault } from './standing/fault-kinds.ts';
import type { ClusterStatus, OrderAction } from './status.ts';
import type { InstanceRevision, UpdateCommand, UpdateProgress } from './updates/update-status.ts';

/** What the scheduler decides from: equal snapshots give equal plans. */
export interface Snapshot {
  readonly config: ClusterConfig;
  readonly status: ClusterStatus;
  /** Wall-clock time in ms since 1970, for failure windows and bans with an end. */
  readonly wallMs: number;
  /** One-time wishes of operators that are not configuration: `resource move`, `resource restart`. */
  readonly wishes: readonly Wish[];
  /** Nodes that asked to leave: everything moves away from them first. */
  readonly leaving: readonly NodeId[];
  /** Instances that run with an older definition (agent, parameters): they are restarted in place. */
  readonly changed?: readonly InstanceId[];
  /** Instances that run with other parameters, all of which their agents take over without a restart. */
  readonly reloads?: readonly InstanceId[];
  /** The instances of resources with an update. Only those in their turn are among `changed` and `reloads`. */
  readonly revisions?: readonly InstanceRevision[] | undefined;
  /** Updates wait for no time and no check. */
  readonly isForecast?: boolean | undefined;
  /**
   * Set only if settings turn probes off: instances without a status that the cluster may have started on a node. They are
   * probed in spite of these settings.
   */
  readonly unconfirmed?: readonly { readonly instance: InstanceId; readonly node: NodeId }[];
  /**
   * Instances without a status that may be running, for example since before the last join of their node. Each is probed under
   * its name, also if the node would now get another one, or none.
   */
  readonly unprobed?: readonly { readonly instance: InstanceId; readonly node: NodeId }[];
  /** Added primitives that have neither had a run, nor a probe on each node. Something else may have started them. */
  readonly newcomers?: readonly ResourceId[] | undefined;
}

/** Gone as soon as it is fulfilled or cannot be. */
export type Wish =
  | {
      readonly kind: 'move';
      readonly id: number;
      readonly resource: ResourceId;
      readonly to: NodeId;
      /** How often the target of a switchover has given back its order to promote. Since feature level 28. */
      readonly withdrawals?: number;
    }
  | {
      readonly kind: 'restart';
      readonly id: number;
      readonly resource: ResourceId;
      /** Instances started by an order newer than this have been restarted. */
      readonly afterOrder: number;
    };

/** The decision of the scheduler. */
export interface Plan {
  readonly assignments: readonly Assignment[];
  /** The actions, in an order in which they could be done one after the other. */
  readonly actions: readonly PlannedAction[];
  /** Wishes that are fulfilled or hopeless, to be forgotten. */
  readonly wishesDone: readonly {
    readonly id: number;
    readonly fulfilled: boolean;
    readonly reason: Reason | undefined;
  }[];
  /** What failures keep off nodes at present, each with its end. */
  readonly bans: readonly FailureBan[];
  /** What the cluster is to remember about copies with data; absent: nothing new. */
  readonly copyNotes?: readonly CopyNote[];
  /** Where each update stands, and the entries for its next steps; absent: there are none. */
  readonly updates?: readonly UpdateProgress[] | undefined;
  readonly updateCommands?: readonly UpdateCommand[] | undefined;
  /** When the plan may change without any new fact (a failure is forgotten, a ban ends); wall clock, ms. */
  readonly recheckAtMs: number | undefined;
}

/** A permanent attribute of a node (`copy-holders.ts`); without a value it is deleted. */
export interface CopyNote {
  readonly node: NodeId;
  readonly name: string;
  readonly value: string | undefined;
}

/** Former failures that keep a resource off a node. */
export type FailureBan = ReasonOf<'too-many-failures' | 'unusable'>;

/** The assigned node of an instance, and why; or why it has none. */
export interface Assignment {
  readonly instance: InstanceId;
  readonly resource: ResourceId;
  readonly node: NodeId | undefined;
  /** Whether it should be promoted there; undefined: as `started`, or nothing where it has no node. */
  readonly role?: 'promoted';
  /** Why a copy of a promotable clone is not promoted. */
  readonly notPromoted?: Reason;
  readonly reason: Reason;
}

export interface Candidate {
  readonly node: NodeId;
  /** -1000000: impossible. */
  readonly score: number;
  readonly reasons: readonly Reason[];
  /** The arithmetic, where it was asked for: their sum, capped at ±1000000, is the score. */
  readonly terms?: readonly Contribution[];
  /** Its faults for this resource, the worst first. They count before the score. Absent: it has none. */
  readonly faults?: readonly NodeFault[];
}

/** What one cause adds to the score of a node. */
export interface Contribution {
  readonly score: number;
  readonly reason: Reason;
}

export interface Placement {
  readonly instance: InstanceId;
  readonly resource: ResourceId;
  readonly node: NodeId | undefined;
  readonly candidates: readonly Candidate[];
}

export interface PlannedAction {
  /** Unique in the plan, stable for equal plans: `start web on alpha`. */
  readonly id: string;
  readonly action: OrderAction;
  readonly instance: InstanceId;
  readonly node: NodeId;
  /** For a live migration: the other node. */
  readonly peer?: NodeId;
  /** Already ordered and not yet answered: not to be ordered again; what depends on it waits. */
  readonly inFlight: boolean;
  /** Ids of the actions that must have succeeded before. No other barrier exists. */
  readonly after: readonly string[];
  /** Why it cannot be done now although the plan wants it; such actions are never ordered. */
  readonly blockedBy: Reason | undefined;
  readonly takeover: boolean;
  readonly reason: Reason;
}
