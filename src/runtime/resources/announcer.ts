import { isIPv6 } from 'node:net';
import { readText } from '../gate/proc.ts';
import type { Link } from '../kernel/device-messages.ts';
import { inNamespace } from '../kernel/libc.ts';
import type { Network } from '../kernel/network.ts';
import { presentAmong } from '../kernel/own-address.ts';
import { PacketSocket } from '../kernel/packet-socket.ts';
import { announcementsOf } from './neighbour-packets.ts';

/** Sends gratuitous ARP and unsolicited neighbour advertisements. */
export class Announcer {
  readonly #network: Network;
  /** Each device has its own, so that a stuck device does not fill the buffer of the others. */
  readonly #sockets = new Map<string, PacketSocket>();
  #isClosed = false;

  constructor(network: Network) {
    this.#network = network;
  }

  /** Returns the cause for each address that could not be announced. */
  async announce(
    device: string,
    addresses: readonly string[],
  ): Promise<ReadonlyMap<string, string>> {
    const forAll = (cause: string): Map<string, string> =>
      new Map(addresses.map((it) => [it, cause]));
    try {
      const link = await this.#network.link(device);
      if (link === undefined) return forAll(`${device} is missing`);
      return link.hasNeighbours && link.mac && !this.#isClosed
        ? this.#send(link, addresses)
        : new Map();
    } catch (error) {
      return forAll(`${device}: ${(error as Error).message}`);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets.values()) socket.close();
    this.#sockets.clear();
  }

  /** Nothing is sent for an address that the host has just lost, because that would take the clients from the next owner. */
  #send(link: Link, addresses: readonly string[]): ReadonlyMap<string, string> {
    const { namespace } = this.#network;
    const socket = this.#sockets.get(link.name) ?? new PacketSocket(namespace);
    this.#sockets.set(link.name, socket);
    const forwarding = `/proc/sys/net/ipv6/conf/${link.name}/forwarding`;
    const isRouter =
      addresses.some((it) => isIPv6(it)) &&
      Number(inNamespace(namespace, () => readText(forwarding))) > 0;
    const present = presentAmong(addresses, link.name, namespace);
    const causes = new Map<string, string>();
    for (const address of addresses) {
      try {
        if (!present.has(address)) throw new Error('this host does not have the address');
        for (const packet of announcementsOf(address, link, isRouter))
          socket.send(link.index, packet);
      } catch (error) {
        causes.set(address, `${link.name}: ${(error as Error).message}`);
      }
    }
    return causes;
  }
}
