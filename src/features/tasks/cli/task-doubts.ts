import type { FeatureDoubts } from '../../../cli/feature-commands.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { doubtfulCommands } from '../config/doubtful-commands.ts';
import { oversizedTasks } from '../config/oversized-tasks.ts';
import { tasksById, unitOfTask } from '../model.ts';

/** The doubts about tasks that fit on no node, and about the commands and units that are new. */
export function taskDoubts(before: ClusterConfig | undefined, after: ClusterConfig): FeatureDoubts {
  const tasks = (after.tasks ?? []).filter(({ id, run }) => tasksById(before).get(id)?.run !== run);
  return {
    lines: [...oversizedTasks(after), ...doubtfulCommands({ tasks })].map(
      ({ path, message, hint }) => `${path[1]}: ${message}; ${hint}`,
    ),
    agents: tasks.flatMap((task) => {
      const unit = unitOfTask(task);
      return unit === undefined ? [] : [{ id: task.id, agent: `systemd:${unit}` }];
    }),
  };
}
