import { readFile } from 'node:fs/promises';
import { SocketAddress } from 'node:net';
import {
  addressIdentity,
  isLinkLocal,
  placeOfIdentity,
} from '../../../model/network/address-identity.ts';
import { nameOfDevice } from '../../../runtime/kernel/network.ts';
import { listSockets, type Socket, type SocketState } from '../../../runtime/kernel/sockets.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { CONNECTIONS_MAX, type Connection, type Connections, connectionOf } from '../model.ts';

/** The states in which the other end may still wait for data. */
const waitingStates: readonly SocketState[] = ['established', 'close-wait', 'fin-wait-1'];

export interface Selection {
  readonly moreStates?: readonly SocketState[];
  /** Gets each socket with its times. */
  readonly isMeant?: (socket: Socket) => boolean;
}

/**
 * The connections of these addresses, each as its `addressIdentity`; undefined: the kernel does not list its sockets.
 * @param withForwarded also those that NAT forwards to a container, which have no socket on the host
 */
export async function listConnections(
  addresses: readonly string[],
  withForwarded: boolean,
  { moreStates = [], isMeant }: Selection = {},
): Promise<Connections | undefined> {
  const [sockets, tracked] = await Promise.all([
    listSockets({
      protocol: 'tcp',
      states: [...waitingStates, ...moreStates],
      addresses: addresses.map((it) => placeOfIdentity(it).address),
      withTimes: isMeant !== undefined,
    }).catch(() => undefined),
    withForwarded ? trackedConnections() : '',
  ]);
  if (sockets === undefined) return undefined;
  return readConnections(addresses, isMeant ? sockets.filter(isMeant) : sockets, tracked);
}

/** The `addressIdentity` of one end of a socket. */
export function identityOn(address: string, { deviceIndex }: Pick<Socket, 'deviceIndex'>): string {
  const isPlaced = deviceIndex !== 0 && isLinkLocal(address);
  return addressIdentity({ address, device: isPlaced ? nameOfDevice(deviceIndex) : undefined });
}

/** Ubuntu's kernels do not have the file. */
function trackedConnections(): Promise<string> {
  return readFile('/proc/net/nf_conntrack', 'latin1').catch(async () => {
    const argv = ['conntrack', '-L', '-p', 'tcp', '--state', 'ESTABLISHED'];
    return (await runProgram(argv)).stdout;
  });
}

/** The direction of the client, and the source of the replies. */
const trackedLine = / ESTABLISHED src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+) .*?src=(\S+) /g;

/** Joins sockets and the output of connection tracking. Connections of the host to itself end with it, and are left out. */
export function readConnections(
  addresses: readonly string[],
  sockets: readonly Socket[],
  tracked: string,
): Connections {
  const found = new Map(addresses.map((address) => [address, new Set<Connection>()]));
  let count = 0;
  const add = (address = '', port = '', peer = '', peerPort = ''): void => {
    const connections = found.get(address);
    if (connections === undefined || found.has(peer) || count >= CONNECTIONS_MAX) return;
    connections.add(connectionOf(port, peer, peerPort));
    count += 1;
  };
  for (const socket of sockets) {
    const { address, port, peer, peerPort } = socket;
    if (found.has(identityOn(peer, socket))) continue;
    add(found.has(address) ? address : identityOn(address, socket), `${port}`, peer, `${peerPort}`);
  }
  for (const [, peer, address, peerPort, port, replier] of tracked.matchAll(trackedLine)) {
    if (replier !== address) add(shortened(address), port, shortened(peer), peerPort);
  }
  return found;
}

/** /proc/net/nf_conntrack has all 32 digits of an IPv6 address. */
function shortened(address = ''): string {
  return address.includes(':') ? new SocketAddress({ address, family: 'ipv6' }).address : address;
}
