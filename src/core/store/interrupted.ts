import { sortedBy } from '../../base/order.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../model/ids.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import type { InstanceStatus, Interrupted, Order } from '../../model/status.ts';
import type { State } from './state.ts';

/**
 * In maintenance, or if a resource is unmanaged, the cluster starts nothing. But the end of a lease has stopped
 * resources there without a request: so these are started again on the same node, and nothing else.
 */
export function noteInterrupted(state: State, status: InstanceStatus): void {
  const { instance, node, assignment, role } = status;
  if (status.blocked !== undefined || role === 'stopped' || assignment === undefined) return;
  // Other copies of a clone need no lease.
  if (!isExclusive(instance) && role !== 'promoted') return;
  if (state.disarmed !== undefined || !isLeftAlone(state.config, instance, node)) return;
  const others = state.interrupted.filter((item) => item.instance !== instance);
  const item: Interrupted = { instance, node, assignment, isPromoted: role === 'promoted' };
  // Sorted by the order of their starts, so that each finds what it needs.
  state.interrupted = sortedBy([...others, item], ({ assignment: order }) =>
    String(order).padStart(16, '0'),
  );
}

/** The same for everything that ran on a node whose heart has stopped it. */
export function noteAllInterrupted(state: State, node: NodeId): void {
  for (const status of state.instances.values()) {
    if (status.node === node && status.failed === undefined) noteInterrupted(state, status);
  }
}

/** An order was answered: the instance runs again as before, or one attempt was made. */
export function noteRestored(state: State, { instance, action }: Order, hasFailed: boolean): void {
  const item = state.interrupted.find((other) => other.instance === instance);
  if (item === undefined || action === 'probe') return;
  const isOver = action === 'promote' || (action === 'start' && !item.isPromoted);
  if (!isOver && !hasFailed) return;
  state.interrupted = state.interrupted.filter((other) => other !== item);
}

/** Drops instances that the cluster may start again by itself. */
export function pruneInterrupted(state: State): void {
  if (state.interrupted.length === 0) return;
  state.interrupted = state.interrupted.filter(({ instance, node }) =>
    isLeftAlone(state.config, instance, node),
  );
}

/** Whether the cluster must change nothing about an instance on a node. */
export function isLeftAlone(
  config: ClusterConfig | undefined,
  instance: InstanceId,
  node: NodeId,
): boolean {
  if (config === undefined) return false;
  const { maintenance, managed } = settingsOf(config, primitiveOf(instance));
  const isNodeLeftAlone = config.nodes[node]?.maintenance === true;
  return config.options.maintenance || isNodeLeftAlone || maintenance || !managed;
}
