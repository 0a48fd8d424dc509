import type { NewOrder } from '../../model/command.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../model/ids.ts';
import { promotedMaxOf } from '../../model/resources/resources.ts';
import { rivalsOf } from '../../model/runs/rivals.ts';
import type { InstanceStatus, Order } from '../../model/status.ts';
import { whyNotWhileDisarmed } from './disarming.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import { whyNotWithData } from './local-data.ts';
import { rivalByStatus } from './runs/rival-by-status.ts';
import { keepsRuns } from './runs/run-notes.ts';
import type { State } from './state.ts';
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

/** Why the start of an instance would be refused after its stop on the same node. */
export function whyNotStartedAgain(state: State, wanted: NewOrder): string | undefined {
  const status = state.instances.get(keyOf(wanted));
  const pending = new PendingOrders(state.orders.values());
  return (
    whyNotOrdered(state, { ...wanted, action: 'stop' }, pending) ??
    whyNotWhileDisarmed(state, wanted) ??
    whyNotStarted({ state, pending }, wanted, status && { ...status, role: 'stopped' })
  );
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
      return whyNotStarted(guarded, wanted, status);
    case 'migrate-from':
      return whyNotTaken(guarded, wanted, status);
    case 'promote':
      return whyNotUp(status) ?? whyNotAlone(guarded, wanted);
    case 'demote':
      return status?.role === 'promoted' ? undefined : 'it is not promoted there';
    case 'reload':
      return whyNotUp(status);
    case 'migrate-to':
      return whyNotUp(status) ?? whyNotGiven(guarded, wanted) ?? whyNotAlone(guarded, wanted);
  }
}

function whyNotUp(status: InstanceStatus | undefined): string | undefined {
  if (status === undefined || status.role === 'stopped') return 'it is not active there';
  return status.failed === undefined ? undefined : 'it has failed there';
}

function whyNotStarted(
  guarded: Guarded,
  wanted: NewOrder,
  status: InstanceStatus | undefined,
): string | undefined {
  const { instance, node } = wanted;
  if (status === undefined && needsProbe(guarded.state, instance, node)) {
    return 'it was not probed there';
  }
  if (status !== undefined && status.role !== 'stopped') return 'it is active there';
  return whyNotWithData(guarded.state, instance, node) ?? whyNotAlone(guarded, wanted);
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
  return whyNotStarted(guarded, wanted, { ...status, role: 'stopped' });
}

function whyNotGiven({ state }: Guarded, { instance, peer }: NewOrder): string | undefined {
  const target = peer && state.instances.get(instanceKey(instance, peer));
  if (peer === undefined || state.members.get(peer)?.presence !== 'joined') {
    return `${peer ?? 'no node'} is no member now`;
  }
  const isStopped =
    target === undefined ? !needsProbe(state, instance, peer) : target.role === 'stopped';
  return isStopped ? undefined : `it is not known to be stopped on ${peer}`;
}

function whyNotAlone({ state, pending }: Guarded, wanted: NewOrder): string | undefined {
  const { config, members, runs } = state;
  if (config === undefined) return undefined;
  if (!keepsRuns(state)) return rivalByStatus(state, wanted, pending.of(wanted.instance));
  const rivals = rivalsOf(wanted, {
    config,
    level: state.level,
    hazards: state.hazards,
    member: (node) => members.get(node),
    concerning: (resource) => runs.concerning(resource),
  });
  const [first] = rivals;
  if (wanted.action === 'promote' && promotedMaxOf(config, primitiveOf(wanted.instance)) === 0) {
    return 'it is not promotable';
  }
  if (first === undefined) return undefined;
  if (wanted.action === 'promote') return `${rivals.map(keyOf).join(', ')} may still be promoted`;
  return `${first.node} may still run ${first.instance === wanted.instance ? 'it' : first.instance}`;
}
