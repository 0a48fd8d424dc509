import { resourceId } from '../../../../model/ids.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { primitivesIn, topOf } from '../read/tree.ts';
import { INFINITE } from '../scores.ts';
import type { Assign } from './assign-resource.ts';
import type { Board } from './board.ts';
import { unplace } from './place-resource.ts';
import { ABSENT, isOpen, type ScoreRow, scoreAt } from './rows.ts';
import { currentNode } from './view.ts';

export interface Limits {
  readonly max: number;
  readonly perNode: number;
}

/** Gives the instances of a clone (or the containers of a bundle) their nodes, those that run first. */
export function assignInstances(
  board: Board,
  collective: Resource,
  instances: readonly Resource[],
  limits: Limits,
  assign: Assign,
): void {
  const { max } = limits;
  const state = board.of(collective);
  state.counts = new Int32Array(state.row.length);
  const available = board.cluster.nodesByIndex.filter(
    (node) => isOpen(state.row, node) && board.isAvailable(node),
  ).length;
  const optimal = Math.max(1, available > 0 ? Math.floor(max / available) : 0);
  let assigned = 0;
  const keep = (instance: Resource, perNode: number): void => {
    const current = assigned < max ? preferredNode(board, instance, perNode) : undefined;
    if (current === undefined) return;
    const placement = { current, limits, available: max - assigned };
    if (assignEarly(board, instance, placement, assign)) assigned += 1;
  };
  for (const instance of instances) keep(instance, optimal);
  // In Pacemaker the copies above an even share may exchange their nodes, which restarts all that comes after the clone.
  if (board.cluster.input.placing !== undefined && limits.perNode > optimal) {
    for (const instance of instances.filter(isSticky)) keep(instance, limits.perNode);
  }
  for (const instance of instances) {
    const own = board.of(instance);
    if (!own.isUnassigned) continue;
    if (assigned >= max) {
      board.addToScores(instance, undefined, -INFINITE);
      own.roleReason = {
        rule: 'clone-limit',
        resource: resourceId(collective.id),
        max,
      };
      // Without a place of its own, but settled all the same.
      assign(board, instance, undefined, true);
    } else if (assignInstance(board, instance, undefined, limits, assign) !== undefined) {
      assigned += 1;
    }
  }
}

function isSticky(instance: Resource): boolean {
  return primitivesIn(instance).some(({ settings }) => settings.stickiness > 0);
}

/** The resource whose counter counts the instances on each node. */
function counterOf(instance: Resource): Resource {
  if (instance.bundlePart === 'container') return instance.parent ?? instance;
  return topOf(instance);
}

export function countOn(board: Board, instance: Resource, node: Node): number | undefined {
  const { row, counts } = board.of(counterOf(instance));
  return isOpen(row, node) ? (counts?.[node.index] ?? 0) : undefined;
}

function count(board: Board, instance: Resource, node: Node): void {
  const { counts } = board.of(counterOf(instance));
  if (counts !== undefined) counts[node.index] = (counts[node.index] ?? 0) + 1;
}

function preferredNode(board: Board, instance: Resource, optimal: number): Node | undefined {
  const { isUnassigned, isFailed } = board.of(instance);
  if (instance.runningOn.length === 0 || !isUnassigned || isFailed) return undefined;
  const node = currentNode(board, instance);
  if (node === undefined || !board.isAvailable(node)) return undefined;
  const there = countOn(board, instance, node);
  return there !== undefined && there >= optimal ? undefined : node;
}

function assignInstance(
  board: Board,
  instance: Resource,
  prefer: Node | undefined,
  limits: Limits,
  assign: Assign,
): Node | undefined {
  if (board.of(instance).isAssigning) return undefined;
  banUnfit(board, instance, limits);
  const chosen = assign(board, instance, prefer, prefer === undefined);
  if (chosen !== undefined) count(board, instance, chosen);
  return chosen;
}

function banUnfit(board: Board, instance: Resource, limits: Limits): void {
  const { row } = board.of(instance);
  for (const node of board.cluster.nodesByIndex) {
    if (!isOpen(row, node) || canTake(board, instance, node, limits)) continue;
    row[node.index] = -INFINITE;
    for (const child of instance.children) {
      const own = board.rowOf(child);
      if (isOpen(own, node)) own[node.index] = -INFINITE;
    }
  }
}

function canTake(board: Board, instance: Resource, node: Node, { perNode }: Limits): boolean {
  if (instance.isRemoved || !board.isAvailable(node)) return false;
  const counter = board.of(counterOf(instance));
  const score = scoreAt(counter.row, node);
  if (score === undefined || score < 0) return false;
  return (counter.counts?.[node.index] ?? 0) < perNode;
}

interface Saved {
  readonly resource: Resource;
  readonly row: ScoreRow;
  readonly changes: number;
}

function save(board: Board, resource: Resource): readonly Saved[] {
  const { row, changes } = board.of(resource);
  const own = { resource, row: row.slice(), changes: changes.length };
  return [own, ...resource.children.flatMap((child) => save(board, child))];
}

function restore(board: Board, saved: readonly Saved[]): void {
  for (const { resource, row, changes } of saved) {
    const state = board.of(resource);
    state.row = row.slice();
    state.changes.length = changes;
  }
}

interface EarlyPlacement {
  readonly current: Node;
  readonly limits: Limits;
  readonly available: number;
}

/**
 * Tries to leave an instance where it runs. Each time that another node is better, one instance is reserved for
 * that node, so that as few running instances as possible move.
 */
function assignEarly(
  board: Board,
  instance: Resource,
  { current, limits, available }: EarlyPlacement,
  assign: Assign,
): boolean {
  const { parent } = instance;
  const own = board.rowOf(instance);
  // A colocation may still outweigh a negative score. Pacemaker then replaces the copy by another one on the same node.
  const isUndecided =
    board.cluster.input.placing && (scoreAt(own, current) ?? -INFINITE) > -INFINITE;
  if (parent === undefined || !(isUndecided || board.mayRunOn(own, current))) return false;
  const saved = save(board, instance);
  const collective = board.of(parent);
  const { row, counts } = collective;
  collective.row = row.slice();
  collective.counts = counts?.slice();
  let chosen: Node | undefined;
  for (let reserved = 0; reserved < available; reserved += 1) {
    chosen = assignInstance(board, instance, current, limits, assign);
    if (chosen === current) break;
    restore(board, saved);
    if (chosen === undefined) {
      reopen(board, instance);
      break;
    }
    unplaceParts(board, instance);
    chosen = undefined;
  }
  collective.row = row;
  collective.counts = counts;
  if (chosen === undefined) return false;
  count(board, instance, chosen);
  return true;
}

function reopen(board: Board, instance: Resource): void {
  board.of(instance).isUnassigned = true;
  for (const child of instance.children) {
    unplace(board, child);
    reopen(board, child);
  }
}

function unplaceParts(board: Board, instance: Resource): void {
  unplace(board, instance);
  board.of(instance).isUnassigned = true;
  for (const child of instance.children) unplaceParts(board, child);
}

/** Whether an instance may run on a node; true without a node. */
export function isAllowed(board: Board, instance: Resource, node: Node | undefined): boolean {
  return node === undefined || (board.rowOf(instance)[node.index] ?? ABSENT) >= 0;
}
