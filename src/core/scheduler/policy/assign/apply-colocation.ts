import type { Colocation } from '../constrain/constraints.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { insideOf, isCollective, topOf } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { addScores, INFINITE } from '../scores.ts';
import type { Board } from './board.ts';
import { compatibleInstance } from './compatible-instance.ts';
import { unplaceAll } from './place-resource.ts';
import { ABSENT, type ScoreRow } from './rows.ts';
import { instancesOf, isBlockedAnywhere, locationOf, soleLocation, stateOf } from './view.ts';

/** Applies a colocation to the dependent: to its scores, or, once it has a node, to its role. */
export function applyColocation(
  board: Board,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  if (dependent.kind === 'group') {
    // The other members follow the first one.
    const [member] = dependent.children;
    if (member !== undefined) applyColocation(board, member, primary, colocation);
    return;
  }
  switch (primary.kind) {
    case 'primitive':
      applyToOne(board, dependent, primary, colocation);
      return;
    case 'group':
      applyToGroup(board, dependent, primary, colocation);
      return;
    case 'clone':
      applyToClone(board, dependent, primary, colocation);
      return;
    case 'bundle':
      applyToBundle(board, dependent, primary, colocation);
  }
}

/** A container has the role of the resource inside it. */
function roleResource(resource: Resource): Resource {
  return insideOf(resource) ?? resource;
}

export type Affects = 'nothing' | 'location' | 'role';

export function colocationAffects(
  board: Board,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
  preview: boolean,
): Affects {
  if (!preview && board.of(primary).isUnassigned) return 'nothing';
  const { dependentRole, primaryRole } = colocation;
  const dependentInner = roleResource(dependent);
  if (
    dependentRole >= roles.unpromoted &&
    dependentInner.parent !== undefined &&
    topOf(dependentInner).settings.isPromotable &&
    !board.of(dependentInner).isUnassigned
  ) {
    return 'role';
  }
  if (!preview && !board.of(dependent).isUnassigned) return 'nothing';
  if (dependentRole !== roles.unknown && dependentRole !== board.nextRoleOf(dependentInner)) {
    return 'nothing';
  }
  if (primaryRole !== roles.unknown && primaryRole !== board.nextRoleOf(roleResource(primary))) {
    return 'nothing';
  }
  return 'location';
}

function applyToOne(
  board: Board,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  switch (colocationAffects(board, dependent, primary, colocation, false)) {
    case 'role':
      applyToPriority(board, dependent, primary, colocation);
      return;
    case 'location':
      applyToScores(board, dependent, primary, colocation);
      return;
    default:
  }
}

/** Changes the scores of the nodes that are still possible, and records the colocation as the reason. */
function changeRow(
  board: Board,
  resource: Resource,
  colocation: Colocation,
  scoreFor: (index: number, before: number) => number,
  isAccepted: (row: ScoreRow) => boolean = () => true,
): void {
  const after = board.rowOf(resource).slice();
  for (let i = 0; i < after.length; i += 1) {
    const score = after[i] ?? ABSENT;
    if (score !== ABSENT) after[i] = scoreFor(i, score);
  }
  if (isAccepted(after)) board.changeScores(resource, after, { colocation, reason: undefined });
}

function applyToScores(
  board: Board,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  const { score, attribute } = colocation;
  const nextNode = board.nextNodeOf(primary);
  if (nextNode === undefined && score < 0) return;
  const values = board.valuesOf(attribute);
  const value = nextNode && values[nextNode.index];
  changeRow(
    board,
    dependent,
    colocation,
    (index, before) => {
      if (nextNode === undefined) return addScores(-score, before);
      if (values[index] === value) return score < INFINITE ? addScores(score, before) : before;
      return score >= INFINITE ? -INFINITE : before;
    },
    (row) => Math.abs(score) >= INFINITE || board.mayRunAnywhere(row),
  );
}

/** The instance of the promotable clone whose priority a colocation by role changes. */
function promotedUnit(resource: Resource): Resource {
  let unit = resource;
  while (unit.parent !== undefined && unit.parent.kind !== 'clone') unit = unit.parent;
  return unit.parent === undefined ? resource : unit;
}

function applyToPriority(
  board: Board,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  const host = hostOf(board, dependent);
  const other = hostOf(board, primary);
  if (host === undefined) return;
  const unit = board.of(promotedUnit(roleResource(dependent)));
  const { attribute, score, primaryRole } = colocation;
  const values = board.valuesOf(attribute);
  if (other === undefined || values[host.index] !== values[other.index]) {
    if (score >= INFINITE && colocation.dependentRole === roles.promoted) {
      unit.priority = -INFINITE;
    }
    return;
  }
  if (primaryRole !== roles.unknown && primaryRole !== board.nextRoleOf(roleResource(primary))) {
    return;
  }
  const sign = colocation.dependentRole === roles.unpromoted ? -1 : 1;
  unit.priority = addScores(sign * score, unit.priority);
}

/** The node of a resource for comparisons; for a resource inside a container, the node of the container. */
function hostOf(board: Board, resource: Resource): Node | undefined {
  const nextNode = board.nextNodeOf(resource);
  const container = resource.bundlePart === 'child' ? nextNode?.connection?.container : undefined;
  return (container && board.nextNodeOf(container)) ?? nextNode;
}

function applyToGroup(
  board: Board,
  dependent: Resource,
  group: Resource,
  colocation: Colocation,
): void {
  if (board.of(group).isUnassigned) return;
  const isMandatory = colocation.score >= INFINITE;
  const member = isMandatory ? group.children.at(-1) : group.children[0];
  if (member !== undefined) applyColocation(board, dependent, member, colocation);
}

function applyToClone(
  board: Board,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
): void {
  if (board.of(clone).isUnassigned) return;
  if (clone.settings.isPromotable && colocation.primaryRole !== roles.unknown) {
    if (board.of(dependent).isUnassigned) {
      followPromoted(board, dependent, clone, colocation);
      return;
    }
    if (colocation.dependentRole === roles.promoted) {
      promoteWith(board, dependent, clone, colocation);
      return;
    }
  }
  if (canInterleave(board, colocation)) {
    followInstance(board, dependent, clone, dependent, colocation);
    return;
  }
  const instances = board.childrenOf(clone);
  if (colocation.score < INFINITE) {
    for (const instance of instances) applyColocation(board, dependent, instance, colocation);
    return;
  }
  const nodes = new Set<number>();
  for (const instance of instances) {
    const node = soleLocation(board, instance, false);
    if (node !== undefined && !isBlockedAnywhere(board, instance)) nodes.add(node.index);
  }
  keepOnly(board, dependent, nodes, colocation);
}

/** The dependent follows the matching instance; without one it runs nowhere. */
function followInstance(
  board: Board,
  dependent: Resource,
  collective: Resource,
  located: Resource,
  colocation: Colocation,
): void {
  const instance = compatibleInstance(board, located, collective, roles.unknown, false);
  if (instance !== undefined) applyColocation(board, dependent, instance, colocation);
  else if (colocation.score >= INFINITE && board.of(dependent).isUnassigned) {
    unplaceAll(board, dependent);
  }
}

function keepOnly(
  board: Board,
  dependent: Resource,
  nodes: ReadonlySet<number>,
  colocation: Colocation,
): void {
  changeRow(board, dependent, colocation, (index, before) =>
    nodes.has(index) ? before : -INFINITE,
  );
}

function canInterleave({ cluster }: Board, { dependent, primary, score }: Colocation): boolean {
  // With anti-affinity to a single copy, it could still run beside another one.
  if (score < 0 && cluster.input.placing?.isApartFromAll === true) return false;
  if (!isCollective(dependent) || !dependent.settings.interleaves) return false;
  return perNode(dependent) === perNode(primary);
}

function perNode(resource: Resource): number {
  if (resource.kind === 'bundle') return resource.config.bundle?.replicasPerHost ?? 1;
  return resource.kind === 'clone' ? resource.settings.cloneNodeMax : 1;
}

function followPromoted(
  board: Board,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
): void {
  const { score, attribute } = colocation;
  const affected = new Map<number, number>();
  const values = board.valuesOf(attribute);
  for (const instance of board.childrenOf(clone)) {
    const node = soleLocation(board, instance, false);
    if (node === undefined) continue;
    if (stateOf(board, instance, false) !== colocation.primaryRole) continue;
    if (score < INFINITE) {
      const value = values[node.index];
      changeRow(board, dependent, colocation, (index, before) =>
        values[index] === value ? addScores(before, score) : before,
      );
    }
    const own = board.rowOf(instance.children[0] ?? instance)[node.index] ?? ABSENT;
    affected.set(node.index, own === ABSENT ? 0 : own);
  }
  const isBothPromoted =
    colocation.dependentRole === roles.promoted && colocation.primaryRole === roles.promoted;
  if (score < INFINITE || isBothPromoted) return;
  changeRow(board, dependent, colocation, (index, before) => {
    const extra = affected.get(index);
    return extra === undefined ? -INFINITE : addScores(before, extra);
  });
}

function promoteWith(
  board: Board,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
): void {
  const unit = board.of(promotedUnit(dependent));
  const node = board.nextNodeOf(dependent);
  const values = board.valuesOf(colocation.attribute);
  const isBeside = (instance: Resource): boolean => {
    const other = soleLocation(board, instance, false);
    return (
      node !== undefined &&
      other !== undefined &&
      values[other.index] === values[node.index] &&
      stateOf(board, instance, false) === colocation.primaryRole &&
      !isBlockedAnywhere(board, instance)
    );
  };
  if (board.childrenOf(clone).some(isBeside)) {
    unit.priority = addScores(unit.priority, colocation.score);
  } else if (colocation.score >= INFINITE) unit.priority = -INFINITE;
}

/** Whether a copy may not be promoted, because it must be with a clone or bundle that will have no copy there. */
export function lacksPrimary(board: Board, instance: Resource, colocation: Colocation): boolean {
  const { primary, dependentRole, score, attribute } = colocation;
  if (dependentRole !== roles.promoted || score < INFINITE) return false;
  if (!isCollective(primary) || board.of(primary).isUnassigned) return false;
  const host = hostOf(board, instance.children[0] ?? instance);
  const values = board.valuesOf(attribute);
  return !instancesOf(board, primary)
    .flatMap((copy) => locationOf(board, copy, false))
    .some(({ index }) => host !== undefined && values[index] === values[host.index]);
}

/** The container of a resource that runs inside one. */
function outerOf(resource: Resource): Resource {
  if (resource.bundlePart !== 'child') return resource;
  const bundle = topOf(resource, true);
  return bundle.replicas.find((item) => item.child === resource)?.container ?? resource;
}

function applyToBundle(
  board: Board,
  dependent: Resource,
  bundle: Resource,
  colocation: Colocation,
): void {
  if (board.of(bundle).isUnassigned) return;
  if (isCollective(colocation.dependent)) {
    followInstance(board, dependent, bundle, outerOf(dependent), colocation);
    return;
  }
  const hosts = new Set<number>();
  for (const { container, child } of bundle.replicas) {
    if (colocation.score < INFINITE) {
      applyColocation(board, dependent, container, colocation);
      continue;
    }
    const chosen = soleLocation(board, container, false);
    if (chosen === undefined || isBlockedAnywhere(board, container)) continue;
    const needsPromoted = colocation.primaryRole >= roles.promoted;
    const isPromoted = child !== undefined && board.nextRoleOf(child) >= roles.promoted;
    if (!needsPromoted || isPromoted) hosts.add(chosen.index);
  }
  if (colocation.score >= INFINITE) keepOnly(board, dependent, hosts, colocation);
}
