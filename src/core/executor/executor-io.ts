import type { Instant } from '../../base/instant.ts';
import type { MonitorConfig, PrimitiveConfig } from '../../model/config.ts';
import type { InstanceId, NodeId, ResourceId } from '../../model/ids.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { CloneShape } from '../../model/resources/clone-shape.ts';
import type { InstanceRole, NoticeType, Order } from '../../model/status.ts';

/** All that this node needs to know of a resource to run its operations. */
export interface Work {
  readonly primitive: PrimitiveConfig;
  readonly shape: CloneShape | undefined;
  /** Set for a copy with an order, if its clone wants notifications: the state of all copies. */
  readonly copies?: CloneView | undefined;
  /** Set for a copy of a clone that continues to run without a lease, but must not be promoted then. */
  readonly isOnlyDemoted: boolean;
  /** The instance stands still while the gate is paused. */
  readonly isOnlyPaused?: boolean;
  /** The instance continues to run without a lease. */
  readonly isKept: boolean;
  /** The instance may run on two nodes for a moment. */
  readonly mayOverlap?: boolean;
  /** For a start of an address: another member has just removed it. */
  readonly isHandedOver?: boolean;
  /** The actions that have the time limits of the instance's systemd unit. */
  readonly unitLimited?: readonly string[];
  /** The instance hangs: the first step of its stop gets at most this time. */
  readonly stopWithinMs?: number | undefined;
  /** The instance's processes must end with the lease. */
  readonly endsWithLease?: boolean;
}

/** An order for this node; `work` is undefined if the configuration does not have the resource. */
export interface OrderedWork {
  readonly order: Order;
  readonly work: Work | undefined;
  /** The order begins this long after it has arrived, because clients of the instance need the time to leave; undefined: 0. */
  readonly delayMs?: number;
  readonly veto?: Veto | undefined;
}

/** Keeps an order from beginning: for now, or with this answer. `cancelled`: a former agent may have begun it. */
export type Veto =
  | { readonly kind: 'wait' }
  | { readonly kind: 'refused' | 'cancelled'; readonly reason: string };

/** A copy of a clone and its node, as agents receive it. */
export interface CopyPlace {
  readonly instance: InstanceId;
  readonly node: NodeId;
}

/** Orders with the same action for copies of one clone. The copies on this node must be notified of them. */
export interface DueNotice {
  readonly type: NoticeType;
  readonly orders: readonly Order[];
  /** The active copies on this node. */
  readonly copies: readonly { readonly instance: InstanceId; readonly work: Work }[];
  /** The state of the clone before any of its orders. */
  readonly clone: CloneView;
}

/** The state of all copies of a clone, on all nodes. */
export interface CloneView {
  /** Starts, stops, promotions and demotions that are ordered for any of its copies. */
  readonly orders: readonly Order[];
  readonly promoted: readonly CopyPlace[];
  readonly unpromoted: readonly CopyPlace[];
  /** Copies that could be active on a node and are not. */
  readonly stopped: readonly CopyPlace[];
  /** All members. */
  readonly nodes: readonly NodeId[];
  /** The nodes that may run a copy. */
  readonly available: readonly NodeId[];
}

/** An instance that this node owns and monitors. */
export interface OwnedInstance {
  readonly instance: InstanceId;
  readonly work: Work;
  readonly role: Exclude<InstanceRole, 'stopped'>;
  /** The order that gave it to this node. */
  readonly assignment: number;
  /** The log already contains that it is degraded. */
  readonly isDegraded: boolean;
  readonly isStoppedByHand?: true | undefined;
  /** The log already contains that it has finished. */
  readonly isFinished?: boolean | undefined;
  /** The log already has its failure, so it is not reported again. */
  readonly failed: boolean;
}

/** An instance that should not run on this node. Monitors check that it does not. */
export interface AbsentInstance {
  readonly instance: InstanceId;
  readonly work: Work;
}

/** What this node must do now, according to the applied log and the heart. */
export interface Duties {
  /** This node's incarnation; 0: it is not a member. */
  readonly incarnation: number;
  /** Whether operations inside the gate may begin (R11). */
  readonly gateOpen: boolean;
  /** The gate is open, but nothing may begin before the heart has confirmed a new stop plan. */
  readonly awaitsGuard?: boolean;
  /** The heart has shut the gate, and soon kills promoted copies that are not demoted before. */
  readonly gateShut: boolean;
  /** It has frozen the processes of most instances in place of stopping them. */
  readonly gatePaused?: boolean;
  /** Number of operations that may be in their first seconds at the same time. */
  readonly operationsMax: number;
  /**
   * The lists below are only about these primitives, and the previous duties of all others still hold. Then no notification is under
   * way, and of the other fields only `gateOpen` and `awaitsGuard` may have changed.
   */
  readonly only?: ReadonlySet<ResourceId> | undefined;
  /** Orders for this incarnation that are not yet answered in the log, oldest first. */
  readonly orders: readonly OrderedWork[];
  readonly owned: readonly OwnedInstance[];
  readonly absent: readonly AbsentInstance[];
  readonly notices: readonly DueNotice[];
}

export type ExecutorInput =
  | { readonly kind: 'wake' }
  | { readonly kind: 'duties'; readonly duties: Duties }
  | {
      readonly kind: 'operation-done';
      readonly operation: number;
      readonly result: OperationResult;
    }
  /** The runtime noticed that an instance ended. `certain`: no monitor is needed to confirm it. */
  | {
      readonly kind: 'ended';
      readonly instance: InstanceId;
      readonly detail: string;
      readonly certain: boolean;
      /** A person has stopped it, so neither a pause nor the end of the lease is the cause. */
      readonly isByHand?: true;
    }
  /** A step of a local restart, after the `failure` under this assignment. It is ignored if it cannot begin immediately. */
  | {
      readonly kind: 'restart';
      readonly instance: InstanceId;
      readonly assignment: number;
      readonly action: 'stop' | 'start';
    };

export type ExecutorEffect =
  | { readonly kind: 'operate'; readonly operation: Operation }
  | { readonly kind: 'cancel'; readonly operation: number }
  /** The operation follows soon if the orders before it succeed: the runtime may begin slow preparations. */
  | { readonly kind: 'prepare'; readonly operation: Operation }
  /** Begin or end reporting when the instance ends. */
  | {
      readonly kind: 'watch';
      readonly instance: InstanceId;
      readonly primitive: PrimitiveConfig | undefined;
      readonly on: boolean;
    }
  /** The result of an order. It is emitted once; the caller must get it into the log. */
  | {
      readonly kind: 'answer';
      readonly order: Order;
      readonly result: OperationResult;
      /** Set if the operation had ended before its order arrived. */
      readonly endedAt?: Instant;
    }
  /** The stop of a local restart has ended. */
  | { readonly kind: 'cleaned-up'; readonly instance: InstanceId; readonly isStopped: boolean }
  /** After the gate was shut: a copy is no longer promoted, so the heart need not kill it. */
  | { readonly kind: 'demoted'; readonly instance: InstanceId; readonly assignment: number }
  /** Copies on these nodes were notified of orders, or did not answer in time (`late`): nothing waits for them now. */
  | {
      readonly kind: 'notified';
      readonly type: NoticeType;
      readonly orders: readonly Order[];
      /** Undefined: this node. */
      readonly nodes: readonly NodeId[] | undefined;
      readonly late: boolean;
    }
  /** The instance runs but is degraded, or no longer is (`reason` undefined). */
  | {
      readonly kind: 'degraded';
      readonly instance: InstanceId;
      readonly assignment: number;
      readonly reason: string | undefined;
      readonly isStoppedByHand?: true;
    }
  /** The instance has done its work, and has ended without a failure. */
  | { readonly kind: 'finished'; readonly instance: InstanceId; readonly assignment: number }
  /** The instance runs on this node although the cluster has not started it here. */
  | { readonly kind: 'found'; readonly instance: InstanceId }
  | {
      readonly kind: 'failure';
      readonly instance: InstanceId;
      readonly assignment: number;
      readonly action: 'monitor' | 'exit';
      readonly exitCode: number;
      readonly reason: string;
      /** The instance was stopped because the lease ended. */
      readonly byLease?: true;
      /** The monitor could not enter the shut gate, so its exit code says nothing about the instance. */
      readonly isShutOut?: true;
      /** The monitor that has failed. */
      readonly monitor?: MonitorConfig;
      /** For a monitor: when the instance was last known to work. */
      readonly workedAt?: Instant;
    };
