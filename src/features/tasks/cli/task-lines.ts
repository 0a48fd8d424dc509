import type { StatusReport } from '../../../api/requests.ts';
import { type Sight, sightsOf } from '../../../api/view/seen-status.ts';
import type { NodeId } from '../../../model/ids.ts';
import { spanText } from '../../../model/text/duration.ts';
import { utcText } from '../../../model/text/utc-time.ts';
import type { Screen } from '../../../screen/status-screen.ts';
import { type Row, tableLines } from '../../../screen/table.ts';
import type { LocalRun } from '../model/local-run.ts';
import {
  type ArrayRun,
  pauseLeftMs,
  type TaskConfig,
  type TaskEnd,
  type TaskRun,
  type TaskStatus,
} from '../model.ts';
import { countParts, countsText } from './part-lines.ts';

/** A configured task with what the cluster knows of it. */
export interface TaskView {
  readonly task: TaskConfig;
  /** Undefined: the cluster has not seen it yet. */
  readonly status: TaskStatus | undefined;
  /** The task's next due time that is not left out; undefined: there is none. */
  readonly nextMs: number | undefined;
}

type Cell = Row[number];

export function taskLines(
  views: readonly TaskView[],
  status: StatusReport,
  { width, paint }: Screen,
): readonly string[] {
  if (views.length === 0) return ['no tasks are configured: see `tasks:` in the configuration'];
  const { wallMs } = status;
  const sights = new Map(sightsOf(status));
  // The log also lacks news of the asked node itself, after that has lost its lease.
  if (status.own !== undefined) sights.set(status.self, 'unknown');
  const rows = views.map((view): Row => {
    const { task, nextMs } = view;
    const next = nextMs === undefined ? '-' : `in ${spanText(Math.max(0, nextMs - wallMs))}`;
    return [
      task.id,
      interruptedCell(view, status) ?? stateCell(view, wallMs, sights),
      next,
      lastCell(view, wallMs),
      task.schedule ?? '-',
    ];
  });
  return tableLines(['TASK', 'STATE', 'NEXT', 'LAST RUN', 'SCHEDULE'], rows, width, paint);
}

/** The node whose run has ended with its former incarnation. The leader writes that end some time after the new join. */
export function interruptedOn({ status }: TaskView, { facts }: StatusReport): NodeId | undefined {
  const run = status?.run;
  if (run === undefined || run.spread !== undefined) return undefined;
  const member = facts.members.find(({ node }) => node === run.node);
  return member !== undefined && member.incarnation > run.incarnation ? run.node : undefined;
}

function interruptedCell(view: TaskView, status: StatusReport): Cell | undefined {
  const node = interruptedOn(view, status);
  return node && { text: `interrupted on ${node}`, mood: 'warn' };
}

function stateCell({ status }: TaskView, wallMs: number, sights: ReadonlyMap<NodeId, Sight>): Cell {
  const { run, waiting } = status ?? {};
  if (run !== undefined && run.spread === undefined && sights.get(run.node) !== 'known') {
    return { text: `unknown: no news of ${run.node}`, mood: 'warn' };
  }
  if (run !== undefined) {
    const how = run.stop === undefined ? 'runs' : 'is ending';
    const what = run.spread === undefined ? '' : `: ${countsText(countParts(run))}`;
    const text = `${how} on ${placeText(run)}${what} (${spanText(wallMs - run.sinceMs)})`;
    return { text, mood: 'good' };
  }
  if (waiting === undefined) return '-';
  const pauseMs = pauseLeftMs(waiting, wallMs);
  if (pauseMs > 0) {
    const what = waiting.attempt === 1 ? 'missed, begins' : `attempt ${waiting.attempt}`;
    return { text: `${what} in ${spanText(pauseMs)}`, mood: 'warn' };
  }
  return { text: 'waits for a node', mood: 'warn' };
}

/** The node of a run, or the number of nodes that have parts of it. */
function placeText(run: TaskRun | ArrayRun): string {
  if (run.spread === undefined) return run.node;
  const { nodes } = countParts(run);
  return nodes === 0 ? 'no node' : nodes === 1 ? '1 node' : `${nodes} nodes`;
}

function lastCell({ status }: TaskView, wallMs: number): Cell {
  const last = status?.ends.findLast(({ outcome }) => outcome !== 'skipped');
  if (last === undefined) return '-';
  const text = `${outcomeWords[last.outcome]} ${spanText(wallMs - last.atMs)} ago`;
  return { text, mood: last.outcome === 'done' ? 'good' : 'bad' };
}

const outcomeWords: Readonly<Record<TaskEnd['outcome'], string>> = {
  done: 'done',
  failed: 'failed',
  'timed-out': 'timed out',
  stopped: 'stopped',
  interrupted: 'interrupted',
  skipped: 'left out',
};

const outcomeMoods: Partial<Readonly<Record<TaskEnd['outcome'], 'good' | 'bad'>>> = {
  done: 'good',
  failed: 'bad',
  'timed-out': 'bad',
  interrupted: 'bad',
};

/** The last runs of a task, and the due times that were left out. */
export function historyLines(
  task: string,
  status: Pick<TaskStatus, 'ends' | 'run'> | undefined,
  wallMs: number,
  { width, paint }: Screen,
): readonly string[] {
  const { ends = [], run } = status ?? {};
  const rows = ends.map((end): Row => {
    const again = end.isRepeated === true ? ', tried again' : '';
    return [
      utcText(end.dueMs),
      end.run === undefined ? '-' : String(end.run),
      end.node ?? '-',
      end.durationMs === undefined ? '-' : spanText(end.durationMs),
      {
        text: `${outcomeWords[end.outcome]}${end.isLocal ? ' without a quorum' : ''}${again}`,
        mood: outcomeMoods[end.outcome],
      },
      end.reason,
    ];
  });
  const present: readonly Row[] =
    run === undefined
      ? []
      : [
          [
            ...[utcText(run.dueMs), String(run.number), placeText(run)],
            ...[spanText(wallMs - run.sinceMs), 'runs'],
            run.spread === undefined ? '' : countsText(countParts(run)),
          ],
        ];
  const all = [...rows, ...present];
  if (all.length === 0) return [`${task} has never run`];
  const head = ['DUE', 'RUN', 'NODE', 'TIME', 'RESULT', 'LAST LINE'];
  return tableLines(head, all, width, paint);
}

/** The runs that a node began without a quorum, and that the cluster does not have yet. */
export function localLines(
  runs: readonly LocalRun[],
  { self, wallMs }: Pick<StatusReport, 'self' | 'wallMs'>,
  { width, paint }: Screen,
): readonly string[] {
  const rows = runs.map(
    ({ task, dueMs, number, sinceMs, end }): Row => [
      task,
      utcText(dueMs),
      String(number),
      spanText(end?.durationMs ?? wallMs - sinceMs),
      end ? { text: outcomeWords[end.outcome], mood: outcomeMoods[end.outcome] } : 'runs',
      end?.reason ?? '',
    ],
  );
  const head = ['TASK', 'DUE', 'RUN', 'TIME', 'RESULT', 'LAST LINE'];
  return [`runs on ${self} without a quorum:`, ...tableLines(head, rows, width, paint)];
}

/** What a task does now, and what comes next, in one or two sentences. */
export function taskSentence({ task, status, nextMs }: TaskView, wallMs: number): string {
  const { id } = task;
  const { run, waiting, ends = [], skip } = status ?? {};
  const ago = (ms: number): string => `${spanText(wallMs - ms)} ago`;
  const next =
    nextMs === undefined
      ? task.schedule === undefined
        ? 'it has no schedule and is started by hand'
        : 'it has no further due time'
      : `it is due at ${utcText(nextMs)}, in ${spanText(Math.max(0, nextMs - wallMs))}`;
  const left =
    skip !== undefined && skip.untilMs > wallMs ? `; ${skip.by} left out the one before` : '';
  if (run !== undefined) {
    const why = run.by === undefined ? `due at ${utcText(run.dueMs)}` : `started by ${run.by}`;
    const what = run.spread === undefined ? '' : `: ${countsText(countParts(run))}`;
    return `${id} has been running on ${placeText(run)} for ${spanText(wallMs - run.sinceMs)} (run ${run.number}, ${why})${what}`;
  }
  if (waiting !== undefined) {
    const { attempt, dueMs } = waiting;
    const pauseMs = pauseLeftMs(waiting, wallMs);
    if (pauseMs > 0 && attempt === 1) {
      return `${id} missed its due time ${utcText(dueMs)} and begins in ${spanText(pauseMs)}, because missed tasks begin one after the other; to begin now: holdfast task run ${id}`;
    }
    if (pauseMs > 0) {
      return `${id} failed, and is tried again in ${spanText(pauseMs)} (attempt ${attempt})`;
    }
    return `${id} has been due for ${spanText(wallMs - dueMs)} and has not begun`;
  }
  const last = ends.findLast(({ outcome }) => outcome !== 'skipped');
  if (last === undefined) return `${id} does not run, because ${next}${left}`;
  const where = last.node === undefined ? '' : ` on ${last.node}`;
  const how = `its last run${where} ended ${ago(last.atMs)}: ${outcomeWords[last.outcome]}`;
  return `${id} does not run, because ${next}${left}; ${how}`;
}
