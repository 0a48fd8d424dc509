import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { spanText } from '../../model/duration.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';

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
