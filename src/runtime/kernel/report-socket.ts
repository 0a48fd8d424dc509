import { closeSync } from 'node:fs';
import { ignoredProtocols } from '../routes/route.ts';
import { RTM } from './device-messages.ts';
import { call } from './libc.ts';
import { netlinkProtocols } from './netlink-socket.ts';
import {
  families,
  filterSocket,
  openSocket,
  SOL_SOCKET,
  setOption,
  words,
} from './socket-calls.ts';

/** The groups of rtnetlink(7), for both families. `devices` includes their addresses. */
export const reportGroups = { devices: 0x111, routes: 0x440 } as const;
const SO_RCVBUF = 8;
const SO_RCVBUFFORCE = 33;
/** Room for about 2000 reports. */
const BUFFER_BYTES = 1024 * 1024;

/** A socket on which the kernel reports the changes of these groups, without the routes of routing daemons. */
export function openReports(groups: number, namespace: string | undefined): number {
  const socket = openSocket('netlink', 'raw', netlinkProtocols.route, namespace);
  try {
    [SO_RCVBUFFORCE, SO_RCVBUF].some((it) =>
      setOption(socket, SOL_SOCKET, it, words(BUFFER_BYTES)),
    );
    // The type of the message, and the protocol of a route.
    filterSocket(socket, 'drop', [
      [4, [RTM.newRoute, RTM.delRoute]],
      [21, ignoredProtocols],
    ]);
    call('bind', socket, words(families.netlink, 0, groups), 12);
    return socket;
  } catch (error) {
    closeSync(socket);
    throw error;
  }
}
