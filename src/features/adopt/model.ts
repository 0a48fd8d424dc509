import type { InstanceId, NodeId } from '../../model/ids.ts';
import type { PlannedAction } from '../../model/plan.ts';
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
}
