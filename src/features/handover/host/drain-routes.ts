import { isLinkLocal, placeOfIdentity } from '../../../model/network/address-identity.ts';
import { ownProtocol, type Route } from '../../../runtime/routes/route.ts';
import type { Place } from './duty-tables.ts';

/** Behind the routes that the host and the heart have to the same network. packaging/after-stop has this number too. */
const NETWORK_METRIC = '1000002';

/**
 * What a node needs to serve connections without their address: a local route, behind the one that the kernel has while the address is
 * set, and a way back to the clients. A link-local address needs its device.
 */
export function drainRoutes({ addresses, networks, device }: Place): readonly Route[] {
  const local = addresses.map(placeOfIdentity).map(({ address }) => {
    const slot = { table: 'local', destination: `local ${address}`, metric: '77' };
    return routeOn(isLinkLocal(address) ? device : 'lo', 'host', slot);
  });
  const back = networks.map((destination) =>
    routeOn(device, 'link', { table: 'main', destination, metric: NETWORK_METRIC }),
  );
  return [...local, ...back];
}

export function isDrainRoute({ table, protocol, metric }: Route): boolean {
  return protocol === ownProtocol && (table === 'local' || metric === NETWORK_METRIC);
}

function routeOn(
  device: string,
  scope: 'host' | 'link',
  slot: Pick<Route, 'table' | 'destination' | 'metric'>,
): Route {
  const isIpv6 = slot.destination.includes(':');
  const path = isIpv6 ? `dev ${device}` : `dev ${device} scope ${scope}`;
  return { ...slot, isIpv6, protocol: ownProtocol, source: undefined, device, path };
}
