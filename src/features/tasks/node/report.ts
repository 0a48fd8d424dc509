import type { StatusReport } from '../../../api/requests.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import { awaitsFencing } from '../model/awaits-fencing.ts';
import { localTasksOf } from '../model/local-run.ts';
import type { TaskEnd } from '../model.ts';
import { CLOCK_BACK_MS } from '../state/apply-task.ts';
import { LATE_MS } from '../state/task-leader.ts';
import { tasks } from '../state.ts';

/** The number of tasks, and those that need attention. */
export function taskReport({ state, wallMs }: NodeContext): Pick<StatusReport, 'tasks'> {
  const { config } = state;
  const count = config?.tasks?.length ?? 0;
  if (config === undefined || count === 0) return {};
  const book = state.sections.of(tasks);
  const failed = book.all().flatMap(({ task, failedSinceMs: sinceMs, ends }) => {
    if (sinceMs === undefined) return [];
    const { node, reason = '' } = ends.findLast(({ outcome }) => isFailure(outcome)) ?? {};
    return [{ task, sinceMs, reason, ...(node === undefined ? {} : { node }) }];
  });
  const late = book.active().flatMap(({ task, waiting, run, handledMs }) => {
    const askedMs = waiting?.dueMs ?? wallMs;
    // It became due under a clock that was ahead, and has waited at least since that was set back.
    const sinceMs = askedMs - wallMs > CLOCK_BACK_MS ? handledMs : askedMs;
    const dueMs = Math.max(sinceMs, waiting?.notBeforeMs ?? 0);
    return run === undefined && wallMs - dueMs > LATE_MS ? [{ task, dueMs }] : [];
  });
  const runs = book.active().flatMap(({ task, run }) => {
    if (run === undefined) return [];
    const places = run.spread === undefined ? [run] : run.spread.nodes;
    const lost = places.filter(({ node, incarnation }) =>
      awaitsFencing({ task, node, incarnation }, state.facts().members, config.options),
    );
    const isRunning = lost.length === 0 || lost.length < places.length;
    return [{ isRunning, unfenced: lost.map(({ node }) => ({ task, node })) }];
  });
  const running = runs.filter(({ isRunning }) => isRunning).length;
  const unfenced = runs.flatMap((run) => run.unfenced);
  const { length: withoutQuorum } = localTasksOf(config);
  return {
    tasks: { count, running, failed, late, unfenced, ...(withoutQuorum > 0 && { withoutQuorum }) },
  };
}

function isFailure(outcome: TaskEnd['outcome']): boolean {
  return outcome !== 'done' && outcome !== 'skipped' && outcome !== 'stopped';
}
