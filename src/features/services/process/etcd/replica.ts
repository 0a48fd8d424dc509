import { WorkQueue } from '../../../../runtime/work-queue.ts';
import { readTogether, transact } from '../../../coordination/client/transaction.ts';
import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import type { TreeEvent } from '../../../coordination/client/tree-connection.ts';
import { ConnectionError } from '../../../coordination/client/tree-error.ts';
import { EtcdError, leaseNotFound } from './etcd-error.ts';
import { evaluate, type Outcome } from './evaluate.ts';
import { CHANGES_KEPT, type Change, type KeyEvent, type Keyspace } from './keyspace.ts';
import { loadKeys } from './load-keys.ts';
import type { Transaction } from './read-transaction.ts';
import {
  changeIn,
  changePath,
  changeSteps,
  dataOf,
  leasePath,
  place,
  readStored,
  revisionIn,
  root,
} from './stored.ts';

/** Number of keys of an ended lease that go in one revision: more might not fit into a request. */
const EXPIRED_MAX = 128;

/**
 * A copy of all keys that follows the tree, for as long as one connection lasts. A change is computed from the copy, and the
 * tree takes it only if no other node has made a revision since (ADR 81).
 */
export class Replica {
  readonly tree: TreeClient;
  readonly keys: Keyspace;
  /** Called with each new revision. */
  readonly followers: Set<(change: Change) => void> = new Set();
  /** The version that the node of the revision had at the revision of the copy. */
  #version = 0;
  /** A lease may have ended whose keys are still there. */
  #hasEndedLeases = true;
  #isRefreshWaiting = false;
  readonly #queue = new WorkQueue();

  private constructor(tree: TreeClient, keys: Keyspace) {
    this.tree = tree;
    this.keys = keys;
  }

  static async open(tree: TreeClient): Promise<Replica> {
    const replica = new Replica(tree, await loadKeys(tree));
    tree.connection.onEvent = (event) => replica.#changed(event);
    await Promise.all([tree.watchBelow(place.revision), tree.watchBelow(place.leases)]);
    await replica.refresh();
    return replica;
  }

  /** Afterwards the copy has all that any node had confirmed before, and no key of a lease that had ended. */
  async refresh(): Promise<void> {
    await this.tree.sync(root);
    await this.#queue.run(() => this.#update());
  }

  /** `signal`: no further attempt begins after it. */
  async perform(transaction: Transaction, signal: AbortSignal): Promise<Outcome> {
    await this.tree.sync(root);
    return await this.#queue.run(async () => {
      for (;;) {
        signal.throwIfAborted();
        await this.#update();
        const outcome = evaluate(this.keys, transaction);
        if (outcome.events.length === 0 || (await this.#commit(outcome.events))) return outcome;
      }
    });
  }

  /** The check of the revision makes sure that no key of a former lease with this id is left. */
  grant(id: bigint, seconds: number, signal: AbortSignal): Promise<void> {
    const path = leasePath(id);
    const lifetime = { ttlMs: seconds * 1000 };
    return this.#queue.run(async () => {
      await this.tree.sync(root);
      for (;;) {
        signal.throwIfAborted();
        await this.#update();
        if (await this.#exists(path)) {
          throw new EtcdError('precondition', 'etcdserver: lease already exists');
        }
        if (this.#hasEndedLeases) continue;
        const isMade = await transact(this.tree, [
          { kind: 'check', path: place.revision, version: this.#version },
          { kind: 'create', path, data: dataOf({ seconds }), lifetime },
        ]);
        if (isMade) return;
      }
    });
  }

  #changed({ kind, path }: TreeEvent): void {
    if (path !== place.revision) {
      if (kind !== 'deleted') return;
      this.#hasEndedLeases = true;
    }
    if (this.#isRefreshWaiting) return;
    this.#isRefreshWaiting = true;
    this.#queue
      .run(() => {
        this.#isRefreshWaiting = false;
        return this.#update();
      })
      // Watches must not stay open on a copy that no longer follows.
      .catch((error: Error) => this.#discard(error.message));
  }

  /** Every node deletes the keys of ended leases; the first one succeeds. */
  async #update(): Promise<void> {
    await this.#catchUp();
    while (this.#hasEndedLeases) {
      this.#hasEndedLeases = false;
      try {
        // In this order: a lease that is missing after a revision has ended for all keys of that revision.
        await this.#catchUp();
        const living = new Set(['0', ...(await this.tree.children(place.leases))]);
        const expired = this.keys.entriesWith(({ lease }) => !living.has(String(lease)));
        if (expired.length === 0) continue;
        this.#hasEndedLeases = true;
        const ofOne = expired
          .filter(({ lease }) => lease === expired[0]?.lease)
          .map(({ key }) => key);
        const keys = ofOne.sort().slice(0, EXPIRED_MAX);
        await this.#commit(keys.map((key) => ({ key, entry: undefined })));
      } catch (error) {
        this.#hasEndedLeases = true;
        throw error;
      }
    }
  }

  async #catchUp(): Promise<void> {
    const [head] = await readTogether(this.tree, [place.revision]);
    const revision = readStored(place.revision, head?.data, revisionIn);
    const behind = revision - this.keys.revision;
    if (head === undefined || behind < 0) throw this.#discard(`${root} was deleted`);
    if (behind > CHANGES_KEPT) throw this.#discard('this node has missed changes');
    const paths = Array.from({ length: behind }, (_, at) => changePath(revision - behind + 1 + at));
    for (const node of behind === 0 ? [] : await readTogether(this.tree, paths)) {
      const change = readStored(place.changes, node?.data, changeIn);
      if (change.revision !== this.keys.revision + 1) {
        throw this.#discard('this node has missed changes');
      }
      this.#apply(change);
    }
    this.#version = head.stat.version;
  }

  /** False: another node was faster. */
  async #commit(events: readonly KeyEvent[]): Promise<boolean> {
    const change = { revision: this.keys.revision + 1, events };
    const isMade = await transact(this.tree, changeSteps(change, this.#version));
    if (isMade) this.#apply(change);
    await this.#catchUp();
    if (this.keys.revision >= change.revision) return isMade;
    for (const lease of new Set(events.map(({ entry }) => entry?.lease ?? 0n))) {
      if (lease !== 0n && !(await this.#exists(leasePath(lease)))) throw leaseNotFound();
    }
    throw this.#discard(`${root} was changed by another client`);
  }

  #apply(change: Change): void {
    const applied = this.keys.apply(change);
    for (const follower of this.followers) follower(applied);
  }

  async #exists(path: string): Promise<boolean> {
    return (await readTogether(this.tree, [path]))[0] !== undefined;
  }

  /** The next request gets a new connection, with a new copy. */
  #discard(reason: string): ConnectionError {
    this.tree.connection.abandon(reason);
    return new ConnectionError(reason);
  }
}
