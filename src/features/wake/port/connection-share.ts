import type { PortMessage } from '../../../daemon/port.ts';
import type { NodeId } from '../../../model/ids.ts';
import {
  CONNECTIONS_MAX,
  type Connection,
  type Connections,
} from '../../../model/network/client-connections.ts';

interface ConnectionNews {
  readonly address: string;
  /** The list replaces all that the sender has reported about the address. */
  readonly isWhole: boolean;
  readonly added: readonly Connection[];
  readonly removed: readonly Connection[];
}

export interface WakeMessage extends PortMessage {
  readonly feature: 'wake';
  readonly news: readonly ConnectionNews[];
  /** Addresses that the sender has just taken. The receiver forgets their former connections. */
  readonly taken?: readonly string[] | undefined;
  /** Those of them for which the sender has no list: the receiver sends the former connections that it knows. */
  readonly wanted?: readonly string[] | undefined;
}

export interface ConnectionShareOptions {
  /** The nodes that keep the connections of this one. */
  readonly keepers: () => readonly NodeId[];
  readonly send: (to: NodeId, message: WakeMessage) => boolean;
  /** Connections of former holders of addresses that this node has taken. */
  readonly onOrphans: (connections: Connections) => void;
  readonly nowMs: () => number;
}

interface OwnAddress {
  readonly takenMs: number;
  connections: ReadonlySet<Connection>;
  /** The connections of former holders, while further lists of them may arrive. */
  orphans: Set<Connection> | undefined;
}

/** Lists that arrive this long after a takeover still count: the answers of keepers, the last report of the former holder. */
const LATE_MS = 10_000;

/**
 * Sends the connections of this node's addresses to other nodes, as differences, and keeps theirs in memory. All of it is best
 * effort: a connection that is missing is not woken, and one too many gets a segment that it ignores.
 */
export class ConnectionShare {
  readonly #options: ConnectionShareOptions;
  readonly #own = new Map<string, OwnAddress>();
  /** By sender, because a node that was cut off may still report an address that another one has. */
  readonly #kept = new Map<NodeId, Map<string, Set<Connection>>>();
  /** The keepers that have the present lists. */
  #informed = new Set<NodeId>();

  constructor(options: ConnectionShareOptions) {
    this.#options = options;
  }

  get addresses(): readonly string[] {
    return [...this.#own.keys()];
  }

  isDead(address: string, connection: Connection): boolean {
    return this.#own.get(address)?.connections.has(connection) === false;
  }

  /** This node has these addresses now. */
  take(addresses: readonly string[]): void {
    const { keepers, send, onOrphans, nowMs } = this.#options;
    const orphans = new Map<string, ReadonlySet<Connection>>();
    const wanted: string[] = [];
    for (const address of addresses) {
      const former = this.#withdraw(address);
      this.#own.set(address, {
        takenMs: nowMs(),
        connections: new Set(),
        orphans: new Set(former),
      });
      if (former.size === 0) wanted.push(address);
      else orphans.set(address, former);
    }
    // A keeper may have a list from an earlier time at which this node had the address.
    const news = addresses.map((address) => wholeList(address, []));
    for (const to of keepers()) send(to, { ...envelope, news, taken: addresses, wanted });
    if (orphans.size > 0) onOrphans(orphans);
  }

  /** The keepers keep the last list, for the next holder. */
  release(addresses: readonly string[]): void {
    for (const address of addresses) this.#own.delete(address);
  }

  listed(found: Connections): void {
    const news: ConnectionNews[] = [];
    for (const [address, connections] of found) {
      const own = this.#own.get(address);
      if (own === undefined) continue;
      const added = [...connections.difference(own.connections)];
      const removed = [...own.connections.difference(connections)];
      own.connections = connections;
      if (added.length + removed.length > 0) news.push({ address, isWhole: false, added, removed });
    }
    if (news.length === 0) return;
    for (const to of this.#informed) {
      if (!this.#options.send(to, { ...envelope, news })) this.#informed.delete(to);
    }
  }

  /** Sends the whole lists to the keepers that lack them. Call it every second. */
  look(): void {
    if (this.#own.size === 0) return;
    const { send, nowMs } = this.#options;
    for (const own of this.#own.values()) {
      if (nowMs() - own.takenMs > LATE_MS) own.orphans = undefined;
    }
    const keepers = this.#options.keepers();
    for (const former of this.#informed.difference(new Set(keepers))) {
      send(former, { ...envelope, news: this.addresses.map((address) => wholeList(address, [])) });
    }
    const informed = keepers.filter((to) => {
      if (this.#informed.has(to)) return true;
      const news = [...this.#own].map(([address, own]) => wholeList(address, own.connections));
      return send(to, { ...envelope, news });
    });
    this.#informed = new Set(informed);
  }

  connected(peer: NodeId): void {
    if (this.#informed.delete(peer)) this.look();
  }

  receive(from: NodeId, { news, taken = [], wanted = [] }: WakeMessage): void {
    const { send, onOrphans } = this.#options;
    const answers = taken.flatMap((address) => {
      // The sender's next lists have connections that live.
      const own = this.#own.get(address);
      if (own !== undefined) own.orphans = undefined;
      this.#kept.get(from)?.delete(address);
      const former = this.#withdraw(address);
      return former.size > 0 && wanted.includes(address) ? [wholeList(address, former)] : [];
    });
    if (answers.length > 0) send(from, { ...envelope, news: answers });
    const orphans = new Map<string, ReadonlySet<Connection>>();
    for (const item of news) {
      const known = this.#own.get(item.address)?.orphans;
      if (known === undefined) {
        this.#keep(from, item);
        continue;
      }
      const further = new Set(item.added).difference(known);
      for (const connection of further) known.add(connection);
      if (further.size > 0) orphans.set(item.address, further);
    }
    if (orphans.size > 0) onOrphans(orphans);
  }

  /** Forgets the lists of other nodes for which the condition does not hold. */
  keepOnly(isKept: (address: string) => boolean): void {
    for (const lists of this.#kept.values()) {
      for (const address of lists.keys()) if (!isKept(address)) lists.delete(address);
    }
  }

  #keep(from: NodeId, { address, isWhole, added, removed }: ConnectionNews): void {
    const lists = this.#kept.get(from) ?? new Map<string, Set<Connection>>();
    this.#kept.set(from, lists);
    const list = (isWhole ? undefined : lists.get(address)) ?? new Set();
    lists.set(address, list);
    for (const item of removed) list.delete(item);
    for (const item of added) if (list.size < CONNECTIONS_MAX) list.add(item);
  }

  /** Removes and returns all that other nodes have reported about an address. */
  #withdraw(address: string): ReadonlySet<Connection> {
    const all = new Set<Connection>();
    for (const lists of this.#kept.values()) {
      for (const item of lists.get(address) ?? []) all.add(item);
      lists.delete(address);
    }
    return all;
  }
}

const envelope = { kind: 'port', feature: 'wake' } as const;

function wholeList(address: string, connections: Iterable<Connection>): ConnectionNews {
  return { address, isWhole: true, added: [...connections], removed: [] };
}
