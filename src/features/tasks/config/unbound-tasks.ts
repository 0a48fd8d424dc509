import type { ClusterConfig } from '../../../model/config.ts';
import type { LateProblem } from '../../../model/config-file/problem-at.ts';
import { resourceId } from '../../../model/ids.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { usedData } from '../model/used-data.ts';

/** Reports tasks that name a replicated directory, and may run where it is not mounted. */
export function unboundTasks(config: ClusterConfig): readonly LateProblem[] {
  return (config.tasks ?? []).flatMap(({ id, run, directory, environment, service }) => {
    const used = usedData([run, directory, ...Object.values(environment)].join(' '), config);
    if (used === undefined) return [];
    const topOf = (name: string): unknown => chainTo(config.resources, resourceId(name)).at(-1);
    if (service !== undefined && topOf(service) === topOf(used.service)) return [];
    const message = `${id} uses ${used.directory}, and may run where ${used.service} has not mounted it`;
    return [
      { path: ['tasks', id, 'run'], message, hint: `add \`service: ${used.service}\` to the task` },
    ];
  });
}
