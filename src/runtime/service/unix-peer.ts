import type { Socket } from 'node:net';
import { peerUserId } from '../kernel/process-calls.ts';

/** The user id at the other end of a Unix socket; undefined if the connection is closed. */
export function unixPeerOf(connection: Socket): number | undefined {
  const descriptor = descriptorOf(connection);
  return descriptor === undefined ? undefined : peerUserId(descriptor);
}

/** The descriptor of an open connection. Node keeps it in its handle, where its own `child_process` takes it from as well. */
function descriptorOf(connection: Socket): number | undefined {
  if (connection.destroyed) return undefined;
  const { _handle: handle } = connection as unknown as {
    readonly _handle?: { readonly fd?: number } | null;
  };
  const fd = handle?.fd;
  return typeof fd === 'number' && fd > 2 ? fd : undefined;
}
