import type { Prng } from '../../../src/base/prng.ts';
import { digestOf } from '../../../src/features/coordination/tree/identities.ts';
import { op } from '../../../src/features/coordination/tree/operations.ts';
import {
  type AclItem,
  aboutWatch,
  addWatch,
  check,
  create,
  createContainer,
  createTtl,
  everyone,
  multi,
  type Request,
  read,
  remove,
  setAcl,
  setData,
  setWatches,
} from '../../features/coordination/tree/requests.ts';

/** Watches of one client. ZooKeeper 3.8 keeps only the last kind on a path, so that a client has one kind. */
export type WatchKind = 'none' | 'once' | 'persistent' | 'recursive';

const parts = ['/a', '/b', '/a/x', '/a/y', '/a/x/1', '/b/z', '/b/z/é', '/c', '/c/1', '/c/2'];
const odd = [
  '/',
  '/a/',
  '//a',
  'a',
  '/a/../b',
  '/a/.',
  '/a/...',
  '/a\u0001',
  '/no/a',
  '/zookeeper',
];
const fixed = ['/zookeeper/quota', '/zookeeper/config'];
const quota = '/zookeeper/quota/c';
const limits = `${quota}/zookeeper_limits`;
const stats = `${quota}/zookeeper_stats`;

const item = (rights: number, scheme: string, id: string): AclItem => ({ rights, scheme, id });
const lists: readonly (readonly AclItem[])[] = [
  [item(1, 'world', 'anyone')],
  [item(31, 'auth', '')],
  [item(31, 'digest', digestOf('ann:x')), item(1, 'world', 'anyone')],
  [item(31, 'ip', '127.0.0.0/8')],
  [item(3, 'ip', '127.0.0.1'), item(3, 'ip', '127.0.0.1'), item(16, 'world', 'anyone')],
  [item(31, 'ip', '10.0.0.1')],
  [item(31, 'ip', '10.0.0')],
  [item(31, 'world', 'nobody')],
  [item(31, 'digest', 'ann')],
  [item(31, 'unknown', 'x')],
  [],
];

/** Requests that meet each other: few paths, few versions, and now and then something that must be refused. */
export class RandomRequests {
  readonly #prng: Prng;
  /** With watches, all nodes can be read: ZooKeeper 3.8.0 also notifies clients that may not read a node. */
  readonly #lists: readonly (readonly AclItem[])[];

  constructor(prng: Prng, hasWatches: boolean) {
    this.#prng = prng;
    this.#lists = hasWatches
      ? lists.map((list) => (list.length === 0 ? list : [...list, item(1, 'world', 'anyone')]))
      : lists;
  }

  /**
   * A quota for a part of the tree, which stays as it is: ZooKeeper refuses also what makes a part smaller while it is
   * above its limit, and holdfast does not.
   */
  static quota(): readonly Request[] {
    const data = 'count=-1,bytes=-1=;byteHardLimit=60;countHardLimit=4';
    const used = { data: 'count=0,bytes=0', operation: op.create };
    return [create(quota), create(limits, { data }), create(stats, used)];
  }

  next(watches: WatchKind): Request {
    const prng = this.#prng;
    if (watches !== 'none' && prng.chance(0.15)) return this.#aboutWatches(watches);
    if (prng.chance(0.4)) return this.#read(watches === 'once');
    if (prng.chance(0.15)) return multi(this.#several(() => this.#write(true)));
    if (prng.chance(0.05)) return setAcl(this.#path(), this.#acl(), this.#version());
    if (prng.chance(0.03)) return read(op.getData, stats);
    return this.#write(false);
  }

  #several(make: () => Request): readonly Request[] {
    return Array.from({ length: this.#prng.integer(0, 4) }, make);
  }

  #path(): string {
    if (this.#prng.chance(0.02)) return this.#prng.pick(fixed);
    return this.#prng.pick(this.#prng.chance(0.06) ? odd : parts);
  }

  #version(): number {
    return this.#prng.pick([-1, -1, -1, 0, 1, 2]);
  }

  #data(): string | undefined {
    return this.#prng.chance(0.1) ? undefined : 'x'.repeat(this.#prng.integer(0, 20));
  }

  #acl(): readonly AclItem[] {
    return this.#prng.chance(0.8) ? everyone : this.#prng.pick(this.#lists);
  }

  #write(isInMulti: boolean): Request {
    const prng = this.#prng;
    const path = this.#path();
    const choice = prng.integer(0, isInMulti ? 10 : 9);
    if (choice === 0) return createContainer(path);
    if (choice === 1) return createTtl(path, prng.pick([1_000_000, 1_000_000, 0, -5]));
    if (choice <= 5) return this.#create(path);
    if (choice <= 7) return remove(path, this.#version());
    if (choice <= 9) return setData(path, this.#data(), this.#version());
    return check(path, this.#version());
  }

  #create(path: string): Request {
    const flags = this.#prng.pick([0, 0, 0, 1, 1, 2, 3, 9]);
    const operation = this.#prng.pick([op.create, op.create2]);
    return create(path, { data: this.#data(), acl: this.#acl(), flags, operation });
  }

  #read(mayWatch: boolean): Request {
    const prng = this.#prng;
    const path = this.#path();
    const operation = prng.pick([
      ...[op.exists, op.exists, op.getData, op.getData, op.getChildren, op.getChildren2],
      ...[op.getAcl, op.getEphemerals, op.getAllChildrenNumber, op.whoAmI, op.multiRead],
    ]);
    if (operation !== op.multiRead) return read(operation, path, mayWatch && prng.chance(0.7));
    const reads = this.#several(() => read(prng.pick([op.getData, op.getChildren]), this.#path()));
    return multi(reads, op.multiRead);
  }

  #aboutWatches(watches: WatchKind): Request {
    const prng = this.#prng;
    const path = prng.pick(parts);
    const chosen = prng.fraction();
    // 1: children, 2: data, 3: any. ZooKeeper 3.8 finds persistent ones by the first two as well.
    const kind = watches === 'once' ? prng.integer(1, 3) : 3;
    if (chosen < 0.2) return aboutWatch(op.removeWatches, path, kind);
    if (chosen < 0.4) return aboutWatch(op.checkWatches, path, kind);
    if (watches === 'recursive') return addWatch(path, true);
    if (watches === 'persistent') return addWatch(path, false);
    const paths = (): readonly string[] => parts.filter(() => prng.chance(0.2));
    return setWatches(prng.integer(0, 5000), [paths(), paths(), paths()]);
  }
}
