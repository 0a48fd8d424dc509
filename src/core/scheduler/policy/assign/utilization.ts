import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { INFINITE } from '../scores.ts';
import { colocationAffects } from './apply-colocation.ts';
import type { Board } from './board.ts';
import { compareCapacities } from './node-order.ts';
import type { ScoreRow } from './rows.ts';
import { instancesOf } from './view.ts';

/**
 * Bans nodes without capacity for a resource and all that must run with it. If no node has that much, it bans those
 * without capacity for the resource alone, and returns the node with the most free capacity.
 */
export function banFullNodes(board: Board, resource: Resource): Node | undefined {
  if (board.cluster.options.placement === 'default') return undefined;
  const together = colocatedResources(board, resource);
  const needed = new Map<string, number>();
  for (const other of together) addUtilization(board, other, together, needed);
  const { row } = board.of(resource);
  const isRoomier = (node: Node, other: Node): boolean => {
    // One node may have more memory and the other more processors. A move to a node with the same room gains nothing.
    const order =
      compareCapacities(board, node, other) ||
      coverage(board, other, needed) - coverage(board, node, needed);
    return order === 0 ? resource.runningOn.includes(node) : order < 0;
  };
  let roomiest: Node | undefined;
  let isRoom = false;
  for (const node of board.cluster.nodes) {
    if (!board.mayRunOn(row, node)) continue;
    if (shortage(board, node, needed) === undefined) isRoom = true;
    if (roomiest === undefined || isRoomier(node, roomiest)) roomiest = node;
  }
  const own = isRoom ? needed : utilizationOf(resource);
  for (const node of board.cluster.nodes) {
    if (!board.mayRunOn(row, node)) continue;
    const short = shortage(board, node, own);
    if (short === undefined) continue;
    board.addForReason(resource, node, -INFINITE, {
      rule: 'capacity',
      resource: resourceId(resource.config.id),
      node: nodeId(node.name),
      ...short,
    });
  }
  return isRoom ? undefined : roomiest;
}

/** Whether a row allows a node with capacity for the resource itself. */
export function hasRoom(board: Board, resource: Resource, row: ScoreRow): boolean {
  const needs = utilizationOf(resource);
  return board.cluster.nodes.some(
    (node) => board.mayRunOn(row, node) && shortage(board, node, needs) === undefined,
  );
}

/** The share of the needs that a node can meet, by the attribute that it lacks most: 1 is all. */
function coverage(board: Board, node: Node, needs: ReadonlyMap<string, number>): number {
  const capacity = board.capacities[node.index];
  const shares = [...needs].map(([name, needed]) =>
    needed > 0 ? (capacity?.get(name) ?? 0) / needed : 1,
  );
  return Math.min(1, ...shares);
}

function utilizationOf(resource: Resource): ReadonlyMap<string, number> {
  const needed = new Map<string, number>();
  for (const [name, value] of Object.entries(resource.config.utilization)) {
    needed.set(name, value);
  }
  return needed;
}

interface Shortage {
  readonly attribute: string;
  readonly needed: number;
  readonly free: number;
}

/** The capacity that a node lacks; undefined: it has enough. */
function shortage(
  board: Board,
  node: Node,
  needs: ReadonlyMap<string, number>,
): Shortage | undefined {
  const capacity = board.capacities[node.index];
  for (const [attribute, needed] of needs) {
    const free = capacity?.get(attribute) ?? 0;
    if (needed > free) return { attribute, needed, free };
  }
  return undefined;
}

function addUtilization(
  board: Board,
  resource: Resource,
  all: readonly Resource[],
  needed: Map<string, number>,
): void {
  if (!board.of(resource).isUnassigned) return;
  if (resource.kind === 'primitive') {
    for (const [name, value] of Object.entries(resource.config.utilization)) {
      needed.set(name, (needed.get(name) ?? 0) + value);
    }
    return;
  }
  const parts = resource.kind === 'group' ? resource.children : uncountedCopy(board, resource, all);
  for (const part of parts) {
    if (board.of(part).isUnassigned && !all.includes(part))
      addUtilization(board, part, all, needed);
  }
}

/** The copy of a clone or bundle that stands for it on a node: the one that is being placed, or else the first one. */
function uncountedCopy(
  board: Board,
  collective: Resource,
  all: readonly Resource[],
): readonly Resource[] {
  const copies = instancesOf(board, collective);
  const present = copies.filter((copy) => [copy, ...copy.children].some((it) => all.includes(it)));
  return present.length > 0 ? present : copies.slice(0, 1);
}

/** A resource and all that must run on the same node. */
function colocatedResources(board: Board, resource: Resource): readonly Resource[] {
  const found: Resource[] = [];
  addColocated(board, resource, resource, found);
  if (!found.includes(resource)) found.push(resource);
  return found;
}

function addColocated(board: Board, resource: Resource, origin: Resource, found: Resource[]): void {
  if (found.includes(resource)) return;
  if (resource.kind === 'group') {
    found.push(resource);
    for (const member of resource.children) addColocated(board, member, origin, found);
    addLinked(board, resource, origin, found);
    return;
  }
  found.push(resource);
  addLinked(board, resource, origin, found);
}

function addLinked(board: Board, resource: Resource, origin: Resource, found: Resource[]): void {
  for (const colocation of board.colocations.thisWith(resource)) {
    const { primary } = colocation;
    if (primary === origin || colocation.score < INFINITE) continue;
    if (colocationAffects(board, resource, primary, colocation, true) !== 'location') continue;
    addColocated(board, primary, origin, found);
  }
  for (const colocation of board.colocations.withThis(resource)) {
    const { dependent } = colocation;
    if (dependent === origin || colocation.score < INFINITE) continue;
    if (resource.kind === 'clone' && dependent.kind !== 'clone') continue;
    if (colocationAffects(board, dependent, resource, colocation, true) !== 'location') continue;
    addColocated(board, dependent, origin, found);
  }
}
