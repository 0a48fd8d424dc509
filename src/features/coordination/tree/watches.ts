import { type Acl, right } from './acl.ts';
import type { Session, TreeClient } from './contract.ts';
import { IntTable } from './int-table.ts';
import { PathIndex } from './path-index.ts';
import { change } from './tree-state.ts';
import { WireWriter } from './wire.ts';

/** Kinds of watches; a client may have several on one path. The first two end with their first event. */
export const watch = { data: 1, child: 2, persistent: 4, recursive: 8 } as const;
const once = watch.data | watch.child;

/** The watches that each change of a path concerns. */
const concerned: readonly number[] = [
  0,
  watch.data | watch.persistent | watch.recursive,
  watch.data | watch.child | watch.persistent | watch.recursive,
  watch.data | watch.persistent | watch.recursive,
  watch.child | watch.persistent,
];

/** Fields of a watch, which is all that one client watches on one path. Each is in three lists. */
const field = {
  nextOfPath: 0,
  previousOfPath: 1,
  nextOfClient: 2,
  previousOfClient: 3,
  nextOfHash: 4,
  path: 5,
  client: 6,
  kinds: 7,
} as const;

export class WatchingClient implements TreeClient {
  readonly session: Session;
  readonly deliver: (frame: WireWriter) => void;
  readonly number: number;
  /** The first of its watches. */
  first = 0;
  watches = 0;
  /** The last change that it was notified of. */
  notifiedOf = 0;

  constructor(number: number, session: Session, deliver: (frame: WireWriter) => void) {
    this.number = number;
    this.session = session;
    this.deliver = deliver;
  }
}

/**
 * What the clients of this server watch. Watches belong to a connection and are no part of the replicated state. There
 * may be millions of them: each takes some 40 bytes outside the JavaScript heap, and each watched path once its name.
 */
export class Watches {
  readonly #watches = new IntTable(8);
  /** One field: the first watch of the path. */
  readonly #paths = new IntTable(1);
  readonly #names: string[] = [''];
  readonly #index = new PathIndex();
  /** First watches by a hash of path and client. */
  #buckets = new Int32Array(1024);
  readonly #clients: (WatchingClient | undefined)[] = [undefined];
  readonly #freeClients: number[] = [];
  #watchingClients = 0;
  #recursive = 0;
  #changes = 0;
  readonly #frame = new WireWriter(256);

  get count(): number {
    return this.#watches.count;
  }

  get watchedPaths(): number {
    return this.#paths.count;
  }

  get watchingClients(): number {
    return this.#watchingClients;
  }

  connect(session: Session, deliver: (frame: WireWriter) => void): WatchingClient {
    const number = this.#freeClients.pop() ?? this.#clients.length;
    const client = new WatchingClient(number, session, deliver);
    this.#clients[number] = client;
    return client;
  }

  disconnect(client: WatchingClient): void {
    if (this.#clients[client.number] !== client) return;
    while (client.first !== 0) this.#remove(client.first);
    this.#clients[client.number] = undefined;
    this.#freeClients.push(client.number);
  }

  /** Adds a kind to what the client watches on the path. */
  add(client: WatchingClient, path: string, kind: number): void {
    const pathNumber = this.#index.get(path) || this.#addPath(path);
    const found = this.#find(pathNumber, client.number);
    const record = found === 0 ? this.#addWatch(pathNumber, client) : found;
    this.#setKinds(record, this.#watches.get(record, field.kinds) | kind);
  }

  kindsOf(client: WatchingClient, path: string): number {
    const pathNumber = this.#index.get(path);
    const record = pathNumber === 0 ? 0 : this.#find(pathNumber, client.number);
    return record === 0 ? 0 : this.#watches.get(record, field.kinds);
  }

  /** Ends watches of these kinds; false if the client had none. */
  removeKinds(client: WatchingClient, path: string, kinds: number): boolean {
    const had = this.kindsOf(client, path);
    if ((had & kinds) === 0) return false;
    this.#keepKinds(this.#find(this.#index.get(path), client.number), had & ~kinds);
    return true;
  }

  /** Notifies the clients whose watches fit, each once, if they may read the node. */
  changed(kind: number, path: string, acl: Acl, zxid: number): void {
    if (this.#watches.count === 0) return;
    this.#changes += 1;
    this.#frame.truncate();
    const pathNumber = this.#index.get(path);
    if (pathNumber !== 0) this.#fire(pathNumber, concerned[kind] ?? 0, kind, path, acl, zxid);
    if (this.#recursive === 0 || kind === change.children) return;
    for (let end = path.lastIndexOf('/'); path.length > 1; end = path.lastIndexOf('/', end - 1)) {
      const above = this.#index.get(end === 0 ? '/' : path.slice(0, end));
      if (above !== 0) this.#fire(above, watch.recursive, kind, path, acl, zxid);
      if (end === 0) return;
    }
  }

  /** Notifies one client of a change that it missed. `acl` is undefined if the node is gone. */
  notify(client: WatchingClient, kind: number, path: string, acl: Acl | undefined): void {
    this.#changes += 1;
    this.#frame.truncate();
    this.#deliver(client, kind, path, acl, -1);
  }

  /** All watched paths with the sessions that watch them. */
  *entries(): Generator<readonly [path: string, sessions: readonly number[]]> {
    for (const [path, pathNumber] of this.#index.entries()) {
      const sessions: number[] = [];
      let record = this.#paths.get(pathNumber, 0);
      for (; record !== 0; record = this.#watches.get(record, field.nextOfPath)) {
        sessions.push(this.#clientOf(record).session.id);
      }
      yield [path, sessions];
    }
  }

  #fire(
    pathNumber: number,
    fitting: number,
    kind: number,
    path: string,
    acl: Acl,
    zxid: number,
  ): void {
    let record = this.#paths.get(pathNumber, 0);
    while (record !== 0) {
      const next = this.#watches.get(record, field.nextOfPath);
      const kinds = this.#watches.get(record, field.kinds);
      if ((kinds & fitting) !== 0) {
        const client = this.#clientOf(record);
        this.#keepKinds(record, kinds & ~(fitting & once));
        this.#deliver(client, kind, path, acl, zxid);
      }
      record = next;
    }
  }

  #deliver(
    client: WatchingClient,
    kind: number,
    path: string,
    acl: Acl | undefined,
    zxid: number,
  ): void {
    if (client.notifiedOf === this.#changes) return;
    client.notifiedOf = this.#changes;
    if (acl !== undefined && !acl.allows(right.read, client.session.identities)) return;
    if (this.#frame.length === 0) writeEvent(this.#frame, kind, path, zxid);
    client.deliver(this.#frame);
  }

  #clientOf(record: number): WatchingClient {
    return this.#clients[this.#watches.get(record, field.client)] as WatchingClient;
  }

  #addPath(path: string): number {
    const pathNumber = this.#paths.add();
    this.#names[pathNumber] = path;
    this.#index.set(path, pathNumber);
    return pathNumber;
  }

  #addWatch(pathNumber: number, client: WatchingClient): number {
    const watches = this.#watches;
    const record = watches.add();
    watches.set(record, field.path, pathNumber);
    watches.set(record, field.client, client.number);
    const nextOfPath = this.#paths.get(pathNumber, 0);
    watches.set(record, field.nextOfPath, nextOfPath);
    if (nextOfPath !== 0) watches.set(nextOfPath, field.previousOfPath, record);
    this.#paths.set(pathNumber, 0, record);
    watches.set(record, field.nextOfClient, client.first);
    if (client.first !== 0) watches.set(client.first, field.previousOfClient, record);
    client.first = record;
    if (client.watches === 0) this.#watchingClients += 1;
    client.watches += 1;
    if (watches.count > this.#buckets.length) this.#growBuckets();
    else this.#enterBucket(record);
    return record;
  }

  #keepKinds(record: number, kinds: number): void {
    if (kinds === 0) this.#remove(record);
    else this.#setKinds(record, kinds);
  }

  #setKinds(record: number, kinds: number): void {
    const before = this.#watches.get(record, field.kinds);
    this.#recursive += ((kinds & watch.recursive) - (before & watch.recursive)) / watch.recursive;
    this.#watches.set(record, field.kinds, kinds);
  }

  #remove(record: number): void {
    const watches = this.#watches;
    this.#setKinds(record, 0);
    this.#leaveBucket(record);
    const client = this.#clientOf(record);
    const pathNumber = watches.get(record, field.path);
    const firstOfPath = this.#unlink(record, field.nextOfPath, field.previousOfPath);
    if (firstOfPath !== undefined) this.#paths.set(pathNumber, 0, firstOfPath);
    const firstOfClient = this.#unlink(record, field.nextOfClient, field.previousOfClient);
    if (firstOfClient !== undefined) client.first = firstOfClient;
    client.watches -= 1;
    if (client.watches === 0) this.#watchingClients -= 1;
    watches.remove(record);
    if (this.#paths.get(pathNumber, 0) !== 0) return;
    this.#index.delete(this.#names[pathNumber] ?? '');
    this.#names[pathNumber] = '';
    this.#paths.remove(pathNumber);
  }

  /** Takes a watch out of a list. Returns the new first one if it was the first. */
  #unlink(record: number, nextField: number, previousField: number): number | undefined {
    const next = this.#watches.get(record, nextField);
    const previous = this.#watches.get(record, previousField);
    if (next !== 0) this.#watches.set(next, previousField, previous);
    if (previous === 0) return next;
    this.#watches.set(previous, nextField, next);
    return undefined;
  }

  #find(pathNumber: number, client: number): number {
    const watches = this.#watches;
    let record = this.#buckets[this.#bucketOf(pathNumber, client)] ?? 0;
    while (
      record !== 0 &&
      (watches.get(record, field.path) !== pathNumber ||
        watches.get(record, field.client) !== client)
    ) {
      record = watches.get(record, field.nextOfHash);
    }
    return record;
  }

  #bucketOf(pathNumber: number, client: number): number {
    const hash = Math.imul(pathNumber, 0x9e3779b1) ^ Math.imul(client, 0x85ebca6b);
    return (hash ^ (hash >>> 15)) & (this.#buckets.length - 1);
  }

  #bucketOfWatch(record: number): number {
    return this.#bucketOf(
      this.#watches.get(record, field.path),
      this.#watches.get(record, field.client),
    );
  }

  #enterBucket(record: number): void {
    const bucket = this.#bucketOfWatch(record);
    this.#watches.set(record, field.nextOfHash, this.#buckets[bucket] ?? 0);
    this.#buckets[bucket] = record;
  }

  #leaveBucket(record: number): void {
    const bucket = this.#bucketOfWatch(record);
    const next = this.#watches.get(record, field.nextOfHash);
    let before = this.#buckets[bucket] ?? 0;
    if (before === record) {
      this.#buckets[bucket] = next;
      return;
    }
    while (this.#watches.get(before, field.nextOfHash) !== record) {
      before = this.#watches.get(before, field.nextOfHash);
    }
    this.#watches.set(before, field.nextOfHash, next);
  }

  #growBuckets(): void {
    this.#buckets = new Int32Array(this.#buckets.length * 2);
    for (let record = 1; record < this.#watches.end; record += 1) {
      if (this.#watches.get(record, field.client) !== 0) this.#enterBucket(record);
    }
  }
}

/** An event as a frame with its length. The 3 means: the client is connected. */
function writeEvent(out: WireWriter, kind: number, path: string, zxid: number): void {
  out.int(28 + path.length);
  out.int(-1);
  out.long(zxid);
  out.int(0);
  out.int(kind);
  out.int(3);
  out.data(path);
}
