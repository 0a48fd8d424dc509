import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { familyOf } from '../model.ts';

/** The address from which this host would send to another one; undefined: it has no route there. It sends nothing. */
export async function sourceAddress(to: string): Promise<string | undefined> {
  const socket = createSocket(familyOf(to) === 'ipv4' ? 'udp4' : 'udp6');
  try {
    socket.connect(179, to);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}
