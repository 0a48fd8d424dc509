import { type ClusterConfig, defaultNode, type OnFail } from '../config.ts';
import { type NodeId, primitiveOf } from '../ids.ts';
import { onFailOfOperation } from '../resources/on-fail.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { primitiveById } from '../resources/resources.ts';
import type { ClusterStatus, Failure, InstanceStatus } from '../status.ts';
import { type FenceCause, levelsFor } from './fencing.ts';

/** A failure on a working node that only the loss of its power ends. */
export interface FencedFailure {
  readonly node: NodeId;
  readonly incarnation: number;
  readonly cause: FenceCause;
}

/** What a failed stop may lead to, other than fencing; values without a meaning for a stop are ignored. */
const others: readonly OnFail[] = ['block', 'ignore', 'restart', 'move'];

/** Failed stops, and failures with `on-fail: fence`, whose node is to be fenced for them. */
export function failuresToFence(
  config: ClusterConfig,
  { instances, members }: Pick<ClusterStatus, 'instances' | 'members'>,
): readonly FencedFailure[] {
  if (config.fencing === undefined) return [];
  return instances.flatMap((item): readonly FencedFailure[] => {
    const { node } = item;
    const cause = causeOf(config, item);
    const member = members.find((other) => other.node === node);
    if (cause === undefined || member?.presence !== 'joined') return [];
    return [{ node, incarnation: member.incarnation, cause }];
  });
}

/** Whether the instance is left as it is until its node is fenced (`on-fail: fence`). */
export function awaitsFencing(config: ClusterConfig | undefined, failure: Failure): boolean {
  const isAsked = failure.fences === true && failure.isCleared !== true;
  return isAsked && config !== undefined && mayFenceFor(config, failure);
}

function causeOf(config: ClusterConfig, item: InstanceStatus): FenceCause | undefined {
  const { instance, failed, blocked } = item;
  if (failed !== undefined && awaitsFencing(config, failed)) {
    return { kind: 'on-fail', instance, action: failed.action };
  }
  if (blocked === undefined || !mayFenceFor(config, item)) return undefined;
  const primitive = primitiveById(config, primitiveOf(instance));
  const said = primitive === undefined ? undefined : onFailOfOperation(config, primitive, 'stop');
  return said !== undefined && others.includes(said)
    ? undefined
    : { kind: 'stop-failed', instance };
}

/** The node has a device, and no user has taken it or the resource out of the cluster's hands. */
export function mayFenceFor(
  config: ClusterConfig,
  { instance, node }: Pick<Failure, 'instance' | 'node'>,
): boolean {
  if (config.options.maintenance || levelsFor(config.fencing, node).length === 0) return false;
  if ((config.nodes[node] ?? defaultNode).maintenance) return false;
  const { managed, maintenance } = settingsOf(config, primitiveOf(instance));
  return managed && !maintenance;
}
