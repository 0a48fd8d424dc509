import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { placeOfIdentity } from '../../../model/network/address-identity.ts';
import {
  type Connection,
  type Connections,
  endsOf,
} from '../../../model/network/client-connections.ts';
import { listeningSockets } from '../../../runtime/kernel/sockets.ts';
import { fromAddresses, withPortRules } from '../../../runtime/port-rules.ts';
import { SynThread, sendSyns } from './send-syns.ts';

export interface WakeOptions {
  /** Settles when `isDead` knows the connections of this host. */
  readonly ready: Promise<void>;
  /** False for a connection that this host has, and for all of an address that it has lost again. */
  readonly isDead: (address: string, connection: Connection) => boolean;
}

export interface Client extends ReturnType<typeof endsOf> {
  readonly address: string;
  readonly connection: Connection;
}

/** The time for the first gratuitous ARP: a client that has not got it answers to the former holder. */
const ANNOUNCED_MS = 40;
/** Clients connect again immediately, so the service gets this long to listen first. */
const LISTEN_MAX_MS = 150;
const LISTEN_POLL_MS = 25;
/** Before the second round. Linux answers one such segment in 500 ms, and the address is announced again after 1 s. */
const REPEAT_MS = 1100;
/** Segments that are sent without a return to the event loop: about 3 ms. */
const SLICE = 100;
/** Between the slices of all passes but the first, so that they leave the processor to the service. */
const REST_MS = 5;
/** Each port of an address takes rules of its own. Further ones are single connections, such as those of FTP. */
const PORTS_MAX = 64;

/**
 * Sequence and acknowledgement numbers. A stateful firewall or NAT on the way passes a segment only if neither is ahead of
 * the connection, which holds for exactly one of these pairs.
 */
const numberPairs = [0x4000_0000, 0xc000_0000].flatMap((sequence, _, both) =>
  both.map((acknowledged) => `tcp sequence set ${sequence} tcp ackseq set ${acknowledged}`),
);

/** Zeros end the options of TCP. Recent versions of Linux do not answer an ACK that has an old timestamp. */
const noOptions = '@th,160,32 set 0';
/** The byte of the flags. `tcp flags set` also writes the length of the header, and Linux 7.3 ends the rule there. */
const onlyAck = '@th,104,8 set 0x10';

/**
 * Makes the clients of a former holder end their connections (docs/dev/adr/0111). Each gets an ACK outside its window and
 * answers with its true numbers; the kernel of this host has no such socket, and resets it. A connection that lives has a
 * socket here, so the same segment does nothing to it. Rejects if nft does not work.
 */
export async function wakeClients(connections: Connections, options: WakeOptions): Promise<void> {
  const announced = pause(ANNOUNCED_MS);
  const batches = batchesOf(connections);
  const [most = []] = batches;
  const threads = SynThread.forSegments(most.length);
  const dead = (clients: readonly Client[]): readonly Client[] =>
    clients.filter(({ address, connection }) => options.isDead(address, connection));
  await withPortRules('wake', async (rules) => {
    await Promise.all([rules.set([]), announced, options.ready, untilListening(most[0]?.port)]);
    // The first pass reaches all clients without a firewall.
    for (const [pass, numbers] of [...numberPairs, ...numberPairs].entries()) {
      if (pass === numberPairs.length) await pause(REPEAT_MS);
      const rest = pass === 0 ? nextTurn : () => pause(REST_MS);
      for (const clients of batches) {
        await rules.set(rewrites(clients, numbers));
        await sendTo(
          dead(clients),
          rules.port,
          pass === 0 && clients === most ? threads : [],
          rest,
        );
      }
    }
  }).finally(() => {
    for (const thread of threads) thread.close();
  });
}

/**
 * The clients that can share one set of rules. A rule finds the port by the address, so a batch has one port of each address. The
 * port with the most clients comes first.
 */
export function batchesOf(connections: Connections): readonly (readonly Client[])[] {
  const clients = [...connections].flatMap(([address, some]) =>
    [...some].map((connection) => ({ address, connection, ...endsOf(connection) })),
  );
  const ranked = [...Map.groupBy(clients, sourceOf).values()].flatMap((some) => {
    const ports = [...Map.groupBy(some, ({ port }) => port).values()];
    return [
      ...ports
        .sort((a, b) => b.length - a.length)
        .slice(0, PORTS_MAX)
        .entries(),
    ];
  });
  ranked.sort(([, a], [, b]) => b.length - a.length);
  return [...Map.groupBy(ranked, ([rank]) => rank).values()].map((batch) =>
    batch.flatMap(([, some]) => some),
  );
}

function sourceOf({ address }: Client): string {
  return placeOfIdentity(address).address;
}

async function untilListening(port: number | undefined): Promise<void> {
  const untilMs = performance.now() + LISTEN_MAX_MS;
  while (performance.now() < untilMs) {
    const listening = await listeningSockets('tcp').catch(() => []);
    if (listening.some((socket) => socket.port === port)) return;
    await pause(LISTEN_POLL_MS);
  }
}

/**
 * Rules that turn a SYN into an ACK from the port of the service. Connection tracking would keep an entry that is in the way
 * of the client's next connection.
 */
function rewrites(clients: readonly Client[], numbers: string): readonly string[] {
  return [...Map.groupBy(clients, ({ port }) => port)].flatMap(([port, some]) => {
    const changes = `notrack tcp sport set ${port} ${numbers} ${noOptions} ${onlyAck}`;
    return fromAddresses([...new Set(some.map(sourceOf))]).map(
      (source) => `${source} tcp flags & (syn | ack) == syn ${changes}`,
    );
  });
}

/** This thread and each further one take an equal share. */
async function sendTo(
  clients: readonly Client[],
  port: number,
  threads: readonly SynThread[],
  rest: () => Promise<unknown>,
): Promise<void> {
  const size = Math.ceil(clients.length / (threads.length + 1));
  const shareOf = (at: number): readonly Client[] => clients.slice(at * size, (at + 1) * size);
  const others = threads.map((thread, at) => thread.send(port, shareOf(at + 1)));
  const own = shareOf(0);
  for (let at = 0; at < own.length; at += SLICE) {
    if (at > 0) await rest();
    sendSyns(port, own.slice(at, at + SLICE));
  }
  await Promise.all(others);
}
