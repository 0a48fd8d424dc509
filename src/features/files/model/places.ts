import type { ClusterConfig } from '../../../model/config.ts';
import { placedWith } from '../../../model/health/health-checks.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { chainTo, settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { addressesOf, warmGroupOf } from '../../../model/resources/warm-standby.ts';
import type { InstanceStatus } from '../../../model/status.ts';

/**
 * Whether clients get a resource from the node with these instances. Of several copies that is the promoted one, or the one
 * beside the floating address.
 */
export function isServing(
  config: ClusterConfig,
  resource: ResourceId,
  here: readonly InstanceStatus[],
): boolean {
  const roleOf = (id: ResourceId): InstanceStatus['role'] =>
    here.find((it) => primitiveOf(it.instance) === id && it.role !== 'stopped')?.role ?? 'stopped';
  const top = chainTo(config.resources, resource).at(-1);
  const warm = warmGroupOf(config, resource);
  if (top === undefined || roleOf(resource) === 'stopped') return false;
  if (warm !== undefined) return addressesOf(warm).some(({ id }) => roleOf(id) !== 'stopped');
  if (top.kind !== 'clone') return true;
  if (top.promotable !== undefined) return roleOf(resource) === 'promoted';
  return placedWith(config, top)
    .filter(({ kind }) => kind !== 'clone')
    .flatMap(primitivesOf)
    .some(({ id }) => roleOf(id) !== 'stopped');
}

/** Why the cluster may change nothing of a resource on a node; undefined: it may. */
export function holdOf(
  config: ClusterConfig,
  resource: ResourceId,
  node: NodeId,
): string | undefined {
  if (config.options.maintenance) return 'the cluster is in maintenance';
  if (config.nodes[node]?.maintenance === true) return `${node} is in maintenance`;
  const { managed, maintenance } = settingsOf(config, resource);
  if (maintenance) return `${resource} is in maintenance`;
  return managed ? undefined : `${resource} is not managed`;
}
