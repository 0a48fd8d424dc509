import { sortedTexts } from '../../../base/order.ts';
import type { NewOrder } from '../../../model/command.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { promotedMaxOf } from '../../../model/resources/resources.ts';
import { mayRunOnce } from '../../../model/runs/rivals.ts';
import type { Order } from '../../../model/status.ts';
import { instanceKey } from '../instance-key.ts';
import { mayRun } from '../may-run.ts';
import type { State } from '../state.ts';

/**
 * P1 below `RUNS_LEVEL`. Older nodes and stored logs must get the same refusals, so this never changes.
 * @param pending the open orders of the instance
 */
export function rivalByStatus(
  state: State,
  wanted: NewOrder,
  pending: readonly Order[],
): string | undefined {
  const { action, instance, node, peer } = wanted;
  if (action === 'promote') return whyNotPromoted(state, wanted);
  if (action !== 'migrate-to' && !mayRunOnce(state.config, instance)) return undefined;
  const giver = action === 'migrate-from' ? peer : undefined;
  const owner = otherOwner(state, pending, instance, node, giver);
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
  state: State,
  pending: readonly Order[],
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
  return pending.find((order) => isBeginning(order) && counts(order.node))?.node;
}
