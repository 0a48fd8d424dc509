import type { ClusterConfig, PlacementStrategy } from '../config.ts';
import { featureModels } from '../feature-model.ts';
import { allPrimitives } from '../resources/resources.ts';

/** The default strategy: capacities count as soon as a resource or task uses some. */
export function usualPlacement(
  config: Pick<ClusterConfig, 'resources' | 'tasks' | 'defaults'>,
): PlacementStrategy {
  const users = [...allPrimitives(config), ...(config.tasks ?? [])];
  const countsCapacity = users.some(({ uses }) => Object.keys(uses ?? {}).length > 0);
  const isMeasured = allPrimitives(config).some((item) =>
    featureModels.some((feature) => feature.hasMeasuredUses?.(config, item)),
  );
  return countsCapacity || isMeasured ? 'utilization' : 'default';
}
