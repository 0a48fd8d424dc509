import type { NodeId } from '../../../model/ids.ts';
import { type Patience, patienceWithNode } from '../../../model/patience/patience.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import type { ClusterState } from '../../store/cluster-state.ts';

/** The last answer, because a node asks about itself in every step. */
const known = new WeakMap<
  ClusterState,
  { readonly key: string; readonly found: Patience | undefined }
>();

/** The longest patience of the resources that a node owns or starts. */
export function nodePatience(state: ClusterState, node: NodeId): Patience | undefined {
  const key = `${state.changed} ${node}`;
  if (known.get(state)?.key !== key)
    known.set(state, { key, found: patienceOn(state, node, state.instancesOn(node)) });
  return known.get(state)?.found;
}

/** The same for each member that has one. */
export function patientNodes(
  state: ClusterState,
): readonly (Patience & { readonly node: NodeId })[] {
  const byNode = Map.groupBy(state.facts().instances, ({ node }) => node);
  return state.members().flatMap(({ node, presence }) => {
    const found = presence === 'joined' && patienceOn(state, node, byNode.get(node) ?? []);
    return found ? [{ node, ...found }] : [];
  });
}

function patienceOn(
  state: ClusterState,
  node: NodeId,
  instances: readonly InstanceStatus[],
): Patience | undefined {
  const owned = instances
    .filter(({ assignment }) => assignment !== undefined)
    .map(({ instance, role }) => ({ instance, isPromoted: role === 'promoted' }));
  const ordered = [...state.orders()]
    .filter(
      (order) => order.node === node && (order.action === 'start' || order.action === 'promote'),
    )
    .map(({ instance, action }) => ({ instance, isPromoted: action === 'promote' }));
  return patienceWithNode(state, [...owned, ...ordered]);
}
