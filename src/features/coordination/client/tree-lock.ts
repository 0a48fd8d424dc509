import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { ownRoots } from '../model/access.ts';
import { readTogether, transact } from './transaction.ts';
import { TreeClient, type TreeStat } from './tree-client.ts';
import { TreeConnection, type TreeServer } from './tree-connection.ts';
import { missing, unless } from './tree-copy.ts';
import { ConnectionError } from './tree-error.ts';

/** Each lock is a node below this one, with a child for its holder and for each client that waits. */
export const locksPath: string = ownRoots.locks;

export interface LockOptions {
  readonly name: string;
  /** Tried in turn. */
  readonly servers: readonly TreeServer[];
  /** `NAME:PASSWORD`, if an ACL protects the locks. */
  readonly user: string | undefined;
  /** The lock passes on when it was not renewed for this time. */
  readonly ttlMs: number;
  /** Who this is, for those that wait. */
  readonly owner: string;
}

export interface Held {
  readonly kind: 'held';
  /** Greater than that of each former holder. */
  readonly token: number;
  /** No other client gets the lock before this time of `performance.now`. */
  readonly until: number;
}

export type LockAttempt = Held | { readonly kind: 'taken'; readonly owner: string };

/**
 * A lock that clients get in the order in which they asked. A place in the queue is a node with a time to live, not an ephemeral
 * one: so the holder can renew it through any server, and knows from each confirmed renewal how long it is safe at least.
 *
 * Methods reject with a `ConnectionError` if the present server fails; the next call tries another one.
 */
export class TreeLock {
  readonly #options: LockOptions;
  readonly #folder: string;
  readonly #path: string;
  #tree: TreeClient | undefined;
  #attempts = 0;
  #news = new AbortController();

  constructor(options: LockOptions) {
    this.#options = options;
    this.#folder = `${locksPath}/${options.name}`;
    this.#path = `${this.#folder}/${randomUUID()}`;
  }

  /** Joins the queue or renews the place in it, and says who is first. */
  attempt(): Promise<LockAttempt> {
    return this.#withServer(async (tree) => {
      const until = performance.now() + this.#options.ttlMs;
      let own = await this.#touch(tree);
      for (; own === undefined; own = await this.#touch(tree)) await this.#join(tree);
      const { czxid: token } = own;
      const names = await tree.children(this.#folder, true);
      const paths = names.map((name) => `${this.#folder}/${name}`);
      const [first] = (await readTogether(tree, paths))
        .filter((node) => node !== undefined)
        .sort((a, b) => a.stat.czxid - b.stat.czxid);
      if (first?.stat.czxid === token) return { kind: 'held', token, until };
      return { kind: 'taken', owner: first?.data?.toString() ?? 'another client' };
    });
  }

  /** Undefined: the lock is lost. */
  renew({ token }: Held): Promise<Held | undefined> {
    return this.#withServer(async (tree) => {
      const until = performance.now() + this.#options.ttlMs;
      const own = await this.#touch(tree);
      if (own?.czxid !== token) return undefined;
      await unless(missing, tree.children(this.#folder, true));
      return { kind: 'held', token, until };
    });
  }

  /** Waits for this time, or until the queue has changed since the last call began, or until the signal. */
  async rest(ms: number, signal: AbortSignal): Promise<void> {
    const either = AbortSignal.any([signal, this.#news.signal]);
    await pause(Math.max(0, ms), undefined, { signal: either }).catch(() => {});
  }

  /** Gives up the lock or the place in the queue. */
  release(): Promise<void> {
    return this.#withServer(async (tree) => {
      await unless(missing, tree.delete(this.#path));
      await tree.connection.close();
    });
  }

  #touch(tree: TreeClient): Promise<TreeStat | undefined> {
    return unless(missing, tree.set(this.#path, Buffer.from(this.#options.owner)));
  }

  /** The folder goes by itself when it is empty, possibly between these steps. */
  async #join(tree: TreeClient): Promise<void> {
    const { ttlMs, owner } = this.#options;
    const path = this.#path;
    const data = Buffer.from(owner);
    if (await transact(tree, [{ kind: 'create', path, data, lifetime: { ttlMs } }])) return;
    await unless(['exists', 'denied'], tree.create(locksPath, undefined));
    await tree.stat(locksPath);
    await transact(tree, [{ kind: 'create', path: this.#folder, lifetime: 'container' }]);
  }

  /** A silent server gets a fifth of the time to live, so that there is time for others. */
  async #withServer<T>(work: (tree: TreeClient) => Promise<T>): Promise<T> {
    const patienceMs = Math.min(5000, Math.max(1000, this.#options.ttlMs / 5));
    this.#news = new AbortController();
    const tree = this.#tree ?? (await this.#connect(patienceMs));
    const timer = setTimeout(() => tree.connection.abandon('it does not answer'), patienceMs);
    try {
      const { user } = this.#options;
      if (this.#tree === undefined && user !== undefined) await tree.authenticate(user);
      this.#tree = tree;
      return await work(tree);
    } catch (error) {
      tree.connection.abandon('closed');
      this.#tree = undefined;
      // This end is no news: the caller rests before its next attempt.
      this.#news = new AbortController();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  async #connect(patienceMs: number): Promise<TreeClient> {
    const { servers } = this.#options;
    const server = servers[this.#attempts % servers.length];
    this.#attempts += 1;
    if (server === undefined) throw new ConnectionError('no node runs the coordination service');
    const connection = await TreeConnection.open(server, patienceMs);
    connection.onEvent = () => this.#news.abort();
    connection.onEnd = () => this.#news.abort();
    return new TreeClient(connection);
  }
}
