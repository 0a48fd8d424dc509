import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { Admission, type AdmissionOptions } from './admission.ts';

const places = { all: 2000, address: 100 };
/** Requests of one connection that wait for their answer. */
const UNANSWERED_MAX = 8;

/**
 * Puts limits on an HTTP server that answers immediately and reads no bodies. Each connection counts as an unfinished request
 * for as long as it is open.
 */
export function limitMonitoringPort(
  server: Server,
  name: string,
  journal: AdmissionOptions['journal'],
): Server {
  const admission = new Admission({ name, places: () => places, journal });
  const unanswered = new WeakMap<Socket, number>();
  server.on('connection', (socket) => {
    if (typeof admission.admit(socket) === 'string') socket.destroy();
  });
  server.prependListener('request', ({ socket }, response) => {
    const count = (unanswered.get(socket) ?? 0) + 1;
    unanswered.set(socket, count);
    response.once('close', () => unanswered.set(socket, (unanswered.get(socket) ?? 1) - 1));
    if (count > UNANSWERED_MAX) socket.destroy();
  });
  return server;
}
