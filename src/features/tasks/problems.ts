import type { FeatureStatus, StatusSource } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { spanText } from '../../model/duration.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { counted } from '../../model/reason-text.ts';
import type { PartEnd, TaskEnd } from './model.ts';
import { LATE_MS } from './state/task-leader.ts';
import { tasks as taskSection } from './state.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: there are none. */
    readonly tasks?: TaskReport;
  }
}

declare module '../../api/host-questions.ts' {
  interface HostAnswers {
    readonly tasks: TaskAnswer;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly tasks: TaskProblemCode;
  }
}

/** What a node has kept of a run. `text` is undefined if it has none of its output. */
type TaskAnswer =
  | { readonly kind: 'task-output'; readonly text: string | undefined }
  | { readonly kind: 'task-failures'; readonly parts: readonly PartEnd[] };

/** The tasks of the cluster: how many there are, and those that need attention. */
export interface TaskReport {
  readonly count: number;
  readonly running: number;
  /** Their last due time was not carried out, and no further attempt follows. */
  readonly failed: readonly {
    readonly task: ResourceId;
    readonly sinceMs: number;
    readonly reason: string;
    readonly node?: NodeId;
  }[];
  /** They are due, and no node can run them. */
  readonly late: readonly { readonly task: ResourceId; readonly dueMs: number }[];
}

type TaskProblemCode = 'task-failed' | 'task-late';

export const featureStatus: FeatureStatus<TaskProblemCode> = {
  rank: 5,
  report: taskReport,
  problems: taskProblems,
  meanings: {
    'task-failed': 'the last due time of a task was not carried out.',
    'task-late': 'a task is due, and no node can run it.',
  },
  consequences: ['task-failed', 'task-late'],
  line: taskLine,
  names: { argument: 'task', inConfig: ({ tasks = [] }) => tasks.map(({ id }) => id) },
};

export function taskProblems({ tasks, wallMs }: StatusReport): readonly StatusProblem[] {
  if (tasks === undefined) return [];
  const failed = tasks.failed.map(({ task, sinceMs, reason, node }) => {
    const where = node === undefined ? '' : ` on ${node}`;
    const why = reason === '' ? '' : `: ${reason}`;
    const text = `task ${task} has been failing for ${spanText(wallMs - sinceMs)}${where}${why}`;
    return problem('warning', 'task-failed', task, text, `holdfast task history ${task}`);
  });
  const late = tasks.late.map(({ task, dueMs }) => {
    const text = `task ${task} has been due for ${spanText(wallMs - dueMs)} and has not begun`;
    return problem('warning', 'task-late', task, text, `holdfast why ${task}`);
  });
  return [...failed, ...late];
}

function taskLine({ tasks }: StatusReport): string | undefined {
  if (tasks === undefined) return undefined;
  const { count, running, failed } = tasks;
  const trouble = failed.length === 0 ? '' : `, ${failed.length} failed`;
  return `${counted(count, 'task', 'tasks')}, ${running} running${trouble}: holdfast task list`;
}

function taskReport({ state, wallMs }: StatusSource): Pick<StatusReport, 'tasks'> {
  const count = state.config?.tasks?.length ?? 0;
  if (count === 0) return {};
  const book = state.sections.of(taskSection);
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
