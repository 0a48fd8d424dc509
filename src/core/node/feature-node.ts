import type { RequestOf, Topic } from '../../api/declared/declaration.ts';
import type { featureRequests } from '../../api/declared/declared.ts';
import type { ApiResponse, StatusReport } from '../../api/requests.ts';
import { inRankOrder, type Ranked } from '../../base/ranked.ts';
import * as features from '../../features/node-parts.ts';
import type { Command } from '../../model/command.ts';
import type { InstanceId, NodeId, ResourceId } from '../../model/ids.ts';
import type { Plan, Snapshot } from '../../model/plan.ts';
import type { Order } from '../../model/status.ts';
import type { ClusterState } from '../store/cluster-state.ts';
import type { NodeContext } from './context.ts';
import type { CurrentReads } from './log/current-reads.ts';
import type { PendingProposals } from './log/pending-proposals.ts';
import type { HeartDeadlines } from './members/heart-deadlines.ts';
import type { Next } from './next-command.ts';
import type { NodePart } from './node-part.ts';
import type { LocalHistory } from './observe/local-history.ts';
import type { Attributes } from './work/attributes.ts';
import type { Reports } from './work/reports.ts';

/** What a feature adds to the agent's machine. Only `part` has memory; the other methods read the applied state. */
export interface FeatureNode extends Ranked {
  part?(around: PartAround): NodePart | readonly NodePart[];
  /** Its fields of the status report; none if the cluster does not use the feature. `assumed`: as in `PartAround`. */
  report?(context: NodeContext, assumed: ClusterState | undefined): Partial<StatusReport>;
  /** Clients can wait for changes of this. */
  readonly watched?: Watched;
  /** Whether the log has given a node work of this feature. The node leaves the cluster only when that is over. */
  hasWork?(state: ClusterState, node: NodeId): boolean;
  /** Whether a command gives a node work that screens show as running as soon as the log has it. */
  givesWork?(command: Command, node: NodeId): boolean;
  /** How long each order for a node waits before it begins, in ms; undefined: none waits. */
  delays?(state: ClusterState, node: NodeId): ((order: Order) => number) | undefined;
  /** The copies that still finish the work of their clients. The leader orders no stop for these, and no update restarts them. */
  draining?(state: ClusterState, plan: Plan): readonly DrainingCopy[];
  /** Whether a command may have ended such a drain. */
  endsDrain?(command: Command): boolean;
  /** Places of this feature in the gate that end with the lease, also if the gate is only paused. */
  unpaused?(state: Pick<ClusterState, 'config'>): readonly InstanceId[];
  /** What the leader does about a request of this feature that becomes a command of its `FeatureStore`. */
  planned?(request: RequestOf<typeof featureRequests>, context: NodeContext): Next | undefined;
  /** The answer of `why` for a name of this feature; undefined for other names. */
  why?(name: ResourceId, snapshot: Snapshot, state: ClusterState): ApiResponse | undefined;
}

export interface DrainingCopy {
  readonly resource: ResourceId;
  readonly node: NodeId;
}

/** The parts of the core that the part of a feature may use. */
export interface PartAround {
  /** Repeats a command until the log shows it, across changes of the leader. */
  readonly proposals: PendingProposals;
  /** Puts facts about the instances on this node into the log. */
  readonly reports: Reports;
  /** Puts facts about this node into the log, until its incarnation ends. */
  readonly attributes: Pick<Attributes, 'setOwn'>;
  readonly currentReads: CurrentReads;
  /** Whether processes may start: the gate of the incarnation is open, and the heart knows how to stop them. */
  readonly mayStart: (incarnation: number) => boolean;
  /** Kills all resources of this incarnation, and joins again. False: it has ended already. */
  readonly rejoin: (incarnation: number, context: NodeContext) => boolean;
  /** When the heart does that by itself. */
  readonly deadlines: Pick<HeartDeadlines, 'inherited' | 'set'>;
  /** The state by which this node acts while it continues without a quorum. */
  readonly assumed: () => ClusterState | undefined;
  /** The events of this node that wait for a quorum. */
  readonly history: Pick<LocalHistory, 'unreported' | 'markAlerted'>;
  /** Number of processors of this host. */
  readonly processors: number;
}

export interface Watched {
  readonly topic: Topic;
  /** The number differs whenever waiting clients may have news; it is 0 for an empty state. */
  versionOf(state: ClusterState): number;
}

/** The parts of features act in this order. */
export const featureNodes: readonly FeatureNode[] = inRankOrder<FeatureNode>(features);
