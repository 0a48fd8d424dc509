import type { Host } from '../../lab/host.ts';
import { floatingIp } from '../cluster.ts';

/** Stands for a hypervisor that lets `sender` send only from its own addresses. Returns how to remove the filter. */
export async function filterSources(receiver: Host, sender: Host): Promise<() => Promise<void>> {
  const mac = (await sender.exec(['cat', '/sys/class/net/net0/address'])).stdout.trim();
  const allowed = [receiver.address(), sender.address(), floatingIp].join(', ');
  const rules = `add table netdev filter; add chain netdev filter in { type filter hook ingress device net0 priority -9; }
    add rule netdev filter in ether saddr ${mac} ip saddr != { ${allowed} } drop`;
  await receiver.execOrThrow(['nft', '-f', '-'], { input: rules });
  return async () => {
    await receiver.execOrThrow(['nft', 'delete table netdev filter']);
  };
}
