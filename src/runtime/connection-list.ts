import {
  addressIdentity,
  isLinkLocal,
  placeOfIdentity,
} from '../model/network/address-identity.ts';
import {
  CONNECTIONS_MAX,
  type Connection,
  type Connections,
  connectionOf,
} from '../model/network/client-connections.ts';
import { nameOfDevice } from './kernel/device-questions.ts';
import {
  type RedirectedConnection,
  redirectedConnections,
} from './kernel/redirected-connections.ts';
import { listSockets, type Socket, type SocketState } from './kernel/sockets.ts';
import { trackedForwards, tracksConnections } from './tcp-counters.ts';

/** The states in which the other end may still wait for data. */
const waitingStates: readonly SocketState[] = ['established', 'close-wait', 'fin-wait-1'];

export interface Selection {
  readonly moreStates?: readonly SocketState[];
  /** Also those that NAT takes to another address of this host. That reads connection tracking on each host with a firewall. */
  readonly withLocalNat?: boolean;
  /** Gets each socket with its times. */
  readonly isMeant?: (socket: Socket) => boolean;
}

/**
 * The connections of these addresses, each as its `addressIdentity`; undefined: the kernel does not list its sockets.
 * It includes those that NAT forwards to a container, whichever program has published the port.
 */
export async function listConnections(
  addresses: readonly string[],
  { moreStates = [], withLocalNat, isMeant }: Selection = {},
): Promise<Connections | undefined> {
  const [sockets, tracked] = await Promise.all([
    listSockets({
      protocol: 'tcp',
      states: [...waitingStates, ...moreStates],
      addresses: addresses.map((it) => placeOfIdentity(it).address),
      withTimes: isMeant !== undefined,
    }).catch(() => undefined),
    (withLocalNat ? tracksConnections() : trackedForwards() > 0)
      ? redirectedConnections().catch(() => [])
      : [],
  ]);
  if (sockets === undefined) return undefined;
  return readConnections(addresses, isMeant ? sockets.filter(isMeant) : sockets, tracked);
}

/** The `addressIdentity` of one end of a socket. */
export function identityOn(address: string, { deviceIndex }: Pick<Socket, 'deviceIndex'>): string {
  const isPlaced = deviceIndex !== 0 && isLinkLocal(address);
  return addressIdentity({ address, device: isPlaced ? nameOfDevice(deviceIndex) : undefined });
}

/** Joins the two lists. Connections of the host to itself end with it, and are left out. */
export function readConnections(
  addresses: readonly string[],
  sockets: readonly Socket[],
  tracked: readonly RedirectedConnection[],
): Connections {
  const found = new Map(addresses.map((address) => [address, new Set<Connection>()]));
  let count = 0;
  const add = (identity: string, { port, peer, peerPort }: RedirectedConnection): void => {
    const connections = found.get(identity);
    if (connections === undefined || found.has(peer) || count >= CONNECTIONS_MAX) return;
    connections.add(connectionOf(String(port), peer, String(peerPort)));
    count += 1;
  };
  for (const socket of sockets) {
    const { address, peer } = socket;
    if (!found.has(identityOn(peer, socket)))
      add(found.has(address) ? address : identityOn(address, socket), socket);
  }
  for (const connection of tracked) add(connection.address, connection);
  return found;
}
