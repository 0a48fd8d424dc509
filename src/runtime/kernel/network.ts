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

/** Another round finds a device that an earlier change has made, or that another program has made again. */
const LOOKUPS_MAX = 2;

/**
 * The devices, addresses, routes and neighbours of this host. Requests are carried out in the order of the calls, and none blocks the
 * calling thread. A pending request keeps the process alive.
 */
export class Network {
  /** The path of a network namespace, for tests. */
  readonly namespace: string | undefined;
  #socket: NetlinkSocket | undefined;
  #last: Promise<unknown> = Promise.resolve();
  /** The index of each name of a device, as of the last list. */
  #indexes = new Map<string, number>();

  constructor(namespace?: string) {
    this.namespace = namespace;
  }

  /** All devices with their addresses. */
  devices(): Promise<readonly Link[]> {
    return this.#inTurn(async (socket) => withAddresses(socket, await this.#links(socket)));
  }

  /** The same for some devices, which is quick on a host with thousands. Those that are gone are left out. */
  someDevices(names: Iterable<string>): Promise<readonly Link[]> {
    return this.#inTurn(async (socket) => {
      const found: Link[] = [];
      for (const name of names) {
        const link = await this.#link(socket, name);
        if (link !== undefined) found.push(...(await withAddresses(socket, [link], link.index)));
      }
      return found;
    });
  }

  /** The routes of all tables and both families, without those that `decodeRoute` leaves out. */
  routes(): Promise<readonly Route[]> {
    const nameOf = this.#namer();
    return this.#inTurn((socket) =>
      socket.list(RTM.getRoute, words(0, 0, 0), (body) => decodeRoute(body, nameOf)),
    );
  }

  /** Undefined: the host has no route to the address. */
  wayTo(address: string): Promise<Way | undefined> {
    return this.#inTurn((socket) =>
      socket.get(routeQuestion(address), (body) => decodeWay(body, this.#namer())).catch(ifRefused),
    );
  }

  neighbours(): Promise<readonly Neighbour[]> {
    const nameOf = this.#namer();
    return this.#inTurn((socket) =>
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
    this.#socket = undefined;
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
async function withAddresses(
  socket: NetlinkSocket,
  links: readonly Link[],
  only: number = 0,
): Promise<readonly Link[]> {
  const all = await socket.list(RTM.getAddress, words(0, only), decodeAddress).catch((error) => {
    if (only === 0 || !(error instanceof KernelError)) throw error;
    return []; // The device has just been deleted.
  });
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
