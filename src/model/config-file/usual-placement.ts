import { hasDefinedMemory } from '../../features/libvirt/model/defined-memory.ts';
import type { ClusterConfig, PlacementStrategy } from '../config.ts';
import { allPrimitives } from '../resources.ts';

/** The default strategy: capacities count as soon as a resource or task uses some. */
export function usualPlacement(
  config: Pick<ClusterConfig, 'resources' | 'tasks' | 'defaults'>,
): PlacementStrategy {
  const users = [...allPrimitives(config), ...(config.tasks ?? [])];
  const countsCapacity = users.some(({ uses }) => Object.keys(uses ?? {}).length > 0);
  const hasMachines = allPrimitives(config).some((item) => hasDefinedMemory(config, item));
  return countsCapacity || hasMachines ? 'utilization' : 'default';
}
