import type { InstanceId, NodeId } from '../../model/ids.ts';
import type { Snapshot } from '../../model/plan.ts';
import type { Reason } from '../../model/reason.ts';
import type { Failure, InstanceStatus, Order } from '../../model/status.ts';
import type { NodeView } from './nodes.ts';

/** What is known of one instance on one node. */
export interface Local {
  readonly state: 'unknown' | 'stopped' | 'started' | 'failed' | 'blocked';
  /** Set if it is failed or blocked. */
  readonly failure: Failure | undefined;
  /** The order that assigned it to this node. */
  readonly assignment: number | undefined;
  /** An order in progress. */
  readonly order: Order | undefined;
  readonly lastStop: LastStop | undefined;
  readonly isPromoted: boolean;
  /** The instance must be probed here again. */
  readonly lookAgain: boolean;
  /** The node to which a live migration has taken it. */
  readonly migratedTo: NodeId | undefined;
  /** The source of a live migration to this node that is not complete: it may run here already. */
  readonly arrivingFrom: NodeId | undefined;
}

export interface LastStop {
  readonly order: number;
  readonly reason: Reason;
  readonly atMs: number;
}

/** The facts by instance: what is known on each node, in the order of the nodes. */
export type Facts = ReadonlyMap<InstanceId, readonly Local[]>;

const unknown: Local = {
  state: 'unknown',
  failure: undefined,
  assignment: undefined,
  order: undefined,
  lastStop: undefined,
  isPromoted: false,
  lookAgain: false,
  migratedTo: undefined,
  arrivingFrom: undefined,
};
export const stopped: Local = { ...unknown, state: 'stopped' };

export function readFacts({ status, unprobed = [] }: Snapshot, nodes: readonly NodeView[]): Facts {
  const nodeOf = new Map<NodeId, NodeView>(nodes.map((node) => [node.id, node]));
  const facts = new Map<InstanceId, Local[]>();
  const row = (instance: InstanceId): Local[] => {
    const found = facts.get(instance) ?? [...unknownEverywhere(nodes)];
    facts.set(instance, found);
    return found;
  };
  for (const item of status.instances) {
    const node = nodeOf.get(item.node);
    if (node !== undefined) row(item.instance)[node.index] = localOf(item);
  }
  for (const order of status.orders) {
    const node = nodeOf.get(order.node);
    // An order for a former incarnation no longer has an effect.
    if (node === undefined || node.incarnation !== order.incarnation) continue;
    const local = row(order.instance);
    local[node.index] = { ...(local[node.index] ?? unknown), order };
  }
  for (const copy of unprobed) {
    const node = nodeOf.get(copy.node);
    if (node?.presence !== 'joined') continue;
    const locals = row(copy.instance);
    locals[node.index] = { ...localAt(locals, node.index), lookAgain: true };
  }
  return facts;
}

export function unknownEverywhere(nodes: readonly NodeView[]): readonly Local[] {
  return nodes.map(() => unknown);
}

/** Whether more is known than that it is stopped or not probed. */
export function isNotable(local: Local): boolean {
  return local !== unknown && local !== stopped;
}

export function localAt(locals: readonly Local[], node: number): Local {
  return locals[node] ?? unknown;
}

/** The instance runs, or has failed and must be stopped before it counts as stopped. */
export function isActive(local: Local): boolean {
  return local.state === 'started' || local.state === 'failed';
}

/** An instance that may have continued since before the last join of its node. */
export function isUnprobed({ state, lookAgain }: Local): boolean {
  return state === 'unknown' && lookAgain;
}

/** The instance runs without a failure, and no order is in progress. */
export function isUp(local: Local): boolean {
  return local.state === 'started' && local.order === undefined;
}

/** Whether a node that is gone may still run it, or ran it until it went down. */
export function mayRun(local: Local): boolean {
  if (local.state !== 'unknown' && local.state !== 'stopped') return true;
  return local.assignment !== undefined || local.order?.action === 'start';
}

function localOf(item: InstanceStatus): Local {
  const failure = item.blocked ?? item.failed;
  const { assignment, lastStop, sinceMs: atMs } = item;
  const state = stateOf(item);
  const isPlain = assignment === undefined && lastStop === undefined && item.lookAgain !== true;
  if (state === 'stopped' && isPlain) return stopped;
  return {
    ...unknown,
    state,
    failure,
    assignment,
    lastStop: lastStop && { ...lastStop, atMs },
    isPromoted: item.role === 'promoted',
    lookAgain: item.lookAgain === true,
    migratedTo: item.migratedTo,
    arrivingFrom: item.arrivingFrom,
  };
}

function stateOf(item: InstanceStatus): Local['state'] {
  if (item.blocked !== undefined) return 'blocked';
  if (item.failed !== undefined) return 'failed';
  if (item.arrivingFrom !== undefined) return 'stopped';
  return item.role === 'stopped' ? 'stopped' : 'started';
}
