import type { Instant } from '../../base/instant.ts';
import { forHost, type NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import type { PendingProposals } from '../../core/node/log/pending-proposals.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { Command } from '../../model/command.ts';
import type { ResourceId } from '../../model/ids.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { localTasksOf } from './model/local-run.ts';
import { taskProtocol } from './model/protocol.ts';
import { taskPlace } from './model/task-place.ts';
import {
  type ArrayRun,
  type TaskOrder,
  type TaskRun,
  type TaskRunEnd,
  tasksById,
} from './model.ts';
import type { LoggedRuns } from './node/local-due.ts';
import { LocalWork } from './node/local-work.ts';
import { type PartSituation, PartWork } from './node/part-work.ts';
import { taskReport } from './node/report.ts';
import { hasServices, isAbandoned, judgedEnd } from './node/service-runs.ts';
import { whyTask } from './node/why-task.ts';
import type { TaskCommand } from './state/task-command.ts';
import { tasks } from './state.ts';

export const featureNode: FeatureNode = {
  rank: 1,
  part(around) {
    const work: TaskWork = new TaskWork(around, () => local);
    const local = new LocalWork(around, work);
    return [work, local];
  },
  report: taskReport,
  hasWork: hasRuns,
  givesWork: beginsRun,
  // A frozen run would hold up those that are due without a quorum.
  unpaused: ({ config }) => localTasksOf(config).map(({ id }) => taskPlace(id, undefined)),
  why: whyTask,
};

/** What this process has asked its host for. */
interface Begun {
  readonly task: ResourceId;
  isStopping: boolean;
  /** Undefined: it runs. */
  outcome: TaskRunEnd['outcome'] | undefined;
}

/**
 * The runs of tasks on this node. They begin inside the gate of the incarnation to which the log has given them, so they end
 * with its lease. A new agent process asks for them again: its host knows those that have begun.
 */
class TaskWork implements NodePart, LoggedRuns {
  readonly #local: () => Pick<LocalWork, 'isBusy' | 'runs' | 'load'>;
  readonly #proposals: PendingProposals;
  readonly #mayStart: PartAround['mayStart'];
  /** The runs that have begun, by the number of the run. */
  readonly #begun = new Map<number, Begun>();
  readonly #parts: PartWork;
  #seen: readonly unknown[] = [];
  /** The open runs that the host knows; undefined: none were reported to it yet. */
  #open: readonly number[] | undefined;

  /** A task with `instances` runs as many parts here at the same time as the host has processors. */
  constructor({ proposals, mayStart, processors }: PartAround, local: () => LocalWork) {
    this.#local = local;
    this.#proposals = proposals;
    this.#mayStart = mayStart;
    this.#parts = new PartWork(proposals, processors);
  }

  isRunning(task: ResourceId): boolean {
    return [...this.#begun.values()].some((run) => run.task === task && run.outcome === undefined);
  }

  outcomeOf(run: number): TaskRunEnd['outcome'] | undefined {
    return this.#begun.get(run)?.outcome;
  }

  /** A node that is no member takes no parts, so nothing is due. */
  deadline({ incarnation }: Pick<NodeContext, 'incarnation'>): Instant | undefined {
    return incarnation === 0 ? undefined : this.#parts.deadline();
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const changed = state.sections.find(tasks.name)?.changed ?? 0;
    if (changed === 0 || incarnation === 0) return;
    const isOpen = this.#mayStart(incarnation);
    const isLeaving = state.leaving.includes(self);
    const facts = state.config !== undefined && hasServices(state.config) && state.changed;
    const seen = [state, changed, incarnation, isOpen, isLeaving, facts, this.#local().runs];
    const isSame = seen.every((item, at) => item === this.#seen[at]);
    if (isSame && !this.#parts.isDue(context.now)) return;
    this.#seen = seen;
    const active = state.sections
      .of(tasks)
      .active()
      .flatMap(({ run }) => run ?? []);
    const own = active.filter(
      (run): run is TaskRun =>
        run.spread === undefined && run.node === self && run.incarnation === incarnation,
    );
    const runs = own.filter(({ isLocal }) => !isLocal);
    const arrays = active.filter((run): run is ArrayRun => run.spread !== undefined);
    this.#reportOpen([...runs, ...arrays], context);
    const mustEnd = (task: ResourceId): boolean => isLeaving || isAbandoned(task, context);
    this.#follow(runs, { isOpen, mustEnd }, context);
    for (const run of own) if (run.isLocal) this.#checkAdopted(run, context);
    this.#parts.advance(arrays, { isOpen, mustEnd }, context);
  }

  /** A run that this node began without a quorum would block its task for ever if the host had lost its list. */
  #checkAdopted({ number }: TaskRun, context: NodeContext): void {
    const local = this.#local();
    if (local.runs === undefined) return local.load(context);
    if (local.runs.some((run) => run.number === number)) return;
    const reason = 'its node has lost track of it';
    this.#reportEnd(number, { outcome: 'interrupted', reason, durationMs: 0 }, context);
  }

  /** The host may forget what it knows of others. */
  #reportOpen(runs: readonly { readonly number: number }[], context: NodeContext): void {
    const numbers = runs.map(({ number }) => number);
    const isOver = (number: number): boolean => !numbers.includes(number);
    for (const number of this.#begun.keys()) if (isOver(number)) this.#begun.delete(number);
    const hasNews = this.#open === undefined || this.#open.some(isOver);
    this.#open = numbers;
    if (hasNews) wish({ kind: 'open', runs: numbers, upTo: context.state.index }, context);
  }

  #follow(
    runs: readonly TaskRun[],
    { isOpen, mustEnd }: PartSituation,
    context: NodeContext,
  ): void {
    for (const run of runs) {
      const isUnwanted = run.stop !== undefined || mustEnd(run.task);
      const known = this.#begun.get(run.number);
      if (known === undefined && !isOpen) continue;
      if (known === undefined && !isUnwanted && this.#local().isBusy(run.task, context)) continue;
      const begun = known ?? { task: run.task, isStopping: false, outcome: undefined };
      if (known === undefined) {
        this.#begun.set(run.number, begun);
        const config = isUnwanted ? undefined : tasksById(context.state.config).get(run.task);
        wish({ kind: 'start', config, run: forHost(run, context) }, context);
      }
      if (!isUnwanted || begun.isStopping) continue;
      begun.isStopping = true;
      const outcome = run.stop === undefined ? 'interrupted' : 'stopped';
      wish({ kind: 'stop', run: run.number, outcome }, context);
    }
  }

  /** The end of a run is reported until the log shows it. */
  answered(input: PortAnswer, context: NodeContext): void {
    const answer = taskProtocol.answerIn(input);
    if (answer?.kind !== 'ended') return;
    const { run, part, end } = answer;
    if (part !== undefined) return this.#parts.ended(run, part, end, context);
    const begun = this.#begun.get(run);
    if (begun !== undefined) begun.outcome = end.outcome;
    this.#reportEnd(run, end, context);
  }

  #reportEnd(run: number, end: TaskRunEnd, context: NodeContext): void {
    const { self, wallMs: atMs, now, state } = context;
    const book = state.sections.of(tasks);
    const task = book.active().find((status) => status.run?.number === run)?.task;
    if (task === undefined) return;
    const command = { kind: 'ended', task, run, ...judgedEnd(task, end, context) } as const;
    this.#proposals.add(
      `task ${run}`,
      { kind: 'section', section: tasks.name, command, by: self, atMs },
      (present) => present.sections.of(tasks).get(task)?.run?.number !== run,
      now,
    );
  }
}

function beginsRun(command: Command, node: NodeContext['self']): boolean {
  if (command.kind !== 'section' || command.section !== tasks.name) return false;
  const own = command.command as TaskCommand;
  return own.kind === 'begin' && own.node === node;
}

/** Whether the log has given a node a run that is not over. */
function hasRuns(state: NodeContext['state'], node: NodeContext['self']): boolean {
  const { incarnation } = state.member(node) ?? {};
  return state.sections
    .of(tasks)
    .active()
    .some(({ run }) =>
      run?.spread === undefined
        ? run?.node === node && run.incarnation === incarnation
        : run.spread.nodes.some(
            (item) =>
              item.node === node && item.incarnation === incarnation && item.taken.length > 0,
          ),
    );
}

function wish(item: TaskOrder, context: NodeContext): void {
  context.emit(taskProtocol.call(item));
}
