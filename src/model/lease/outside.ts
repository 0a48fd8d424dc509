import type { ClusterConfig, PrimitiveConfig } from '../config.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import { kindOf } from '../kinds/kinds.ts';
import type { OperationResult } from '../operation.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { allPrimitives } from '../resources/resources.ts';
import {
  type Failure,
  type InstanceRole,
  type InstanceStatus,
  isAlive,
  NOT_RUNNING,
  runningCodes,
} from '../status.ts';

/** An instance runs where the end of the lease does not stop it: something else has started it, or it was released. */
export interface Outside {
  /** Why it cannot be taken over without a restart; undefined: it can. */
  readonly obstacle?: string | undefined;
  /** It has run since the cluster was disarmed. */
  readonly isFromDisarmed?: true | undefined;
  /** Set while maintenance releases it: the number of its run. This and the following fields exist since feature level 28. */
  readonly run?: number | undefined;
  /** Its node has not confirmed the release yet, so the end of the lease may still stop it. */
  readonly isPending?: true | undefined;
  /** It is a unit that is down, and a person wants to start it on another node. */
  readonly isWanted?: true | undefined;
  /** It is a unit whose stop by hand from before the maintenance still holds. */
  readonly isStoppedByHand?: true | undefined;
}

/** How an operation treats what the cluster has not started. */
export interface Seeking {
  /** All that runs counts as outside, and an address may be the only one of its device. */
  readonly isDisarmed: boolean;
  /** Another program may be in charge, so the probe must not do what a monitor of its agent repairs in passing. */
  readonly isReadOnly: boolean;
  /** A released unit that is down stays free to start on this node. Otherwise the probe protects it again. */
  readonly keepsUnit?: boolean;
  /** The addresses of the node's own links, which are never floating ones. */
  readonly links: readonly string[];
}

/** The result of a probe of an instance that its node does not own. */
export interface Sighting extends Pick<Outside, 'obstacle' | 'isStoppedByHand'> {
  readonly instance: InstanceId;
  readonly role: InstanceRole;
  /** It neither runs nor is stopped: the exit code of the probe. The obstacle is its reason. */
  readonly failedWith?: number | undefined;
  readonly reloadable?: readonly string[] | undefined;
}

const PROMOTED: readonly number[] = [8, 191];
const NOT_INSTALLED = 5;

type Probed = Pick<OperationResult, 'status' | 'exitCode' | 'reason' | 'outside' | 'reloadable'>;

export function sightingOf(instance: InstanceId, result: Probed): Sighting {
  const { status, exitCode, reason, outside, reloadable } = result;
  // M4: a unit that may start at any moment keeps its record.
  if (exitCode === NOT_RUNNING && outside !== undefined)
    return { instance, role: 'started', failedWith: exitCode, obstacle: reason };
  const isDown = exitCode === NOT_RUNNING || exitCode === NOT_INSTALLED;
  if (isDown || status === 'refused' || status === 'not-installed') {
    return { instance, role: 'stopped' };
  }
  if (status !== 'done' || !runningCodes.includes(exitCode)) {
    return { instance, role: 'started', failedWith: exitCode, obstacle: reason };
  }
  const role = PROMOTED.includes(exitCode) ? 'promoted' : 'started';
  const found = outside ?? { obstacle: 'its agent cannot take over what runs' };
  return { instance, role, ...found, ...(reloadable && { reloadable }) };
}

/** A copy that a person has promoted fails its monitor. Unless it is adopted (M8), it keeps its former role in the log. */
export function isFoundPromoted(failure: Pick<Failure, 'exitCode'> | undefined): boolean {
  return failure !== undefined && PROMOTED.includes(failure.exitCode);
}

/** Whether no monitor of an owner says how the instance is. */
export function isUnwatched(status: InstanceStatus): boolean {
  const { assignment, blocked, role, outside, migratedTo, arrivingFrom } = status;
  if ((blocked ?? migratedTo ?? arrivingFrom ?? outside?.isPending) !== undefined) return false;
  if (role !== 'stopped' && !isAlive(status)) return true;
  return assignment === undefined && (role === 'stopped' || outside !== undefined);
}

/** Whether a sighting changes a status. An owner keeps its failure until the instance runs again. */
export function isNews(status: InstanceStatus | undefined, sighting: Sighting): boolean {
  if (status === undefined || !isUnwatched(status)) return false;
  const { role, failedWith, obstacle } = sighting;
  if (status.assignment !== undefined) return role !== 'stopped' && failedWith === undefined;
  if (status.role !== role || status.outside?.isStoppedByHand !== sighting.isStoppedByHand)
    return true;
  // The words of a failure may differ each time.
  if (failedWith !== undefined) return status.failed?.exitCode !== failedWith;
  return !isAlive(status) && role !== 'stopped' ? true : status.outside?.obstacle !== obstacle;
}

/** Whether an instance is in maintenance on a node: by the cluster, the node or its resource. */
export function isInMaintenance(
  config: ClusterConfig,
  instance: InstanceId,
  node: NodeId,
): boolean {
  return (
    config.options.maintenance ||
    config.nodes[node]?.maintenance === true ||
    maintainedIn(config).has(primitiveOf(instance))
  );
}

/** Whether a resource ends with the lease also while the cluster is disarmed. */
export function staysInGate({
  agent,
  parameters,
}: Pick<PrimitiveConfig, 'agent' | 'parameters'>): boolean {
  return kindOf(agent).staysInGate?.(parameters, agent) === true;
}

export function hasMaintenance(config: ClusterConfig): boolean {
  const hasNode = Object.values(config.nodes).some((node) => node.maintenance);
  return config.options.maintenance || hasNode || maintainedIn(config).size > 0;
}

const maintained = new WeakMap<ClusterConfig, ReadonlySet<ResourceId>>();

/** The primitives with a maintenance of their own. Computed once for each configuration: there may be thousands. */
export function maintainedIn(config: ClusterConfig): ReadonlySet<ResourceId> {
  const found =
    maintained.get(config) ??
    new Set(
      allPrimitives(config).flatMap(({ id }) => (settingsOf(config, id).maintenance ? [id] : [])),
    );
  maintained.set(config, found);
  return found;
}

/** Whether the cluster must change nothing about an instance on a node. Without a node: on all nodes. */
export function isLeftAlone(
  config: ClusterConfig | undefined,
  instance: InstanceId,
  node?: NodeId,
): boolean {
  if (config === undefined) return false;
  const { maintenance, managed } = settingsOf(config, primitiveOf(instance));
  const isNodeLeftAlone = node !== undefined && config.nodes[node]?.maintenance === true;
  return config.options.maintenance || isNodeLeftAlone || maintenance || !managed;
}
