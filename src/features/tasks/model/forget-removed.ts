import type { ClusterConfig } from '../../../model/config.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { tasksById } from '../model.ts';

/** Deletes the entries of tasks that are not in the configuration. */
export function forgetRemoved(
  config: ClusterConfig | undefined,
  maps: readonly Map<ResourceId, unknown>[],
): void {
  for (const map of maps) {
    for (const task of map.keys()) if (!tasksById(config).has(task)) map.delete(task);
  }
}
