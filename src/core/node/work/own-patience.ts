import { cached } from '../../../base/cached.ts';
import type { NodeId } from '../../../model/ids.ts';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import {
  type Held,
  measuredWith,
  type Patience,
  patienceWithNode,
} from '../../../model/patience/patience.ts';
import type { InstanceStatus, Order } from '../../../model/status.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { type ChangedRows, OwnRows } from '../own-rows.ts';

/** A node asks about itself after each entry. */
const patientRows = cached(
  (_: ClusterState) => new OwnRows(patientIn, ({ config }, id) => measuredWith(config, id)),
);

/** The longest patience of the resources that a node owns or starts. */
export function nodePatience(state: ClusterState, self: NodeId): Patience | undefined {
  let longest: Patience | undefined;
  for (const { patience } of patientRows(state).in({ state, self }))
    if (patience.ms > (longest?.ms ?? 0)) longest = patience;
  return longest;
}

function patientIn({
  state,
  instances,
  orders,
}: ChangedRows): readonly { readonly instance: InstanceId; readonly patience: Patience }[] {
  const { config, costs, level } = state;
  return heldIn(instances, orders).flatMap((held) => {
    const input = { config, costs, level, facts: () => state.rowsOf(primitiveOf(held.instance)) };
    const patience = patienceWithNode(input, [held]);
    return patience ? { instance: held.instance, patience } : [];
  });
}

/** The same for each member that has one. */
export function patientNodes(
  state: ClusterState,
): readonly (Patience & { readonly node: NodeId })[] {
  const byNode = Map.groupBy(state.facts().instances, ({ node }) => node);
  const orders = Map.groupBy(state.orders(), ({ node }) => node);
  return state.members().flatMap(({ node, presence }) => {
    const found =
      presence === 'joined' &&
      patienceWithNode(state, heldIn(byNode.get(node) ?? [], orders.get(node) ?? []));
    return found ? [{ node, ...found }] : [];
  });
}

function heldIn(instances: readonly InstanceStatus[], orders: readonly Order[]): readonly Held[] {
  const owned = instances
    .filter(({ assignment }) => assignment !== undefined)
    .map(({ instance, role }) => ({ instance, isPromoted: role === 'promoted' }));
  const ordered = orders
    .filter(({ action }) => action === 'start' || action === 'promote')
    .map(({ instance, action }) => ({ instance, isPromoted: action === 'promote' }));
  return [...owned, ...ordered];
}
