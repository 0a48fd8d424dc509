import type { Reason } from '../../../../model/reason.ts';
import type { Colocation, Constraints } from '../constrain/constraints.ts';
import type { Cluster, Node, Resource } from '../read/cluster.ts';
import { isGuest } from '../read/tree.ts';
import type { Role } from '../roles.ts';
import { addScores, INFINITE } from '../scores.ts';
import { ColocationIndex } from './colocation-index.ts';
import { compareNodes } from './node-order.ts';
import { NodeStates } from './node-states.ts';
import { ABSENT, type ScoreRow } from './rows.ts';
import type { View } from './view.ts';

/** The decisions about one resource so far. */
export interface PlacementState {
  isManaged: boolean;
  isBlocked: boolean;
  isFailed: boolean;
  stopsIfFailed: boolean;
  role: Role;
  nextRole: Role;
  nextNode: Node | undefined;
  row: ScoreRow;
  children: readonly Resource[];
  priority: number;
  sortIndex: number;
  isUnassigned: boolean;
  isAssigning: boolean;
  isMerging: boolean;
  hasPromotionScores: boolean;
  hasPromotionOrder: boolean;
  /** How many of its instances each node has; of clones and bundles. */
  counts: Int32Array | undefined;
  /** Changes of its scores by other resources. */
  readonly changes: RowChange[];
  /** Why it does not get a role that it would have otherwise. */
  roleReason: Reason | undefined;
}

export interface RowChange {
  readonly colocation: Colocation | undefined;
  readonly reason: Reason | undefined;
  readonly before: ScoreRow;
  readonly after: ScoreRow;
}

/** The working state of the stage that assigns nodes. */
export class Board implements View {
  readonly cluster: Cluster;
  readonly constraints: Constraints;
  readonly nodes: NodeStates;
  readonly colocations: ColocationIndex;
  /** Free capacity of each node, by index. */
  readonly capacities: readonly Map<string, number>[];
  readonly loads: Int32Array;
  readonly #states: readonly PlacementState[];
  readonly #values = new Map<string, readonly string[]>();

  constructor(cluster: Cluster, constraints: Constraints) {
    this.cluster = cluster;
    this.constraints = constraints;
    this.nodes = new NodeStates(cluster);
    this.capacities = cluster.nodesByIndex.map((node) => new Map(node.capacity));
    this.loads = new Int32Array(cluster.nodesByIndex.length);
    const base = baseRow(cluster);
    this.#states = cluster.all.map((resource) => newState(resource, constraints, base));
    this.colocations = new ColocationIndex(cluster, constraints.colocations, {
      isManaged: (resource) => this.of(resource).isManaged,
      isUnassigned: (resource) => this.of(resource).isUnassigned,
      hasPromotionOrder: (clone) => this.of(clone).hasPromotionOrder,
    });
    for (const wish of constraints.wishes) {
      const isOwn = wish.isOwn === true;
      const { resource, node, score } = wish;
      if (wish.isConditional === true) {
        if (node !== undefined && (this.rowOf(resource)[node.index] ?? ABSENT) === ABSENT) continue;
      }
      this.#add(resource, node, score, isOwn);
    }
    for (const [node, reason] of constraints.fenced) this.#fence(node, reason);
  }

  of(resource: Resource): PlacementState {
    const state = this.#states[resource.index];
    if (state === undefined) throw new RangeError(`no resource ${resource.id}`);
    return state;
  }

  roleOf(resource: Resource): Role {
    return this.of(resource).role;
  }

  nextRoleOf(resource: Resource): Role {
    return this.of(resource).nextRole;
  }

  nextNodeOf(resource: Resource): Node | undefined {
    return this.of(resource).nextNode;
  }

  rowOf(resource: Resource): ScoreRow {
    return this.of(resource).row;
  }

  childrenOf(resource: Resource): readonly Resource[] {
    return this.of(resource).children;
  }

  partialSourceOf(resource: Resource): Node | undefined {
    return resource.partialSource;
  }

  isManaged(resource: Resource): boolean {
    return this.of(resource).isManaged;
  }

  isBlocked(resource: Resource): boolean {
    return this.of(resource).isBlocked;
  }

  isOnline(node: Node): boolean {
    return this.nodes.of(node).isOnline;
  }

  isUnclean(node: Node): boolean {
    return this.nodes.of(node).isUnclean;
  }

  isAvailable(node: Node): boolean {
    return this.nodes.isAvailable(node);
  }

  /** Whether a resource may run on a node: the node is allowed and available, and no rule excludes it. */
  mayRunOn(row: ScoreRow, node: Node): boolean {
    return (row[node.index] ?? ABSENT) >= 0 && this.nodes.isAvailable(node);
  }

  mayRunAnywhere(row: ScoreRow): boolean {
    for (const node of this.cluster.nodesByIndex) if (this.mayRunOn(row, node)) return true;
    return false;
  }

  sortedNodes(row: ScoreRow, active: Node | undefined): readonly Node[] {
    return this.cluster.nodes
      .filter((node) => (row[node.index] ?? ABSENT) !== ABSENT)
      .sort((a, b) => compareNodes(this, row, a, b, active));
  }

  /** The first of the sorted nodes. */
  bestNode(row: ScoreRow, active: Node | undefined): Node | undefined {
    let best: Node | undefined;
    for (const node of this.cluster.nodes) {
      if ((row[node.index] ?? ABSENT) === ABSENT) continue;
      if (best === undefined || compareNodes(this, row, node, best, active) < 0) best = node;
    }
    return best;
  }

  /** Adds to the score of one node, or of all; for parts as well. */
  addToScores(resource: Resource, node: Node | undefined, score: number): void {
    this.#add(resource, node, score, false);
    if (node === undefined && score <= -INFINITE) this.of(resource).nextNode = undefined;
  }

  /** Works like `addToScores`, noted with its reason. */
  addForReason(resource: Resource, node: Node | undefined, score: number, reason: Reason): void {
    const state = this.of(resource);
    const before = state.row;
    state.row = before.slice();
    this.addToScores(resource, node, score);
    state.changes.push({ colocation: undefined, reason, before, after: state.row.slice() });
  }

  /** Gives a resource new scores, and notes their cause. */
  changeScores(
    resource: Resource,
    after: ScoreRow,
    cause: Pick<RowChange, 'colocation' | 'reason'>,
  ): void {
    const state = this.of(resource);
    state.changes.push({ ...cause, before: state.row, after });
    // Later bans change the row in place, and must not appear as a part of this change.
    state.row = after.slice();
  }

  /** The value of a colocation attribute on each node, by index. */
  valuesOf(attribute: string): readonly string[] {
    const known = this.#values.get(attribute);
    if (known !== undefined) return known;
    const values = this.cluster.nodesByIndex.map((node) => {
      const value = attribute === '#uname' ? node.name : node.attributes.get(attribute);
      return value?.toLowerCase() ?? '';
    });
    this.#values.set(attribute, values);
    return values;
  }

  /** Assigns a node to a primitive, or removes it, and updates load and capacity. */
  place(resource: Resource, node: Node | undefined): void {
    const state = this.of(resource);
    if (state.nextNode !== undefined) this.#changeLoad(state.nextNode, resource, -1);
    state.nextNode = node;
    if (node !== undefined) this.#changeLoad(node, resource, 1);
  }

  #changeLoad(node: Node, resource: Resource, sign: number): void {
    this.loads[node.index] = (this.loads[node.index] ?? 0) + sign;
    const capacity = this.capacities[node.index];
    if (capacity === undefined || capacity.size === 0) return;
    for (const [name, value] of Object.entries(resource.config.utilization)) {
      const left = capacity.get(name);
      if (left !== undefined) capacity.set(name, left - sign * value);
    }
  }

  #add(resource: Resource, node: Node | undefined, score: number, isOwn: boolean): void {
    if (!isOwn) for (const child of resource.children) this.#add(child, node, score, false);
    const { row } = this.of(resource);
    if (node === undefined) {
      for (let i = 0; i < row.length; i += 1) row[i] = plus(row[i] ?? ABSENT, score);
    } else row[node.index] = plus(row[node.index] ?? ABSENT, score);
  }

  #fence(node: Node, reason: Reason): void {
    if (isGuest(node)) {
      const container = node.connection?.container;
      const state = container && this.of(container);
      if (state === undefined || state.isFailed || !state.isManaged) return;
      this.nodes.change(node, { needsReset: true, fencedFor: reason });
      state.isFailed = true;
      state.stopsIfFailed = true;
      return;
    }
    if (node.kind === 'remote') {
      if (node.connection !== undefined && !this.isManaged(node.connection)) return;
      this.nodes.change(node, { needsReset: true });
      if (node.connection === undefined) return;
    }
    this.nodes.change(node, { isUnclean: true, fencedFor: reason });
  }
}

/** A score for a node that was not allowed allows it. */
function plus(before: number, score: number): number {
  return before === ABSENT
    ? Math.max(-INFINITE, Math.min(INFINITE, score))
    : addScores(before, score);
}

function baseRow(cluster: Cluster): ScoreRow {
  const row = new Int32Array(cluster.nodesByIndex.length);
  for (const node of cluster.nodesByIndex) {
    if (!cluster.options.isSymmetric || node.isExclusive || node.isLate) row[node.index] = ABSENT;
  }
  return row;
}

function newState(resource: Resource, constraints: Constraints, base: ScoreRow): PlacementState {
  const frozen = constraints.frozen.has(resource);
  const { isManaged, isBlocked, isFailed, stopsIfFailed, role, roleLimit, priority } = resource;
  return {
    isManaged: isManaged && !frozen,
    isBlocked: isBlocked || frozen,
    isFailed,
    stopsIfFailed,
    role,
    nextRole: roleLimit,
    nextNode: undefined,
    row: base.slice(),
    children: resource.children,
    priority,
    sortIndex: 0,
    isUnassigned: true,
    isAssigning: false,
    isMerging: false,
    hasPromotionScores: false,
    hasPromotionOrder: false,
    counts: undefined,
    changes: [],
    roleReason: undefined,
  };
}
