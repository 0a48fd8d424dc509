import type { InstanceId, NodeId } from '../ids.ts';
import { isOutside } from '../runs/run-record.ts';
import type { ClusterStatus } from '../status.ts';

/**
 * The nodes that own an instance or are starting it, each with the order that gave it to them. A disarmed node remains the owner.
 * A run that something else has started counts if there is no other one.
 */
export function ownersOf(
  instance: InstanceId,
  { instances, orders, runs }: Pick<ClusterStatus, 'instances' | 'orders' | 'runs'>,
): readonly { readonly node: NodeId; readonly order: number }[] {
  if (runs !== undefined) {
    const all = runs.filter((run) => run.instance === instance && !run.isSuspected);
    return all
      .filter((run) => run.assignment !== undefined || (all.length === 1 && isOutside(run)))
      .map(({ node, assignment, began }) => ({ node, order: assignment ?? began }));
  }
  const owning = instances.flatMap(({ instance: of, node, assignment }) =>
    of === instance && assignment !== undefined ? [{ node, order: assignment }] : [],
  );
  const starting = orders.filter(
    (order) => order.instance === instance && order.action === 'start',
  );
  return [...owning, ...starting.map(({ node, id }) => ({ node, order: id }))];
}
