import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { FOUND_LEVEL } from '../../../model/levels.ts';
import { monitorsOf } from '../../../model/resources/monitors.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { nodesThatMayRun } from '../../../model/rules/may-run.ts';
import type { InstanceStatus, Order } from '../../../model/status.ts';
import type {
  AbsentInstance,
  CloneView,
  DueNotice,
  Duties,
  OwnedInstance,
  Work,
} from '../../executor/executor-io.ts';
import type { Changes } from '../../store/change-journal.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { noticeTypeOf } from '../../store/notified.ts';
import { featureNodes } from '../feature-node.ts';
import { membersOf, workOf } from './instance-work.ts';

/** Operations for each processor that may be starting at the same time, if the configuration sets no number. */
const OPERATIONS_PER_PROCESSOR = 4;
const OPERATIONS_MIN = 8;

/** The work that the applied log requires of this incarnation of a node (R11: not of older ones). `only`: as in `Duties`. */
export function dutiesOf(
  state: ClusterState,
  self: NodeId,
  incarnation: number,
  gate: Pick<Duties, 'gateOpen' | 'awaitsGuard' | 'gateShut' | 'gatePaused'>,
  processors = 1,
  only?: Changes,
): Duties {
  const operationsMax =
    state.config?.options.operationsAtOnce ??
    Math.max(OPERATIONS_MIN, OPERATIONS_PER_PROCESSOR * processors);
  if (incarnation === 0 || state.config === undefined) {
    return { incarnation, ...gate, operationsMax, orders: [], owned: [], absent: [], notices: [] };
  }
  const work = (instance: InstanceId): Work | undefined => workOf(state, instance, self);
  const { instances: own, orders: ordered } = state.rowsOn(self, only);
  const delays =
    ordered.length === 0
      ? []
      : featureNodes.flatMap((feature) => feature.delays?.(state, self) ?? []);
  const orders = ordered
    .filter((order) => order.incarnation === incarnation)
    .map((order) => ({
      order,
      work: withHandOver(state, order, withCopies(state, work(order.instance))),
      ...delayOf(order, delays),
    }));
  const owned = own.flatMap((status): OwnedInstance[] => {
    const { instance, role, assignment, failed } = status;
    const found = assignment === undefined ? undefined : work(instance);
    if (assignment === undefined || found === undefined) return [];
    if (role === 'stopped' || status.blocked !== undefined || status.outside) return [];
    // During a live migration neither node monitors the instance: one has given it away, the other has not taken it
    // over yet.
    if (status.arrivingFrom !== undefined || status.migratedTo !== undefined) return [];
    const isDegraded = status.degraded !== undefined;
    const isStoppedByHand = status.degraded?.isStoppedByHand;
    const known = { isDegraded, isStoppedByHand, isFinished: status.finishedMs !== undefined };
    return [{ instance, work: found, role, assignment, ...known, failed: failed !== undefined }];
  });
  const absent =
    state.level < FOUND_LEVEL || state.disarmed
      ? []
      : absentFrom(
          own.filter((it) => !state.isReleased(it.instance)),
          work,
        );
  const notices = only ? [] : noticesFor(state, self, owned);
  return { incarnation, ...gate, operationsMax, only, orders, owned, absent, notices };
}

function delayOf(
  order: Order,
  delays: readonly ((order: Order) => number)[],
): { readonly delayMs?: number } {
  const delayMs = Math.max(0, ...delays.map((msFor) => msFor(order)));
  return delayMs === 0 ? {} : { delayMs };
}

/** Instances that are known not to run here, and that have monitors for that. */
function absentFrom(
  own: readonly InstanceStatus[],
  workOn: (instance: InstanceId) => Work | undefined,
): readonly AbsentInstance[] {
  return own.flatMap(({ instance, role, assignment }) => {
    if (role !== 'stopped' || assignment !== undefined) return [];
    const work = workOn(instance);
    if (work === undefined || monitorsOf(work.primitive, work.shape, 'stopped').length === 0)
      return [];
    return [{ instance, work }];
  });
}

/** An address that is ordered within this time after its stop on another member is handed over. */
const HAND_OVER_MS = 3000;

function withHandOver(state: ClusterState, order: Order, work: Work | undefined): Work | undefined {
  if (work?.primitive.agent.kind !== 'address' || order.action !== 'start' || order.takeover)
    return work;
  const isHandedOver = state.members().some(({ node, presence }) => {
    const former = presence === 'joined' ? state.instance(order.instance, node) : undefined;
    if (node === order.node || former?.role !== 'stopped' || former.lastStop === undefined)
      return false;
    return Math.abs(order.atMs - former.sinceMs) < HAND_OVER_MS;
  });
  return isHandedOver ? { ...work, isHandedOver } : work;
}

/** Agents of clones with `notify` get the state of the other copies in each of their operations. */
function withCopies(state: ClusterState, work: Work | undefined): Work | undefined {
  if (work?.shape?.notify !== true) return work;
  return { ...work, copies: cloneView(state, work.primitive.id) };
}

/**
 * Notifications for copies on this node, because orders wait for them. Orders for the same action on copies of one
 * clone share a notification.
 */
function noticesFor(
  state: ClusterState,
  self: NodeId,
  owned: readonly OwnedInstance[],
): readonly DueNotice[] {
  const due = new Map<string, Order[]>();
  for (const order of state.orders()) {
    if (order.untold?.includes(self) !== true) continue;
    const key = [primitiveOf(order.instance), order.action, noticeTypeOf(order)].join(' ');
    due.set(key, [...(due.get(key) ?? []), order]);
  }
  return [...due.values()].flatMap((orders) => {
    const [first] = orders;
    if (first === undefined) return [];
    const id = primitiveOf(first.instance);
    const copies = new Map(
      owned
        .filter(({ instance }) => primitiveOf(instance) === id)
        .map(({ instance, work }) => [instance, work]),
    );
    for (const { instance, node, action, answer } of orders) {
      if (node !== self || answer === undefined) continue;
      // A copy that has just started here is also notified; one that has stopped is not.
      const work = action === 'start' ? workOf(state, instance, self) : undefined;
      if (work !== undefined) copies.set(instance, work);
      if (action === 'stop') copies.delete(instance);
    }
    return [
      {
        type: noticeTypeOf(first),
        orders,
        copies: [...copies].map(([instance, work]) => ({ instance, work })),
        clone: cloneView(state, id),
      },
    ];
  });
}

/** What the copies of a clone do on all nodes. */
function cloneView(state: ClusterState, id: ResourceId): CloneView {
  const isJoined = (node: NodeId): boolean => state.member(node)?.presence === 'joined';
  const { config } = state;
  const nodes = membersOf(state);
  const { instances, orders } = state.rowsOf(id);
  const clone = config?.resources.find((item) => primitivesOf(item).some((of) => of.id === id));
  const copies = instances.filter((item) => isJoined(item.node));
  return {
    orders,
    promoted: copies.filter((item) => item.role === 'promoted'),
    unpromoted: copies.filter((item) => item.role === 'started'),
    stopped: copies.filter((item) => item.role === 'stopped'),
    nodes,
    available:
      config === undefined || clone === undefined ? nodes : nodesThatMayRun(config, clone, nodes),
  };
}
