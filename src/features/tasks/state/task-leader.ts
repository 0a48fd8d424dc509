import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { CRON_LEVEL } from '../../../model/levels.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import type { LeaderAround, SectionEffect, SectionLeader } from '../../../sections/section.ts';
import { awaitsFencing } from '../model/awaits-fencing.ts';
import { forgetRemoved } from '../model/forget-removed.ts';
import { taskProtocol } from '../model/protocol.ts';
import {
  type DueAnswer,
  type DueQuestion,
  pauseLeftMs,
  type TaskConfig,
  type TaskRun,
  type TaskStatus,
  tasksById,
} from '../model.ts';
import { CLOCK_BACK_MS } from './apply-task.ts';
import type { TaskBook } from './task-book.ts';
import type { TaskCommand } from './task-command.ts';
import { openNodes, placeTasks } from './task-place.ts';

/** After a power cut of all nodes, the resources start first. */
const FIRST_MS = 30_000;
const APART_MS = 10_000;
/** Many tasks are closer together, so that the last one begins within this time after the first. */
const SPREAD_MS = 300_000;

const byTasks = new WeakMap<readonly TaskConfig[], ReadonlyMap<ResourceId, number>>();

/**
 * How long the run for a missed due time waits; undefined: not at all. Each task has a time of its own, by its place among
 * those that make up for missed due times, so a new leader chooses the same one.
 */
function missedDelayMs(
  tasks: readonly TaskConfig[],
  { task, ends }: TaskStatus,
  dueMs: number,
): number | undefined {
  // It is making up for several due times, and has waited before the first one.
  if (ends.some(({ outcome, atMs }) => outcome !== 'interrupted' && atMs > dueMs)) return undefined;
  const delays = byTasks.get(tasks) ?? delaysOf(tasks);
  byTasks.set(tasks, delays);
  return delays.get(task);
}

function delaysOf(tasks: readonly TaskConfig[]): ReadonlyMap<ResourceId, number> {
  const some = tasks.filter(({ schedule, missed }) => schedule !== undefined && missed !== 'skip');
  const apartMs = Math.min(APART_MS, SPREAD_MS / some.length);
  return new Map(some.map(({ id }, at) => [id, FIRST_MS + Math.round(at * apartMs)]));
}

type Effect = SectionEffect<TaskCommand>;

/** A due time that is handled later than this was missed. */
export const LATE_MS = 60_000;
/** With `missed: all`: number of missed due times that are made up for. */
const MISSED_MAX = 100;
/** A task that can run nowhere is tried again after this time, or when the facts of the cluster have changed. */
const PLACE_AGAIN_MS = 5000;
/** The same for one that uses capacity: the end of another run may have made room. */
const ROOM_AGAIN_MS = 1000;
/** The nodes for the parts of a run are looked for again after this time, if the facts of the cluster have changed. */
const SPREAD_AGAIN_MS = 1000;
/** A new leader waits this long for reports of runs without a quorum, before it begins their due times again. */
const REPORTS_MS = 5000;
/** Runs that one node may have; the others wait. */
const RUNS_PER_NODE = 50;
/** A greater change of the wall clock is a step. */
const STEP_MS = 1000;

/** What the leader has tried for a task that waits for a node. */
interface Attempt {
  readonly changed: number;
  readonly again: Instant;
}

/**
 * Lets tasks run when they are due. It writes each due time into the log, chooses a node when that is applied, and notices
 * runs whose nodes are gone. All that must survive a change of the leader is in the log.
 *
 * It runs after each step of its node, so without news it only compares some numbers.
 */
export class TaskLeader implements SectionLeader<TaskBook, TaskCommand> {
  #config: ClusterConfig | undefined;
  #level = 0;
  /** When it began to lead. */
  #since: Instant | undefined;
  readonly #calendars = new Map<ResourceId, DueAnswer>();
  readonly #asked = new Map<ResourceId, { readonly key: string; readonly nowMs: number }>();
  readonly #attempts = new Map<ResourceId, Attempt>();
  /** The same for nodes that may take parts of a run that has begun. */
  readonly #spreads = new Map<ResourceId, Attempt>();
  /** Wall clock of the first due time of all tasks. */
  #nextMs = Number.POSITIVE_INFINITY;
  /** Wall clock minus the clock of this node. */
  #offsetMs = 0;
  #wakeAt: Instant | undefined;
  #seen = 0;
  /** The last call has returned commands. Without news of them they did not get into the log. */
  #hasSent = false;
  /** Due times were found since the last call, so the deadline may be earlier. */
  #hasFound = false;

  deadline(): Instant | undefined {
    return this.#wakeAt;
  }

  /** The next due time of a task; undefined: it has none, or it is not known yet. */
  nextOf(task: ResourceId): number | undefined {
    const calendar = this.#calendars.get(task);
    return calendar === undefined ? undefined : firstOf(calendar);
  }

  answered(input: PortAnswer): void {
    const answer = taskProtocol.answerIn(input);
    if (answer?.kind === 'dues') this.found(answer.dues);
  }

  /** Takes the answers of the port. One for an earlier due time, schedule or clock is ignored. */
  found(answers: readonly DueAnswer[]): void {
    for (const answer of answers) {
      const asked = this.#asked.get(answer.task);
      if (asked?.key !== keyOf(answer) || asked.nowMs !== answer.nowMs) continue;
      this.#asked.delete(answer.task);
      this.#calendars.set(answer.task, answer);
      this.#noteDue(answer);
      this.#hasFound = true;
    }
  }

  #noteDue(calendar: DueAnswer): void {
    this.#nextMs = Math.min(this.#nextMs, firstOf(calendar) ?? this.#nextMs);
  }

  advance(book: TaskBook, around: LeaderAround): readonly Effect[] {
    const { config, level, now, wallMs } = around;
    this.#since ??= now;
    const isNew = config !== this.#config;
    if (isNew && !book.follows(config)) return [append({ kind: 'follow' })];
    this.#config = config;
    if (isNew) forgetRemoved(config, [this.#calendars, this.#asked, this.#attempts, this.#spreads]);
    const news = book.takeNews();
    if (book.size === 0) {
      this.#nextMs = Number.POSITIVE_INFINITY;
      this.#wakeAt = undefined;
      return none;
    }
    const isDue = wallMs >= this.#nextMs || (this.#wakeAt !== undefined && now >= this.#wakeAt);
    const hasStepped = Math.abs(wallMs - now - this.#offsetMs) > STEP_MS;
    const isRaised = level !== this.#level;
    this.#level = level;
    const isStep = isNew || hasStepped || isRaised;
    const isCalm = news.length === 0 && !isDue && !isStep && !this.#hasSent && !this.#hasFound;
    this.#hasFound = false;
    if (isCalm && around.changed === this.#seen) return none;
    if (hasStepped || isRaised) {
      // Due times were counted by the wrong time, or by the rules of the former level.
      this.#calendars.clear();
      this.#asked.clear();
    }
    const effects = [
      ...(isStep ? clockBack(book, wallMs) : none),
      ...this.#ask(book, isStep ? book.all().map(({ task }) => task) : news, wallMs),
      ...this.#work(book, around),
    ];
    this.#hasSent = effects.some(({ kind }) => kind === 'append');
    return effects;
  }

  #work(book: TaskBook, around: LeaderAround): readonly Effect[] {
    const { now, wallMs } = around;
    this.#offsetMs = wallMs - now;
    this.#seen = around.changed;
    const effects = [
      ...(wallMs >= this.#nextMs ? this.#due(book, wallMs) : none),
      ...this.#follow(book, around),
    ];
    const untilMs = this.#nextMs - wallMs;
    const next = Number.isFinite(untilMs) ? addMs(now, Math.max(untilMs, 1)) : undefined;
    this.#wakeAt = earliest(next, this.#nextAttempt(book, around));
    return effects;
  }

  /** Asks for the due times after those that were handled. */
  #ask(book: TaskBook, tasks: readonly ResourceId[], nowMs: number): readonly Effect[] {
    const questions: DueQuestion[] = [];
    for (const task of tasks) {
      const status = book.get(task);
      const config = tasksById(this.#config).get(task);
      const { schedule, timeZone, missed } = config ?? {};
      if (status === undefined || schedule === undefined || timeZone === undefined) {
        this.#calendars.delete(task);
        continue;
      }
      const question = { task, schedule, timeZone, afterMs: status.handledMs, nowMs };
      const calendar = this.#calendars.get(task);
      const key = keyOf(question);
      if (calendar !== undefined && keyOf(calendar) === key) {
        this.#noteDue(calendar);
        continue;
      }
      if (this.#asked.get(task)?.key === key) continue;
      this.#calendars.delete(task);
      this.#asked.set(task, { key, nowMs });
      questions.push({
        ...question,
        level: this.#level,
        pastMax: missed === 'all' ? MISSED_MAX : 1,
      });
    }
    return questions.length === 0 ? none : [taskProtocol.call({ kind: 'find-dues', questions })];
  }

  /** Tasks whose time has come. */
  #due(book: TaskBook, wallMs: number): readonly Effect[] {
    const effects: Effect[] = [];
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [task, calendar] of this.#calendars) {
      const dueMs = firstOf(calendar);
      if (dueMs === undefined) continue;
      const isMissed = wallMs - dueMs > LATE_MS;
      // Missed due times are made up for one after the other: each end is news of the task, which leads to the next one.
      const status = book.get(task);
      if (this.#makesUpFor(task) && (isMissed ? isActive(status) : isDelayed(status))) continue;
      nextMs = Math.min(nextMs, dueMs);
      if (dueMs > wallMs) continue;
      const delay = isMissed ? this.#delayOf(status, dueMs) : {};
      effects.push(append({ kind: 'due', task, dueMs, isMissed, ...delay }));
    }
    this.#nextMs = nextMs;
    return effects;
  }

  #delayOf(status: TaskStatus | undefined, dueMs: number): { readonly delayMs?: number } {
    if (status === undefined || this.#level < CRON_LEVEL) return {};
    const delayMs = missedDelayMs(this.#config?.tasks ?? [], status, dueMs);
    return delayMs === undefined ? {} : { delayMs };
  }

  #makesUpFor(task: ResourceId): boolean {
    return tasksById(this.#config).get(task)?.missed === 'all';
  }

  /** Runs whose nodes are gone, and tasks that wait for a node. */
  #follow(book: TaskBook, around: LeaderAround): readonly Effect[] {
    const active = book.active();
    if (active.length === 0) return none;
    const members = around.members();
    // Only the leader asks for the proof: entries of older leaders must have the same effect on every node.
    const isOver = (run: Pick<TaskRun, 'task' | 'node' | 'incarnation'>): boolean =>
      book.isOver(run, members) && !awaitsFencing(run, members, around.config.options);
    const effects: Effect[] = [];
    const runs = new Map<string, number>();
    const ready: TaskConfig[] = [];
    const arrays: TaskStatus[] = [];
    for (const status of active) {
      const { run, task, waiting } = status;
      if (run !== undefined) this.#attempts.delete(task);
      if (run === undefined) {
        this.#spreads.delete(task);
        const config = this.#isReady(status, around)
          ? tasksById(this.#config).get(task)
          : undefined;
        if (config === undefined) continue;
        const hasParts = config.instances !== undefined || waiting?.parts !== undefined;
        if (hasParts) arrays.push(status);
        else ready.push(config);
      } else if (run.spread !== undefined) {
        const lost = run.spread.nodes.filter((item) => isOver({ ...item, task }));
        for (const { node } of lost) {
          effects.push(append({ kind: 'lost', task, run: run.number, node }));
        }
        if (run.stop === undefined && this.#maySpread(task, around)) arrays.push(status);
      } else if (isOver(run)) {
        effects.push(append({ kind: 'lost', task, run: run.number }));
      } else runs.set(run.node, (runs.get(run.node) ?? 0) + 1);
    }
    if (arrays.length > 0) effects.push(...spreadArrays(arrays, around));
    if (ready.length === 0) return effects;
    for (const { task, node } of placeTasks(ready, active, around)) {
      const member = members.find((item) => item.node === node);
      const running = runs.get(node) ?? 0;
      if (member === undefined || running >= RUNS_PER_NODE) continue;
      runs.set(node, running + 1);
      effects.push(append({ kind: 'begin', task, node, incarnation: member.incarnation }));
    }
    return effects;
  }

  #isReady({ task, waiting }: TaskStatus, { wallMs, now, changed }: LeaderAround): boolean {
    if (waiting === undefined || pauseLeftMs(waiting, wallMs) > 0) return false;
    const since = this.#since ?? now;
    const mayHaveRun =
      tasksById(this.#config).get(task)?.withoutQuorum === 'run' &&
      waiting.dueMs < wallMs - (now - since);
    if (mayHaveRun && now < addMs(since, REPORTS_MS)) {
      this.#attempts.set(task, { changed, again: addMs(since, REPORTS_MS) });
      return false;
    }
    const last = this.#attempts.get(task);
    if (last !== undefined && last.changed === changed && now < last.again) return false;
    const usesCapacity = tasksById(this.#config).get(task)?.uses !== undefined;
    const again = addMs(now, usesCapacity ? ROOM_AGAIN_MS : PLACE_AGAIN_MS);
    this.#attempts.set(task, { changed, again });
    return true;
  }

  /** Whether other nodes may be able to take parts by now. After a failure, resources are placed first. */
  #maySpread(task: ResourceId, { now, changed }: LeaderAround): boolean {
    const last = this.#spreads.get(task);
    if (last !== undefined && now < last.again) return false;
    this.#spreads.set(task, { changed, again: addMs(now, SPREAD_AGAIN_MS) });
    return last?.changed !== changed;
  }

  /** When a task that waits must be looked at again, if nothing happens before. */
  #nextAttempt(book: TaskBook, { now, wallMs }: LeaderAround): Instant | undefined {
    let first: Instant | undefined;
    for (const { task, waiting, run } of book.active()) {
      if (run?.spread !== undefined) first = earliest(first, this.#spreads.get(task)?.again);
      if (waiting === undefined || run !== undefined) continue;
      const delayMs = pauseLeftMs(waiting, wallMs);
      const again = delayMs > 0 ? addMs(now, delayMs) : this.#attempts.get(task)?.again;
      first = earliest(first, again);
    }
    return first;
  }
}

/** Begins runs with parts, and opens further nodes for those that have begun. */
function spreadArrays(arrays: readonly TaskStatus[], around: LeaderAround): readonly Effect[] {
  const open = openNodes(
    arrays.map(({ task }) => task),
    around,
  );
  return arrays.flatMap(({ task, run }) => {
    const nodes = open.get(task) ?? [];
    const present = run?.spread?.nodes.filter(({ isOpen }) => isOpen) ?? [];
    const isSame =
      nodes.length === present.length &&
      nodes.every(({ node, incarnation }) =>
        present.some((item) => item.node === node && item.incarnation === incarnation),
      );
    return isSame ? [] : [append({ kind: 'spread', task, run: run?.number, nodes })];
  });
}

/** The wall clock was set back by a lot: due times in the far future must not delay those of today. */
function clockBack(book: TaskBook, wallMs: number): readonly Effect[] {
  return book
    .all()
    .filter(({ handledMs }) => handledMs - wallMs > CLOCK_BACK_MS)
    .map(({ task }) => append({ kind: 'clock-back', task }));
}

function isActive(status: TaskStatus | undefined): boolean {
  return status?.run !== undefined || status?.waiting !== undefined;
}

/** A missed due time waits for its turn. The next one would replace it. */
function isDelayed(status: TaskStatus | undefined): boolean {
  return status?.waiting?.attempt === 1 && status.waiting.notBeforeMs !== undefined;
}

function firstOf({ past, nextMs }: DueAnswer): number | undefined {
  return past[0] ?? nextMs;
}

/** Identifies a question and its answer. */
function keyOf({ schedule, afterMs }: Pick<DueAnswer, 'schedule' | 'afterMs'>): string {
  return `${afterMs} ${schedule}`;
}

function append(command: TaskCommand): Effect {
  return { kind: 'append', command };
}

const none: readonly never[] = [];
