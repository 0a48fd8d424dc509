/** Reads connection tracking, by the messages of ctnetlink. Their numbers are big-endian. */

import { ipText } from './address-bytes.ts';
import { Attributes, attribute } from './netlink-messages.ts';
import { withNetlink } from './netlink-socket.ts';
import { words } from './socket-calls.ts';

/** A connection as its client sees it. */
export interface RedirectedConnection {
  readonly address: string;
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
}

const LIST = 0x0101;
const CTA = { original: 1, reply: 2, status: 3, protocolInfo: 4, statusMask: 26 };
const DESTINATION_NAT = Buffer.of(0, 0, 0, 0x20);
const ESTABLISHED = 3;

/**
 * The established TCP connections that NAT takes to another address, such as that of a container. They have no socket on this host.
 * Since Linux 5.15 the kernel leaves out the others.
 */
export function redirectedConnections(): Promise<readonly RedirectedConnection[]> {
  const filter = [CTA.status, CTA.statusMask].map((type) => attribute(type, DESTINATION_NAT));
  const body = Buffer.concat([words(0), ...filter]);
  return withNetlink('netfilter', (netlink) => netlink.list(LIST, body, decodeConnection));
}

/** Undefined: it is no such connection. Throws a `RangeError` if a field is cut off. */
export function decodeConnection(body: Buffer): RedirectedConnection | undefined {
  const all = new Attributes(body.subarray(4));
  if (all.nested(CTA.protocolInfo).nested(1).number(1) !== ESTABLISHED) return undefined;
  const [addresses, ports] = [1, 2].map((type) => all.nested(CTA.original).nested(type));
  const replier = all.nested(CTA.reply).nested(1);
  // IPv4 has the types 1 and 2, and IPv6 the next two.
  const from = addresses?.bytes(1) ?? addresses?.bytes(3);
  const to = addresses?.bytes(2) ?? addresses?.bytes(4);
  if (!from || !to || (replier.bytes(1) ?? replier.bytes(3))?.equals(to)) return undefined;
  const [peerPort = 0, port = 0] = [2, 3].map((type) => ports?.bytes(type)?.readUInt16BE());
  return { address: ipText(to), port, peer: ipText(from), peerPort };
}
