import type { Instant } from '../../base/instant.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { GateWatch } from '../../core/node/gate-watch.ts';
import type { HeartLink } from '../../core/node/heart-link.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { PendingProposals } from '../../core/node/pending-proposals.ts';
import {
  type ArrayRun,
  type PartId,
  type TaskRun,
  type TaskRunEnd,
  type TaskWish,
  tasksById,
} from './model.ts';
import { PartWork } from './node/part-work.ts';
import { tasks } from './state.ts';

/** What this process has asked its host for. */
interface Begun {
  isStopping: boolean;
}

/**
 * The runs of tasks on this node. They begin inside the gate of the incarnation to which the log has given them, so they end
 * with its lease. A new agent process asks for them again: its host knows those that have begun.
 */
export class TaskWork implements NodePart {
  readonly #proposals: PendingProposals;
  readonly #gates: GateWatch;
  readonly #heartLink: HeartLink;
  /** By the number of the run. */
  readonly #begun = new Map<number, Begun>();
  readonly #parts: PartWork;
  #seen: readonly unknown[] = [];
  /** The open runs that the host knows; undefined: none were reported to it yet. */
  #open: readonly number[] | undefined;

  /** `processors`: parts of a task with `instances` that run here at the same time. */
  constructor(
    proposals: PendingProposals,
    gates: GateWatch,
    heartLink: HeartLink,
    processors: number = 1,
  ) {
    this.#proposals = proposals;
    this.#gates = gates;
    this.#heartLink = heartLink;
    this.#parts = new PartWork(proposals, processors);
  }

  /** A node that is no member takes no parts, so nothing is due. */
  deadline({ incarnation }: Pick<NodeContext, 'incarnation'>): Instant | undefined {
    return incarnation === 0 ? undefined : this.#parts.deadline();
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const changed = state.sections.find(tasks.name)?.changed ?? 0;
    if (changed === 0 || incarnation === 0) return;
    const isOpen = this.#gates.isOpen(incarnation) && this.#heartLink.isGuarded;
    const isLeaving = state.leaving.includes(self);
    const seen = [state, changed, incarnation, isOpen, isLeaving];
    const isSame = seen.every((item, at) => item === this.#seen[at]);
    if (isSame && !this.#parts.isDue(context.now)) return;
    this.#seen = seen;
    const active = state.sections
      .of(tasks)
      .active()
      .flatMap(({ run }) => run ?? []);
    const runs = active.filter(
      (run): run is TaskRun =>
        run.spread === undefined && run.node === self && run.incarnation === incarnation,
    );
    const arrays = active.filter((run): run is ArrayRun => run.spread !== undefined);
    this.#reportOpen([...runs, ...arrays], context);
    this.#follow(runs, isOpen, isLeaving, context);
    this.#parts.advance(arrays, { isOpen, isLeaving }, context);
  }

  /** Its host may forget what it knows of others. */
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
    isOpen: boolean,
    isLeaving: boolean,
    context: NodeContext,
  ): void {
    for (const run of runs) {
      const isUnwanted = run.stop !== undefined || isLeaving;
      const known = this.#begun.get(run.number);
      if (known === undefined && !isOpen) continue;
      const begun = known ?? { isStopping: false };
      if (known === undefined) {
        this.#begun.set(run.number, begun);
        const config = isUnwanted ? undefined : tasksById(context.state.config).get(run.task);
        wish({ kind: 'start', config, run }, context);
      }
      if (!isUnwanted || begun.isStopping) continue;
      begun.isStopping = true;
      const outcome = run.stop === undefined ? 'interrupted' : 'stopped';
      wish({ kind: 'stop', run: run.number, outcome }, context);
    }
  }

  /** None of its processes is left. Reported until the log shows it. */
  ended(run: number, part: PartId | undefined, end: TaskRunEnd, context: NodeContext): void {
    if (part !== undefined) return this.#parts.ended(run, part, end, context);
    const { self, wallMs: atMs, now, state } = context;
    const book = state.sections.of(tasks);
    const task = book.active().find((status) => status.run?.number === run)?.task;
    if (task === undefined) return;
    const command = { kind: 'ended', task, run, ...end } as const;
    this.#proposals.add(
      `task ${run}`,
      { kind: 'section', section: tasks.name, command, by: self, atMs },
      (present) => present.sections.of(tasks).get(task)?.run?.number !== run,
      now,
    );
  }
}

/** Whether the log has given a node a run that is not over. */
export function hasRuns(state: NodeContext['state'], node: NodeContext['self']): boolean {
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

function wish(item: TaskWish, context: NodeContext): void {
  context.emit({ kind: 'task', wish: item });
}
