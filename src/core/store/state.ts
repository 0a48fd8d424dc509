import type { ClusterSecrets } from '../../model/command.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { type FencingStatus, noFencingStatus } from '../../model/fencing/fencing.ts';
import type { HealthStatus } from '../../model/health/health-status.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import type { Disarmed } from '../../model/lease/disarmed.ts';
import type { InstanceHazards } from '../../model/lease/hazards.ts';
import type { DataStatus } from '../../model/local-data/data-status.ts';
import type { RemovedNode } from '../../model/nodes/gone-nodes.ts';
import type { RestartCost } from '../../model/patience/restart-cost.ts';
import type { Wish } from '../../model/plan.ts';
import { RowTable } from '../../model/resources/row-table.ts';
import type { Disruption } from '../../model/standing/disruption.ts';
import type { Failure, HaltStatus, Interrupted, Order, ShutdownLock } from '../../model/status.ts';
import { InstanceTable } from './instance-table.ts';
import { MemberTable } from './member-table.ts';
import type { KeptRevision } from './revisions.ts';
import { RunTable } from './runs/run-table.ts';
import { SectionStates } from './section-states.ts';
import type { StoredUpdate } from './updates/stored-update.ts';

/** The replicated state as the handlers change it. Only `ClusterState` holds one. */
export interface State {
  /** Index of the last applied entry. */
  index: number;
  /** Leader's wall clock of the last command. */
  lastMs: number;
  clusterId: string;
  /** Undefined until the bootstrap command. */
  config: ClusterConfig | undefined;
  configVersion: number;
  configSource: string | undefined;
  /** Earlier configurations, oldest first; the last one is the present one. */
  revisions: readonly KeptRevision[];
  secrets: ClusterSecrets;
  readonly members: MemberTable;
  /** The last removed nodes, so that one which returns learns of that. Since feature level 20. */
  removed?: readonly RemovedNode[] | undefined;
  readonly leaving: Set<NodeId>;
  /** The instances by `instance@node`. */
  readonly instances: InstanceTable;
  /** Where each instance may run, and the definition of its start. */
  readonly runs: RunTable;
  /** The keys of the definitions that only a probe has brought. For screens only, so not in snapshots. */
  readonly probedOnly: Set<string>;
  /** The orders by id, oldest first. */
  readonly orders: RowTable<number, Order>;
  failures: readonly Failure[];
  locks: readonly ShutdownLock[];
  interrupted: readonly Interrupted[];
  /** Undefined before the first report about a check. */
  health?: readonly HealthStatus[] | undefined;
  /** Undefined before the first measurement. */
  costs?: readonly RestartCost[] | undefined;
  hazards?: readonly InstanceHazards[] | undefined;
  /** Undefined before the first resource with data on a node. */
  data?: DataStatus | undefined;
  /** Undefined while there is none. */
  updates?: readonly StoredUpdate[] | undefined;
  disruption?: Disruption | undefined;
  wishes: readonly Wish[];
  fencing: FencingStatus;
  halt: HaltStatus | undefined;
  disarmed?: Disarmed | undefined;
  released?: readonly ResourceId[] | undefined;
  /** The keys of the instances that have `outside`, sorted; undefined: none. */
  outside?: readonly string[] | undefined;
  /** The cluster's feature level. */
  level: number;
  /** The states of the sections, which are nearly independent of the rest. */
  readonly sections: SectionStates;
  /** The newest ones, oldest first. */
  readonly events: ClusterEvent[];
  /** The last few of each instance and node from before those, oldest first. Since feature level 17. */
  earlierEvents?: readonly ClusterEvent[] | undefined;
  nextOrder: number;
  nextWish: number;
  nextFence: number;
  nextNumber: number;
  nextEvent: number;
}

export function emptyState(): State {
  return {
    index: 0,
    lastMs: 0,
    clusterId: '',
    config: undefined,
    configVersion: 0,
    configSource: undefined,
    revisions: [],
    secrets: { datagramKeys: [] },
    members: new MemberTable(),
    leaving: new Set(),
    instances: new InstanceTable(),
    runs: new RunTable(),
    probedOnly: new Set(),
    orders: new RowTable(),
    failures: [],
    locks: [],
    interrupted: [],
    wishes: [],
    fencing: noFencingStatus,
    halt: undefined,
    level: 1,
    sections: new SectionStates(),
    events: [],
    nextOrder: 1,
    nextWish: 1,
    nextFence: 1,
    nextNumber: 1,
    nextEvent: 1,
  };
}
