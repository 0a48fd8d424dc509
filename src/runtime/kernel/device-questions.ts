/** Questions about devices and their addresses. Only `listLinks` and a list of all addresses grow with the host. */

import { isIPv6 } from 'node:net';
import { constants } from 'node:os';
import {
  addressQuestion,
  decodeAddress,
  decodeLink,
  type Link,
  linkQuestion,
  RTM,
} from './device-messages.ts';
import { deviceName, inNamespace, KernelError } from './libc.ts';
import type { NetlinkSocket } from './netlink-socket.ts';
import { presentAmong } from './own-address.ts';
import { words } from './socket-calls.ts';

type Listed = NonNullable<ReturnType<typeof decodeAddress>>;

export function listLinks(socket: NetlinkSocket): Promise<readonly Link[]> {
  return socket.list(RTM.getLink, linkQuestion(), decodeLink);
}

/** One device by its index or name, without its addresses. Undefined: there is none. */
export function askLink(socket: NetlinkSocket, device: number | string): Promise<Link | undefined> {
  const question = { type: RTM.getLink, flags: 0, body: linkQuestion(device) };
  return socket.get(question, decodeLink).catch(ifRefused);
}

/** `only`: the index of one device. Kernels before 4.20 ignore it, and list all addresses. */
export function listAddresses(socket: NetlinkSocket, only: number = 0): Promise<readonly Listed[]> {
  return socket.list(RTM.getAddress, words(0, only), decodeAddress).catch((error) => {
    if (only === 0 || !(error instanceof KernelError)) throw error;
    return []; // The device has just been deleted.
  });
}

export function withAddresses(links: readonly Link[], all: readonly Listed[]): readonly Link[] {
  const byDevice = Map.groupBy(all, ({ index }) => index);
  return links.map((link) => ({
    ...link,
    addresses: byDevice.get(link.index)?.map(({ address }) => address) ?? [],
  }));
}

/** Asks for the addresses of each device by itself. */
export async function withOwnAddresses(
  socket: NetlinkSocket,
  links: readonly Link[],
): Promise<readonly Link[]> {
  const found: Link[] = [];
  for (const link of links)
    found.push(...withAddresses([link], await listAddresses(socket, link.index)));
  return found;
}

/** False only if the kernel says that all these addresses are absent. */
export async function mayHaveAny(
  socket: NetlinkSocket,
  addresses: readonly string[],
  namespace: string | undefined,
): Promise<boolean> {
  const { ipv4 = [], ipv6 = [] } = Object.groupBy(addresses, (it) =>
    isIPv6(it) ? 'ipv6' : 'ipv4',
  );
  try {
    if (ipv4.length > 0 && presentAmong(ipv4, '', namespace).size > 0) return true;
  } catch {
    return true; // The process has no descriptor left for the question.
  }
  const refusals = await socket.change(ipv6.map(addressQuestion));
  return ipv6.some((_, at) => refusals.get(at)?.errno !== constants.errno.EADDRNOTAVAIL);
}

/** A device that is gone has the name that ip(8) gives it. */
export function nameOfDevice(index: number, namespace?: string): string {
  return inNamespace(namespace, () => deviceName(index)) ?? `if${index}`;
}

export function ifRefused(error: unknown): undefined {
  if (error instanceof KernelError) return undefined;
  throw error;
}
