import type { InstanceId, NodeId } from './ids.ts';
import type { ClusterStatus } from './status.ts';

/** The nodes that own an instance or are starting it, each with the order that gave it to them. */
export function ownersOf(
  instance: InstanceId,
  { instances, orders }: Pick<ClusterStatus, 'instances' | 'orders'>,
): readonly { readonly node: NodeId; readonly order: number }[] {
  const owning = instances.flatMap(({ instance: of, node, assignment }) =>
    of === instance && assignment !== undefined ? [{ node, order: assignment }] : [],
  );
  const starting = orders.filter(
    (order) => order.instance === instance && order.action === 'start',
  );
  return [...owning, ...starting.map(({ node, id }) => ({ node, order: id }))];
}
