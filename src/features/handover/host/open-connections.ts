import { placeOfIdentity } from '../../../model/network/address-identity.ts';
import type { Connections } from '../../../model/network/client-connections.ts';
import { identityOn, listConnections } from '../../../runtime/connection-list.ts';
import { resetSockets, type Socket, type SocketState } from '../../../runtime/kernel/sockets.ts';

/** Beside the usual ones: a connection in these states still needs segments from its client. */
const moreStates: readonly SocketState[] = ['syn-recv', 'last-ack', 'closing'];

/** Undefined: the kernel does not list its sockets. A connection behind NAT has no socket, so `isMeant` cannot leave it out. */
export function openConnections(
  addresses: readonly string[],
  isMeant?: (socket: Socket) => boolean,
): Promise<Connections | undefined> {
  return listConnections(addresses, {
    moreStates,
    withLocalNat: true,
    ...(isMeant && { isMeant }),
  });
}

/** Whether it has a request in progress. */
export function isBusy(socket: Socket, quietMs: number): boolean {
  const { receiveQueue, sendQueue, sentAgoMs = 0, receivedAgoMs = 0 } = socket;
  return receiveQueue + sendQueue > 0 || receivedAgoMs < sentAgoMs || sentAgoMs < quietMs;
}

/** Needs a kernel with INET_DIAG_DESTROY. Otherwise the new owner resets the clients, and the server's own timeouts end the rest. */
export async function resetConnections(addresses: readonly string[]): Promise<void> {
  await resetSockets(
    {
      protocol: 'tcp',
      states: ['established', 'close-wait', 'fin-wait-1', 'fin-wait-2', ...moreStates],
      addresses: addresses.map((it) => placeOfIdentity(it).address),
    },
    (socket) => addresses.includes(identityOn(socket.address, socket)),
  ).catch(() => {});
}
