import type { ResourceConfig } from '../../model/config.ts';
import { sectionOf } from '../../model/config-file/checks/check-lease-lost.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { reportsLag } from '../../model/resources/fitness.ts';
import { partsOf } from '../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../model/resources/resources.ts';

/** `fit` is a setting of resources, so the feature has no key of its own. */
export const featureConfig: FeatureConfig = {
  keys: [],
  read(_, { use, resources }, root) {
    if (use === 'cluster') checkFit(resources, root);
    return {};
  },
};

/** Checks that `fit` of each resource has a condition, and one that can be measured. */
function checkFit(resources: readonly ResourceConfig[], root: Place): void {
  for (const resource of resources) {
    const { fit } = resource.meta;
    const place = root.in(sectionOf[resource.kind], resource.id, 'fit');
    if (fit !== undefined) {
      const { lag, diskFree, memoryFree, check } = fit;
      if ([lag, diskFree, memoryFree, check].every((condition) => condition === undefined)) {
        place.add('has no condition', 'lag, disk-free, memory-free or check');
      }
      if (lag !== undefined && !primitivesOf(resource).some(reportsLag)) {
        place.in('lag').addKey('works with PostgreSQL only', 'use `check` with a script');
      }
    }
    checkFit(partsOf(resource), root);
  }
}
