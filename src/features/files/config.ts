import type { ResourceConfig } from '../../model/config.ts';
import { refuseFiles } from '../../model/config-file/checks/check-files.ts';
import { sectionOf } from '../../model/config-file/checks/check-lease-lost.ts';
import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import type { Place } from '../../model/config-file/findings.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { isWithin, plainPath } from '../../model/readiness/file-paths.ts';
import { fileResources } from '../../model/readiness/file-readiness.ts';
import { partsOf } from '../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../model/resources/resources.ts';

/** `files` is a setting of resources, so the feature has no key of its own. */
export const featureConfig: FeatureConfig = {
  keys: [],
  read(_, { resources }, root) {
    refuseOnGroups(resources, root);
    checkMounts(resources, root);
    return {};
  },
};

function refuseOnGroups(resources: readonly ResourceConfig[], root: Place): void {
  for (const resource of resources.filter(({ kind }) => kind !== 'primitive')) {
    refuseFiles(resource.meta, root.in(sectionOf[resource.kind], resource.id));
    refuseOnGroups(partsOf(resource), root);
  }
}

/** Only one node sees a file system that the cluster mounts, so a push would write below its mount point on the others. */
function checkMounts(resources: readonly ResourceConfig[], root: Place): void {
  for (const [id, { paths }] of fileResources({ resources })) {
    for (const { id: other, agent, parameters } of allPrimitives({ resources })) {
      const mount = plainPath(kindOf(agent).mountPoint?.(parameters, agent) ?? '');
      const path = paths.find((it) => isWithin(it, mount) || isWithin(mount, it));
      if (mount === '' || path === undefined) continue;
      root
        .in('resources', id, 'files', 'paths')
        .add(
          `${path} overlaps ${mount}, which ${other} mounts`,
          'files on that file system move with it: remove the path',
        );
    }
  }
}
