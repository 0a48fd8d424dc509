import { type InstanceId, type NodeId, primitiveOf } from '../ids.ts';
import type { ClusterStatus } from '../status.ts';

/** The working members on which the owner runs, or is being started. */
export function activeNodes(
  { instances, orders, members }: Pick<ClusterStatus, 'instances' | 'orders' | 'members'>,
  owner: InstanceId,
): readonly NodeId[] {
  const active = [
    ...instances.filter(({ role }) => role !== 'stopped'),
    ...orders.filter(({ action }) => action === 'start'),
  ].filter(({ instance }) => instance === owner || String(primitiveOf(instance)) === owner);
  return members
    .filter(({ node, presence }) => presence === 'joined' && active.some((it) => it.node === node))
    .map(({ node }) => node);
}
