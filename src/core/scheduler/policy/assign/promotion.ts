import { instanceId, nodeId, resourceId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { Colocation } from '../constrain/constraints.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { primitivesIn } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { addScores, INFINITE } from '../scores.ts';
import { applyColocation, lacksPrimary } from './apply-colocation.ts';
import type { Board } from './board.ts';
import { hasInfluence, withColocatedScores } from './colocated-scores.ts';
import { compareInstances } from './compare-instances.ts';
import { promotionScore } from './promotion-scores.ts';
import { ABSENT, isOpen } from './rows.ts';
import { locationOf, soleLocation, stateOf, willGuestRun } from './view.ts';

/** Chooses which instances are promoted: those of the highest priority, as many as there may be. */
export function chooseRoles(board: Board, clone: Resource): void {
  const state = board.of(clone);
  state.counts?.fill(0);
  for (const instance of state.children) setPriority(board, clone, instance);
  sortByPromotion(board, clone);
  let promoted = 0;
  for (const instance of state.children) {
    const against = refusal(board, clone, instance, promoted);
    if (against !== undefined) {
      setUnpromoted(board, instance, against);
      continue;
    }
    const node = soleLocation(board, instance, false);
    if (node !== undefined && state.counts !== undefined) {
      state.counts[node.index] = (state.counts[node.index] ?? 0) + 1;
    }
    promoted += 1;
    setPromoted(board, instance);
  }
}

function setPriority(board: Board, clone: Resource, instance: Resource): void {
  if (stateOf(board, instance, true) === roles.started) setCurrentUnpromoted(board, instance);
  const chosen = placeOf(board, instance);
  if (chosen === undefined) return;
  const state = board.of(instance);
  const next = stateOf(board, instance, false);
  if (next === roles.started || next === roles.unknown) {
    const { score, isGiven } = promotionScore(board, instance, chosen);
    state.priority = isGiven ? score : -1;
  } else if (next === roles.unpromoted || next === roles.stopped) state.priority = -INFINITE;
  for (const constrained of [instance, clone]) {
    for (const { scores } of board.constraints.promotedLocations.get(constrained) ?? []) {
      const score = scores.get(chosen);
      if (score !== undefined) state.priority = addScores(state.priority, score);
    }
  }
  for (const item of board.colocations.thisWith(instance)) {
    if (item.dependentRole >= roles.unpromoted) {
      applyColocation(board, instance, item.primary, item);
    }
    if (lacksPrimary(board, instance, item)) state.priority = -INFINITE;
  }
  if (barFor(board, instance, chosen) !== undefined) state.priority = -INFINITE;
  state.sortIndex = next === roles.promoted ? INFINITE : state.priority;
}

/** Why the caller does not allow this copy to be promoted. */
function barFor(board: Board, instance: Resource, node: Node): Reason | undefined {
  const { unpromotable = [] } = board.cluster.input;
  if (unpromotable.length === 0) return undefined;
  const primitives = primitivesIn(instance).map(({ config }) => config.id);
  return unpromotable.find((bar) => bar.node === node.name && primitives.includes(bar.resource))
    ?.reason;
}

function placeOf(board: Board, instance: Resource): Node | undefined {
  return soleLocation(board, instance, false) ?? locationOf(board, instance, false)[0];
}

function setCurrentUnpromoted(board: Board, resource: Resource): void {
  const state = board.of(resource);
  if (state.role === roles.started) state.role = roles.unpromoted;
  for (const child of resource.children) setCurrentUnpromoted(board, child);
}

function sortByPromotion(board: Board, clone: Resource): void {
  const state = board.of(clone);
  if (state.hasPromotionOrder) return;
  state.hasPromotionOrder = true;
  state.isMerging = true;
  for (const instance of state.children) {
    const node = openPlace(board, clone, instance);
    const own = board.of(instance);
    if (own.sortIndex < 0 || node === undefined) continue;
    state.row[node.index] = addScores(own.sortIndex, state.row[node.index] ?? 0);
  }
  for (const item of board.colocations.own(clone, 'withThis')) applyToPrimary(board, clone, item);
  if (board.constraints.notPromotable.has(clone)) {
    for (let i = 0; i < state.row.length; i += 1) {
      if (state.row[i] !== ABSENT) state.row[i] = -INFINITE;
    }
  }
  for (const instance of state.children) {
    const own = board.of(instance);
    if (!own.isManaged && own.nextRole === roles.promoted) own.sortIndex = INFINITE;
    else if (own.sortIndex >= 0) {
      const node = openPlace(board, clone, instance);
      if (node !== undefined) own.sortIndex = state.row[node.index] ?? 0;
    }
  }
  state.children = state.children.toSorted((a, b) => comparePromotion(board, a, b));
  state.isMerging = false;
}

/** The node of an instance, if the clone may run there. */
function openPlace(board: Board, clone: Resource, instance: Resource): Node | undefined {
  const node = placeOf(board, instance);
  return node !== undefined && isOpen(board.rowOf(clone), node) ? node : undefined;
}

function applyToPrimary(board: Board, clone: Resource, item: Colocation): void {
  if (item.primaryRole !== roles.promoted || !hasInfluence(board, item)) return;
  const selection = { active: true, onlyPositive: true };
  const factor = item.score / INFINITE;
  const scoring = { source: item.dependent, colocation: item, factor, selection };
  const state = board.of(clone);
  state.row = withColocatedScores(board, state.row, scoring) ?? state.row;
}

function comparePromotion(board: Board, a: Resource, b: Resource): number {
  const byIndex = board.of(b).sortIndex - board.of(a).sortIndex;
  if (byIndex !== 0) return byIndex;
  const byRole = stateOf(board, b, true) - stateOf(board, a, true);
  return byRole === 0 ? compareInstances(board, a, b) : byRole;
}

/** Why an instance is not promoted; undefined: it is. */
function refusal(
  board: Board,
  clone: Resource,
  instance: Resource,
  promoted: number,
): Reason | undefined {
  const { sortIndex, role } = board.of(instance);
  const node = placeOf(board, instance);
  if (sortIndex < 0) return notPromotable(board, clone, instance, node);
  if (promoted >= clone.settings.promotedMax && board.of(clone).isManaged) {
    return limit(clone, clone.settings.promotedMax);
  }
  const against = partRefusal(board, clone, instance);
  if (against !== undefined) return against;
  const { isQuorate, options } = board.cluster;
  const isHeld = !isQuorate && options.withoutQuorum === 'freeze' && role < roles.promoted;
  return isHeld ? { rule: 'no-quorum', policy: 'freeze' } : undefined;
}

function limit(clone: Resource, max: number): Reason {
  return { rule: 'promoted-limit', resource: resourceId(clone.id), max };
}

function notPromotable(
  board: Board,
  clone: Resource,
  instance: Resource,
  node: Node | undefined,
): Reason {
  const ticket = board.constraints.notPromotable.get(clone);
  if (ticket !== undefined) return ticket;
  const resource = resourceId(instance.config.id);
  if (node === undefined) return { rule: 'no-node', resource, refusals: [] };
  if (instance.roleLimit === roles.unpromoted) {
    return { rule: 'intended-role', resource, role: 'unpromoted' };
  }
  const bar = barFor(board, instance, node);
  if (bar !== undefined) return bar;
  const { score, isGiven } = promotionScore(board, instance, node);
  const [rule] = [instance, clone]
    .flatMap((it) => board.constraints.promotedLocations.get(it) ?? [])
    .map(({ id, scores }) => ({ id, score: scores.get(node) ?? 0 }))
    .filter((it) => it.score <= -INFINITE);
  if (rule !== undefined && isGiven && score >= 0)
    return { rule: 'location', ...rule, node: nodeId(node.name), role: 'promoted' };
  return {
    rule: 'not-promotable',
    instance: instanceId(instance.id),
    node: nodeId(node.name),
    score: isGiven ? score : undefined,
  };
}

function partRefusal(board: Board, clone: Resource, instance: Resource): Reason | undefined {
  for (const child of instance.children) {
    const against = partRefusal(board, clone, child);
    if (against !== undefined) return against;
  }
  const node = soleLocation(board, instance, false);
  if (node === undefined) return notPromotable(board, clone, instance, node);
  const { isManaged, priority } = board.of(instance);
  if (!isManaged) {
    if (stateOf(board, instance, true) === roles.promoted)
      return nodeRefusal(board, clone, node, false);
    return { rule: 'unmanaged', resource: resourceId(instance.config.id) };
  }
  const isFit = priority >= 0 && board.isAvailable(node) && willGuestRun(board, node);
  return isFit
    ? nodeRefusal(board, clone, node, true)
    : notPromotable(board, clone, instance, node);
}

function nodeRefusal(
  board: Board,
  clone: Resource,
  node: Node,
  isManaged: boolean,
): Reason | undefined {
  const there = countOnClone(board, clone, node);
  if (there === undefined) {
    return { rule: 'not-allowed', resource: resourceId(clone.id), node: nodeId(node.name) };
  }
  const { promotedNodeMax } = clone.settings;
  return there >= promotedNodeMax && isManaged ? limit(clone, promotedNodeMax) : undefined;
}

function countOnClone(board: Board, clone: Resource, node: Node): number | undefined {
  const { row, counts } = board.of(clone);
  return isOpen(row, node) ? (counts?.[node.index] ?? 0) : undefined;
}

function setUnpromoted(board: Board, resource: Resource, reason: Reason): void {
  const isPlaced = locationOf(board, resource, false).length > 0;
  const state = board.of(resource);
  state.nextRole = isPlaced ? roles.unpromoted : roles.stopped;
  state.roleReason ??= reason;
  for (const child of resource.children) setUnpromoted(board, child, reason);
}

function setPromoted(board: Board, resource: Resource): void {
  const state = board.of(resource);
  if (state.nextRole === roles.unknown) state.nextRole = roles.promoted;
  for (const child of resource.children) setPromoted(board, child);
}
