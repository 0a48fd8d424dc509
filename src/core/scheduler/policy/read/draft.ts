import { nodeId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { PolicyInput, PolicyOptions } from '../input.ts';
import type { Demand, Node, Replica, Resource, Suspect, Wish } from './cluster.ts';
import { isGuest } from './tree.ts';

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** A node while it is being read. */
export interface DraftNode
  extends Writable<Omit<Node, 'attributes' | 'capacity' | 'connection' | 'index'>> {
  readonly index: number;
  readonly attributes: Map<string, string>;
  readonly capacity: Map<string, number>;
  connection: DraftResource | undefined;
}

type Linked =
  | 'parent'
  | 'children'
  | 'replicas'
  | 'container'
  | 'fillers'
  | 'runningOn'
  | 'dangling'
  | 'partialSource'
  | 'partialTarget'
  | 'lockedTo'
  | 'index'
  | 'config';

/** A resource while it is being read. */
export interface DraftResource extends Writable<Omit<Resource, Linked>> {
  readonly index: number;
  readonly config: Resource['config'];
  readonly parent: DraftResource | undefined;
  children: DraftResource[];
  readonly replicas: DraftReplica[];
  container: DraftResource | undefined;
  readonly fillers: DraftResource[];
  readonly runningOn: DraftNode[];
  readonly dangling: DraftNode[];
  partialSource: DraftNode | undefined;
  partialTarget: DraftNode | undefined;
  lockedTo: DraftNode | undefined;
  pendingOn: DraftNode | undefined;
}

export interface DraftReplica extends Replica {
  readonly container: DraftResource;
  readonly address: DraftResource | undefined;
  readonly connection: DraftResource | undefined;
  readonly child: DraftResource | undefined;
  readonly node: DraftNode | undefined;
}

/** The working state of the reading stage; its result is a `Cluster`. */
export interface Draft {
  readonly input: PolicyInput;
  readonly options: PolicyOptions;
  readonly isQuorate: boolean;
  /** The nodes by index. */
  readonly nodes: DraftNode[];
  /** The nodes, in the order of their names. */
  sorted: DraftNode[];
  readonly nodeById: Map<string, DraftNode>;
  readonly nodeByName: Map<string, DraftNode>;
  readonly resources: DraftResource[];
  readonly all: DraftResource[];
  readonly byId: Map<string, DraftResource>;
  hasFenceDevice: boolean;
  usesUnfencing: boolean;
  hasRemoteNodes: boolean;
  /** Whether history is being read: what appears now is known from there only. */
  isLate: boolean;
  readonly wishes: Wish[];
  readonly clearing: Set<string>;
  readonly demands: Demand[];
  /** Containers that must be stopped because of a failure inside. */
  readonly failedContainers: Set<DraftResource>;
  readonly suspects: Suspect[];
}

export function newDraft(input: PolicyInput): Draft {
  return {
    input,
    options: input.options,
    isQuorate: input.isQuorate,
    nodes: [],
    sorted: [],
    nodeById: new Map(),
    nodeByName: new Map(),
    resources: [],
    all: [],
    byId: new Map(),
    hasFenceDevice: false,
    usesUnfencing: false,
    hasRemoteNodes: false,
    isLate: false,
    wishes: [],
    clearing: new Set(),
    demands: [],
    failedContainers: new Set(),
    suspects: [],
  };
}

export function wish(
  draft: Draft,
  resource: DraftResource,
  node: DraftNode | undefined,
  score: number,
  reason: Reason | undefined,
): void {
  draft.wishes.push({ resource, node, score, reason });
}

/** Marks a node as one that must be fenced; a guest by the recovery of its container. */
export function markForFencing(node: DraftNode, reason: Reason): void {
  if (isGuest(node)) {
    const container = node.connection?.container;
    if (container === undefined || container.isFailed || !container.isManaged) return;
    node.needsReset = true;
    container.isFailed = true;
    container.stopsIfFailed = true;
    container.failure ??= reason;
    return;
  }
  if (node.kind === 'remote') {
    if (node.connection !== undefined && !node.connection.isManaged) return;
    node.needsReset = true;
    if (node.connection === undefined) return;
  }
  node.isUnclean = true;
  node.fencedFor ??= reason;
}

/** Records the recovery after a failure, with the fencing of the node if it is unreachable. */
export function demand(
  draft: Draft,
  resource: DraftResource,
  task: Demand['task'],
  node: DraftNode,
  reason: Reason | undefined,
): void {
  const isKnown = draft.demands.some(
    (item) => item.resource === resource && item.task === task && item.node === node,
  );
  if (!isKnown) draft.demands.push({ resource, task, node, reason });
  const isAway = !node.isOnline && (!isGuest(node) || node.needsReset);
  if (task !== 'stop' || !isAway || !resource.isManaged || node.isUnclean) return;
  markForFencing(node, reason ?? { rule: 'node-lost', node: nodeId(node.name) });
}

/** The resource turned out to be stopped there. */
export function withdrawDemand(draft: Draft, resource: DraftResource, node: DraftNode): void {
  if (draft.demands.length === 0) return;
  const at = draft.demands.findIndex(
    (item) => item.resource === resource && item.task === 'stop' && item.node === node,
  );
  if (at >= 0) draft.demands.splice(at, 1);
}
