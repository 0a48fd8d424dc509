import { TreeClient } from '../../../coordination/client/tree-client.ts';
import {
  TreeConnection,
  type TreeEvent,
  type TreeServer,
} from '../../../coordination/client/tree-connection.ts';
import { ConnectionError } from '../../../coordination/client/tree-error.ts';
import type { Catalog } from '../../model/catalog.ts';
import type { DiscoveryFile } from '../../model/discovery.ts';

/** How long a request waits for a server before it fails: clients give up after 10 s, most earlier. */
const connectWithinMs = 5000;
const pauseMs = 100;
/** How often a process that uses a server of another node looks for the one of its own. */
const returnEveryMs = 30_000;
const proveEveryMs = 250;

export interface LinkParts {
  /** Servers of the coordination service, the one of this node first. */
  readonly servers: () => readonly TreeServer[];
  /** Prepares a new connection, before any other request uses it. */
  readonly prepare: (tree: TreeClient) => Promise<void>;
  readonly onEvent: (event: TreeEvent) => void;
  /** Events may have been missed. */
  readonly onLost: () => void;
}

/** A connection to the coordination service that is opened when it is needed, and again after it has failed. */
export class TreeLink {
  readonly #parts: LinkParts;
  #opening: Promise<TreeClient> | undefined;
  #returns: NodeJS.Timeout | undefined;
  #proofs: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(parts: LinkParts) {
    this.#parts = parts;
  }

  /** Rejects with a `ConnectionError` if no server can be used within a few seconds. */
  client(): Promise<TreeClient> {
    this.#opening ??= this.#open().catch((error: unknown) => {
      this.#opening = undefined;
      throw error;
    });
    return this.#opening;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#proofs);
    clearInterval(this.#returns);
    const tree = await this.#opening?.catch(() => undefined);
    await tree?.connection.close();
  }

  async #open(): Promise<TreeClient> {
    const giveUpAt = performance.now() + connectWithinMs;
    for (;;) {
      const servers = this.#parts.servers();
      let reason: unknown = new ConnectionError('no node runs the coordination service');
      for (const [at, server] of servers.entries()) {
        try {
          return await this.#use(server, at === 0);
        } catch (error) {
          if (!(error instanceof ConnectionError)) throw error;
          reason = error;
        }
      }
      if (performance.now() > giveUpAt || this.#isClosed) throw reason;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }

  async #use(server: TreeServer, isNearest: boolean): Promise<TreeClient> {
    const connection = await TreeConnection.open(server);
    const tree = new TreeClient(connection);
    connection.onEvent = this.#parts.onEvent;
    try {
      await this.#parts.prepare(tree);
    } catch (error) {
      void connection.close();
      throw error;
    }
    connection.onEnd = () => this.#lost();
    // After an upgrade the connection is older than the key.
    const prove = (): void => connection.prove(this.#parts.servers()[0]?.key);
    clearInterval(this.#proofs);
    this.#proofs = setInterval(prove, proveEveryMs).unref();
    clearInterval(this.#returns);
    if (!isNearest) this.#returns = setInterval(() => void this.#return(), returnEveryMs).unref();
    return tree;
  }

  #lost(): void {
    clearInterval(this.#returns);
    this.#opening = undefined;
    this.#parts.onLost();
  }

  /** Goes back to the server of this node, once it works again. */
  async #return(): Promise<void> {
    const [nearest] = this.#parts.servers();
    if (nearest === undefined) return;
    const next = await this.#use(nearest, true).catch(() => undefined);
    if (next === undefined) return;
    const former = this.#opening;
    this.#opening = Promise.resolve(next);
    this.#parts.onLost();
    const before = await former?.catch(() => undefined);
    // It answers what was asked before it ends.
    await before?.connection.close();
  }
}

/** Where the coordination service may run, this node first; undefined: the cluster does not have it. */
export function coordinationServers(
  file: Pick<DiscoveryFile, 'node' | 'coordinationPort' | 'coordinationKey'>,
  catalog: Catalog | undefined,
): readonly TreeServer[] | undefined {
  const { node: self, coordinationPort: port, coordinationKey: key } = file;
  if (port === undefined) return undefined;
  const others = (catalog?.nodes ?? []).filter(({ node, isMember }) => isMember && node !== self);
  return ['127.0.0.1', ...others.map(({ address }) => address)].map((host) => ({
    host,
    port,
    key,
  }));
}
