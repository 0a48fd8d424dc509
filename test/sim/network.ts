import { assert } from '../../src/base/assert.ts';
import type { Prng } from '../../src/base/prng.ts';
import { type EventQueue, Scheduled } from './event-queue.ts';

/** The faults of a path. Losses and delays of several faults add up. */
export interface PathQuality {
  /** Share of packets that are lost. */
  readonly loss: number;
  /** Share of packets that arrive twice. */
  readonly duplication: number;
  /** Every packet takes this long, in ms … */
  readonly delayMs: number;
  /** … and up to this much longer, chosen for each packet, so that they are reordered. */
  readonly jitterMs: number;
}

export const calmPath: PathQuality = { loss: 0, duplication: 0, delayMs: 0.15, jitterMs: 0.1 };

/** One direction of one cable. */
interface SimulatedPath {
  cuts: number;
  loss: number;
  duplication: number;
  delayMs: number;
  jitterMs: number;
  /** The time of the line between two sites, which is no fault. */
  readonly distanceMs: number;
  readonly faults: PathQuality[];
}

export type PacketReceiver<Packet> = (
  to: number,
  from: number,
  link: number,
  packet: Packet,
) => void;

/** Datagrams between hosts on several links: lost, late, duplicated, reordered, cut in one direction. */
export class Network<Packet> {
  readonly hosts: number;
  readonly links: number;
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #receive: PacketReceiver<Packet>;
  /** Only those that were used: few of them are, in a large cluster. */
  readonly #paths = new Map<number, SimulatedPath>();
  readonly #distanceMs: (from: number, to: number) => number;
  readonly #free: PacketFlight<Packet>[] = [];
  readonly #listeners: (() => void)[] = [];
  /** Cables that are unplugged, each as often as a fault says so. */
  readonly #unplugged: (readonly [host: number, link: number])[] = [];
  sent = 0;

  constructor(
    queue: EventQueue,
    prng: Prng,
    size: { readonly hosts: number; readonly links: number },
    receive: PacketReceiver<Packet>,
    distanceMs: (from: number, to: number) => number = () => 0,
  ) {
    this.#queue = queue;
    this.#prng = prng;
    this.hosts = size.hosts;
    this.links = size.links;
    this.#receive = receive;
    this.#distanceMs = distanceMs;
  }

  send(from: number, to: number, link: number, packet: Packet): void {
    const path = this.#path(from, to, link);
    this.sent += 1;
    if (path.cuts > 0) return;
    if (path.loss > 0 && this.#prng.fraction() < path.loss) return;
    this.#launch(path, from, to, link, packet);
    if (path.duplication > 0 && this.#prng.fraction() < path.duplication) {
      this.#launch(path, from, to, link, packet);
    }
  }

  /** Called whenever a path is cut or healed. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Cuts add up: the path works again when all of them have ended. */
  cut(from: number, to: number, link: number): void {
    this.#path(from, to, link).cuts += 1;
    for (const listener of this.#listeners) listener();
  }

  heal(from: number, to: number, link: number): void {
    const path = this.#path(from, to, link);
    assert(path.cuts > 0, 'a path healed that was not cut');
    path.cuts -= 1;
    for (const listener of this.#listeners) listener();
  }

  /** A host loses its carrier on a link. Packets are a matter of `cut`. @returns what plugs the cable in again */
  unplug(host: number, link: number): () => void {
    const cable = [host, link] as const;
    this.#unplugged.push(cable);
    for (const listener of this.#listeners) listener();
    return () => {
      this.#unplugged.splice(this.#unplugged.indexOf(cable), 1);
      for (const listener of this.#listeners) listener();
    };
  }

  hasCarrier(host: number, link: number): boolean {
    return !this.#unplugged.some(([at, on]) => at === host && on === link);
  }

  /** Both directions work. */
  isWhole(a: number, b: number, link: number): boolean {
    return this.passes(a, b, link) && this.passes(b, a, link);
  }

  passes(from: number, to: number, link: number): boolean {
    return this.#path(from, to, link).cuts === 0;
  }

  /** Whether anything can pass from one host to the other. */
  reaches(from: number, to: number): boolean {
    for (let link = 0; link < this.links; link += 1) if (this.passes(from, to, link)) return true;
    return false;
  }

  /** Whether packets between this host and another one arrive, but all their paths lose or delay many of them. */
  isPoor(host: number): boolean {
    if (this.#paths.values().every(({ faults }) => faults.length === 0)) return false;
    const isPoorWay = (from: number, to: number): boolean => {
      const links = Array.from({ length: this.links }, (_, link) => this.#path(from, to, link));
      const open = links.filter(({ cuts }) => cuts === 0);
      return (
        open.length > 0 &&
        open.every(({ loss, delayMs, jitterMs }) => loss > 0.05 || delayMs + jitterMs > 50)
      );
    };
    for (let other = 0; other < this.hosts; other += 1) {
      if (other !== host && (isPoorWay(host, other) || isPoorWay(other, host))) return true;
    }
    return false;
  }

  worsen(from: number, to: number, link: number, fault: PathQuality): void {
    const path = this.#path(from, to, link);
    path.faults.push(fault);
    recompute(path);
  }

  improve(from: number, to: number, link: number, fault: PathQuality): void {
    const path = this.#path(from, to, link);
    const at = path.faults.indexOf(fault);
    assert(at >= 0, 'sim: a path gets better that was not worse');
    path.faults.splice(at, 1);
    recompute(path);
  }

  /** How long a segment of a stream takes over this path; a lost one is sent again. */
  streamDelayMs(from: number, to: number, link: number): number {
    const path = this.#path(from, to, link);
    let delay = path.distanceMs + path.delayMs + path.jitterMs * this.#prng.fraction();
    for (let retry = 200; this.#prng.fraction() < path.loss && retry < 3000; retry *= 2) {
      delay += retry;
    }
    return delay;
  }

  /** The round trip between the sites of two hosts; 0 on the same one. */
  roundTripMs(a: number, b: number): number {
    return 2 * this.#distanceMs(a, b);
  }

  land(flight: PacketFlight<Packet>, packet: Packet): void {
    this.#free.push(flight);
    this.#receive(flight.to, flight.from, flight.link, packet);
  }

  #launch(path: SimulatedPath, from: number, to: number, link: number, packet: Packet): void {
    const flight = this.#free.pop() ?? new PacketFlight<Packet>(this);
    flight.from = from;
    flight.to = to;
    flight.link = link;
    flight.packet = packet;
    const delay = path.distanceMs + path.delayMs + path.jitterMs * this.#prng.fraction();
    this.#queue.push(flight, this.#queue.now + delay);
  }

  #path(from: number, to: number, link: number): SimulatedPath {
    const key = (link * this.hosts + from) * this.hosts + to;
    const known = this.#paths.get(key);
    if (known !== undefined) return known;
    if (from >= this.hosts || to >= this.hosts || link >= this.links) {
      throw new RangeError(`no path ${from} → ${to} on link ${link}`);
    }
    const path = { cuts: 0, ...calmPath, distanceMs: this.#distanceMs(from, to), faults: [] };
    this.#paths.set(key, path);
    return path;
  }
}

class PacketFlight<Packet> extends Scheduled {
  from = 0;
  to = 0;
  link = 0;
  packet: Packet | undefined;
  readonly #network: Network<Packet>;

  constructor(network: Network<Packet>) {
    super();
    this.#network = network;
  }

  override fire(): void {
    const packet = this.packet;
    this.packet = undefined;
    if (packet !== undefined) this.#network.land(this, packet);
  }
}

function recompute(path: SimulatedPath): void {
  let pass = 1 - calmPath.loss;
  let single = 1 - calmPath.duplication;
  path.delayMs = calmPath.delayMs;
  path.jitterMs = calmPath.jitterMs;
  for (const fault of path.faults) {
    pass *= 1 - fault.loss;
    single *= 1 - fault.duplication;
    path.delayMs += fault.delayMs;
    path.jitterMs += fault.jitterMs;
  }
  path.loss = 1 - pass;
  path.duplication = 1 - single;
}
