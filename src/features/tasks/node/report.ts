import type { StatusReport } from '../../../api/requests.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { TaskEnd } from '../model.ts';
import { LATE_MS } from '../state/task-leader.ts';
import { tasks } from '../state.ts';

/** The number of tasks, and those that need attention. */
export function taskReport({ state, wallMs }: NodeContext): Pick<StatusReport, 'tasks'> {
  const count = state.config?.tasks?.length ?? 0;
  if (count === 0) return {};
  const book = state.sections.of(tasks);
  const failed = book.all().flatMap(({ task, failedSinceMs: sinceMs, ends }) => {
    if (sinceMs === undefined) return [];
    const { node, reason = '' } = ends.findLast(({ outcome }) => isFailure(outcome)) ?? {};
    return [{ task, sinceMs, reason, ...(node === undefined ? {} : { node }) }];
  });
  const late = book.active().flatMap(({ task, waiting, run }) => {
    const dueMs = Math.max(waiting?.dueMs ?? wallMs, waiting?.notBeforeMs ?? 0);
    return run === undefined && wallMs - dueMs > LATE_MS ? [{ task, dueMs }] : [];
  });
  const running = book.active().filter(({ run }) => run !== undefined).length;
  return { tasks: { count, running, failed, late } };
}

function isFailure(outcome: TaskEnd['outcome']): boolean {
  return outcome !== 'done' && outcome !== 'skipped' && outcome !== 'stopped';
}
