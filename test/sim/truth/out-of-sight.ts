/** The services that no probe of the cluster looks for, by the limits in the manual. No screen can be blamed for omitting them. */

import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type InstanceId, isExclusive, type NodeId } from '../../../src/model/ids.ts';
import { isConfigured } from '../../../src/model/runs/configured-instance.ts';
import type { HostKernel } from '../kernel.ts';

export function outOfSight(
  state: ClusterState,
  node: NodeId,
  kernel: HostKernel,
): readonly InstanceId[] {
  const all = [...kernel.things.values(), ...kernel.addresses.values()];
  const isWitness = state.config?.nodes[node]?.role === 'witness';
  const isRemoved = state.removedCount > 0 && state.member(node) === undefined;
  return all
    .filter(({ instance, byHand }) => {
      if (isWitness) return byHand !== undefined;
      // A removed node keeps its copy of a clone, and does not learn that the clone has ended.
      if (isRemoved) return !isExclusive(instance) && !isConfigured(state.config, instance);
      return isOverlookedAddress(state, node, kernel, instance);
    })
    .map(({ instance }) => instance);
}

/**
 * A person has set the address on a node that was lost when the resource was added. The probe after its return has left the
 * address to the host, because the resource had an owner. A real node warns about it (`stray-addresses.ts`).
 */
export function isOverlookedAddress(
  state: ClusterState,
  node: NodeId,
  kernel: HostKernel,
  instance: InstanceId,
): boolean {
  if (kernel.addresses.get(instance)?.byHand !== 'unprotected') return false;
  const probed = state.instance(instance, node);
  return probed !== undefined && probed.outside === undefined;
}
