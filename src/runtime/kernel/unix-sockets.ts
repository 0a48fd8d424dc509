/** The Unix sockets of this host, by sock_diag(7). */

import { Attributes } from './netlink-messages.ts';
import { withNetlink } from './netlink-socket.ts';
import { families, words } from './socket-calls.ts';

const SOCK_DIAG_BY_FAMILY = 20;
const LISTEN = 10;
const QUEUES = { flag: 0x10, attribute: 4 } as const;

/** The listening sockets that have connections in their accept queue. */
export function queuedUnixSockets(): Promise<readonly { readonly inode: number }[]> {
  const header = Buffer.of(families.unix, 0, 0, 0);
  const request = Buffer.concat([header, words(1 << LISTEN, 0, QUEUES.flag, 0, 0)]);
  return withNetlink('sockets', (netlink) =>
    netlink.list(SOCK_DIAG_BY_FAMILY, request, (body) =>
      new Attributes(body.subarray(16)).number(QUEUES.attribute)
        ? { inode: body.readUInt32LE(4) }
        : undefined,
    ),
  );
}
