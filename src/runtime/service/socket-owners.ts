import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

export type Ends = Pick<Socket, 'remoteAddress' | 'remotePort' | 'localPort'>;

const tables = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
/** The next reading waits for this multiple of the time that the last one took. */
const PAUSE_FACTOR = 4;

/**
 * Finds the user at the other end of a TCP connection on the loopback device. The kernel lists all sockets at a time, so
 * questions that come together share one reading.
 */
export class SocketOwners {
  #next: Promise<ReadonlyMap<string, number>> | undefined;
  #rested: Promise<void> = Promise.resolve();

  /** The user id; undefined if the connection has ended, or is not one of TCP. */
  async of(ends: Ends): Promise<number | undefined> {
    const key = keyOf(ends);
    if (key === undefined) return undefined;
    this.#next ??= this.#read();
    return (await this.#next).get(key);
  }

  async #read(): Promise<ReadonlyMap<string, number>> {
    await this.#rested;
    const rested = Promise.withResolvers<void>();
    this.#rested = rested.promise;
    this.#next = undefined;
    const begin = performance.now();
    // A host without IPv6 has no second table.
    const texts = await Promise.all(tables.map((path) => readFile(path, 'latin1').catch(() => '')));
    const owners = ownersIn(texts.join(''));
    rested.resolve(pause(PAUSE_FACTOR * (performance.now() - begin), undefined, { ref: false }));
    return owners;
  }
}

/** The lines of established connections, as proc_net_tcp in the kernel's documentation describes them. */
function ownersIn(table: string): ReadonlyMap<string, number> {
  const line = /([\dA-F]{8}:[\dA-F]{4}) [\dA-F]+(:[\dA-F]{4}) 01 \S+ \S+ \S+ +(\d+)/g;
  const owners = new Map<string, number>();
  for (const [, from, to, uid] of table.matchAll(line)) owners.set(`${from}${to}`, Number(uid));
  return owners;
}

/** The last four bytes of the client's address, which the kernel prints as a little-endian number, and both ports. */
function keyOf({ remoteAddress, remotePort, localPort }: Ends): string | undefined {
  if (remoteAddress === undefined || remotePort === undefined || localPort === undefined) {
    return undefined;
  }
  const dotted = remoteAddress === '::1' ? '0.0.0.1' : remoteAddress.replace(/^::ffff:/, '');
  const bytes = dotted.split('.').map((byte) => hex(Number(byte), 2));
  return `${bytes.toReversed().join('')}:${hex(remotePort, 4)}:${hex(localPort, 4)}`;
}

function hex(value: number, digits: number): string {
  return value.toString(16).toUpperCase().padStart(digits, '0');
}
