import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { floatingAddresses, keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { type NodeId, resourceId } from '../../../model/ids.ts';
import type { UnmetNeed } from '../../../model/readiness/host-needs.ts';
import { works } from '../../../model/status.ts';
import { type Device, isFloating } from '../../../runtime/gate/devices.ts';

/** The floating addresses that another node owns, and that a person or another program has set on this host too. */
export async function strayAddresses(
  state: ClusterState,
  self: NodeId,
  devices: () => Promise<readonly Device[]>,
): Promise<readonly UnmetNeed[]> {
  if (state.config === undefined || state.disarmed !== undefined) return [];
  const owned = floatingAddresses(state.config).flatMap(({ id, address }) => {
    const { instances, orders } = state.rowsOf(resourceId(id));
    const owners = instances.filter(works).map(({ node }) => node);
    const isElsewhere = owners.length > 0 && !owners.includes(self) && orders.length === 0;
    return isElsewhere ? [[keyOf(address), { id: resourceId(id), owner: owners[0] }] as const] : [];
  });
  if (owned.length === 0) return [];
  const byAddress = new Map(owned);
  // An address on the loopback device is meant for a load balancer or for routing.
  const present = (await devices()).filter(({ isLoopback }) => !isLoopback);
  return present.flatMap(({ name, addresses }) =>
    addresses.flatMap((it): readonly UnmetNeed[] => {
      const { id, owner } = byAddress.get(keyOf(it.address)) ?? {};
      if (id === undefined || isFloating(it)) return [];
      const text = `this node has ${it.address} too, so clients may reach it in place of ${owner}`;
      return [
        {
          resources: [id],
          grade: 'risk',
          text,
          fix: `ip address del ${it.address}/${it.prefix} dev ${name}`,
        },
      ];
    }),
  );
}
