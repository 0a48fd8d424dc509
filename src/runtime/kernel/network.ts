import { constants } from 'node:os';
import { addressIdentity } from '../../model/network/address-identity.ts';
import type { Route, RouteChange } from '../routes/route.ts';
import { WorkQueue } from '../work-queue.ts';
import { DeviceCopy, QUESTION_COST } from './device-copy.ts';
import {
  type DeviceChange,
  decodeNeighbour,
  encodeDeviceChange,
  type Link,
  type Neighbour,
  RTM,
} from './device-messages.ts';
import {
  askLink,
  ifRefused,
  listAddresses,
  listLinks,
  mayHaveAny,
  nameOfDevice,
  withAddresses,
  withOwnAddresses,
} from './device-questions.ts';
import { KernelError } from './libc.ts';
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

/** An address, and the device on which it is expected. */
interface Place {
  readonly address: string;
  readonly device: string;
}

/** Another round finds a device that an earlier change has made, or that another program has made again. */
const LOOKUPS_MAX = 2;
/** Up to this many devices are always asked for one by one, because the host may have grown since the last list. */
const FEW_DEVICES = 16;
/** A list of this many devices takes about 5 ms. */
const MANY_DEVICES = 200;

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
  readonly #queue = new WorkQueue();
  /** The index of each name of a device, as of the last answer. */
  #indexes = new Map<string, number>();
  /** The number of devices in the last list. */
  #count = 0;
  readonly #keepsCopy: boolean;
  #copy: DeviceCopy | undefined;

  /** `keepsCopy` is for a process that often needs all devices: it follows the kernel's reports if the host has many. */
  constructor(namespace?: string, { keepsCopy = false }: { readonly keepsCopy?: boolean } = {}) {
    this.namespace = namespace;
    this.#keepsCopy = keepsCopy;
  }

  /** All devices with their addresses. */
  devices(): Promise<readonly Link[]> {
    return this.#ask('devices', (socket) => {
      if (this.#keepsCopy && this.#count >= MANY_DEVICES)
        this.#copy ??= new DeviceCopy(this.namespace);
      this.#indexes.clear(); // A name may belong to another device by now.
      return this.#copy?.current(socket, () => this.#all(socket)) ?? this.#all(socket);
    });
  }

  /**
   * The devices of these places with their addresses, which is quick on a host with thousands. The answer has all devices if one of
   * them is gone, or if an address that they lack is on another device.
   */
  devicesOf(places: readonly Place[]): Promise<readonly Link[]> {
    return this.#inTurn(async (socket) => {
      const links = await this.#allNamed(socket, new Set(places.map(({ device }) => device)));
      if (links === undefined) return await this.#all(socket);
      const devices = await withOwnAddresses(socket, links);
      const seen = new Set(devices.flatMap(({ addresses }) => addresses.map((it) => it.address)));
      // A link-local address on another device is another address.
      const missing = places.filter(
        (it) => addressIdentity(it) === it.address && !seen.has(it.address),
      );
      const addresses = missing.map(({ address }) => address);
      return (await mayHaveAny(socket, addresses, this.namespace))
        ? await this.#all(socket)
        : devices;
    });
  }

  /** The device that has this name now, without its addresses. */
  named(name: string): Promise<Link | undefined> {
    return this.#ask(`named ${name}`, (socket) => this.#named(socket, name));
  }

  /** One device, also if it was renamed since the last question, without its addresses. Undefined: it is gone. */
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
        if (link !== undefined) found.push(link);
      }
      return await withOwnAddresses(socket, found);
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
        const names = devicesIn(left.map(([, change]) => change));
        const unknown = names.filter((name) => lookups > 0 || this.#indexOf(name) === undefined);
        if (!this.#areFew(unknown.length)) await this.#links(socket);
        else for (const name of unknown) await this.#named(socket, name);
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
    await this.#queue.run(() => this.#disconnect());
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
    return encodeChange(change, (name) => {
      const index = this.#indexOf(name);
      if (index !== undefined) return index;
      throw new KernelError(constants.errno.ENODEV, `Cannot find device "${name}"`);
    });
  }

  /** A label, such as `eth0:1`, stands for its device. */
  #indexOf(name: string): number | undefined {
    return this.#indexes.get(name) ?? this.#indexes.get(name.split(':', 1)[0] ?? '');
  }

  #areFew(devices: number): boolean {
    return devices <= Math.max(FEW_DEVICES, this.#count / QUESTION_COST);
  }

  async #link(socket: NetlinkSocket, name: string): Promise<Link | undefined> {
    const index = this.#indexOf(name);
    const known = index === undefined ? undefined : await askLink(socket, index);
    return known ?? (await this.#named(socket, name));
  }

  async #named(socket: NetlinkSocket, name: string): Promise<Link | undefined> {
    for (const asked of new Set([name, name.split(':', 1)[0] ?? ''])) {
      this.#indexes.delete(asked);
      const link = await askLink(socket, asked);
      if (link === undefined) continue;
      for (const known of [link.name, ...link.otherNames]) this.#indexes.set(known, link.index);
      const { parentIndex } = link;
      return parentIndex ? { ...link, parent: nameOfDevice(parentIndex, this.namespace) } : link;
    }
    return undefined;
  }

  /** Undefined: one of them is gone, or a list is quicker. */
  async #allNamed(
    socket: NetlinkSocket,
    names: ReadonlySet<string>,
  ): Promise<readonly Link[] | undefined> {
    if (!this.#areFew(names.size)) return undefined;
    const links = new Map<number, Link>();
    for (const name of names) {
      const link = await this.#named(socket, name);
      if (link === undefined) return undefined;
      links.set(link.index, link);
    }
    return [...links.values()];
  }

  async #all(socket: NetlinkSocket): Promise<readonly Link[]> {
    this.#addressSocket ??= new NetlinkSocket('route', this.namespace);
    const lists = [this.#links(socket), listAddresses(this.#addressSocket)] as const;
    await Promise.allSettled(lists); // No socket may be closed while it is read.
    return withAddresses(await lists[0], await lists[1]);
  }

  async #links(socket: NetlinkSocket): Promise<readonly Link[]> {
    const links = await listLinks(socket);
    this.#count = links.length;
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
    const answer: Promise<T> = this.#queue.run(() => {
      if (this.#waiting.get(question) === answer) this.#waiting.delete(question);
      return this.#onSocket(work);
    });
    this.#waiting.set(question, answer);
    return answer;
  }

  #inTurn<T>(work: (socket: NetlinkSocket) => Promise<T>): Promise<T> {
    return this.#queue.run(() => this.#onSocket(work));
  }

  async #onSocket<T>(work: (socket: NetlinkSocket) => Promise<T>): Promise<T> {
    try {
      this.#socket ??= new NetlinkSocket('route', this.namespace);
      return await work(this.#socket);
    } catch (error) {
      // The socket may still hold a part of an answer.
      this.#disconnect();
      throw error;
    }
  }

  #disconnect(): void {
    this.#socket?.close();
    this.#addressSocket?.close();
    this.#copy?.close();
    [this.#socket, this.#addressSocket, this.#copy] = [undefined, undefined, undefined];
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

function encodeChange(change: NetworkChange, indexOf: (name: string) => number): Message | Error {
  try {
    return change.kind === 'route'
      ? encodeRouteChange(change, indexOf)
      : encodeDeviceChange(change, indexOf);
  } catch (error) {
    return error as Error;
  }
}

/** The names of the devices whose indexes these changes need. */
function devicesIn(changes: readonly NetworkChange[]): readonly string[] {
  const names = new Set<string>();
  for (const change of changes) encodeChange(change, (name) => names.add(name).size);
  return [...names];
}
