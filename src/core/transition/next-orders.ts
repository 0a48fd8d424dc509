import type { NewOrder } from '../../model/command.ts';
import type { InstanceId, NodeId } from '../../model/ids.ts';
import type { Plan, PlannedAction } from '../../model/plan.ts';
import type { ClusterStatus } from '../../model/status.ts';

/** Maximum number of slow orders of a node at a time, so that a takeover does not start everything simultaneously. */
export const ORDERS_PER_NODE = 32;

/** The same for probes and quick orders. Each further round of them would cost a plan. */
const LIGHT_PER_NODE = 1000;

/** With this number of quick orders no further order may follow another one: a new plan comes first. */
export const CHAIN_MAX = 1000;

/** The default of the option `migrations-at-once`. */
const MIGRATIONS_PER_NODE = 2;

interface QuickOrder {
  /** Position in the list of orders. */
  readonly place: number;
  readonly node: NodeId;
  readonly instance: InstanceId;
}

export interface OrderLimits {
  /** Orders that a node works on at the same time. Default: `ORDERS_PER_NODE`. */
  readonly perNodeMax?: number;
  /** The same for probes and quick orders, which are counted apart. */
  readonly lightMax?: number | undefined;
  /** Live migrations in which a node takes part at the same time. Default: `MIGRATIONS_PER_NODE`. */
  readonly migrationsMax?: number | undefined;
  /**
   * Whether actions on an instance take only a moment. Then the actions that wait for it on its node are ordered
   * together with it, without a round through the log in between. Default: none, because an order that waits for a long
   * time could not be reconsidered in the meantime.
   */
  readonly isQuick?: (instance: InstanceId) => boolean;
  /** Actions that are not ordered now, with all that wait for them. */
  readonly isWithheld?: (action: PlannedAction) => boolean;
}

/**
 * The orders of a plan that can be given now: those that wait for nothing, and those that wait only for quick ones
 * among them. There is no other barrier, and no memory: every change of the facts leads to a new plan, which no longer
 * contains the completed actions.
 */
export function nextOrders(
  plan: Plan,
  status: ClusterStatus,
  {
    perNodeMax = ORDERS_PER_NODE,
    lightMax = Math.max(perNodeMax, LIGHT_PER_NODE),
    migrationsMax = MIGRATIONS_PER_NODE,
    isQuick = () => false,
    isWithheld = () => false,
  }: OrderLimits = {},
): readonly NewOrder[] {
  const incarnations = new Map<NodeId, number>();
  for (const member of status.members) {
    if (member.presence === 'joined') incarnations.set(member.node, member.incarnation);
  }
  const light = new Map<NodeId, number>();
  const slow = new Map<NodeId, number>();
  const countsFor = (it: Pick<NewOrder, 'action' | 'instance'>): Map<NodeId, number> =>
    it.action === 'probe' || isQuick(it.instance) ? light : slow;
  for (const order of status.orders) {
    const busy = countsFor(order);
    busy.set(order.node, (busy.get(order.node) ?? 0) + 1);
  }
  const migrating = status.orders.flatMap(endsOf);
  const isFull = (node: NodeId): boolean =>
    migrating.filter((end) => end === node).length >= migrationsMax;
  const orders: NewOrder[] = [];
  /** The quick orders, by the ids of their actions. */
  const quick = new Map<string, QuickOrder>();
  for (const action of plan.actions) {
    const { id, node, instance } = action;
    const incarnation = incarnations.get(node);
    if (action.inFlight || action.blockedBy !== undefined || incarnation === undefined) continue;
    if (isWithheld(action)) continue;
    const before = action.after.map((item) => quick.get(item));
    if (before.some((item) => item?.node !== node) || !isChainable(action)) continue;
    // An instance has one order at a time: a start waits until its probe or stop is answered.
    if (before.some((item) => item?.instance === instance)) continue;
    const isFirst = before.length === 0;
    const busy = countsFor(action);
    const load = busy.get(node) ?? 0;
    if (!isFirst && quick.size >= CHAIN_MAX) continue;
    if (busy === slow ? load >= perNodeMax : isFirst && load >= lightMax) continue;
    if (action.action === 'migrate-to') {
      if (endsOf(action).some(isFull)) continue;
      migrating.push(...endsOf(action));
    }
    busy.set(node, load + 1);
    if (isQuick(instance)) quick.set(id, { place: orders.length, node, instance });
    const after = before.flatMap((item) => item?.place ?? []);
    orders.push({ ...orderFor(action, incarnation), ...(isFirst ? {} : { after }) });
  }
  return orders;
}

/** The two nodes between which an action transfers a resource; none for other actions. */
function endsOf({ action, node, peer }: Pick<NewOrder, 'action' | 'node' | 'peer'>): NodeId[] {
  return action === 'migrate-to' && peer !== undefined ? [node, peer] : [];
}

function isChainable({ action, after }: PlannedAction): boolean {
  return after.length === 0 || action === 'start' || action === 'stop';
}

function orderFor(
  { instance, node, action, peer, takeover, reason }: PlannedAction,
  incarnation: number,
): NewOrder {
  const target = peer === undefined ? {} : { peer };
  return { instance, node, incarnation, action, ...target, takeover, reason };
}

/**
 * Whether the cluster has reached the planned state, or at least can do nothing more now. A failed resource that is
 * started again in some seconds is not settled.
 */
export function isSettled(plan: Plan): boolean {
  const isAtRest = ({ blockedBy }: PlannedAction): boolean =>
    blockedBy !== undefined && blockedBy.rule !== 'backs-off';
  const isUpdating = plan.updates?.some(({ isActive }) => isActive) === true;
  return plan.actions.every(isAtRest) && plan.wishesDone.length === 0 && !isUpdating;
}
