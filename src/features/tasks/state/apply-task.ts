import { unreachable } from '../../../base/assert.ts';
import { AGREED_CLOCK_LEVEL, CLOCK_SET_LEVEL } from '../../../model/levels.ts';
import { applied, type Outcome, refused, unchanged } from '../../../model/outcome.ts';
import { spanText } from '../../../model/text/duration.ts';
import type { SectionEntry } from '../../../sections/section.ts';
import { allParts, noParts } from '../model/part-set.ts';
import {
  type ArrayRun,
  type SpreadNode,
  scheduleOf,
  type TaskDue,
  type TaskRun,
  type TaskStatus,
} from '../model.ts';
import { ArrayParts } from './array-run.ts';
import { withLocalRuns } from './local-reports.ts';
import { configOf, ended, withoutWaiting, withSkipped } from './run-ends.ts';
import type { TaskBook } from './task-book.ts';
import type { TaskCommand } from './task-command.ts';

/** A smaller step of the wall clock is waited for, so that nothing runs twice. */
export const CLOCK_BACK_MS = 3_600_000;
/** Steps back that are kept of each task. */
const STEPS_KEPT = 4;

type Of<K extends TaskCommand['kind']> = Extract<TaskCommand, { readonly kind: K }>;

/**
 * Applies a command about tasks. What must never happen is refused here, not only by the leader:
 * - A due time is run or left out once: one that is not later than the last one is refused.
 * - A task has at most one run. The next one begins only when the node of the last one has reported its end, or when that
 *   incarnation of the node is proven to be over.
 */
export function applyTask(book: TaskBook, command: TaskCommand, entry: SectionEntry): Outcome {
  if (command.kind === 'follow') return follow(book, entry);
  const status = book.get(command.task);
  if (status === undefined) return refused('not-found', `there is no task ${command.task}`);
  const next = changed(book, status, command, entry);
  if ('kind' in next) return next;
  put(book, next, entry);
  return applied;
}

function put(book: TaskBook, changedStatus: TaskStatus, entry: SectionEntry): void {
  const next = withoutEnded(changedStatus, entry);
  const isConfigured = configOf(next.task, entry) !== undefined;
  if (!isConfigured && next.run === undefined) book.delete(next.task);
  else book.put(next);
}

/** A run with parts is over when none is left, or when it must end and no node has one. */
function withoutEnded(status: TaskStatus, entry: SectionEntry): TaskStatus {
  const { run } = status;
  const end = run?.spread === undefined ? undefined : new ArrayParts(run).end(entry.atMs);
  return run === undefined || end === undefined ? status : ended(status, run, end, entry);
}

function changed(
  book: TaskBook,
  status: TaskStatus,
  command: Exclude<TaskCommand, { readonly kind: 'follow' }>,
  entry: SectionEntry,
): TaskStatus | Outcome {
  switch (command.kind) {
    case 'due':
      return due(status, command, entry);
    case 'run':
      return runNow(status, command, entry);
    case 'skip':
      return skip(status, command, entry);
    case 'stop':
      return stop(status, command);
    case 'begin':
      return begin(status, command, entry);
    case 'ended':
      if (status.run?.number !== command.run || status.run.spread !== undefined) return unchanged;
      return ended(status, status.run, command, entry);
    case 'lost':
      return lost(book, status, command, entry);
    case 'resume':
      return resume(status, command, entry);
    case 'spread':
      return spread(status, command, entry);
    case 'parts': {
      const { run } = status;
      if (run?.spread === undefined || run.number !== command.run) return unchanged;
      const config = configOf(status.task, entry);
      const next = new ArrayParts(run).report(command, entry.index, config);
      return next === undefined ? unchanged : { ...status, run: next };
    }
    case 'local':
      return withLocalRuns(status, command, entry) ?? unchanged;
    case 'clock-back':
      if (status.handledMs - entry.atMs <= CLOCK_BACK_MS) return unchanged;
      return clockBack(status, entry);
    default:
      return unreachable(command);
  }
}

/** The next due times are those after the present time, although the clock has shown them before. */
function clockBack(status: TaskStatus, { atMs, level }: SectionEntry): TaskStatus {
  const { handledMs, repeatedMs = 0 } = status;
  if (level < CLOCK_SET_LEVEL) return { ...status, handledMs: atMs };
  const next = { ...status, handledMs: atMs, repeatedMs: Math.max(handledMs, repeatedMs) };
  if (level < AGREED_CLOCK_LEVEL) return next;
  const setBackFromMs = [...(status.setBackFromMs ?? []), handledMs].slice(-STEPS_KEPT);
  const { skip, ...rest } = { ...next, setBackFromMs };
  if (skip === undefined || skip.untilMs <= handledMs) return rest;
  // A user has left out one due time, not all until the clock is there again.
  return { ...rest, skip: { ...skip, untilMs: atMs + skip.untilMs - handledMs } };
}

/** Whether the clock was set back and forward again, so that a missed due time was handled the first time. */
function wasHandled(status: TaskStatus, dueMs: number, { level, atMs }: SectionEntry): boolean {
  const { repeatedMs = 0, setBackFromMs = [] } = status;
  if (level < AGREED_CLOCK_LEVEL) return dueMs <= repeatedMs;
  // A clock that was ahead has passed these due times by a step, and does not return.
  return [repeatedMs, ...setBackFromMs].some((ms) => dueMs <= ms && atMs > ms - CLOCK_BACK_MS);
}

/** New tasks are due from now on, and so are those with another schedule. */
function follow(book: TaskBook, entry: SectionEntry): Outcome {
  for (const status of book.all()) {
    if (configOf(status.task, entry) !== undefined) continue;
    const { waiting: _, run, ...rest } = status;
    if (run === undefined) book.delete(status.task);
    else put(book, { ...rest, run: { ...run, stop: run.stop ?? { cause: 'deleted' } } }, entry);
  }
  for (const task of entry.config?.tasks ?? []) {
    const status = book.get(task.id);
    const schedule = scheduleOf(task);
    if (status?.schedule === schedule) continue;
    book.put({ ends: [], ...status, task: task.id, schedule, handledMs: entry.atMs });
  }
  return applied;
}

function due(status: TaskStatus, command: Of<'due'>, entry: SectionEntry): TaskStatus | Outcome {
  const { dueMs, isMissed, delayMs } = command;
  if (dueMs <= status.handledMs) {
    return refused('stale', `${status.task} was already due at that time`);
  }
  const config = configOf(status.task, entry);
  if (config === undefined) return unchanged;
  if (isMissed && wasHandled(status, dueMs, entry)) return { ...status, handledMs: dueMs };
  const next: TaskStatus = { ...status, handledMs: dueMs };
  const leftOut = (reason: string): TaskStatus =>
    withSkipped(next, { dueMs, attempt: 1 }, reason, entry);
  if (status.skip !== undefined && dueMs <= status.skip.untilMs) {
    return leftOut(`left out by ${status.skip.by}`);
  }
  if (isMissed && config.missed === 'skip') {
    return leftOut(`the cluster could not run it in time (${spanText(entry.atMs - dueMs)} late)`);
  }
  if (status.run !== undefined && config.overlap === 'skip') {
    return leftOut(`run ${status.run.number}${placeText(status.run)} had not ended`);
  }
  const later = delayMs === undefined ? {} : { notBeforeMs: entry.atMs + delayMs };
  const waiting: TaskDue = { dueMs, attempt: 1, failures: 0, interruptions: 0, ...later };
  const fresh = { ...withoutWaiting(next, 'the next due time came first', entry), waiting };
  if (status.run === undefined || config.overlap === 'wait') return fresh;
  return { ...fresh, run: { ...status.run, stop: status.run.stop ?? { cause: 'replaced' } } };
}

function runNow(
  status: TaskStatus,
  { by }: Of<'run'>,
  entry: SectionEntry,
  parts?: ArrayRun['parts'],
): TaskStatus | Outcome {
  const { run } = status;
  if (run !== undefined) return refused('exists', runsAlready(run));
  const waiting: TaskDue = {
    dueMs: entry.atMs,
    by,
    attempt: 1,
    failures: 0,
    interruptions: 0,
    ...(parts === undefined ? {} : { parts }),
  };
  return { ...withoutWaiting(status, `${by} started it by hand`, entry), waiting };
}

/** Runs the parts again that the last run has left. */
function resume(
  status: TaskStatus,
  { by }: Of<'resume'>,
  entry: SectionEntry,
): TaskStatus | Outcome {
  const parts = partsToResume(status);
  if (typeof parts === 'string') return refused('not-found', parts);
  return runNow(status, { kind: 'run', task: status.task, by }, entry, parts);
}

/** The parts of the last run that failed or did not finish, or why there are none. */
export function partsToResume({ task, waiting, ends }: TaskStatus): ArrayRun['parts'] | string {
  const last = ends.findLast(({ parts }) => parts !== undefined)?.parts;
  if (waiting !== undefined && waiting.parts === undefined) return `${task} waits for a whole run`;
  if (last === undefined) return `${task} has no run with parts`;
  const { count, run, left } = last;
  return left === undefined ? `all ${run} parts of the last run are done` : { count, only: left };
}

/** Begins a run with parts, or changes the nodes that may take some. */
function spread(
  status: TaskStatus,
  command: Of<'spread'>,
  entry: SectionEntry,
): TaskStatus | Outcome {
  const { run, waiting, ...rest } = status;
  const members = entry.members();
  const nodes = command.nodes.filter(({ node, incarnation }) =>
    members.some(
      (item) =>
        item.node === node && item.incarnation === incarnation && item.presence === 'joined',
    ),
  );
  if (command.run !== undefined) {
    if (run?.number !== command.run || run.spread === undefined) return unchanged;
    return { ...status, run: new ArrayParts(run).spreadTo(nodes) };
  }
  if (run !== undefined) return refused('exists', runsAlready(run));
  const count = waiting?.parts?.count ?? configOf(status.task, entry)?.instances;
  if (waiting === undefined || count === undefined || nodes.length === 0) return unchanged;
  const { notBeforeMs: _, parts = { count, only: allParts(count) }, ...open } = waiting;
  const begun: ArrayRun = {
    ...open,
    parts,
    task: status.task,
    number: entry.index,
    sinceMs: entry.atMs,
    spread: { waiting: parts.only, failed: noParts, nodes: [], interrupted: [] },
  };
  return { ...rest, run: new ArrayParts(begun).spreadTo(nodes) };
}

export function runsAlready(run: TaskRun | ArrayRun): string {
  return `it runs already${placeText(run)} (run ${run.number})`;
}

function placeText({ node }: TaskRun | ArrayRun): string {
  return node === undefined ? '' : ` on ${node}`;
}

function skip(
  status: TaskStatus,
  { untilMs, by }: Of<'skip'>,
  entry: SectionEntry,
): TaskStatus | Outcome {
  if (status.waiting !== undefined) return withoutWaiting(status, `left out by ${by}`, entry);
  if (untilMs === undefined || untilMs <= status.handledMs) return unchanged;
  return { ...status, skip: { untilMs, by } };
}

function stop(status: TaskStatus, { by }: Of<'stop'>): TaskStatus | Outcome {
  if (status.run === undefined) return refused('not-found', `${status.task} is not running`);
  if (status.run.stop !== undefined) return unchanged;
  return { ...status, run: { ...status.run, stop: { cause: 'requested', by } } };
}

function begin(
  status: TaskStatus,
  { node, incarnation }: Of<'begin'>,
  entry: SectionEntry,
): TaskStatus | Outcome {
  const { waiting, run, ...rest } = status;
  if (run !== undefined) return refused('exists', runsAlready(run));
  if (waiting === undefined) return unchanged;
  const member = entry.members().find((item) => item.node === node);
  if (member?.presence !== 'joined' || member.incarnation !== incarnation) {
    return refused('stale', `${node} is no member with incarnation ${incarnation}`);
  }
  const { notBeforeMs: _, ...open } = waiting;
  const { index: number, atMs: sinceMs } = entry;
  return { ...rest, run: { ...open, task: status.task, number, node, incarnation, sinceMs } };
}

function lost(
  book: TaskBook,
  status: TaskStatus,
  command: Of<'lost'>,
  entry: SectionEntry,
): TaskStatus | Outcome {
  const { run } = status;
  if (run?.number !== command.run) return unchanged;
  const members = entry.members();
  if (run.spread !== undefined) {
    const isLost = (item: SpreadNode): boolean =>
      item.node === command.node && book.isOver(item, members);
    if (!run.spread.nodes.some(isLost)) {
      return refused('stale', `parts of run ${run.number} may still go on on ${command.node}`);
    }
    const left = new ArrayParts(run).lose(isLost, configOf(status.task, entry));
    return { ...status, run: left };
  }
  if (!book.isOver(run, members)) {
    return refused('stale', `run ${run.number} may still go on on ${run.node}`);
  }
  const reason = `${run.node} was lost or shut down`;
  const durationMs = Math.max(0, entry.atMs - run.sinceMs);
  return ended(status, run, { outcome: 'interrupted', reason, durationMs }, entry);
}
