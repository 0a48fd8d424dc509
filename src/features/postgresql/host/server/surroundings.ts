import type { NodeId, ResourceId } from '../../../../model/ids.ts';
import type { Operation, OperationResult } from '../../../../model/operation.ts';
import type { MemberStatus } from '../../../../model/status.ts';
import type { DatabaseConfig } from '../../model/database.ts';
import type { ReplicaSet } from '../../model/replicas/replica-set.ts';

/** What the host of a copy needs from the agent. */
export interface Surroundings {
  readonly resource: ResourceId;
  readonly self: NodeId;
  readonly stateDirectory: string;
  /** Undefined after the removal of the resource, which is still stopped then. */
  database(): DatabaseConfig | undefined;
  set(): ReplicaSet | undefined;
  /** The nodes that may have a copy. */
  hosts(): readonly MemberStatus[];
  /** The log says that this node runs its copy. */
  isOwned(): boolean;
  isLeftAlone(): boolean;
  /** All nodes offer TLS and take the access rules of the primary, so both are required. */
  isStrict(): boolean;
  /** The password of replication; undefined until this node has it. `creates`: makes one unless the cluster has one. */
  password(creates: boolean): Promise<string | undefined>;
  onUnit(operation: Operation): Promise<OperationResult>;
}
