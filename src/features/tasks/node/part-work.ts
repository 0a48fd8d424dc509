import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import { forHost, type NodeContext } from '../../../core/node/context.ts';
import type { PendingProposals } from '../../../core/node/log/pending-proposals.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { hasPart, noParts, partCount, partNumbers, partSet } from '../model/part-set.ts';
import { taskProtocol } from '../model/protocol.ts';
import {
  type ArrayRun,
  type PartId,
  type SpreadNode,
  type TaskRun,
  type TaskRunEnd,
  tasksById,
} from '../model.ts';
import { attemptOf } from '../state/array-run.ts';
import type { PartsCommand, PartsEnd } from '../state/task-command.ts';
import { tasks } from '../state.ts';
import { isLimited, PartRoom } from './part-room.ts';

/** A node that is busy reports no more often, so that many short parts make few entries in the log. */
const REPORT_MS = 250;
/** Short parts are taken in advance for this time, so that no processor waits for the log. */
const AHEAD_MS = 1000;
const AHEAD_MAX = 200;
/** Parts that have waited here for this time are given back: another node may be free. */
const GIVE_BACK_MS = 3000;
/** Capacity for further parts is looked for again after this time. */
const ROOM_AGAIN_MS = 1000;

interface HeldPart {
  readonly id: PartId;
  /** When it came here, and then when its command began. */
  since: Instant;
  /** given-back: it has not begun here, and its host makes sure that it never does. */
  phase: 'queued' | 'running' | 'given-back' | 'over';
  isStopping: boolean;
  outcome?: PartsEnd['outcome'];
}

interface Work {
  /** The parts by `keyOf`. */
  readonly parts: Map<string, HeldPart>;
  /** How long the last part took; undefined: none has ended, or some have waited for too long. */
  paceMs: number | undefined;
  reportedAt: Instant | undefined;
  /** Last line of the first part that failed since the last report. */
  reason: string | undefined;
}

/** What a node must know of itself for its parts. */
export interface PartSituation {
  /** The node's gate is open. */
  readonly isOpen: boolean;
  /** The node is leaving, or the service of the task is. */
  readonly mustEnd: (task: ResourceId) => boolean;
}

/**
 * The parts of tasks on this node. It takes them from the log as it has room, begins each one once, and reports many ends
 * together. Its host remembers which parts have begun or were given back, also for the next process of the agent.
 */
export class PartWork {
  readonly #proposals: PendingProposals;
  readonly #processors: number;
  /** The work by the number of the run. */
  readonly #works = new Map<number, Work>();
  #wakeAt: Instant | undefined;
  /** A part has ended since the last look. */
  #hasNews = false;

  constructor(proposals: PendingProposals, processors: number) {
    this.#proposals = proposals;
    this.#processors = processors;
  }

  deadline(): Instant | undefined {
    return this.#wakeAt;
  }

  /** Whether `advance` has something to do although the log has not changed. */
  isDue(now: Instant): boolean {
    return this.#hasNews || (this.#wakeAt !== undefined && now >= this.#wakeAt);
  }

  advance(
    runs: readonly ArrayRun[],
    { isOpen, mustEnd }: PartSituation,
    context: NodeContext,
  ): void {
    const { self, incarnation } = context;
    this.#wakeAt = undefined;
    this.#hasNews = false;
    for (const number of this.#works.keys()) {
      if (!runs.some((run) => run.number === number)) this.#works.delete(number);
    }
    const room = this.#roomFor(runs, context);
    for (const run of runs) {
      const own = run.spread.nodes.find(
        (item) => item.node === self && item.incarnation === incarnation,
      );
      if (own === undefined) continue;
      const work = this.#workOf(run, own, context.now);
      const isWanted = run.stop === undefined && !mustEnd(run.task);
      const slots = isWanted && isOpen ? this.#slotsOf(work, run, own, room, context) : 0;
      if (!isWanted) endAll(work, run, context);
      else if (isOpen) this.#begin(work, run, slots, context);
      this.#report(work, run, own, slots, context);
    }
  }

  /** Undefined: no run is limited by the capacity of this node. */
  #roomFor(runs: readonly ArrayRun[], context: NodeContext): PartRoom | undefined {
    const configs = tasksById(context.state.config);
    const limited = runs.flatMap(({ task, number }) => {
      const config = configs.get(task);
      if (!isLimited(config, context)) return [];
      const work = this.#works.get(number);
      return [{ config, parts: work === undefined ? 0 : inPhase(work, 'running').length }];
    });
    return limited.length === 0 ? undefined : new PartRoom(limited, context);
  }

  /** Number of parts of a run that may run here now. The run that began first takes what it needs first. */
  #slotsOf(
    work: Work,
    run: ArrayRun,
    own: SpreadNode,
    room: PartRoom | undefined,
    context: NodeContext,
  ): number {
    const config = tasksById(context.state.config).get(run.task);
    const most = config?.perNode ?? this.#processors;
    if (room === undefined || !isLimited(config, context)) return most;
    const running = inPhase(work, 'running').length;
    const ready = inPhase(work, 'queued').length + (own.isOpen ? partCount(run.spread.waiting) : 0);
    const wanted = Math.max(0, Math.min(most - running, ready));
    const more = room.take(config, wanted);
    if (more < wanted) this.#wakeAt = earliest(this.#wakeAt, addMs(context.now, ROOM_AGAIN_MS));
    return running + more;
  }

  /** Takes the end of a part none of whose processes is left. */
  ended(run: number, id: PartId, { outcome, reason }: TaskRunEnd, { now }: NodeContext): void {
    const work = this.#works.get(run);
    const part = work?.parts.get(keyOf(id));
    if (work === undefined || part === undefined || part.phase === 'over') return;
    if (part.phase === 'running') work.paceMs = msBetween(part.since, now);
    this.#hasNews = true;
    part.phase = 'over';
    part.outcome = outcome === 'timed-out' ? 'failed' : outcome;
    if (part.outcome === 'failed') work.reason ??= `part ${id.part}: ${reason}`;
  }

  /** The parts that the log has given to this node. */
  #workOf({ number }: ArrayRun, { taken }: SpreadNode, now: Instant): Work {
    const work = this.#works.get(number) ?? {
      parts: new Map(),
      paceMs: undefined,
      reportedAt: undefined,
      reason: undefined,
    };
    this.#works.set(number, work);
    const ids = taken.flatMap((item) =>
      partNumbers(item.parts).map((part): PartId => ({ part, taken: item.number })),
    );
    const keys = new Set(ids.map(keyOf));
    for (const key of work.parts.keys()) if (!keys.has(key)) work.parts.delete(key);
    for (const id of ids) {
      if (work.parts.has(keyOf(id))) continue;
      work.parts.set(keyOf(id), { id, since: now, phase: 'queued', isStopping: false });
    }
    return work;
  }

  /** Begins the next parts, and gives those back that would wait for too long. */
  #begin(work: Work, run: ArrayRun, slots: number, context: NodeContext): void {
    const { now, self } = context;
    const queued = inPhase(work, 'queued');
    const free = Math.max(0, slots - inPhase(work, 'running').length);
    const config = tasksById(context.state.config).get(run.task);
    for (const part of queued.slice(0, free)) {
      part.phase = 'running';
      part.since = now;
      const single = forHost(singleRun(run, part.id, context), context);
      context.emit(taskProtocol.call({ kind: 'start', config, run: single, part: part.id }));
    }
    const hasOthers = run.spread.nodes.some(({ node, isOpen }) => isOpen && node !== self);
    if (!hasOthers) return;
    for (const part of queued.slice(free)) {
      const until = addMs(part.since, GIVE_BACK_MS);
      if (now < until) this.#wakeAt = earliest(this.#wakeAt, until);
      else {
        work.paceMs = undefined;
        giveBack(part, run, context);
      }
    }
  }

  #report(
    work: Work,
    { task, number: run, spread }: ArrayRun,
    own: SpreadNode,
    slots: number,
    context: NodeContext,
  ): void {
    const { self, incarnation, now, wallMs: atMs } = context;
    const over = inPhase(work, 'over');
    const present = work.parts.size - over.length;
    const want = slots === 0 ? 0 : slots + aheadOf(work, slots);
    const isTaking = own.isOpen && spread.waiting !== noParts && present < want;
    const key = `parts ${run}`;
    if ((over.length === 0 && !isTaking) || this.#proposals.has(key)) return;
    const until = addMs(work.reportedAt ?? now, REPORT_MS);
    const isBusy = inPhase(work, 'queued').length > 0 || present >= slots;
    if (work.reportedAt !== undefined && isBusy && present > 0 && now < until) {
      this.#wakeAt = earliest(this.#wakeAt, until);
      return;
    }
    const { reason } = work;
    work.reportedAt = now;
    work.reason = undefined;
    const command: PartsCommand = {
      kind: 'parts',
      task,
      run,
      node: self,
      incarnation,
      ended: endsOf(over),
      want,
      slots: Math.max(slots, inPhase(work, 'running').length),
      ...(reason === undefined ? {} : { reason }),
    };
    this.#proposals.add(
      key,
      { kind: 'section', section: tasks.name, command, by: self, atMs },
      (state) => reportsOf(state, task, run, own) !== own.reports,
      now,
    );
  }
}

/** Ends the parts that run, and gives back the others. */
function endAll(work: Work, run: ArrayRun, context: NodeContext): void {
  const outcome = run.stop === undefined ? 'interrupted' : 'stopped';
  for (const part of work.parts.values()) {
    if (part.phase === 'queued') giveBack(part, run, context);
    if (part.phase === 'over' || part.isStopping) continue;
    part.isStopping = true;
    context.emit(taskProtocol.call({ kind: 'stop', run: run.number, part: part.id, outcome }));
  }
}

/** The host notes that the part never begins by this entry; one that has begun under a former agent goes on. */
function giveBack(part: HeldPart, run: ArrayRun, context: NodeContext): void {
  part.phase = 'given-back';
  const single = singleRun(run, part.id, context);
  const wish = { kind: 'start', config: undefined, run: single, part: part.id } as const;
  context.emit(taskProtocol.call(wish));
}

/** A part as its host runs it: like a whole run. */
function singleRun(run: ArrayRun, { part }: PartId, { self, incarnation }: NodeContext): TaskRun {
  const { spread: _, ...common } = run;
  const attempt = attemptOf(run, (set) => hasPart(set, part));
  return { ...common, node: self, incarnation, attempt };
}

function inPhase({ parts }: Work, phase: HeldPart['phase']): readonly HeldPart[] {
  return [...parts.values()].filter((part) => part.phase === phase);
}

/** Parts that would wait here for a second at most. */
function aheadOf({ paceMs }: Work, slots: number): number {
  if (paceMs === undefined) return 0;
  return Math.min(AHEAD_MAX, Math.floor((slots * AHEAD_MS) / Math.max(paceMs, 1)));
}

function endsOf(over: readonly HeldPart[]): readonly PartsEnd[] {
  const groups = Map.groupBy(over, ({ id, outcome }) => `${id.taken} ${outcome}`);
  return [...groups.values()].flatMap((parts) => {
    const [first] = parts;
    if (first?.outcome === undefined) return [];
    const { outcome, id } = first;
    return [{ taken: id.taken, outcome, parts: partSet(parts.map((part) => part.id.part)) }];
  });
}

/** The number of reports that the log has of this node; undefined: the run is over for it. */
function reportsOf(
  state: NodeContext['state'],
  task: ResourceId,
  number: number,
  { node, incarnation }: SpreadNode,
): number | undefined {
  const run = state.sections.of(tasks).get(task)?.run;
  if (run?.spread === undefined || run.number !== number) return undefined;
  return run.spread.nodes.find((item) => item.node === node && item.incarnation === incarnation)
    ?.reports;
}

function keyOf({ part, taken }: PartId): string {
  return `${taken} ${part}`;
}
