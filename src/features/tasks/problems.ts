import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { isOutdated } from '../../api/view/seen-status.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { counted } from '../../model/reason-text.ts';
import { spanText } from '../../model/text/duration.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: there are none. */
    readonly tasks?: TaskReport;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly tasks: TaskProblemCode;
  }
}

/** The tasks of the cluster: how many there are, and those that need attention. */
export interface TaskReport {
  readonly count: number;
  readonly running: number;
  /** Number of those with `without-quorum: run`; undefined: none. */
  readonly withoutQuorum?: number | undefined;
  /** Their last due time was not carried out, and no further attempt follows. */
  readonly failed: readonly {
    readonly task: ResourceId;
    readonly sinceMs: number;
    readonly reason: string;
    readonly node?: NodeId;
  }[];
  /** These tasks are due, and no node can run them. */
  readonly late: readonly { readonly task: ResourceId; readonly dueMs: number }[];
  /** Runs on lost nodes that are over only when the node is confirmed to be off. Absent from older agents. */
  readonly unfenced?: readonly { readonly task: ResourceId; readonly node: NodeId }[];
}

type TaskProblemCode = 'task-failed' | 'task-late' | 'task-unfenced';

export const featureStatus: FeatureStatus<TaskProblemCode> = {
  rank: 5,
  problems: taskProblems,
  meanings: {
    'task-failed': 'the last due time of a task was not carried out.',
    'task-late': 'a task is due, and no node can run it.',
    'task-unfenced': 'a task waits until the lost node on which it ran is confirmed to be off.',
  },
  consequences: ['task-failed', 'task-late', 'task-unfenced'],
  line: taskLine,
  names: { argument: 'task', inConfig: ({ tasks = [] }) => tasks.map(({ id }) => id) },
};

export function taskProblems(status: StatusReport): readonly StatusProblem[] {
  const { tasks, wallMs } = status;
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
  // Without a quorum the node may have been fenced since.
  const unfenced = (isOutdated(status) ? [] : (tasks.unfenced ?? [])).map(({ task, node }) => {
    const text = `task ${task} may still be running on ${node}, and waits until that node is fenced`;
    const next = `once it is off: holdfast fence confirm ${node}`;
    return problem('warning', 'task-unfenced', task, text, next);
  });
  return [...failed, ...late, ...unfenced];
}

function taskLine(status: StatusReport): string | undefined {
  if (status.tasks === undefined) return undefined;
  const { count, running, failed, withoutQuorum } = status.tasks;
  if (isOutdated(status) && withoutQuorum !== undefined) {
    return `${counted(count, 'task', 'tasks')}, ${withoutQuorum} also without a quorum: holdfast task list`;
  }
  // Runs begin and end through the log, and `task list` needs a quorum.
  if (isOutdated(status)) return `${counted(count, 'task', 'tasks')}: unknown without a quorum`;
  const trouble = failed.length === 0 ? '' : `, ${failed.length} failed`;
  return `${counted(count, 'task', 'tasks')}, ${running} running${trouble}: holdfast task list`;
}
