import type { DrainingCopy } from '../../../core/node/feature-node.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { primitiveOf } from '../../../model/ids.ts';
import { DRAIN_FIRST_LEVEL } from '../../../model/levels.ts';
import type { Plan } from '../../../model/plan.ts';
import { works } from '../../../model/status.ts';
import { handedAddresses } from '../model/handed-addresses.ts';
import { isPlannedMove } from '../model/planned-move.ts';
import { liveHandovers } from '../state.ts';

/**
 * The working servers on nodes that drain, or are about to. A node logs its drain before it stops the address, so the two cases leave
 * no gap. An address that itself waits for another action does not count, because that may be the stop of its server.
 */
export function drainingCopies(state: ClusterState, { actions }: Plan): readonly DrainingCopy[] {
  if (state.level < DRAIN_FIRST_LEVEL) return [];
  const addresses = handedAddresses(state.config);
  const leaving = actions
    .filter(({ action, reason }) => action === 'stop' && isPlannedMove(reason))
    .filter(({ inFlight, after, blockedBy }) => inFlight || (after.length === 0 && !blockedBy))
    .map(({ instance, node }) => ({ resource: primitiveOf(instance), node }));
  const draining = liveHandovers(state).filter(({ isLate }) => !isLate);
  return [...leaving, ...draining].flatMap(({ resource: address, node }) => {
    const { mode, servers = [], obstacle } = addresses.get(address) ?? {};
    if (mode !== 'pass' || obstacle !== undefined) return [];
    return servers
      .filter((id) => state.rowsOf(id).instances.some((it) => it.node === node && works(it)))
      .map((resource) => ({ resource, node }));
  });
}
