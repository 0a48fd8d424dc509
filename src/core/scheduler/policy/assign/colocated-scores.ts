import type { Colocation } from '../constrain/constraints.ts';
import type { Resource } from '../read/cluster.ts';
import { topOf } from '../read/tree.ts';
import { addScores, INFINITE } from '../scores.ts';
import type { Board } from './board.ts';
import { ABSENT, type ScoreRow } from './rows.ts';
import { hasRoom } from './utilization.ts';

/** Marks a node as excluded during one calculation. */
const UNUSABLE = INFINITE * -100;

export interface Selection {
  /** Add the preferences of resources that the source depends on, not of those that depend on it. */
  readonly thisWith?: boolean;
  readonly onlyPositive?: boolean;
  /** Do not change the row if that would exclude all nodes. */
  readonly active?: boolean;
}

interface Scoring {
  readonly source: Resource;
  readonly colocation: Colocation | undefined;
  readonly factor: number;
  readonly selection: Selection;
}

/**
 * Adds the preferences of the source to the row, and recursively those of all resources that are colocated with it,
 * each multiplied by the factor of its colocation. An undefined row: that of the source itself.
 */
export function withColocatedScores(
  board: Board,
  row: ScoreRow | undefined,
  scoring: Scoring,
): ScoreRow | undefined {
  const { source } = scoring;
  const state = board.of(source);
  if (state.isMerging) return row;
  state.isMerging = true;
  const result =
    source.kind === 'group' ? throughGroup(board, row, scoring) : merge(board, row, scoring);
  state.isMerging = false;
  return result;
}

function throughGroup(
  board: Board,
  row: ScoreRow | undefined,
  scoring: Scoring,
): ScoreRow | undefined {
  const { children } = scoring.source;
  const member = row === undefined ? children.at(-1) : children[0];
  if (member === undefined) return row;
  return withColocatedScores(board, row, { ...scoring, source: member });
}

function merge(board: Board, row: ScoreRow | undefined, scoring: Scoring): ScoreRow | undefined {
  const { source, colocation, factor, selection } = scoring;
  let work = (row ?? board.rowOf(source)).slice();
  const onlyPositive = selection.onlyPositive === true;
  if (row !== undefined && colocation !== undefined) {
    addMatching(board, work, source, colocation, factor, onlyPositive);
  }
  if (board.mayRunAnywhere(work)) work = takeUpOthers(board, work, scoring);
  else if (selection.active === true) return row;
  if (onlyPositive) {
    for (let i = 0; i < work.length; i += 1) if (work[i] === UNUSABLE) work[i] = 1;
  }
  return work;
}

function takeUpOthers(board: Board, row: ScoreRow, scoring: Scoring): ScoreRow {
  const { source, factor, selection } = scoring;
  const isThisWith = selection.thisWith === true;
  const { colocations } = board;
  const others = isThisWith ? colocations.thisWith(source) : colocations.withThis(source);
  let work = row;
  for (const colocation of others) {
    if (!isThisWith && !hasInfluence(board, colocation)) continue;
    work =
      withColocatedScores(board, work, {
        source: isThisWith ? colocation.primary : colocation.dependent,
        colocation,
        factor: (factor * colocation.score) / INFINITE,
        selection: { ...selection, active: true },
      }) ?? work;
  }
  return work;
}

function addMatching(
  board: Board,
  row: ScoreRow,
  source: Resource,
  colocation: Colocation,
  factor: number,
  onlyPositive: boolean,
): void {
  const best = bestScores(board, source, colocation.attribute);
  for (let i = 0; i < row.length; i += 1) {
    const before = row[i] ?? ABSENT;
    if (before === ABSENT) continue;
    const score = best(i);
    if (factor < 0 && score < 0 && !mayPull(board, colocation, score)) continue;
    if (before === UNUSABLE) continue;
    const sum = addScores(shareOf(factor, score), before);
    if (onlyPositive && sum < 0 && before > 0) row[i] = UNUSABLE;
    else if (!(onlyPositive && sum < 0 && before === 0)) row[i] = sum;
  }
}

/** With anti-affinity, a resource does not attract the other to nodes that it avoids, unless it has only one node. */
function mayPull(board: Board, colocation: Colocation, score: number): boolean {
  if (colocation.primary.settings.stickiness >= -score) return false;
  if (!hasInfluence(board, colocation)) return false;
  let allowed = 0;
  for (const own of board.rowOf(colocation.dependent)) if (own >= 0) allowed += 1;
  return allowed === 1;
}

function shareOf(factor: number, score: number): number {
  if (factor === 1) return score;
  const share = Math.fround(Math.fround(factor) * score);
  const rounded = Math.trunc(share < 0 ? share - 0.5 : share + 0.5);
  if (rounded !== 0 || score === 0) return rounded;
  if (factor === 0) return 0;
  return factor > 0 ? 1 : -1;
}

/** The best score that the source has for any node with the same value as the one at an index. */
function bestScores(board: Board, source: Resource, attribute: string): (at: number) => number {
  const row = board.rowOf(source);
  const nodes = board.cluster.nodesByIndex;
  const own = (at: number): number => {
    const node = nodes[at];
    const score = row[at] ?? ABSENT;
    if (node === undefined || score === ABSENT || !board.isAvailable(node)) return -INFINITE;
    return Math.max(score, -INFINITE);
  };
  if (attribute === '#uname') return own;
  const values = board.valuesOf(attribute);
  const best = new Map<string, number>();
  for (const [at, value] of values.entries()) {
    const score = own(at);
    if (score > (best.get(value) ?? -INFINITE)) best.set(value, score);
  }
  return (at) => best.get(values[at] ?? '') ?? -INFINITE;
}

/** Whether the preferences of the dependent count when the primary is placed. */
export function hasInfluence(board: Board, colocation: Colocation, asker?: Resource): boolean {
  const resource = asker ?? colocation.primary;
  if (
    colocation.dependent.bundlePart === 'connection' &&
    !board.of(resource).isFailed &&
    resource.runningOn.length === 1
  ) {
    return false;
  }
  if (isOptional(colocation) && hasItsPlace(board, resource)) return false;
  return colocation.isInfluential || resource.runningOn.length === 0;
}

function isOptional({ score }: Colocation): boolean {
  return Math.abs(score) < INFINITE;
}

/**
 * With utilization, a settled resource does not follow the optional preferences of a dependent: it could take the room
 * of the dependent on its node, drive it away, and then follow it again.
 */
function hasItsPlace({ cluster }: Board, primary: Resource): boolean {
  const { placing } = cluster.input;
  if (placing === undefined || cluster.options.placement === 'default') return false;
  return placing.settled.has(topOf(primary).id);
}

export function addDependentScores(board: Board, colocation: Colocation, primary: Resource): void {
  if (!hasInfluence(board, colocation)) return;
  const before = board.rowOf(primary);
  const after = withColocatedScores(board, before, {
    source: colocation.dependent,
    colocation,
    factor: colocation.score / INFINITE,
    selection: { active: true, onlyPositive: primary.kind === 'clone' },
  });
  if (after === undefined || after === before) return;
  // Pacemaker stops a primary to which a dependent leaves only full nodes. The dependent then moves, and the primary starts again.
  const { input, options } = board.cluster;
  if (input.placing && options.placement !== 'default' && !hasRoom(board, primary, after)) return;
  board.changeScores(primary, after, { colocation, reason: undefined });
}
