import type { ResourceId } from '../../../model/ids.ts';
import type { SectionEntry } from '../../../sections/section.ts';
import {
  type ArrayRun,
  type EndedParts,
  type TaskConfig,
  type TaskDue,
  type TaskEnd,
  type TaskRun,
  type TaskRunEnd,
  type TaskStatus,
  tasksById,
} from '../model.ts';
import { INTERRUPTIONS_MAX } from './array-run.ts';

/** Ends that are kept of each task. */
export const ENDS_KEPT = 10;
/** The pause before the first retry after a failure; the next ones wait twice as long. */
const RETRY_MS = 10_000;
const RETRY_MAX_MS = 3_600_000;

export function ended(
  status: TaskStatus,
  run: TaskRun | ArrayRun,
  { outcome, exitCode, reason, durationMs, parts }: TaskRunEnd & { readonly parts?: EndedParts },
  entry: SectionEntry,
): TaskStatus {
  const { run: _, ...rest } = status;
  const config = configOf(status.task, entry);
  const madeUp = status.ends.findIndex((item) => makesUpFor(item, run, outcome));
  // A due time that came during the run replaces further attempts.
  const isLast = status.waiting !== undefined || madeUp >= 0;
  const next = isLast ? undefined : nextAttempt(run, outcome, config, entry);
  const { count, left } = parts ?? {};
  const again =
    next === undefined || count === undefined || left === undefined
      ? next
      : { ...next, parts: { count, only: left } };
  const { dueMs, by, attempt, number, node } = run;
  const end: TaskEnd = {
    dueMs,
    attempt,
    outcome,
    reason,
    durationMs,
    run: number,
    atMs: entry.atMs,
    ...(node === undefined ? {} : { node }),
    ...(parts === undefined ? {} : { parts }),
    ...(by === undefined ? {} : { by }),
    ...(exitCode === undefined ? {} : { exitCode }),
    ...(again === undefined ? {} : { isRepeated: true }),
    ...(run.spread === undefined && run.isLocal ? { isLocal: true } : {}),
  };
  if (madeUp >= 0) {
    return { ...rest, ends: status.ends.toSpliced(madeUp, 0, end).slice(-ENDS_KEPT) };
  }
  const after = {
    ...withEnd(rest, end),
    ...(again === undefined ? {} : { waiting: again }),
  };
  if (outcome === 'done') return succeeded(after, entry);
  const isFailure = outcome !== 'stopped' && again === undefined;
  return isFailure ? failed(after, end, entry) : after;
}

/** Whether a node without a quorum has done the work of an interrupted run, before the log learned of the interruption. */
function makesUpFor(end: TaskEnd, run: TaskRun | ArrayRun, outcome: TaskEnd['outcome']): boolean {
  const isDone = end.isLocal === true && end.outcome === 'done';
  return outcome === 'interrupted' && isDone && end.dueMs >= run.dueMs && end.atMs >= run.sinceMs;
}

/** Another attempt for the same due time, if the configuration allows one. */
export function nextAttempt(
  run: TaskDue & Pick<TaskRun, 'stop'>,
  outcome: TaskRunEnd['outcome'],
  config: TaskConfig | undefined,
  { atMs }: Pick<SectionEntry, 'atMs'>,
): TaskDue | undefined {
  if (config === undefined || run.stop !== undefined) return undefined;
  const { dueMs, by, attempt, failures, interruptions } = run;
  const common = { dueMs, attempt: attempt + 1, ...(by === undefined ? {} : { by }) };
  if (outcome === 'interrupted') {
    if (config.interrupted === 'leave' || interruptions >= INTERRUPTIONS_MAX) return undefined;
    return { ...common, failures, interruptions: interruptions + 1 };
  }
  if (outcome === 'done' || outcome === 'stopped' || failures >= config.retries) return undefined;
  const delayMs = Math.min(RETRY_MS * 2 ** Math.min(failures, 20), RETRY_MAX_MS);
  return { ...common, failures: failures + 1, interruptions, notBeforeMs: atMs + delayMs };
}

export function succeeded(status: TaskStatus, { atMs, record }: SectionEntry): TaskStatus {
  const { failedSinceMs, ...rest } = status;
  if (failedSinceMs !== undefined) record({ kind: 'task-works', task: status.task });
  return { ...rest, successMs: atMs };
}

export function failed(
  status: TaskStatus,
  end: TaskEnd,
  { atMs, record }: SectionEntry,
): TaskStatus {
  const { node, reason: text, run } = end;
  record({ kind: 'task-failed', task: status.task, node, run, text });
  return { ...status, failedSinceMs: status.failedSinceMs ?? atMs };
}

/** The status without the due time that waits, which was left out for a reason. */
export function withoutWaiting(
  status: TaskStatus,
  reason: string,
  entry: SectionEntry,
): TaskStatus {
  const { waiting, ...rest } = status;
  return waiting === undefined ? rest : withSkipped(rest, waiting, reason, entry);
}

export function withSkipped(
  status: TaskStatus,
  { dueMs, by, attempt }: Pick<TaskDue, 'dueMs' | 'by' | 'attempt'>,
  reason: string,
  { atMs }: SectionEntry,
): TaskStatus {
  const user = by === undefined ? {} : { by };
  return withEnd(status, { dueMs, attempt, outcome: 'skipped', reason, atMs, ...user });
}

function withEnd(status: TaskStatus, end: TaskEnd): TaskStatus {
  const before = end.parts === undefined ? status.ends : status.ends.map(withoutLeft);
  return { ...status, ends: [...before, end].slice(-ENDS_KEPT) };
}

/** Only the parts of the newest run can be resumed, and the names of many parts may be long. */
function withoutLeft(end: TaskEnd): TaskEnd {
  if (end.parts?.left === undefined) return end;
  const { left: _, ...parts } = end.parts;
  return { ...end, parts };
}

export function configOf(task: ResourceId, { config }: SectionEntry): TaskConfig | undefined {
  return tasksById(config).get(task);
}
