import type { NodeId } from '../../../../model/ids.ts';
import { journal } from '../../../../runtime/journal.ts';
import { transact } from '../../../coordination/client/transaction.ts';
import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import type { TreeEvent, TreeServer } from '../../../coordination/client/tree-connection.ts';
import type { Catalog } from '../../model/catalog.ts';
import type { CopiedKeys } from '../../model/discovery.ts';
import { fixedPaths, keyOfPath, place, root } from '../../model/key-path.ts';
import type { CatalogView } from '../catalog-view.ts';
import { hasFailed } from './failed-checks.ts';
import { KeyStore } from './key-store.ts';
import { KeyWaiters } from './key-waiters.ts';
import { endSession, releaseForgottenLocks, releaseLocks } from './session-ends.ts';
import { SessionStore } from './session-store.ts';
import { TreeLink } from './tree-link.ts';

export interface KeyServiceParts {
  /** This node. */
  readonly self: NodeId;
  readonly view: CatalogView;
  readonly copiedKeys?: () => readonly CopiedKeys[] | undefined;
  /** Servers of the coordination service, that of this node first; undefined: the cluster has none. */
  readonly servers: () => readonly TreeServer[] | undefined;
}

/** The waiters for sessions: no key has this name, because it is empty. */
export const sessionsRange = { key: '', isPrefix: false } as const;

/**
 * Keys, sessions and locks in the coordination service. Each node has one; they know nothing of each other, and every rule is
 * kept by the transactions of the store.
 */
export class KeyService {
  readonly link: TreeLink;
  readonly keys: KeyStore;
  readonly sessions: SessionStore;
  readonly waiters: KeyWaiters = new KeyWaiters();
  readonly #parts: KeyServiceParts;
  readonly #stopFollowing: () => void;
  /** The nodes and checks that had failed in the last catalog. */
  #failures = '';
  #isUsed = false;

  constructor(parts: KeyServiceParts) {
    this.#parts = parts;
    this.link = new TreeLink({
      servers: () => parts.servers() ?? [],
      prepare: (tree) => this.#prepare(tree),
      onEvent: (event) => this.#changed(event),
      onLost: () => this.waiters.allChanged(),
    });
    this.keys = new KeyStore(this.link);
    this.sessions = new SessionStore(this.link);
    this.#stopFollowing = parts.view.onChange(() => this.#catalogChanged());
  }

  get self(): NodeId {
    return this.#parts.self;
  }

  /** The keys that cannot be changed here. */
  get copiedKeys(): readonly CopiedKeys[] {
    return this.#parts.copiedKeys?.() ?? [];
  }

  get hasStore(): boolean {
    return this.#parts.servers() !== undefined;
  }

  get catalog(): Catalog | undefined {
    return this.#parts.view.catalog;
  }

  async close(): Promise<void> {
    this.#stopFollowing();
    await this.link.close();
  }

  async #prepare(tree: TreeClient): Promise<void> {
    await createPlaces(tree);
    await Promise.all([tree.watchBelow(place.kv), tree.watchBelow(place.alive)]);
    await releaseForgottenLocks(tree);
    this.#isUsed = true;
    await this.#endFailedSessions(tree);
  }

  #changed({ kind, path }: TreeEvent): void {
    if (path.startsWith(`${place.kv}/`)) {
      const key = keyOfPath(path);
      if (key !== undefined) this.waiters.changed(key);
      return;
    }
    // A renewal changes nothing that a client can see.
    if (kind === 'changed') return;
    this.waiters.changed(sessionsRange.key);
    const session = path.slice(place.alive.length + 1);
    if (kind === 'deleted') this.#inBackground((tree) => releaseLocks(tree, session));
  }

  #catalogChanged(): void {
    const { catalog } = this;
    if (catalog === undefined || !this.#isUsed || !this.hasStore) return;
    const failures = failuresIn(catalog);
    if (failures === this.#failures) return;
    this.#failures = failures;
    this.#inBackground((tree) => this.#endFailedSessions(tree));
  }

  /** Every node does this: the one of the session may be the one that failed. */
  async #endFailedSessions(tree: TreeClient): Promise<void> {
    const { catalog } = this;
    // An old copy may not know of a node that has come back.
    if (catalog === undefined || this.#parts.view.ageMs > 0) return;
    const { items } = await this.sessions.readWith(tree);
    const failed = items.filter((session) => hasFailed(session, catalog));
    await Promise.all(failed.map(({ id }) => endSession(tree, id)));
  }

  /** If it fails, the next connection does it, or the client that wants the lock. */
  #inBackground(work: (tree: TreeClient) => Promise<void>): void {
    this.link
      .client()
      .then(work)
      .catch((error: Error) => journal('info', `cannot release locks now: ${error.message}`));
  }
}

function failuresIn({ nodes, instances }: Catalog): string {
  const lost = nodes.filter(({ isMember }) => !isMember).map(({ node }) => node);
  const present = nodes.length;
  const checks = instances.flatMap(({ node, checks: all }) =>
    all.map(({ id, status }) => `${node} ${id} ${status === 'critical'}`),
  );
  return [present, ...lost, ...checks].join('\n');
}

/** All of them or none: another process may do the same now. */
async function createPlaces(tree: TreeClient): Promise<void> {
  const isThere = (await tree.children('/')).includes(root.slice(1));
  if (isThere) return;
  await transact(
    tree,
    fixedPaths.map((path) => ({ kind: 'create', path })),
  );
}
