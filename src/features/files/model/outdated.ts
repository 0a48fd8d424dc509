import type { Unpromotable } from '../../../model/feature-model.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { fileResources, fileVerdictIn } from '../../../model/readiness/file-readiness.ts';

/** A node that has missed a push would serve an old configuration or certificate. What already runs there continues. */
export function outdatedBans({ config, status }: Snapshot): readonly Unpromotable[] {
  if ((status.level ?? 1) < SAFE_DEFAULTS_LEVEL) return [];
  return [...fileResources(config)].flatMap(([resource, { files }]) =>
    status.members.flatMap(({ node, attributes }): readonly Unpromotable[] => {
      if (files.allowOutdated || fileVerdictIn(attributes, resource)?.grade !== 'outdated')
        return [];
      const isActive = [
        ...status.instances.filter(({ role }) => role !== 'stopped'),
        ...status.orders.filter(({ action }) => action === 'start'),
      ].some((it) => it.node === node && primitiveOf(it.instance) === resource);
      return isActive
        ? []
        : [{ resource, node, reason: { rule: 'files-outdated', resource, node } }];
    }),
  );
}
