import { assert, defined } from '../../../src/base/assert.ts';
import { Prng } from '../../../src/base/prng.ts';
import type {
  PeerMessage,
  ServiceSettings,
} from '../../../src/features/coordination/core/contract.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import type { EventQueue } from '../event-queue.ts';
import { SimServer, type WrapMachine } from './sim-server.ts';
import { Link } from './sim-streams.ts';

/** A server notices the end of a stream by its close, or by its silence. */
const closedMs = 0.5;
const silentMs = 500;
const redialMs = 50;

/** The end of a connection that belongs to a client. */
export interface ClientEnd {
  readonly received: (bytes: Buffer) => void;
  readonly closed: () => void;
}

interface Connection {
  readonly link: Link;
  readonly server: NodeId;
  readonly run: number;
  readonly client: ClientEnd;
}

/** The servers of one group, the streams between them, and the connections of their clients. */
export class SimGroup {
  readonly nodes: readonly NodeId[];
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #servers = new Map<NodeId, SimServer>();
  readonly #streams = new Map<string, Link>();
  readonly #connections = new Map<number, Connection>();
  #nextConnection = 1;
  /** Servers that reach only those with the same number; clients reach all. */
  #sides = new Map<NodeId, number>();

  constructor(
    nodes: readonly NodeId[],
    settings: ServiceSettings,
    queue: EventQueue,
    prng: Prng,
    wrap: WrapMachine,
    founders: readonly NodeId[] = nodes,
  ) {
    this.nodes = nodes;
    this.#queue = queue;
    this.#prng = prng;
    const wires = {
      toPeer: (from: NodeId, to: NodeId, message: PeerMessage): void =>
        this.#toPeer(from, to, message),
      toClient: (_: NodeId, connection: number, bytes: Buffer): void =>
        this.#toClient(connection, bytes),
      closeClient: (_: NodeId, connection: number): void => this.#closed(connection),
    };
    for (const node of nodes) {
      const options = { node, founders, settings, wires, wrap };
      this.#servers.set(node, new SimServer(options, queue, new Prng(prng.uint32())));
    }
  }

  get servers(): Iterable<SimServer> {
    return this.#servers.values();
  }

  server(node: NodeId): SimServer {
    return defined(this.#servers.get(node), 'simulated server');
  }

  start(node: NodeId): void {
    if (this.server(node).isRunning) return;
    this.server(node).start();
    for (const peer of this.nodes) this.#dial(node, peer);
  }

  crash(node: NodeId): void {
    const server = this.server(node);
    if (!server.isRunning) return;
    server.crash();
    for (const peer of this.nodes) if (peer !== node) this.#cut(node, peer, closedMs);
    for (const [id, { server: its }] of this.#connections) if (its === node) this.#closed(id);
  }

  /** Servers with different numbers no longer reach each other. */
  divide(sides: ReadonlyMap<NodeId, number>): void {
    this.#sides = new Map(sides);
    for (const a of this.nodes) {
      for (const b of this.nodes) {
        if (a >= b) continue;
        if (this.#canReach(a, b)) this.#dial(a, b);
        else this.#cut(a, b, silentMs);
      }
    }
  }

  connect(node: NodeId, client: ClientEnd): number | undefined {
    const server = this.server(node);
    if (!server.isRunning) return undefined;
    const id = this.#nextConnection;
    this.#nextConnection += 1;
    const link = new Link(this.#queue, this.#prng);
    this.#connections.set(id, { link, server: node, run: server.run, client });
    const password = String.fromCharCode(
      ...Array.from({ length: 16 }, () => this.#prng.integer(0, 255)),
    );
    const address = '192.0.2.1';
    const identities = [{ scheme: 'ip', id: address }];
    const about = { connection: id, address, identities, password, nonce: id.toString(16) };
    link.there.send(() => server.feed({ kind: 'client-connected', ...about }));
    return id;
  }

  /** A frame without its length. */
  fromClient(id: number, frame: Buffer): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    const { link, server, run } = connection;
    link.there.send(() => {
      if (!link.isUp || this.server(server).run !== run) return;
      this.server(server).feed({ kind: 'client-frame', connection: id, frame });
    });
  }

  /** The client has closed the connection. */
  disconnect(id: number): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    this.#connections.delete(id);
    const { link, server, run } = connection;
    link.there.send(() => {
      link.isUp = false;
      if (this.server(server).run !== run) return;
      this.server(server).feed({ kind: 'client-closed', connection: id });
    });
  }

  #toClient(id: number, bytes: Buffer): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    connection.link.back.send(() => {
      if (this.#connections.has(id)) connection.client.received(bytes);
    });
  }

  /** The server has closed the connection, or is gone. */
  #closed(id: number): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    connection.link.back.send(() => {
      if (this.#connections.delete(id)) connection.client.closed();
    });
  }

  #canReach(a: NodeId, b: NodeId): boolean {
    return (this.#sides.get(a) ?? 0) === (this.#sides.get(b) ?? 0);
  }

  #toPeer(from: NodeId, to: NodeId, message: PeerMessage): void {
    const link = this.#streams.get(nameOf(from, to));
    if (link === undefined || !link.isUp) return;
    const way = from < to ? link.there : link.back;
    way.send(() => {
      if (link.isUp) this.server(to).feed({ kind: 'peer-message', from, message });
    });
  }

  #dial(a: NodeId, b: NodeId): void {
    if (a === b) return;
    const name = nameOf(a, b);
    this.#queue.after(redialMs * (0.5 + this.#prng.fraction()), () => {
      const isThere = this.server(a).isRunning && this.server(b).isRunning;
      if (!isThere || !this.#canReach(a, b) || this.#streams.get(name)?.isUp === true) return;
      this.#streams.set(name, new Link(this.#queue, this.#prng));
      this.server(a).feed({ kind: 'peer-up', peer: b });
      this.server(b).feed({ kind: 'peer-up', peer: a });
    });
  }

  /** Both ends notice it, each at its own time. */
  #cut(a: NodeId, b: NodeId, withinMs: number): void {
    const link = this.#streams.get(nameOf(a, b));
    if (link === undefined || !link.isUp) return;
    link.isUp = false;
    for (const [self, peer] of [
      [a, b],
      [b, a],
    ] as const) {
      this.#queue.after(withinMs * this.#prng.fraction(), () => {
        if (this.#streams.get(nameOf(a, b)) !== link) return;
        this.server(self).feed({ kind: 'peer-down', peer });
      });
    }
  }
}

function nameOf(a: NodeId, b: NodeId): string {
  assert(a !== b, 'simulated group: a stream to itself');
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}
