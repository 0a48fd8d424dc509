import { checkKnown } from '../../../cli/known-names.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { LocalRun } from '../model/local-run.ts';
import { type TaskConfig, type TaskStatus, tasksById } from '../model.ts';
import type { TaskView } from './task-lines.ts';

export type TaskClient = Pick<ControlClient, 'config' | 'readSection'>;

/** Every configured task, with its state and its next due time. `level`: the feature level of the cluster. */
export async function taskViews(
  client: TaskClient,
  wallMs: number,
  level?: number,
): Promise<readonly TaskView[]> {
  const { config } = await client.config();
  const { tasks = [] } = config;
  if (tasks.length === 0) return [];
  const { nextDue } = await import('../calendar/due-times.ts');
  const statuses = new Map((await taskStatuses(client)).map((status) => [status.task, status]));
  const next = (schedule: string, timeZone: string, afterMs: number): number | undefined =>
    nextDue(schedule, timeZone, afterMs, level);
  return tasks.map((task) => {
    const status = statuses.get(task.id);
    return { task, status, nextMs: nextOf(task, status, wallMs, next) };
  });
}

export async function taskStatuses(client: TaskClient): Promise<readonly TaskStatus[]> {
  return (await client.readSection('tasks', 'list')).value as readonly TaskStatus[];
}

/** The runs of the asked node without a quorum, if the error says that it has none. */
export async function localRunsAfter(
  error: unknown,
  client: TaskClient,
): Promise<readonly LocalRun[]> {
  if (!(error instanceof ClusterError) || error.code !== 'no-quorum') return [];
  // An older agent does not know the request.
  const answer = await client.readSection('tasks', 'local').catch(() => undefined);
  return (answer?.value ?? []) as readonly LocalRun[];
}

/** One of them. Refuses an unknown name, with the nearest one. */
export async function taskView(
  client: TaskClient,
  name: string,
  wallMs: number,
  level?: number,
): Promise<TaskView> {
  const views = await taskViews(client, wallMs, level);
  const names = views.map(({ task }) => task.id);
  checkKnown('task', name, names);
  const [view] = views.filter(({ task }) => task.id === name);
  if (view === undefined) throw new RangeError(`no task ${name}`);
  return view;
}

/** Whether the configuration has a task of this name. */
export async function isTask(client: TaskClient, name: string): Promise<boolean> {
  const { config } = await client.config();
  return [...tasksById(config).keys()].some((id) => id === name);
}

function nextOf(
  { schedule, timeZone }: TaskConfig,
  status: TaskStatus | undefined,
  wallMs: number,
  nextDue: (schedule: string, timeZone: string, afterMs: number) => number | undefined,
): number | undefined {
  if (schedule === undefined) return undefined;
  const afterMs = Math.max(wallMs, status?.handledMs ?? 0, status?.skip?.untilMs ?? 0);
  return nextDue(schedule, timeZone, afterMs);
}
