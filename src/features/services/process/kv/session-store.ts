import { randomUUID } from 'node:crypto';
import { readFolder, readTogether, transact } from '../../../coordination/client/transaction.ts';
import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import { missing, unless } from '../../../coordination/client/tree-copy.ts';
import { place } from '../../model/key-path.ts';
import type { Found } from './key-reads.ts';
import { alivePath, sessionPath } from './key-state.ts';
import { endSession } from './session-ends.ts';
import {
  isSessionId,
  readSession,
  type SessionInfo,
  type SessionRequest,
  sessionData,
} from './session-info.ts';
import type { TreeLink } from './tree-link.ts';

/** Consul ends a session after twice its time, and clients such as Patroni ask for half of what they need. */
const ttlFactor = 2;

/** Sessions: the owners of locks. Every process can renew and end each of them. */
export class SessionStore {
  readonly #link: TreeLink;

  constructor(link: TreeLink) {
    this.#link = link;
  }

  async create(session: SessionRequest): Promise<string> {
    const id = randomUUID();
    const { ttl } = session;
    const lifetime = ttl === undefined ? undefined : { ttlMs: ttl.ms * ttlFactor };
    const tree = await this.#link.client();
    await transact(tree, [
      { kind: 'create', path: sessionPath(id), data: sessionData(session) },
      { kind: 'create', path: alivePath(id), lifetime },
    ]);
    return id;
  }

  /** Undefined: it has ended. */
  async renew(id: string): Promise<SessionInfo | undefined> {
    if (!isSessionId(id)) return undefined;
    const tree = await this.#link.client();
    // Any change lets the node live for its whole time again.
    const stat = await unless(missing, tree.set(alivePath(id), undefined));
    if (stat === undefined) return undefined;
    return (await readSessions(tree, [id])).at(0);
  }

  async end(id: string): Promise<void> {
    if (isSessionId(id)) await endSession(await this.#link.client(), id);
  }

  /** All sessions, with an index that does not change when one is renewed. */
  async readWith(tree: TreeClient): Promise<Found<SessionInfo>> {
    const { names, stat } = await readFolder(tree, place.alive);
    return { index: Math.max(1, stat.pzxid), items: await readSessions(tree, names) };
  }
}

/** The sessions, without those that have ended meanwhile. */
async function readSessions(
  tree: TreeClient,
  ids: readonly string[],
): Promise<readonly SessionInfo[]> {
  if (ids.length === 0) return [];
  const nodes = await readTogether(tree, ids.map(sessionPath));
  return ids.flatMap((id, at) => {
    const node = nodes[at];
    return node === undefined ? [] : [readSession(id, node)];
  });
}
