import type { ClusterConfig, Settings } from '../config.ts';
import { mayOverlap } from '../fencing/takeover-needs.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../ids.ts';
import { ADDRESS_RULES_LEVEL, COPIES_ALONE_LEVEL } from '../levels.ts';
import { cloneShapeOf, isBound } from '../resources/clone-shape.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { primitiveById } from '../resources/resources.ts';
import { warmGroupOf } from '../resources/warm-standby.ts';
import { attributeOfCheck } from '../rules/check-attribute.ts';

/**
 * Whether the node of a pair that has no vote may start an instance while the other one is silent.
 * `settings`: those of its resource, for callers that have them already.
 */
export function mayRunAlone(
  instance: InstanceId,
  config: ClusterConfig,
  level: number,
  settings: Settings = settingsOf(config, primitiveOf(instance)),
): boolean {
  if (level >= ADDRESS_RULES_LEVEL && isCheckCopy(instance, config)) return true;
  // An address of a warm standby is of no use without its servers.
  const isCovered =
    isExclusive(instance) ||
    warmGroupOf(config, primitiveOf(instance)) !== undefined ||
    (level >= COPIES_ALONE_LEVEL &&
      !isBound(instance, cloneShapeOf(config, primitiveOf(instance))));
  return isCovered && mayOverlap(settings, level);
}

/** Whether everything that ends with the lease of a node may overlap. Then the node holds no state that is worth a wait. */
export function holdsOnlyOverlap(
  node: NodeId,
  runs: readonly { readonly node: NodeId; readonly instance: InstanceId }[],
  config: ClusterConfig,
  level: number,
): boolean {
  const needsLease = (instance: InstanceId): boolean =>
    isBound(instance, cloneShapeOf(config, primitiveOf(instance))) &&
    !mayRunAlone(instance, config, level);
  return !runs.some((run) => run.node === node && needsLease(run.instance));
}

/** A copy of a check that sets an attribute: without its result, a rule may keep the resources off this node. */
function isCheckCopy(instance: InstanceId, config: ClusterConfig): boolean {
  const primitive = primitiveById(config, primitiveOf(instance));
  if (primitive === undefined || attributeOfCheck(primitive) === undefined) return false;
  return !isBound(instance, cloneShapeOf(config, primitive.id));
}
