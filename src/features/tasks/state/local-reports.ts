import type { SectionEntry } from '../../../sections/section.ts';
import type { LocalRun } from '../model/local-run.ts';
import type { TaskEnd, TaskRunEnd, TaskStatus } from '../model.ts';
import { ENDS_KEPT, ended, failed, succeeded } from './run-ends.ts';
import type { LocalCommand } from './task-command.ts';

/** Records the runs that a node began without a quorum, each one once. Undefined: none of them is news. */
export function withLocalRuns(
  before: TaskStatus,
  command: LocalCommand,
  entry: SectionEntry,
): TaskStatus | undefined {
  const { node } = command;
  let status = before;
  for (const run of command.runs) {
    if (isRecorded(status, node, run)) continue;
    if (run.end === undefined) status = adopted(status, run, command, entry);
    else {
      const recorded = { ...status.recorded, [node]: run.number };
      status = withEnd({ ...status, recorded }, run, run.end, command, entry);
    }
  }
  return status === before ? undefined : status;
}

export function isRecorded({ recorded }: TaskStatus, node: string, { number }: LocalRun): boolean {
  return number <= (recorded?.[node] ?? 0);
}

/** A run that goes on becomes the present run of its task, so that no other one begins beside it. */
function adopted(
  status: TaskStatus,
  { end: _, ...run }: LocalRun,
  { node, incarnation }: LocalCommand,
  entry: SectionEntry,
): TaskStatus {
  const member = entry.members().find((item) => item.node === node);
  const isMember = member?.presence === 'joined' && member.incarnation === incarnation;
  if (status.run !== undefined || !isMember) return status;
  const sinceMs = Math.min(run.sinceMs, entry.atMs);
  const present = { ...run, sinceMs, node, incarnation, isLocal: true } as const;
  return { ...handled(status, run, entry), run: present };
}

/** The cluster need not run this due time, nor an earlier one. The due time of a clock that is ahead does not count. */
function handled(status: TaskStatus, { dueMs, by }: LocalRun, { atMs }: SectionEntry): TaskStatus {
  if (dueMs > atMs) return status;
  const { waiting, ...rest } = status;
  const isCovered =
    waiting?.by === undefined ? (waiting?.dueMs ?? 0) <= dueMs : waiting.dueMs === dueMs;
  return {
    ...(isCovered ? rest : status),
    handledMs: by === undefined ? Math.max(status.handledMs, dueMs) : status.handledMs,
    ends: status.ends.filter((end) => end.outcome !== 'skipped' || end.dueMs !== dueMs),
  };
}

function withEnd(
  before: TaskStatus,
  run: LocalRun,
  how: TaskRunEnd,
  { node }: LocalCommand,
  entry: SectionEntry,
): TaskStatus {
  if (before.run?.number === run.number) return ended(before, before.run, how, entry);
  // After any other end the cluster makes up for the due time, as `missed` says.
  const status = how.outcome === 'done' ? handled(before, run, entry) : before;
  const { dueMs, by, attempt, number, sinceMs } = run;
  const atMs = Math.min(sinceMs + how.durationMs, entry.atMs);
  const user = by === undefined ? {} : { by };
  const end: TaskEnd = { ...how, ...user, dueMs, attempt, atMs, node, run: number, isLocal: true };
  // The run may be in the log as interrupted, because the log took it for one that ends with the lease.
  const others = status.ends.filter((item) => item.run !== number);
  const later = others.findIndex(
    (item) => item.outcome !== 'skipped' && item.dueMs > dueMs && item.dueMs <= entry.atMs,
  );
  const ends = others.toSpliced(later < 0 ? others.length : later, 0, end).slice(-ENDS_KEPT);
  const next = { ...status, ends };
  if (later >= 0) return next;
  if (how.outcome === 'done') return { ...succeeded(next, entry), successMs: atMs };
  const isFailure = how.outcome === 'failed' || how.outcome === 'timed-out';
  const isDoneElsewhere = others.some((item) => item.dueMs === dueMs && item.outcome === 'done');
  return isFailure && !isDoneElsewhere ? failed(next, end, entry) : next;
}
