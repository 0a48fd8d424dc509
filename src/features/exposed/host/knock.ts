import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import { ask } from '../../../runtime/checks/ask.ts';
import { fromAddresses, withPortRules } from '../../../runtime/port-rules.ts';
import type { WatchedServer } from '../model/watched-servers.ts';
import type { Place, PortCause } from '../model.ts';

/** `unknown`: this node cannot ask. */
export type Reaction = 'open' | 'unknown' | Extract<PortCause, 'refused' | 'dropped' | 'silent'>;

/** Longer than the first retransmission of a SYN. */
const TIMEOUT_MS = 1500;

/**
 * Browsers open connections to this port that they never use, so web servers neither log nor count those. A balancer might pass
 * each of them on to a back end.
 */
export function takesConnections({ port }: Place, { declared }: WatchedServer): boolean {
  return port === 80 && declared === undefined;
}

/** Opens a connection and closes it without a request. It also finds a server that hangs. */
export async function visit({ address: host, port }: Place): Promise<Reaction> {
  const finding = await ask({
    kind: 'port',
    to: { host, port },
    needsReaction: true,
    isFrequent: true,
    timeoutMs: TIMEOUT_MS,
  });
  if (finding.kind !== 'failed') return finding.kind === 'passed' ? 'open' : 'unknown';
  if (finding.cause === 'no-connection' || finding.cause === 'unreachable') return 'dropped';
  if (finding.cause === 'no-answer') return 'silent';
  return finding.cause === 'refused' ? 'refused' : 'open';
}

/**
 * Asks ports without a connection: a rule holds the last packet of the handshake back, and a reset follows. The server never
 * learns of it, so it logs nothing and blocks no node. Without nftables the answers are `unknown`.
 */
export async function knock(places: readonly Place[]): Promise<readonly Reaction[]> {
  try {
    const sources = await Promise.all(places.map(sourceFor));
    const known = new Set(sources.filter((source) => source !== undefined));
    return await withPortRules('knock', async (rules) => {
      await rules.set(
        fromAddresses([...known]).map((it) => `${it} tcp flags & (syn | rst) == 0 drop`),
      );
      return await Promise.all(
        places.map((place, at) => handshake(place, sources[at], rules.port)),
      );
    });
  } catch {
    return places.map(() => 'unknown');
  }
}

/** The address of this host on the way to a place; undefined: there is no route. Nothing is sent. */
async function sourceFor({ address, port }: Place): Promise<string | undefined> {
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
  try {
    socket.connect(port, address);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}

const reactions: Readonly<Record<string, Reaction>> = {
  ECONNREFUSED: 'refused',
  // A firewall that rejects with ICMP.
  EHOSTUNREACH: 'refused',
  EACCES: 'refused',
};

/** Settles when the socket is closed, so the rule is needed no longer. */
function handshake(
  { address: host, port }: Place,
  localAddress: string | undefined,
  localPort: number,
): Promise<Reaction> {
  if (localAddress === undefined) return Promise.resolve('unknown');
  return new Promise((resolve) => {
    let reaction: Reaction = 'dropped';
    const socket = connect({ host, port, localAddress, localPort });
    // An agent that has stood still reads the answer first.
    const timer = setTimeout(() => setImmediate(() => socket.destroy()), TIMEOUT_MS);
    socket.once('connect', () => {
      reaction = 'open';
      socket.resetAndDestroy();
    });
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      if (reaction !== 'open') reaction = reactions[code] ?? 'unknown';
    });
    socket.once('close', () => {
      clearTimeout(timer);
      resolve(reaction);
    });
  });
}
