import { isIPv6 } from 'node:net';

/** The facts about an Ethernet device that an announcement contains. */
export interface Sender {
  readonly mac: Buffer;
  /** The device forwards IPv6. */
  readonly isRouter: boolean;
}

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');

const broadcast = hex('ffff ffff ffff');
const allNodes = hex('ff02 0000 0000 0000 0000 0000 0000 0001');
const allNodesMac = hex('3333 0000 0001');
const ICMPV6 = 58;
const ROUTER_FLAG = 0x80;
const OVERRIDE_FLAG = 0x20;

/**
 * The Ethernet frames that announce an address. IPv4 has a gratuitous ARP request and a reply, because some systems accept only
 * one of them. IPv6 has an unsolicited neighbour advertisement.
 */
export function announcementFrames(address: string, sender: Sender): readonly Buffer[] {
  const bytes = addressBytes(address);
  if (isIPv6(address)) return [advertisement(bytes, sender)];
  const { mac } = sender;
  // The EtherType, then ARP for Ethernet and IPv4.
  const head = [broadcast, mac, hex('0806 0001 0800 06 04')];
  return [
    Buffer.concat([...head, hex('0001'), mac, bytes, broadcast, bytes]),
    Buffer.concat([...head, hex('0002'), mac, bytes, mac, bytes]),
  ];
}

/** The 4 or 16 bytes of a valid IP address. */
export function addressBytes(address: string): Buffer {
  if (!isIPv6(address)) return Buffer.from(address.split('.').map(Number));
  const groupBytes = (group: string): Buffer =>
    group.includes('.') ? addressBytes(group) : hex(group.padStart(4, '0'));
  const [head, tail] = address
    .split('::')
    .map((half) => Buffer.concat(half.split(':').filter(Boolean).map(groupBytes)));
  const bytes = Buffer.alloc(16);
  head?.copy(bytes);
  tail?.copy(bytes, bytes.length - tail.length);
  return bytes;
}

/** A host deletes its routes through a neighbour that advertises itself without the router flag (RFC 4861, 7.2.5). */
function advertisement(target: Buffer, { mac, isRouter }: Sender): Buffer {
  const flags = OVERRIDE_FLAG | (isRouter ? ROUTER_FLAG : 0);
  // Type 136 with room for the checksum; the option is the target link-layer address.
  const head = Buffer.from([136, 0, 0, 0, flags, 0, 0, 0]);
  const message = Buffer.concat([head, target, hex('02 01'), mac]);
  const pseudoHeader = [target, allNodes, Buffer.from([0, message.length, 0, ICMPV6])];
  message.writeUInt16BE(checksum(Buffer.concat([...pseudoHeader, message])), 2);
  // Receivers accept only the hop limit 255.
  const header = Buffer.from([0x60, 0, 0, 0, 0, message.length, ICMPV6, 255]);
  return Buffer.concat([allNodesMac, mac, hex('86dd'), header, target, allNodes, message]);
}

/** The Internet checksum (RFC 1071) of an even number of bytes. */
function checksum(bytes: Buffer): number {
  let sum = 0;
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return sum ^ 0xffff;
}
