import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import type { LocalLink } from '../../../provision/local-types.ts';

const PORT_MAX = 65_535;

/** Each cluster needs ports of its own (UDP and TCP): one that is in use is replaced by the next free one. */
export async function withFreePorts(links: readonly LocalLink[]): Promise<readonly LocalLink[]> {
  return Promise.all(
    links.map(async (link) => {
      let { port } = link;
      while (port < PORT_MAX && (await isInUse(link.host, port))) port += 1;
      return { ...link, port };
    }),
  );
}

async function isInUse(host: string, port: number): Promise<boolean> {
  const server = createServer();
  const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
  const attempts = [
    new Promise<boolean>((resolve) => {
      server.once('error', (error) => resolve(isTaken(error)));
      server.listen({ host, port, exclusive: true }, () => resolve(false));
    }),
    new Promise<boolean>((resolve) => {
      socket.once('error', (error) => resolve(isTaken(error)));
      socket.bind({ address: host, port, exclusive: true }, () => resolve(false));
    }),
  ];
  const results = await Promise.all(attempts);
  await new Promise((resolve) => server.close(resolve));
  await new Promise<void>((resolve) => socket.close(() => resolve()));
  return results.includes(true);
}

/** Any other failure means that the address is wrong, which the join reports. */
function isTaken(error: NodeJS.ErrnoException): boolean {
  return error.code === 'EADDRINUSE';
}
