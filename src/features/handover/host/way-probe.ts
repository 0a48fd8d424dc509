/**
 * The next owner passes on frames with the addresses of clients as their source, and a switch or hypervisor may drop those. So it first
 * sends such a frame to the previous owner: an echo reply, which no host answers, from an address that is reserved for documentation.
 */

import { placeOfIdentity } from '../../../model/network/address-identity.ts';
import { internetChecksum, ipBytes } from '../../../runtime/kernel/address-bytes.ts';
import { etherTypes, type PacketSocket } from '../../../runtime/kernel/packet-socket.ts';
import type { Place } from './duty-tables.ts';

const ICMP = 1;
const ICMPV6 = 58;
const ECHO_REPLY_V6 = 129;

export function sendProbe(socket: PacketSocket, index: number, to: string, place: Place): void {
  const { type, source, target } = endsOf(place);
  const payload = type === etherTypes.ipv4 ? ipv4Probe(source, target) : ipv6Probe(source, target);
  socket.send(index, { type, to, payload });
}

/** Uses up the socket's one `listen`. */
export function awaitProbe(
  socket: PacketSocket,
  index: number,
  place: Place,
  on: () => void,
): void {
  const { type, source, target } = endsOf(place);
  const sourceAt = type === etherTypes.ipv4 ? 12 : 8;
  const tests = [...source, ...target].map((byte, at) => [sourceAt + at, [byte]] as const);
  socket.listen(index, type, tests, on);
}

/** One probe stands for all addresses of the resource. */
function endsOf({ addresses }: Place): { type: number; source: Buffer; target: Buffer } {
  const target = ipBytes(placeOfIdentity(addresses.toSorted()[0] ?? '').address);
  return target.length === 4
    ? { type: etherTypes.ipv4, source: ipBytes('203.0.113.77'), target }
    : { type: etherTypes.ipv6, source: ipBytes('2001:db8::77'), target };
}

function ipv4Probe(source: Buffer, target: Buffer): Buffer {
  const header = Buffer.concat([
    Buffer.of(0x45, 0, 0, 28, 0, 0, 0, 0, 64, ICMP, 0, 0),
    source,
    target,
  ]);
  header.writeUInt16BE(internetChecksum(header), 10);
  return Buffer.concat([header, Buffer.of(0, 0, 0xff, 0xff, 0, 0, 0, 0)]);
}

function ipv6Probe(source: Buffer, target: Buffer): Buffer {
  const message = Buffer.of(ECHO_REPLY_V6, 0, 0, 0, 0, 0, 0, 0);
  const summed = Buffer.concat([source, target, Buffer.of(0, message.length, 0, ICMPV6), message]);
  message.writeUInt16BE(internetChecksum(summed), 2);
  return Buffer.concat([
    Buffer.of(0x60, 0, 0, 0, 0, message.length, ICMPV6, 64),
    source,
    target,
    message,
  ]);
}
