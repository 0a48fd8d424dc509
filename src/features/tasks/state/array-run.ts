import {
  commonParts,
  firstParts,
  noParts,
  type PartSet,
  partCount,
  unitedParts,
  withoutParts,
} from '../model/part-set.ts';
import type { ArrayRun, EndedParts, Spread, SpreadNode, TaskConfig, TaskRunEnd } from '../model.ts';
import type { PartsCommand, PartsEnd } from './task-command.ts';

/** A part that brings down its nodes must not go on to the next one for ever. */
export const INTERRUPTIONS_MAX = 3;

type OpenNode = Pick<SpreadNode, 'node' | 'incarnation'>;

/**
 * The parts of a run in the log. Each is in one place: it waits, has failed, is done, or one node has it. A part leaves its
 * node only by a report of that node, or when that incarnation of the node is proven to be over, so it never runs twice at
 * the same time.
 */
export class ArrayParts {
  readonly #run: ArrayRun;

  constructor(run: ArrayRun) {
    this.#run = run;
  }

  /** From now on these nodes may take parts. Others keep those that they have. */
  spreadTo(open: readonly OpenNode[]): ArrayRun {
    const isSame = (one: OpenNode, other: OpenNode): boolean =>
      one.node === other.node && one.incarnation === other.incarnation;
    const { nodes } = this.#run.spread;
    const known = nodes
      .map((node) => ({ ...node, isOpen: open.some((item) => isSame(item, node)) }))
      .filter(({ isOpen, taken }) => isOpen || taken.length > 0);
    const added = open
      .filter((item) => !nodes.some((node) => isSame(item, node)))
      .map((item) => ({ ...item, isOpen: true, reports: 0, taken: [] }));
    return this.#with({ nodes: [...known, ...added] });
  }

  /** `number`: index of the entry. Undefined: it comes from a former incarnation. */
  report(
    { node, incarnation, ended, want, slots, reason }: Omit<PartsCommand, 'kind' | 'task' | 'run'>,
    number: number,
    config: TaskConfig | undefined,
  ): ArrayRun | undefined {
    const { spread, stop } = this.#run;
    const own = spread.nodes.find((item) => item.node === node && item.incarnation === incarnation);
    if (own === undefined) return undefined;
    // A report that comes twice names parts that the node no longer has.
    const ends = ended.map((end) => ({ ...end, parts: commonParts(end.parts, held(own, end)) }));
    const left = own.taken.map((taken) => {
      const over = ends.filter((end) => end.taken === taken.number).map(({ parts }) => parts);
      return { ...taken, parts: withoutParts(taken.parts, unitedParts(...over)) };
    });
    const after = this.#with(this.#over(ends, config, reason)).spread;
    const room = own.isOpen && stop === undefined ? want - countOf(left) : 0;
    const parts = room > 0 ? firstParts(after.waiting, room) : noParts;
    const taken = [...left, { number, parts }].filter((item) => item.parts !== noParts);
    const { reports } = own;
    const next = { ...own, taken, reports: reports + 1, ...(slots === undefined ? {} : { slots }) };
    return this.#with({
      ...after,
      waiting: withoutParts(after.waiting, parts),
      nodes: spread.nodes
        .map((item) => (item === own ? next : item))
        .filter((item) => item.isOpen || item.taken.length > 0),
    });
  }

  /** These incarnations of a node are over, and the parts that they had with them. */
  lose(isLost: (node: SpreadNode) => boolean, config: TaskConfig | undefined): ArrayRun {
    const { nodes } = this.#run.spread;
    const ends = nodes.filter(isLost).flatMap(({ node, taken }) =>
      taken.map(({ number, parts }) => ({
        taken: number,
        parts,
        node,
        outcome: 'interrupted' as const,
      })),
    );
    const [lost] = ends;
    const reason = lost === undefined ? undefined : `${lost.node} was lost or shut down`;
    return this.#with({
      ...this.#over(ends, config, reason),
      nodes: nodes.filter((node) => !isLost(node)),
    });
  }

  /** How the run has ended; undefined: it has not. */
  end(atMs: number): (TaskRunEnd & { readonly parts: EndedParts }) | undefined {
    const { spread, stop, sinceMs, parts: whole } = this.#run;
    const { nodes, waiting, failed, reason: first } = spread;
    if (nodes.some(({ taken }) => taken.length > 0)) return undefined;
    if (stop === undefined && waiting !== noParts) return undefined;
    const left = unitedParts(waiting, failed);
    const run = partCount(whole.only);
    const done = run - partCount(left);
    const parts = { count: whole.count, run, done, ...(left === noParts ? {} : { left }) };
    const durationMs = Math.max(0, atMs - sinceMs);
    const failures = partCount(failed);
    if (stop !== undefined) {
      return { outcome: 'stopped', reason: `${done} of ${run} parts are done`, durationMs, parts };
    }
    if (failures === 0)
      return { outcome: 'done', reason: `${run} part${run === 1 ? '' : 's'}`, durationMs, parts };
    const why = first === undefined ? '' : `; ${first}`;
    const reason = `${failures} of ${run} parts failed${why}`;
    return { outcome: 'failed', reason, durationMs, parts };
  }

  /** The sets after these parts have left their nodes. */
  #over(
    ends: readonly Pick<PartsEnd, 'parts' | 'outcome'>[],
    config: TaskConfig | undefined,
    reason: string | undefined,
  ): Partial<Spread> {
    const { spread } = this.#run;
    const of = (outcome: PartsEnd['outcome']): PartSet =>
      unitedParts(...ends.filter((end) => end.outcome === outcome).map(({ parts }) => parts));
    const cut = of('interrupted');
    const tooOften =
      config?.interrupted === 'leave'
        ? cut
        : commonParts(cut, spread.interrupted[INTERRUPTIONS_MAX - 1] ?? noParts);
    const failed = unitedParts(of('failed'), tooOften);
    const again = unitedParts(of('stopped'), withoutParts(cut, tooOften));
    return {
      waiting: unitedParts(spread.waiting, again),
      failed: unitedParts(spread.failed, failed),
      interrupted: cut === noParts ? spread.interrupted : counted(spread.interrupted, cut),
      ...(failed === noParts || spread.reason !== undefined || reason === undefined
        ? {}
        : { reason }),
    };
  }

  #with(changes: Partial<Spread>): ArrayRun {
    return { ...this.#run, spread: { ...this.#run.spread, ...changes } };
  }
}

/** The node of a run has these parts by that entry. */
function held({ taken }: SpreadNode, { taken: number }: Pick<PartsEnd, 'taken'>): PartSet {
  return taken.find((item) => item.number === number)?.parts ?? noParts;
}

function countOf(taken: readonly { readonly parts: PartSet }[]): number {
  return taken.reduce((count, { parts }) => count + partCount(parts), 0);
}

/** Each of these parts was interrupted once more. */
function counted(interrupted: readonly PartSet[], parts: PartSet): readonly PartSet[] {
  return Array.from({ length: INTERRUPTIONS_MAX }, (_, times) => {
    const before = times === 0 ? parts : commonParts(parts, interrupted[times - 1] ?? noParts);
    return unitedParts(interrupted[times] ?? noParts, before);
  }).filter((set) => set !== noParts);
}

/** Which attempt of a part runs: the node that had it before may have been lost. */
export function attemptOf({ attempt, spread }: ArrayRun, isIn: (set: PartSet) => boolean): number {
  return attempt + spread.interrupted.filter(isIn).length;
}
