import { readFile } from 'node:fs/promises';
import { SocketAddress } from 'node:net';
import { addressIdentity, placeOfIdentity } from '../../../model/network/address-identity.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { CONNECTIONS_MAX, type Connection, type Connections, connectionOf } from '../model.ts';

/** The states in which the other end may still wait for data. */
const waitingStates = ['established', 'close-wait', 'fin-wait-1'];
/** The kernel compares each socket with each address of a filter, so more addresses are selected here. */
const FILTERED_MAX = 16;

export interface Selection {
  readonly moreStates?: readonly string[];
  /** Gets the line of a socket, with the details of `ss --info`. */
  readonly isMeant?: (line: string) => boolean;
}

/**
 * The connections of these addresses; undefined: ss(8) does not work. It costs half as much as /proc/net/tcp and tcp6, and
 * the kernel leaves out the sockets in TIME-WAIT.
 * @param withForwarded also those that NAT forwards to a container, which have no socket on the host
 */
export async function listConnections(
  addresses: readonly string[],
  withForwarded: boolean,
  { moreStates = [], isMeant }: Selection = {},
): Promise<Connections | undefined> {
  const states = [...waitingStates, ...moreStates].flatMap((state) => ['state', state]);
  const filter = addresses.length > FILTERED_MAX ? [] : [sourceFilter(addresses)];
  const [sockets, tracked] = await Promise.all([
    runProgram(['ss', isMeant ? '-HtniO' : '-Htn', ...states, ...filter]),
    withForwarded ? trackedConnections() : '',
  ]);
  if (sockets.exitCode !== 0) return undefined;
  const lines = isMeant ? sockets.stdout.split('\n').filter(isMeant).join('\n') : sockets.stdout;
  return readConnections(addresses, lines, tracked);
}

/** The filter of ss(8) for the sockets of these local addresses, on any device. */
export function sourceFilter(addresses: readonly string[]): string {
  return `( ${addresses.map((it) => `src [${placeOfIdentity(it).address}]`).join(' or ')} )`;
}

/** Ubuntu's kernels do not have the file. */
function trackedConnections(): Promise<string> {
  return readFile('/proc/net/nf_conntrack', 'latin1').catch(async () => {
    const argv = ['conntrack', '-L', '-p', 'tcp', '--state', 'ESTABLISHED'];
    return (await runProgram(argv)).stdout;
  });
}

/** An IPv6 socket has IPv4 addresses as `::ffff:192.0.2.1`; a socket that is bound to a device has `%eth0`. */
const socketLine =
  /^\S+ +\d+ +\d+ +\[?(?:::ffff:(?=\d+\.))?([\da-f.:]+)\]?(?:%(\S+))?:(\d+) +\[?(?:::ffff:(?=\d+\.))?([\da-f.:]+)\]?:(\d+)\s/gm;
/** The direction of the client, and the source of the replies. */
const trackedLine = / ESTABLISHED src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+) .*?src=(\S+) /g;

/** Reads the outputs of ss(8) and of connection tracking. Connections of the host to itself end with it, and are left out. */
export function readConnections(
  addresses: readonly string[],
  sockets: string,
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
  for (const [, address = '', device, port, peer = '', peerPort] of sockets.matchAll(socketLine)) {
    if (found.has(addressIdentity({ address: peer, device }))) continue;
    add(found.has(address) ? address : addressIdentity({ address, device }), port, peer, peerPort);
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
