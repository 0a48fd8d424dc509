/** The packets of ARP (RFC 826, 5227) and neighbour discovery (RFC 4861) by which a host claims an address, or asks who has it. */

import { isIPv6 } from 'node:net';
import { internetChecksum, ipBytes, ipText, macBytes, macText } from '../kernel/address-bytes.ts';
import type { Link } from '../kernel/device-messages.ts';
import { etherTypes, type Packet } from '../kernel/packet-socket.ts';
import type { ByteTest } from '../kernel/socket-calls.ts';

export type Sender = Pick<Link, 'hardware' | 'mac' | 'broadcastMac'>;

const ARP_REQUEST = 1;
const ARP_REPLY = 2;
const ICMPV6 = 58;
const SOLICITATION = 135;
const ADVERTISEMENT = 136;
const ROUTER_FLAG = 0x80;
const OVERRIDE_FLAG = 0x20;
const SOURCE_OPTION = 1;
const TARGET_OPTION = 2;
const IPV6_HEADER_BYTES = 40;

/**
 * IPv4 has a gratuitous ARP request and a reply, because some systems accept only one of them. IPv6 has an unsolicited neighbour
 * advertisement. A host deletes its routes through a neighbour that advertises itself without the router flag (RFC 4861, 7.2.5).
 */
export function announcementsOf(address: string, sender: Sender, isRouter: boolean): Packet[] {
  const bytes = ipBytes(address);
  const { mac = '', broadcastMac = '' } = sender;
  if (!isIPv6(address)) {
    const request = arp(ARP_REQUEST, sender, bytes, broadcastMac, bytes);
    return [request, arp(ARP_REPLY, sender, bytes, mac, bytes)];
  }
  const head = Buffer.of(
    ADVERTISEMENT,
    0,
    0,
    0,
    OVERRIDE_FLAG | (isRouter ? ROUTER_FLAG : 0),
    0,
    0,
    0,
  );
  const message = Buffer.concat([head, bytes, macOption(TARGET_OPTION, mac)]);
  return [icmp(sender, bytes, ipBytes('ff02::1'), message)];
}

/**
 * Asks who has an address, and claims nothing. `from` is an IPv6 address of the sender: a solicitation without one would make a host
 * that is just setting the address give it up.
 */
export function questionAbout(address: string, sender: Sender, from: string | undefined): Packet[] {
  const bytes = ipBytes(address);
  const { mac = '' } = sender;
  if (!isIPv6(address))
    return [arp(ARP_REQUEST, sender, Buffer.alloc(4), mac.replace(/\w/g, '0'), bytes)];
  if (from === undefined) return [];
  const group = Buffer.concat([ipBytes('ff02::1:ff00:0').subarray(0, 13), bytes.subarray(13)]);
  const head = Buffer.of(SOLICITATION, 0, 0, 0, 0, 0, 0, 0);
  const message = Buffer.concat([head, bytes, macOption(SOURCE_OPTION, mac)]);
  return [icmp(sender, ipBytes(from), group, message)];
}

/** Which packets of a type are answers to such a question. */
export function answerTests(type: number): readonly ByteTest[] {
  if (type === etherTypes.arp) return [[7, [ARP_REPLY]]];
  return [
    [6, [ICMPV6]],
    [IPV6_HEADER_BYTES, [ADVERTISEMENT]],
  ];
}

/** The claim in such an answer. Undefined: the packet is too short, or names no hardware address. */
export function claimIn(
  type: number,
  packet: Buffer,
  macLength: number,
): { readonly address: string; readonly mac: string } | undefined {
  const claim = (address: Buffer, mac: Buffer, length: number): ReturnType<typeof claimIn> =>
    address.length === length && mac.length === macLength
      ? { address: ipText(address), mac: macText(mac) }
      : undefined;
  if (type === etherTypes.arp)
    return claim(
      packet.subarray(8 + macLength, 12 + macLength),
      packet.subarray(8, 8 + macLength),
      4,
    );
  const target = IPV6_HEADER_BYTES + 8;
  for (let at = target + 16; packet[at + 1]; at += 8 * (packet[at + 1] ?? 0)) {
    const end = at + 8 * (packet[at + 1] ?? 0);
    if (packet[at] === TARGET_OPTION)
      return claim(packet.subarray(target, target + 16), packet.subarray(end - macLength, end), 16);
  }
  return undefined;
}

function arp(operation: number, sender: Sender, from: Buffer, toMac: string, to: Buffer): Packet {
  const mac = macBytes(sender.mac ?? '');
  const head = Buffer.of(sender.hardware >> 8, sender.hardware, 8, 0, mac.length, 4, 0, operation);
  const payload = Buffer.concat([head, mac, from, macBytes(toMac), to]);
  return { type: etherTypes.arp, to: sender.broadcastMac ?? '', payload };
}

/** The address stands at the end, which for InfiniBand leaves two empty bytes before it (RFC 4391, 9.3). */
function macOption(type: number, mac: string): Buffer {
  const bytes = macBytes(mac);
  const option = Buffer.alloc(8 * Math.ceil((2 + bytes.length) / 8));
  option.set([type, option.length / 8]);
  option.set(bytes, option.length - bytes.length);
  return option;
}

function icmp(sender: Sender, from: Buffer, group: Buffer, message: Buffer): Packet {
  const pseudoHeader = [from, group, Buffer.of(0, message.length, 0, ICMPV6)];
  message.writeUInt16BE(internetChecksum(Buffer.concat([...pseudoHeader, message])), 2);
  // Receivers accept only the hop limit 255.
  const header = Buffer.of(0x60, 0, 0, 0, 0, message.length, ICMPV6, 255);
  const isEthernet = macBytes(sender.mac ?? '').length === 6;
  const to = isEthernet ? `33:33:${macText(group.subarray(12))}` : (sender.broadcastMac ?? '');
  return { type: etherTypes.ipv6, to, payload: Buffer.concat([header, from, group, message]) };
}
