import { isIPv6 } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { addressIdentity } from '../../model/network/address-identity.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { findDevice, isFloating } from '../gate/devices.ts';
import { macBytes } from '../kernel/address-bytes.ts';
import type { Link } from '../kernel/device-messages.ts';
import type { Network } from '../kernel/network.ts';
import { PacketSocket } from '../kernel/packet-socket.ts';
import { answerTests, claimIn, questionAbout } from './neighbour-packets.ts';

/** A question may be lost, so it is asked twice, and each gets this time for its answers. */
const QUESTIONS = 2;
const ANSWER_MS = 500;

/**
 * Asks the network which other hosts have addresses that this one has too. The questions claim nothing. Returns their hardware
 * addresses by `addressIdentity`; undefined: the questions could not be sent.
 */
export async function otherHolders(
  network: Network,
  held: readonly HeldAddress[],
): Promise<ReadonlyMap<string, string> | undefined> {
  const holders = new Map<string, string>();
  const sockets: PacketSocket[] = [];
  try {
    const links = await network.devices();
    // Another device of this host in the same network answers too.
    const own = new Set(links.map(({ mac }) => mac));
    const alike = Map.groupBy(held, ({ address, device }) => `${device} ${isIPv6(address)}`);
    const senders = [...alike.values()].flatMap((some) => {
      const link = findDevice(some[0]?.device ?? '', links) as Link | undefined;
      if (!link?.hasNeighbours || !link.isUp || link.mac === undefined) return [];
      const packets = some.flatMap(({ address }) => questionAbout(address, link, ownIpv6Of(link)));
      const type = packets[0]?.type;
      if (type === undefined) return [];
      const socket = new PacketSocket(network.namespace);
      const macLength = macBytes(link.mac).length;
      sockets.push(socket);
      socket.listen(link.index, type, answerTests(type), (packet) => {
        const claim = claimIn(type, packet, macLength);
        const asked = some.find(({ address }) => address === claim?.address);
        if (asked && claim && !own.has(claim.mac)) holders.set(addressIdentity(asked), claim.mac);
      });
      return packets.map((packet) => (): void => socket.send(link.index, packet));
    });
    for (let round = 0; round < QUESTIONS && senders.length > 0; round += 1) {
      for (const send of senders) send();
      await pause(ANSWER_MS, undefined, { ref: false });
    }
    return holders;
  } catch {
    return undefined;
  } finally {
    for (const socket of sockets) socket.close();
  }
}

function ownIpv6Of({ addresses }: Link): string | undefined {
  const own = addresses.filter((it) => isIPv6(it.address) && !isFloating(it) && !it.isTentative);
  return (own.find(({ scope }) => scope === 'link') ?? own[0])?.address;
}
