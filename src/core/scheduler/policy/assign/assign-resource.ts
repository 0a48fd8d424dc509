import type { Colocation } from '../constrain/constraints.ts';
import { hasReachedThreshold } from '../constrain/criteria.ts';
import type { Node, Replica, Resource } from '../read/cluster.ts';
import { cloneIn, isUniqueClone } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { INFINITE } from '../scores.ts';
import { applyColocation } from './apply-colocation.ts';
import { assignInstances } from './assign-instances.ts';
import type { Board } from './board.ts';
import { addDependentScores } from './colocated-scores.ts';
import { compareInstances } from './compare-instances.ts';
import { laterColocations } from './member-colocations.ts';
import { placePrimitive } from './place-resource.ts';
import { chooseRoles } from './promotion.ts';
import { addPromotionScores } from './promotion-scores.ts';
import { isOpen, scoreAt } from './rows.ts';
import { banFullNodes } from './utilization.ts';
import { currentNode } from './view.ts';

/** Assigns nodes to a resource and its parts. Returns the node if all of it gets the same one. */
export type Assign = (
  board: Board,
  resource: Resource,
  prefer: Node | undefined,
  stopsIfFailed: boolean,
) => Node | undefined;

export const assign: Assign = (board, resource, prefer, stopsIfFailed) => {
  switch (resource.kind) {
    case 'primitive':
      return assignPrimitive(board, resource, prefer, stopsIfFailed);
    case 'group':
      return assignGroup(board, resource, prefer, stopsIfFailed);
    case 'clone':
      assignClone(board, resource, prefer, stopsIfFailed, assign);
      return undefined;
    case 'bundle':
      assignBundle(board, resource, prefer, stopsIfFailed, assign);
      return undefined;
  }
};

function assignGroup(
  board: Board,
  group: Resource,
  prefer: Node | undefined,
  stopsIfFailed: boolean,
): Node | undefined {
  const first = group.children[0] && board.of(group.children[0]);
  const state = board.of(group);
  if (!state.isUnassigned) return first?.nextNode;
  if (state.isAssigning) return undefined;
  state.isAssigning = true;
  if (first !== undefined) state.role = first.role;
  let node: Node | undefined;
  for (const member of group.children) {
    const nextNode = assign(board, member, prefer, stopsIfFailed);
    node ??= nextNode;
  }
  if (first !== undefined) state.nextRole = first.nextRole;
  state.isAssigning = false;
  state.isUnassigned = false;
  return node;
}

function assignPrimitive(
  board: Board,
  resource: Resource,
  prefer: Node | undefined,
  stopsIfFailed: boolean,
): Node | undefined {
  const { parent } = resource;
  if (parent !== undefined && !board.of(parent).isAssigning) {
    assign(board, parent, prefer, stopsIfFailed);
  }
  const state = board.of(resource);
  if (!state.isUnassigned) return state.nextNode;
  if (state.isAssigning) return undefined;
  state.isAssigning = true;
  followColocations(board, resource);
  limitRole(board, resource);
  const { options } = board.cluster;
  if (options.fencing === 'on' && !hasFencing(board)) state.isManaged = false;
  if (!state.isManaged) {
    state.nextRole = state.role;
    placePrimitive(board, resource, currentNode(board, resource), true, stopsIfFailed);
  } else if (options.stopsAll) {
    state.roleReason = { rule: 'stop-all' };
    placePrimitive(board, resource, undefined, true, stopsIfFailed);
  } else assignBest(board, resource, prefer, stopsIfFailed);
  state.isAssigning = false;
  if (resource.isConnection) connectionAssigned(board, resource);
  return state.nextNode;
}

function hasFencing({ cluster }: Board): boolean {
  return cluster.hasFenceDevice || cluster.options.hasWatchdogFencing;
}

/** Mandatory ones first. */
function followColocations(board: Board, resource: Resource): void {
  const thisWith = board.colocations.thisWith(resource);
  const withThis = board.colocations.withThis(resource);
  for (const isMandatory of [true, false]) {
    for (const item of thisWith) {
      if (Math.abs(item.score) >= INFINITE === isMandatory) applyThisWith(board, item, resource);
    }
    for (const item of withThis) {
      if (Math.abs(item.score) >= INFINITE === isMandatory) {
        addDependentScores(board, item, resource);
      }
    }
    if (!isMandatory) continue;
    for (const item of laterColocations(board, resource))
      applyThisWith(board, item, resource, true);
  }
}

/** `isForOther`: the colocation is that of another member of its group, so it must not stop this resource. */
function applyThisWith(
  board: Board,
  colocation: Colocation,
  resource: Resource,
  isForOther: boolean = false,
): void {
  const { primary, score, dependentRole } = colocation;
  const isSoft = isForOther || dependentRole >= roles.promoted || (score < 0 && score > -INFINITE);
  const state = board.of(resource);
  const before = isSoft ? state.row.slice() : undefined;
  if (board.of(primary).isUnassigned) assign(board, primary, undefined, true);
  const count = state.changes.length;
  applyColocation(board, resource, primary, colocation);
  if (before === undefined || board.mayRunAnywhere(state.row)) return;
  state.row = before;
  state.changes.length = count;
}

function limitRole(board: Board, resource: Resource): void {
  const { isQuorate, options } = board.cluster;
  const state = board.of(resource);
  if (state.nextRole === roles.stopped) board.addToScores(resource, undefined, -INFINITE);
  else if (state.nextRole > state.role && !isQuorate && options.withoutQuorum === 'freeze') {
    state.nextRole = state.role;
    state.roleReason = { rule: 'no-quorum', policy: 'freeze' };
  }
}

function assignBest(
  board: Board,
  resource: Resource,
  wish: Node | undefined,
  stopsIfFailed: boolean,
): void {
  const roomiest = banFullNodes(board, resource);
  const prefer = wish ?? roomiest;
  const state = board.of(resource);
  if (!state.isUnassigned) return;
  const current = currentNode(board, resource);
  const best = board.bestNode(state.row, current);
  const chosen = best && chooseNode(board, resource, { best, current, prefer });
  placePrimitive(board, resource, chosen, false, stopsIfFailed);
}

interface Choice {
  readonly best: Node;
  readonly current: Node | undefined;
  readonly prefer: Node | undefined;
}

/** The preferred node, or the one where it runs, if it is as good as the best. */
function chooseNode(board: Board, resource: Resource, { best, current, prefer }: Choice): Node {
  const { row } = board.of(resource);
  const bestScore = scoreAt(row, best) ?? 0;
  if (prefer !== undefined) {
    const score = scoreAt(row, prefer);
    if (score !== undefined && score >= bestScore && board.mayRunOn(row, prefer)) return prefer;
  }
  if (isUniqueClone(resource.parent) || bestScore <= 0 || !board.isAvailable(best)) return best;
  if (current === undefined || !board.isAvailable(current)) return best;
  return scoreAt(row, current) === bestScore ? current : best;
}

/** A remote node is online as soon as its connection has a place. */
function connectionAssigned(board: Board, connection: Resource): void {
  const node = board.cluster.nodeByName.get(connection.id);
  if (node === undefined) return;
  const { nextNode, nextRole } = board.of(connection);
  if (nextNode === undefined || nextRole === roles.stopped) {
    board.nodes.change(node, { isShuttingDown: true });
    return;
  }
  board.nodes.change(node, { isOnline: true, ...(node.isUnseen ? { isUnclean: false } : {}) });
}

function assignClone(
  board: Board,
  clone: Resource,
  prefer: Node | undefined,
  stopsIfFailed: boolean,
  assign: Assign,
): void {
  const state = board.of(clone);
  if (!state.isUnassigned || state.isAssigning) return;
  state.isAssigning = true;
  if (clone.settings.isPromotable) addPromotionScores(board, clone);
  for (const { primary } of board.colocations.thisWith(clone)) {
    assign(board, primary, prefer, stopsIfFailed);
  }
  for (const colocation of board.colocations.withThis(clone)) {
    addDependentScores(board, colocation, clone);
  }
  state.children = state.children.toSorted((a, b) => compareInstances(board, a, b));
  const { cloneMax, cloneNodeMax } = clone.settings;
  assignInstances(board, clone, state.children, { max: cloneMax, perNode: cloneNodeMax }, assign);
  if (clone.settings.isPromotable) chooseRoles(board, clone);
  state.isUnassigned = false;
  state.isAssigning = false;
}

/** Containers first, then the resources that accompany each of them, then the resource inside. */
function assignBundle(
  board: Board,
  bundle: Resource,
  prefer: Node | undefined,
  stopsIfFailed: boolean,
  assign: Assign,
): void {
  const state = board.of(bundle);
  if (!state.isUnassigned || state.isAssigning) return;
  state.isAssigning = true;
  const spec = bundle.config.bundle;
  const limits = { max: spec?.replicas ?? 1, perNode: spec?.replicasPerHost ?? 1 };
  const containers = bundle.replicas.map((replica) => replica.container);
  containers.sort((a, b) => compareInstances(board, a, b));
  assignInstances(board, bundle, containers, limits, assign);
  for (const replica of bundle.replicas) {
    assignReplica(board, replica, prefer, stopsIfFailed, assign);
  }
  const clone = cloneIn(bundle);
  if (clone !== undefined) {
    const nodes = new Set(bundle.replicas.map((replica) => replica.node));
    const { row } = board.of(clone);
    for (const node of board.cluster.nodes) {
      if (isOpen(row, node)) row[node.index] = nodes.has(node) ? 0 : -INFINITE;
    }
    assign(board, clone, prefer, stopsIfFailed);
  }
  state.isAssigning = false;
  state.isUnassigned = false;
}

function assignReplica(
  board: Board,
  replica: Replica,
  prefer: Node | undefined,
  stopsIfFailed: boolean,
  assign: Assign,
): void {
  const { address, container, connection, child, node } = replica;
  if (address !== undefined) assign(board, address, prefer, stopsIfFailed);
  if (connection !== undefined) {
    const host = board.nextNodeOf(container);
    if (host?.connection !== undefined) goWithHost(board, connection, host.connection);
    assign(board, connection, prefer, stopsIfFailed);
  }
  if (child === undefined) return;
  for (const part of [child, ...child.children]) openOnly(board, part, node);
  const parent = child.parent && board.of(child.parent);
  if (parent !== undefined) parent.isAssigning = true;
  assign(board, child, node, stopsIfFailed);
  if (parent !== undefined) parent.isAssigning = false;
}

function goWithHost(board: Board, connection: Resource, primary: Resource): void {
  board.colocations.add({
    id: 'connection-with-host',
    score: INFINITE,
    dependent: connection,
    primary,
    dependentRole: roles.unknown,
    primaryRole: roles.unknown,
    attribute: '#uname',
    isInfluential: true,
  });
}

function openOnly(board: Board, part: Resource, node: Node | undefined): void {
  const { row } = board.of(part);
  for (const other of board.cluster.nodes) {
    if (!isOpen(row, other)) continue;
    if (other !== node) row[other.index] = -INFINITE;
    else if (!hasReachedThreshold(board.cluster, part, other)) row[other.index] = INFINITE;
  }
}
