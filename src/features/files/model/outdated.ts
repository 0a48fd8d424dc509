import type { Unpromotable } from '../../../model/feature-model.ts';
import { instanceId } from '../../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { fileResources, fileVerdictIn } from '../../../model/readiness/file-readiness.ts';
import { activeNodes } from '../../../model/runs/active-nodes.ts';

/** A node that has missed a push would serve an old configuration or certificate. What already runs there continues. */
export function outdatedBans({ config, status }: Snapshot): readonly Unpromotable[] {
  if ((status.level ?? 1) < SAFE_DEFAULTS_LEVEL) return [];
  const members = status.members.filter(({ presence }) => presence === 'joined');
  return [...fileResources(config)].flatMap(([resource, { files }]) =>
    members.flatMap(({ node, attributes }): readonly Unpromotable[] => {
      if (files.allowOutdated || fileVerdictIn(attributes, resource)?.grade !== 'outdated')
        return [];
      return activeNodes(status, instanceId(resource)).includes(node)
        ? []
        : [{ resource, node, reason: { rule: 'files-outdated', resource, node } }];
    }),
  );
}
