import type { ResourceId } from '../../../model/ids.ts';
import type { TaskConfig, TaskDue, TaskRunEnd } from '../model.ts';

/** A run that a node has begun by itself, without a quorum. The node keeps it until the log has its end. */
export interface LocalRun extends Omit<TaskDue, 'parts' | 'notBeforeMs'> {
  readonly task: ResourceId;
  /** Grows on its node. It begins at the wall clock, so it is no fencing token, and no run of the log has it. */
  readonly number: number;
  readonly sinceMs: number;
  /** Undefined: it runs. */
  readonly end?: TaskRunEnd | undefined;
}

const byTasks = new WeakMap<readonly TaskConfig[], readonly TaskConfig[]>();
const none: readonly never[] = [];

/** The tasks that also run without a quorum. The list is made once for each configuration. */
export function localTasksOf(
  config: { readonly tasks?: readonly TaskConfig[] } | undefined,
): readonly TaskConfig[] {
  const { tasks = none } = config ?? {};
  const found = byTasks.get(tasks) ?? tasks.filter(({ withoutQuorum }) => withoutQuorum === 'run');
  byTasks.set(tasks, found);
  return found;
}
