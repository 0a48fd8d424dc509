import { sortedTexts } from '../../base/order.ts';
import type { NewOrder } from '../../model/command.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../model/ids.ts';
import { promotedMaxOf } from '../../model/resources.ts';
import type { InstanceStatus, Order } from '../../model/status.ts';
import { whyNotWhileDisarmed } from './disarming.ts';
import { whyNotWithData } from './local-data.ts';
import { mayRun } from './may-run.ts';
import { mayRunOnce } from './single-owner.ts';
import { instanceKey, type State } from './state.ts';
import { needsProbe } from './unconfirmed.ts';

/** The orders without an answer, by what they are about: a large cluster has thousands of them at its start. */
export class PendingOrders {
  readonly #byPlace = new Map<string, Order>();
  readonly #byInstance = new Map<InstanceId, Order[]>();

  constructor(orders: Iterable<Order>) {
    for (const order of orders) this.add(order);
  }

  add(order: Order): void {
    this.#byPlace.set(instanceKey(order.instance, order.node), order);
    const known = this.#byInstance.get(order.instance);
    if (known === undefined) this.#byInstance.set(order.instance, [order]);
    else known.push(order);
  }

  at(instance: InstanceId, node: NodeId): Order | undefined {
    return this.#byPlace.get(instanceKey(instance, node));
  }

  of(instance: InstanceId): readonly Order[] {
    return this.#byInstance.get(instance) ?? [];
  }
}

/** Why an order is refused: whatever the leader decided, no instance gets a second owner by it (P1). */
export function whyNotOrdered(
  state: State,
  wanted: NewOrder,
  pending: PendingOrders,
): string | undefined {
  const { instance, node, action } = wanted;
  const what = `${action} ${instance} on ${node}`;
  const member = state.members.get(node);
  if (member?.presence !== 'joined' || member.incarnation !== wanted.incarnation) {
    return `${what}: that incarnation of ${node} is no member now`;
  }
  if (member.isSharedWitness === true) return `${what}: a shared witness runs no resources`;
  const before = pending.at(instance, node);
  if (before !== undefined) return `${what}: order ${before.id} for it is not answered yet`;
  const status = state.instances.get(instanceKey(instance, node));
  if (status?.blocked !== undefined) return `${what}: it is blocked`;
  const why = whyNotWhileDisarmed(state, wanted) ?? whyNotDone({ state, pending }, wanted, status);
  return why === undefined ? undefined : `${what}: ${why}`;
}

interface Guarded {
  readonly state: State;
  readonly pending: PendingOrders;
}

function whyNotDone(
  guarded: Guarded,
  wanted: NewOrder,
  status: InstanceStatus | undefined,
): string | undefined {
  switch (wanted.action) {
    case 'probe':
    case 'stop':
      return undefined;
    case 'start':
      return whyNotStarted(guarded, wanted, status, undefined);
    case 'migrate-from':
      return whyNotTaken(guarded, wanted, status);
    case 'promote':
      return whyNotUp(status) ?? whyNotPromoted(guarded.state, wanted);
    case 'demote':
      return status?.role === 'promoted' ? undefined : 'it is not promoted there';
    case 'reload':
      return whyNotUp(status);
    case 'migrate-to':
      return whyNotUp(status) ?? whyNotGiven(guarded, wanted);
  }
}

function whyNotUp(status: InstanceStatus | undefined): string | undefined {
  if (status === undefined || status.role === 'stopped') return 'it is not active there';
  return status.failed === undefined ? undefined : 'it has failed there';
}

/** `giver`: the node from which a live migration takes it. */
function whyNotStarted(
  guarded: Guarded,
  { instance, node }: NewOrder,
  status: InstanceStatus | undefined,
  giver: NodeId | undefined,
): string | undefined {
  if (status === undefined && needsProbe(guarded.state, instance, node)) {
    return 'it was not probed there';
  }
  if (status !== undefined && status.role !== 'stopped') return 'it is active there';
  const lack = whyNotWithData(guarded.state, instance, node);
  if (lack !== undefined || !mayRunOnce(guarded.state, instance)) return lack;
  const owner = otherOwner(guarded, instance, node, giver);
  return owner === undefined ? undefined : `${owner} may still run it`;
}

function whyNotTaken(
  guarded: Guarded,
  wanted: NewOrder,
  status: InstanceStatus | undefined,
): string | undefined {
  const { instance, node, peer } = wanted;
  const given = peer && guarded.state.instances.get(instanceKey(instance, peer));
  if (given?.migratedTo !== node) return `${peer ?? 'no node'} has not given it to ${node}`;
  if (status?.arrivingFrom !== peer || status === undefined) {
    return `it does not come from ${peer}`;
  }
  return whyNotStarted(guarded, wanted, { ...status, role: 'stopped' }, peer);
}

function whyNotGiven(guarded: Guarded, { instance, node, peer }: NewOrder): string | undefined {
  const { state } = guarded;
  const target = peer && state.instances.get(instanceKey(instance, peer));
  if (peer === undefined || state.members.get(peer)?.presence !== 'joined') {
    return `${peer ?? 'no node'} is no member now`;
  }
  const isStopped =
    target === undefined ? !needsProbe(state, instance, peer) : target.role === 'stopped';
  if (!isStopped) return `it is not known to be stopped on ${peer}`;
  const owner = otherOwner(guarded, instance, node, undefined);
  return owner === undefined ? undefined : `${owner} may still run it`;
}

/** A promoted copy counts like an owner: there are never more than the clone asks for. */
function whyNotPromoted(state: State, { instance, node }: NewOrder): string | undefined {
  const primitive = primitiveOf(instance);
  const holders = new Set<string>();
  for (const status of state.instances.values()) {
    if (primitiveOf(status.instance) !== primitive || status.role !== 'promoted') continue;
    if (mayRun(state, status.node, instance))
      holders.add(instanceKey(status.instance, status.node));
  }
  for (const pending of state.orders.values()) {
    if (primitiveOf(pending.instance) !== primitive || pending.action !== 'promote') continue;
    if (mayRun(state, pending.node, instance))
      holders.add(instanceKey(pending.instance, pending.node));
  }
  holders.delete(instanceKey(instance, node));
  if (holders.size < promotedMaxOf(state.config, primitive)) return undefined;
  return `${sortedTexts(holders).join(', ')} may still be promoted`;
}

/** Another node on which an exclusive instance may be active. */
function otherOwner(
  { state, pending }: Guarded,
  instance: InstanceId,
  node: NodeId,
  giver: NodeId | undefined,
): NodeId | undefined {
  const counts = (other: NodeId): boolean =>
    other !== node && other !== giver && mayRun(state, other, instance);
  // Sorted, so that every node gives the same reason, also one that was restored from a snapshot.
  for (const other of sortedTexts(state.members.keys())) {
    const status = state.instances.get(instanceKey(instance, other));
    if (status === undefined || !counts(other)) continue;
    if (status.role !== 'stopped' || status.assignment !== undefined) return other;
    if (status.blocked !== undefined) return other;
  }
  const isBeginning = ({ action }: Order): boolean =>
    action === 'start' || action === 'migrate-from';
  return pending.of(instance).find((order) => isBeginning(order) && counts(order.node))?.node;
}
