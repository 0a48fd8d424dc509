import { constants } from 'node:os';
import type { Route, RouteChange } from '../routes/route.ts';
import {
  type DeviceChange,
  decodeAddress,
  decodeLink,
  decodeNeighbour,
  encodeDeviceChange,
  type Link,
  linkQuestion,
  type Neighbour,
  RTM,
} from './device-messages.ts';
import { deviceName, inNamespace, KernelError } from './libc.ts';
import type { Message } from './netlink-messages.ts';
import { NetlinkSocket } from './netlink-socket.ts';
import {
  decodeRoute,
  decodeWay,
  encodeRouteChange,
  routeQuestion,
  type Way,
} from './route-messages.ts';
import { words } from './socket-calls.ts';

export type NetworkChange = DeviceChange | RouteChange;

/** The kernel's reason for each change that has failed, by its position. */
export type ChangeErrors = ReadonlyMap<number, string>;

type Listed = NonNullable<ReturnType<typeof decodeAddress>>;

/** Another round finds a device that an earlier change has made, or that another program has made again. */
const LOOKUPS_MAX = 2;

/**
 * The devices, addresses, routes and neighbours of this host. Requests are carried out in the order of the calls, and none blocks the
 * calling thread. A pending request keeps the process alive.
 *
 * A request takes up to three turns of the event loop, and a turn of an overloaded agent can take seconds. So equal questions that
 * wait share one answer, and the queue does not grow with the number of resources.
 */
export class Network {
  /** The path of a network namespace, for tests. */
  readonly namespace: string | undefined;
  #socket: NetlinkSocket | undefined;
  /** Lists the addresses while the first socket lists the devices. */
  #addressSocket: NetlinkSocket | undefined;
  /** The questions that have not begun, and that no change follows. */
  readonly #waiting = new Map<string, Promise<unknown>>();
  #last: Promise<unknown> = Promise.resolve();
  /** The index of each name of a device, as of the last list. */
  #indexes = new Map<string, number>();

  constructor(namespace?: string) {
    this.namespace = namespace;
  }

  /** All devices with their addresses. */
  devices(): Promise<readonly Link[]> {
    return this.#ask('devices', async (socket) => {
      this.#addressSocket ??= new NetlinkSocket('route', this.namespace);
      const lists = [this.#links(socket), listAddresses(this.#addressSocket)] as const;
      await Promise.allSettled(lists); // No socket may be closed while it is read.
      return withAddresses(await lists[0], await lists[1]);
    });
  }

  /** One device, without its addresses. Undefined: it is gone. */
  link(name: string): Promise<Link | undefined> {
    return this.#ask(`link ${name}`, (socket) => this.#link(socket, name));
  }

  /** Some devices with their addresses, which is quick on a host with thousands. Those that are gone are left out. */
  someDevices(names: Iterable<string>): Promise<readonly Link[]> {
    const asked = [...names];
    return this.#ask(`devices ${asked.join(' ')}`, async (socket) => {
      const found: Link[] = [];
      for (const name of asked) {
        const link = await this.#link(socket, name);
        if (link === undefined) continue;
        found.push(...withAddresses([link], await listAddresses(socket, link.index)));
      }
      return found;
    });
  }

  /** The routes of all tables and both families, without those that `decodeRoute` leaves out. */
  routes(): Promise<readonly Route[]> {
    const nameOf = this.#namer();
    return this.#ask('routes', (socket) =>
      socket.list(RTM.getRoute, words(0, 0, 0), (body) => decodeRoute(body, nameOf)),
    );
  }

  /** Undefined: the host has no route to the address. */
  wayTo(address: string): Promise<Way | undefined> {
    return this.#ask(`way ${address}`, (socket) =>
      socket.get(routeQuestion(address), (body) => decodeWay(body, this.#namer())).catch(ifRefused),
    );
  }

  neighbours(): Promise<readonly Neighbour[]> {
    const nameOf = this.#namer();
    return this.#ask('neighbours', (socket) =>
      socket.list(RTM.getNeighbour, words(0, 0, 0), (body) => decodeNeighbour(body, nameOf)),
    );
  }

  /**
   * Makes the changes in order, and continues after a failure. Rejects if their outcome is unknown.
   * @param changes a function is called when all earlier requests are done, so it can leave out what has become outdated
   */
  change(
    changes: readonly NetworkChange[] | (() => readonly NetworkChange[]),
  ): Promise<ChangeErrors> {
    this.#waiting.clear();
    return this.#inTurn(async (socket) => {
      const errors = new Map<number, string>();
      let left = [...(typeof changes === 'function' ? changes() : changes).entries()];
      for (let lookups = 0; left.length > 0 && lookups < LOOKUPS_MAX; lookups += 1) {
        const isKnown = left.every(([, it]) => !(this.#encode(it) instanceof KernelError));
        if (lookups > 0 || !isKnown) await this.#links(socket);
        left = await this.#tryChanges(socket, left, errors);
      }
      return errors;
    });
  }

  /** For changes whose outcome does not matter. */
  post(changes: Parameters<Network['change']>[0]): void {
    if (changes.length > 0 || typeof changes === 'function') this.change(changes).catch(() => {});
  }

  /** Settles when all earlier requests are done. A later one opens the socket again. */
  async close(): Promise<void> {
    this.#last = this.#last.then(() => this.#disconnect());
    await this.#last;
  }

  /** Returns the changes whose device the kernel did not know. */
  async #tryChanges(
    socket: NetlinkSocket,
    changes: readonly [number, NetworkChange][],
    errors: Map<number, string>,
  ): Promise<[number, NetworkChange][]> {
    const encoded = changes.map(([, change]) => this.#encode(change));
    const requests = encoded.filter((it): it is Message => !(it instanceof Error));
    const refusals = await socket.change(requests);
    let sent = 0;
    return changes.filter(([position], at) => {
      const error = encoded[at] instanceof Error ? encoded[at] : refusals.get(sent++);
      if (error === undefined) errors.delete(position);
      else errors.set(position, error.message);
      return error instanceof KernelError && error.errno === constants.errno.ENODEV;
    });
  }

  #encode(change: NetworkChange): Message | Error {
    const indexOf = (name: string): number => {
      const index = this.#indexOf(name);
      if (index !== undefined) return index;
      throw new KernelError(constants.errno.ENODEV, `Cannot find device "${name}"`);
    };
    try {
      return change.kind === 'route'
        ? encodeRouteChange(change, indexOf)
        : encodeDeviceChange(change, indexOf);
    } catch (error) {
      return error as Error;
    }
  }

  /** A label, such as `eth0:1`, stands for its device. */
  #indexOf(name: string): number | undefined {
    return this.#indexes.get(name) ?? this.#indexes.get(name.split(':', 1)[0] ?? '');
  }

  async #link(socket: NetlinkSocket, name: string): Promise<Link | undefined> {
    const ask = (index: number | undefined): Promise<Link | undefined> | undefined =>
      index === undefined
        ? undefined
        : socket
            .get({ type: RTM.getLink, flags: 0, body: linkQuestion(index) }, decodeLink)
            .catch(ifRefused);
    const known = await ask(this.#indexOf(name));
    if (known !== undefined) return known;
    return (await this.#links(socket)).find(({ index }) => index === this.#indexOf(name));
  }

  async #links(socket: NetlinkSocket): Promise<readonly Link[]> {
    const links = await socket.list(RTM.getLink, linkQuestion(), decodeLink);
    this.#indexes = new Map(
      links.flatMap(({ name, otherNames, index }) =>
        [name, ...otherNames].map((it) => [it, index]),
      ),
    );
    const names = new Map(links.map(({ index, name }) => [index, name]));
    return links.map((link) => ({ ...link, parent: names.get(link.parentIndex ?? 0) }));
  }

  /** Asks the kernel once for each device. */
  #namer(): (index: number) => string {
    const names = new Map<number, string>();
    return (index) => {
      const name = names.get(index) ?? nameOfDevice(index, this.namespace);
      names.set(index, name);
      return name;
    };
  }

  #ask<T>(question: string, work: (socket: NetlinkSocket) => Promise<T>): Promise<T> {
    const waiting = this.#waiting.get(question) as Promise<T> | undefined;
    if (waiting !== undefined) return waiting;
    // This runs just before the work, even if no socket can be opened.
    void this.#last.then(() => {
      if (this.#waiting.get(question) === answer) this.#waiting.delete(question);
    });
    const answer = this.#inTurn(work);
    this.#waiting.set(question, answer);
    return answer;
  }

  #inTurn<T>(work: (socket: NetlinkSocket) => Promise<T>): Promise<T> {
    const turn = this.#last.then(() => {
      this.#socket ??= new NetlinkSocket('route', this.namespace);
      return work(this.#socket);
    });
    // After a failure the socket may still hold a part of an answer.
    this.#last = turn.catch(() => this.#disconnect());
    return turn;
  }

  #disconnect(): void {
    this.#socket?.close();
    this.#addressSocket?.close();
    [this.#socket, this.#addressSocket] = [undefined, undefined];
  }
}

/** For one or a few requests. */
export async function withNetwork<T>(work: (network: Network) => Promise<T>): Promise<T> {
  const network = new Network();
  try {
    return await work(network);
  } finally {
    await network.close();
  }
}

/** A device that is gone has the name that ip(8) gives it. */
export function nameOfDevice(index: number, namespace?: string): string {
  return inNamespace(namespace, () => deviceName(index)) ?? `if${index}`;
}

/** `only`: the index of one device. Kernels before 4.20 ignore it, and list all addresses. */
function listAddresses(socket: NetlinkSocket, only: number = 0): Promise<readonly Listed[]> {
  return socket.list(RTM.getAddress, words(0, only), decodeAddress).catch((error) => {
    if (only === 0 || !(error instanceof KernelError)) throw error;
    return []; // The device has just been deleted.
  });
}

function withAddresses(links: readonly Link[], all: readonly Listed[]): readonly Link[] {
  const byDevice = Map.groupBy(all, ({ index }) => index);
  return links.map((link) => ({
    ...link,
    addresses: byDevice.get(link.index)?.map(({ address }) => address) ?? [],
  }));
}

function ifRefused(error: unknown): undefined {
  if (error instanceof KernelError) return undefined;
  throw error;
}
