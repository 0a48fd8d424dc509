import type { Prng } from '../../src/base/prng.ts';
import { MESH_NODES_MAX } from '../../src/model/quorum/cluster-size.ts';
import { defaultStreamLimits } from '../../src/runtime/net/stream-contract.ts';
import type { EventQueue } from './event-queue.ts';
import { between } from './random-streams.ts';

/** Events of its streams for an agent. */
export interface StreamEnd<Message> {
  streamUp(peer: number): void;
  streamDown(peer: number): void;
  hasRemoved?(peer: number): boolean;
  removedBy?(peer: number): void;
  message(peer: number, message: Message): void;
}

/** What a stream needs to know of the network below it. */
export interface Paths {
  readonly hosts: number;
  readonly links: number;
  onChange(listener: () => void): void;
  passes(from: number, to: number, link: number): boolean;
  isWhole(a: number, b: number, link: number): boolean;
  streamDelayMs(from: number, to: number, link: number): number;
  roundTripMs?(a: number, b: number): number;
}

/** Drops packets of streams without a word, and lets heartbeats pass. Gets the two ends and the size of a message. */
export type Filter = (packet: {
  readonly from: number;
  readonly to: number;
  /** The end that has opened the connection. */
  readonly caller: number;
  readonly bytes: number;
}) => boolean;

/** The largest message of a TLS handshake, in each direction. */
const HANDSHAKE_BYTES = 1600;

interface Connection<Message> {
  readonly a: number;
  readonly b: number;
  up: boolean;
  link: number;
  caller: number;
  /** What waits behind a dropped packet, towards a and towards b. */
  held: [Message[], Message[]];
  /** Since when a filter drops its packets. */
  stuckSince: number | undefined;
  /** Grows with every connection and break: what was sent before is void. */
  epoch: number;
  /** A dial is under way, or the surviving end does not know yet that the other one is gone. */
  waiting: boolean;
  /** When the last message towards a and towards b arrives: messages do not overtake. */
  readonly arrival: [number, number];
}

interface End<Message> {
  readonly handler: StreamEnd<Message>;
  /** The hosts whose calls it accepts, and those that it calls. */
  peers: ReadonlySet<number>;
  called: ReadonlySet<number>;
}

/**
 * Streams between agents: in order and complete while they are up. A cut of the path in use, or the
 * death of an end, breaks one; what was on its way is lost; it comes back on any whole link.
 */
export class Streams<Message> {
  readonly #queue: EventQueue;
  readonly #network: Paths;
  readonly #seal: ((message: Message) => void) | undefined;
  readonly #prng: Prng;
  readonly #ends: (End<Message> | undefined)[] = [];
  /** Those that an end has ever wanted, and the same for each host. */
  readonly #connections = new Map<number, Connection<Message>>();
  readonly #ofHost: Connection<Message>[][];
  readonly #filters = new Set<Filter>();

  /** `seal`: is called with every message, for example to make it immutable. */
  constructor(queue: EventQueue, network: Paths, prng: Prng, seal?: (message: Message) => void) {
    this.#seal = seal;
    this.#queue = queue;
    this.#network = network;
    this.#prng = prng;
    this.#ofHost = Array.from({ length: network.hosts }, () => []);
    // In a fixed order among the first hosts, so that a run does not depend on which agent asked first.
    const first = Math.min(network.hosts, MESH_NODES_MAX);
    for (let a = 0; a < first; a += 1) for (let b = a + 1; b < first; b += 1) this.#add(a, b);
    network.onChange(() => this.#lookAtPaths());
  }

  /** An agent listens on this host, with no peers yet. */
  open(host: number, handler: StreamEnd<Message>): void {
    this.#ends[host] = { handler, peers: new Set(), called: new Set() };
  }

  /** The agent is gone. If its host is alive, its peers notice immediately, otherwise by the silence. */
  close(host: number, how: 'closed' | 'silent'): void {
    this.#ends[host] = undefined;
    for (const connection of this.#ofHost[host] ?? []) {
      if (!connection.up) continue;
      const other = connection.a === host ? connection.b : connection.a;
      const end = this.#ends[other];
      connection.up = false;
      connection.epoch += 1;
      connection.waiting = true;
      const delay = how === 'closed' ? between(this.#prng, 0.1, 2) : between(this.#prng, 200, 900);
      this.#queue.after(delay, () => {
        connection.waiting = false;
        if (this.#ends[other] === end) end?.handler.streamDown(host);
        this.#attemptSoon(connection);
      });
    }
  }

  /** A stream needs two ends that accept each other, and one that calls. */
  setPeers(host: number, peers: readonly number[], called: readonly number[] = peers): void {
    const end = this.#ends[host];
    if (end === undefined) return;
    end.peers = new Set(peers);
    end.called = new Set(called);
    for (const peer of called) if (this.#between(host, peer) === undefined) this.#add(host, peer);
    for (const connection of this.#ofHost[host] ?? []) {
      if (connection.up) this.#breakAfter(connection, 0, () => !this.#isWanted(connection));
      else this.#attemptSoon(connection);
    }
  }

  send(from: number, to: number, message: Message): void {
    const connection = this.#between(from, to);
    if (connection === undefined || !connection.up) return;
    // A cut path keeps what is sent; the break that follows loses it.
    if (!this.#network.passes(from, to, connection.link)) return;
    this.#seal?.(message);
    const side = to === connection.a ? 0 : 1;
    if (connection.held[side].length > 0 || this.#drops(connection, from, to, message)) {
      connection.held[side].push(message);
      this.#stick(connection);
      return;
    }
    const delay = this.#network.streamDelayMs(from, to, connection.link);
    const at = Math.max(connection.arrival[side], this.#queue.now + delay);
    connection.arrival[side] = at;
    const epoch = connection.epoch;
    this.#queue.call(at, () => {
      if (connection.epoch === epoch) this.#ends[to]?.handler.message(from, message);
    });
  }

  /** The number of streams that a host has. */
  countOf(host: number): number {
    return this.#ofHost[host]?.filter(({ up }) => up).length ?? 0;
  }

  /** No further message arrives in this direction for this time, as if one packet was lost again and again. */
  holdUp(from: number, to: number, ms: number): void {
    const connection = this.#between(from, to);
    if (connection !== undefined)
      connection.arrival[to === connection.a ? 0 : 1] = this.#queue.now + ms;
  }

  /**
   * A firewall, or a path that loses large packets. The ends notice nothing until their stream has been silent for too long, and
   * lose nothing if the filter goes before that. Returns what removes it.
   */
  filter(filter: Filter): () => void {
    this.#filters.add(filter);
    for (const connection of this.#connections.values()) {
      if (connection.up && !this.#passes(connection, connection.caller, 0)) this.#stick(connection);
    }
    return () => {
      if (!this.#filters.delete(filter)) return;
      for (const connection of this.#connections.values()) {
        if (connection.up) this.#unstick(connection);
        else this.#attemptSoon(connection);
      }
    };
  }

  #drops({ caller }: Connection<Message>, from: number, to: number, message: Message): boolean {
    if (this.#filters.size === 0) return false;
    const packet = { from, to, caller, bytes: JSON.stringify(message).length };
    return this.#filters.values().some((filter) => filter(packet));
  }

  /** Whether messages of this size pass in both directions. */
  #passes({ a, b }: Connection<Message>, caller: number, bytes: number): boolean {
    const drops = (filter: Filter): boolean =>
      filter({ from: a, to: b, caller, bytes }) || filter({ from: b, to: a, caller, bytes });
    return !this.#filters.values().some(drops);
  }

  #stick(connection: Connection<Message>): void {
    if (connection.stuckSince !== undefined) return;
    const since = this.#queue.now;
    connection.stuckSince = since;
    const { silenceMaxMs, pingAfterMs } = defaultStreamLimits;
    const ms = between(this.#prng, silenceMaxMs - pingAfterMs, silenceMaxMs + 1000);
    this.#breakAfter(connection, ms, () => connection.stuckSince === since);
  }

  #unstick(connection: Connection<Message>): void {
    const { a, b, held, stuckSince } = connection;
    if (stuckSince === undefined || !this.#passes(connection, connection.caller, 0)) return;
    connection.stuckSince = undefined;
    connection.held = [[], []];
    // TCP doubles its pause with each attempt.
    const retryAt = this.#queue.now + between(this.#prng, 0, this.#queue.now - stuckSince);
    for (const side of [0, 1] as const) {
      connection.arrival[side] = Math.max(connection.arrival[side], retryAt);
    }
    for (const message of held[0]) this.send(b, a, message);
    for (const message of held[1]) this.send(a, b, message);
  }

  /** The end whose call gets through. */
  #caller(connection: Connection<Message>): number | undefined {
    return [connection.a, connection.b].find((end) =>
      this.#passes(connection, end, HANDSHAKE_BYTES),
    );
  }

  isUp(a: number, b: number): boolean {
    return this.#between(a, b)?.up ?? false;
  }

  #between(x: number, y: number): Connection<Message> | undefined {
    return this.#connections.get(Math.min(x, y) * this.#network.hosts + Math.max(x, y));
  }

  #add(x: number, y: number): void {
    const a = Math.min(x, y);
    const b = Math.max(x, y);
    const start = {
      up: false,
      link: 0,
      caller: a,
      stuckSince: undefined,
      epoch: 0,
      waiting: false,
    };
    const connection: Connection<Message> = { a, b, ...start, held: [[], []], arrival: [0, 0] };
    this.#connections.set(a * this.#network.hosts + b, connection);
    for (const host of [a, b]) this.#ofHost[host]?.push(connection);
  }

  #isWanted({ a, b }: Connection<Message>): boolean {
    const ends = [this.#ends[a], this.#ends[b]];
    const isCalled = ends[0]?.called.has(b) === true || ends[1]?.called.has(a) === true;
    return isCalled && ends[0]?.peers.has(b) === true && ends[1]?.peers.has(a) === true;
  }

  #wholeLink({ a, b }: Connection<Message>): number | undefined {
    for (let link = 0; link < this.#network.links; link += 1) {
      if (this.#network.isWhole(a, b, link)) return link;
    }
    return undefined;
  }

  #lookAtPaths(): void {
    for (const connection of this.#connections.values()) {
      if (!connection.up) {
        this.#attemptSoon(connection);
      } else if (!this.#network.isWhole(connection.a, connection.b, connection.link)) {
        const cut = (): boolean =>
          !this.#network.isWhole(connection.a, connection.b, connection.link);
        this.#breakAfter(connection, between(this.#prng, 50, 400), cut);
      }
    }
  }

  #breakAfter(connection: Connection<Message>, ms: number, still: () => boolean): void {
    const epoch = connection.epoch;
    this.#queue.after(ms, () => {
      if (connection.epoch === epoch && still()) this.#break(connection);
    });
  }

  #break(connection: Connection<Message>): void {
    connection.up = false;
    connection.epoch += 1;
    const { a, b, epoch } = connection;
    this.#ends[a]?.handler.streamDown(b);
    this.#queue.after(between(this.#prng, 0, 5), () => {
      if (connection.epoch === epoch) this.#ends[b]?.handler.streamDown(a);
    });
    this.#attemptSoon(connection);
  }

  /** A removed node learns of that from its next call, which may yield to the other end first. */
  #refuseRemoved(connection: Connection<Message>, from: number, to: number): void {
    const isRefused = (): boolean =>
      this.#ends[to]?.peers.has(from) === false &&
      this.#ends[to].handler.hasRemoved?.(from) === true &&
      this.#ends[from]?.called.has(to) === true &&
      this.#wholeLink(connection) !== undefined &&
      this.#passes(connection, from, HANDSHAKE_BYTES);
    if (!isRefused()) return;
    this.#queue.after(defaultStreamLimits.yieldMs + 60, () => {
      if (isRefused()) this.#ends[from]?.handler.removedBy?.(to);
    });
  }

  #attemptSoon(connection: Connection<Message>): void {
    this.#refuseRemoved(connection, connection.a, connection.b);
    this.#refuseRemoved(connection, connection.b, connection.a);
    if (connection.up || connection.waiting || !this.#isWanted(connection)) return;
    if (this.#wholeLink(connection) === undefined || this.#caller(connection) === undefined) return;
    connection.waiting = true;
    // TCP, TLS and the welcome take one round trip each.
    const farMs = 3 * (this.#network.roundTripMs?.(connection.a, connection.b) ?? 0);
    this.#queue.after(farMs + between(this.#prng, 5, 60), () => this.#connect(connection));
  }

  #connect(connection: Connection<Message>): void {
    connection.waiting = false;
    const link = this.#wholeLink(connection);
    const caller = this.#caller(connection);
    if (connection.up || link === undefined || !this.#isWanted(connection)) return;
    if (caller === undefined) return;
    connection.up = true;
    connection.caller = caller;
    connection.held = [[], []];
    connection.stuckSince = undefined;
    connection.link = link;
    connection.epoch += 1;
    connection.arrival[0] = this.#queue.now;
    connection.arrival[1] = this.#queue.now;
    this.#ends[connection.a]?.handler.streamUp(connection.b);
    this.#ends[connection.b]?.handler.streamUp(connection.a);
  }
}
