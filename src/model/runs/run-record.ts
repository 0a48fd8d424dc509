import type { InstanceId, NodeId, ResourceId } from '../ids.ts';
import type { CloneShape } from '../resources/clone-shape.ts';
import type { ClusterStatus } from '../status.ts';

/**
 * What the end of its node's lease does to a run.
 *
 *   gate       stops it
 *   copy       ends only its promoted role
 *   beyond     nothing, because the kernel or another daemon runs it (`beyondLease`)
 *   released   nothing, because it is outside the gate until its node has taken it over
 *   foreign    the same, and the cluster has neither started it nor decided about it, so it has no definition of its own
 */
export type Custody = 'gate' | 'copy' | 'beyond' | 'released' | 'foreign';

/**
 * An instance may be running on a node (docs/dev/model/runs.md). Its `InstanceStatus` ends with the membership of the node. This
 * record ends only by a stop, by a probe with the definition of its start, or by a proof.
 */
export interface RunRecord {
  readonly instance: InstanceId;
  readonly node: NodeId;
  /** The number of the order that started or found it. */
  readonly began: number;
  /** Its newest assignment, also while its status has none; undefined: the node has never owned it. */
  readonly assignment?: number | undefined;
  readonly custody: Custody;
  /** It is promoted, or has an order for that. */
  readonly isPromoted?: true | undefined;
  /** It has no status, as after a join of its node, and waits for a probe. */
  readonly isUnprobed?: true | undefined;
  /** M6: no probe has found it, but a person may have started it in a maintenance. Since feature level 28. */
  readonly isSuspected?: true | undefined;
  /** As in its status. */
  readonly isGivenUp?: true | undefined;
  /** An update has ended without it, although it was due for a restart. So it is not taken over. */
  readonly hasMissedRestart?: true | undefined;
  /** Resources of a later configuration that may be the same service, such as its new name. */
  readonly successors?: readonly ResourceId[] | undefined;
  /** Set while the configuration has no such instance. */
  readonly former?: FormerPlace | undefined;
}

/** The part of the last configuration with an instance that its stop still needs. */
export interface FormerPlace {
  readonly shape?: CloneShape | undefined;
  /** The primitives that stop before it, and those that stop after it. */
  readonly dependents: readonly ResourceId[];
  readonly prerequisites: readonly ResourceId[];
  readonly tickets: readonly { readonly ticket: string; readonly isPromotedOnly: boolean }[];
}

export function isOutside(run: Pick<RunRecord, 'custody'> | undefined): boolean {
  return run?.custody === 'released' || run?.custody === 'foreign';
}

/** The instances that a node may be running. Facts of an older feature level show only those that it owns. */
export function instancesAt(
  { runs, instances }: Pick<ClusterStatus, 'runs' | 'instances'>,
  node: NodeId | string,
): readonly InstanceId[] {
  const all = runs ?? instances.filter(({ assignment }) => assignment !== undefined);
  return all.filter((item) => item.node === node).map(({ instance }) => instance);
}

/** The runs outside the lease about which their nodes cannot report at present. */
export function unreportedRuns({
  runs = [],
  members,
}: Pick<ClusterStatus, 'runs' | 'members'>): readonly RunRecord[] {
  const isAway = (node: NodeId): boolean =>
    members.some((member) => member.node === node && member.presence !== 'joined');
  return runs.filter((run) => isOutside(run) && isAway(run.node));
}

/** Its node has joined again, which does not end a run outside the lease, and no probe has shown yet whether it still runs. */
export function mayHaveOutlived(run: RunRecord): boolean {
  return run.isUnprobed === true && isOutside(run) && !run.isSuspected;
}
