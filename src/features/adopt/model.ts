import type { InstanceId, NodeId, ResourceId } from '../../model/ids.ts';
import type { PlannedAction } from '../../model/plan.ts';
import type { Remedy } from '../../model/quorum/survival.ts';
import type { InstanceRole } from '../../model/status.ts';

export interface Place {
  readonly instance: InstanceId;
  readonly node: NodeId;
}

/** What the end of maintenance, or of the disarmed time, would do with the running instances. */
export interface Adoption {
  /** Instances that run outside the lease. One with an obstacle is restarted. */
  readonly found: readonly (Place & {
    readonly role: Exclude<InstanceRole, 'stopped'>;
    readonly obstacle?: string | undefined;
  })[];
  /** Instances that end with the lease although the cluster is disarmed. */
  readonly bound: readonly Place[];
  /** Nodes that are no members, and that the cluster would wait for. */
  readonly away: readonly NodeId[];
  /** What the cluster would do afterwards, without probes. */
  readonly actions: readonly PlannedAction[];
  /** Running instances that an update would restart or reload after those actions. Older versions do not say. */
  readonly updated?: readonly (Place & { readonly action: 'restart' | 'reload' })[];
}

/** The services that the failure of one node stops until it is back. */
export interface Loss {
  readonly node: NodeId;
  /** Under the watched manager; undefined: it does not say. */
  readonly former?: readonly string[] | undefined;
  /** Under holdfast. */
  readonly stops: readonly ResourceId[];
  /** Under holdfast only. */
  readonly worse: readonly ResourceId[];
}

/** What the cluster would survive after the takeover. */
export interface Outlook {
  readonly losses: readonly Loss[];
  /** It would survive less than the watched manager, and the configuration does not accept that. */
  readonly isOpen: boolean;
  readonly remedies: readonly Remedy[];
}

/** What the cluster would have done about a resource that has ended, or whose node was silent. */
export interface Would {
  readonly action: 'take-over' | 'restart' | 'nothing';
  readonly node?: NodeId | undefined;
  /** When it would have ordered the start or promotion. */
  readonly atMs?: number | undefined;
  readonly why?: string | undefined;
}

/** The other manager has moved a resource, or the promoted role of a clone. */
export interface Failover {
  readonly resource: ResourceId;
  readonly role: 'started' | 'promoted';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly cause: 'node-silent' | 'stopped';
  /** The last packet of the former node, or the probe that has missed the resource there. */
  readonly beganMs: number;
  /** The probe that has found it on the new node. */
  readonly doneMs: number;
  readonly would: Would;
}

/** A node would have lost its lease, and came back without a restart and without a failover of the other manager. */
export interface WrongLoss {
  readonly node: NodeId;
  readonly atMs: number;
  readonly silentMs: number;
  /** The lease time of that moment. */
  readonly detectMs: number;
  /** What ran there. */
  readonly resources: readonly ResourceId[];
  readonly avoidedBy: { readonly detectMinMs: number; readonly detectMaxMs: number };
}

/** What the cluster has seen in the newest period of watching, oldest first. Times are wall-clock ms. */
export interface Evidence {
  /** Undefined: it has never watched, or has seen nothing. */
  readonly manager?: string | undefined;
  readonly sinceMs: number;
  /** False: notes were dropped, because there were too many. */
  readonly isComplete: boolean;
  readonly failovers: readonly Failover[];
  readonly wrongLosses: readonly WrongLoss[];
}
