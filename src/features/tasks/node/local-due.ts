import type { ResourceId } from '../../../model/ids.ts';
import type { LocalRun } from '../model/local-run.ts';
import type { TaskConfig, TaskDue, TaskRunEnd, TaskStatus } from '../model.ts';
import { nextAttempt } from '../state/run-ends.ts';
import { LATE_MS } from '../state/task-leader.ts';

/** What this node knows of the runs that the log gave to it. */
export interface LoggedRuns {
  isRunning(task: ResourceId): boolean;
  /** Undefined: the run has not ended here. */
  outcomeOf(run: number): TaskRunEnd['outcome'] | undefined;
}

export interface LocalFacts {
  readonly config: TaskConfig;
  /** From the last state that this node knows. */
  readonly status: TaskStatus;
  /** Its newest run without a quorum. */
  readonly last: LocalRun | undefined;
  /** The latest due time of the schedule that neither the log nor this node has handled. */
  readonly dueMs: number | undefined;
  readonly wallMs: number;
}

/** What a node without a quorum has to run of a task; undefined: nothing. */
export function localDue(facts: LocalFacts, logged: LoggedRuns): TaskDue | undefined {
  const { config, last, dueMs, wallMs } = facts;
  const isLeftOut = config.missed === 'skip' && wallMs - (dueMs ?? 0) > LATE_MS;
  if (dueMs !== undefined && !isLeftOut)
    return { dueMs, attempt: 1, failures: 0, interruptions: 0 };
  const open = openDue(facts, logged);
  if (open !== undefined && open.dueMs > (last?.dueMs ?? 0)) return open;
  if (last?.end === undefined) return undefined;
  return nextAttempt(last, last.end.outcome, config, { atMs: last.sinceMs + last.end.durationMs });
}

/** The due time that the cluster had not finished when this node last heard of it. */
function openDue({ config, status }: LocalFacts, logged: LoggedRuns): TaskDue | undefined {
  const { waiting, run } = status;
  if (waiting !== undefined || run === undefined) return waiting;
  const outcome = logged.outcomeOf(run.number) ?? 'interrupted';
  return nextAttempt(run, outcome, config, { atMs: run.sinceMs });
}
