import type { NewOrder } from '../../model/command.ts';
import { type InstanceId, primitiveOf } from '../../model/ids.ts';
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

/** Why an order is refused: whatever the leader decided, no instance gets a second owner by it (P1). */
export function whyNotOrdered(state: State, wanted: NewOrder): string | undefined {
  const { instance, node, action } = wanted;
  const what = `${action} ${instance} on ${node}`;
  const member = state.members.get(node);
  if (member?.presence !== 'joined' || member.incarnation !== wanted.incarnation) {
    return `${what}: that incarnation of ${node} is no member now`;
  }
  if (member.isSharedWitness === true) return `${what}: a shared witness runs no resources`;
  const before = ordersOf(state, instance).find((it) => it.node === node);
  if (before !== undefined) return `${what}: order ${before.id} for it is not answered yet`;
  const status = state.instances.get(instanceKey(instance, node));
  if (status?.blocked !== undefined) return `${what}: it is blocked`;
  const why = whyNotWhileDisarmed(state, wanted) ?? whyNotDone(state, wanted, status);
  return why === undefined ? undefined : `${what}: ${why}`;
}

/** Why the start of an instance would be refused after its stop on the same node. */
export function whyNotStartedAgain(state: State, wanted: NewOrder): string | undefined {
  const status = state.instances.get(keyOf(wanted));
  return (
    whyNotOrdered(state, { ...wanted, action: 'stop' }) ??
    whyNotWhileDisarmed(state, wanted) ??
    whyNotStarted(state, wanted, status && { ...status, role: 'stopped' })
  );
}

function ordersOf({ orders }: State, instance: InstanceId): readonly Order[] {
  return orders.of(primitiveOf(instance)).filter((it) => it.instance === instance);
}

function whyNotDone(
  state: State,
  wanted: NewOrder,
  status: InstanceStatus | undefined,
): string | undefined {
  switch (wanted.action) {
    case 'probe':
    case 'stop':
      return undefined;
    case 'start':
      return whyNotStarted(state, wanted, status);
    case 'migrate-from':
      return whyNotTaken(state, wanted, status);
    case 'promote':
      return whyNotUp(status) ?? whyNotAlone(state, wanted);
    case 'demote':
      return status?.role === 'promoted' ? undefined : 'it is not promoted there';
    case 'reload':
      return whyNotUp(status);
    case 'migrate-to':
      return whyNotUp(status) ?? whyNotGiven(state, wanted) ?? whyNotAlone(state, wanted);
  }
}

function whyNotUp(status: InstanceStatus | undefined): string | undefined {
  if (status === undefined || status.role === 'stopped') return 'it is not active there';
  return status.failed === undefined ? undefined : 'it has failed there';
}

function whyNotStarted(
  state: State,
  wanted: NewOrder,
  status: InstanceStatus | undefined,
): string | undefined {
  const { instance, node } = wanted;
  if (status === undefined && needsProbe(state, instance, node)) {
    return 'it was not probed there';
  }
  if (status !== undefined && status.role !== 'stopped') return 'it is active there';
  return whyNotWithData(state, instance, node) ?? whyNotAlone(state, wanted);
}

function whyNotTaken(
  state: State,
  wanted: NewOrder,
  status: InstanceStatus | undefined,
): string | undefined {
  const { instance, node, peer } = wanted;
  const given = peer && state.instances.get(instanceKey(instance, peer));
  if (given?.migratedTo !== node) return `${peer ?? 'no node'} has not given it to ${node}`;
  if (status?.arrivingFrom !== peer || status === undefined) {
    return `it does not come from ${peer}`;
  }
  return whyNotStarted(state, wanted, { ...status, role: 'stopped' });
}

function whyNotGiven(state: State, { instance, peer }: NewOrder): string | undefined {
  const target = peer && state.instances.get(instanceKey(instance, peer));
  if (peer === undefined || state.members.get(peer)?.presence !== 'joined') {
    return `${peer ?? 'no node'} is no member now`;
  }
  const isStopped =
    target === undefined ? !needsProbe(state, instance, peer) : target.role === 'stopped';
  return isStopped ? undefined : `it is not known to be stopped on ${peer}`;
}

function whyNotAlone(state: State, wanted: NewOrder): string | undefined {
  const { config, members, runs } = state;
  if (config === undefined) return undefined;
  if (!keepsRuns(state)) return rivalByStatus(state, wanted, ordersOf(state, wanted.instance));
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
