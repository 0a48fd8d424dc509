import { setMaxListeners } from 'node:events';
import { assert } from '../../../../base/assert.ts';
import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import type { TreeServer } from '../../../coordination/client/tree-connection.ts';
import { ConnectionError, TreeError } from '../../../coordination/client/tree-error.ts';
import { TreeLink } from '../kv/tree-link.ts';
import { EtcdError } from './etcd-error.ts';
import { Replica } from './replica.ts';
import { root } from './stored.ts';

/** A request is refused after this time, as by etcd with its defaults. */
const REQUEST_MS = 7000;
/** A server that does not confirm its data within this time is left, so that no watch is silent because of it. */
const SILENT_MS = 4000;
const PROBE_EVERY_MS = 2000;

const noStore =
  'the interface of etcd needs the coordination service: add "coordination: {}" to the configuration of the cluster';

export type Work<T> = (replica: Replica, signal: AbortSignal) => Promise<T>;

/** Gives requests a copy of the keys, which is loaded at the first request and after each lost connection. */
export class EtcdStore {
  readonly #servers: () => readonly TreeServer[] | undefined;
  readonly #link: TreeLink;
  readonly #replicas = new WeakMap<TreeClient, Replica>();
  #lost = forManyWatches();

  /** `servers`: those of the coordination service, that of this node first; undefined: the cluster has none. */
  constructor(servers: () => readonly TreeServer[] | undefined) {
    this.#servers = servers;
    this.#link = new TreeLink({
      servers: () => servers() ?? [],
      prepare: async (tree) => {
        void probe(tree);
        this.#replicas.set(tree, await Replica.open(tree));
      },
      onEvent: () => {},
      onLost: () => this.#endCopy(),
    });
  }

  /** Aborted when the present copy no longer follows the tree. */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** For work that may be done twice: it is repeated on the next connection. Rejects with an `EtcdError`. */
  repeatable<T>(work: Work<T>): Promise<T> {
    return this.#limited((signal) =>
      this.#with(work, signal).catch((error: unknown) => {
        if (!(error instanceof ConnectionError) || signal.aborted) throw error;
        return this.#with(work, signal);
      }),
    );
  }

  once<T>(work: Work<T>): Promise<T> {
    return this.#limited((signal) => this.#with(work, signal));
  }

  async close(): Promise<void> {
    this.#endCopy();
    await this.#link.close();
  }

  #endCopy(): void {
    this.#lost.abort();
    this.#lost = forManyWatches();
  }

  async #with<T>(work: Work<T>, signal: AbortSignal): Promise<T> {
    const replica = this.#replicas.get(await this.#link.client());
    assert(replica !== undefined, 'a connection without its copy of the keys');
    signal.throwIfAborted();
    return await work(replica, signal);
  }

  async #limited<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    if (this.#servers() === undefined) throw new EtcdError('unimplemented', noStore);
    const controller = new AbortController();
    const { promise: late, reject } = Promise.withResolvers<never>();
    const timer = setTimeout(() => {
      controller.abort(new EtcdError('unavailable', 'etcdserver: request timed out'));
      reject(controller.signal.reason);
    }, REQUEST_MS);
    try {
      return await Promise.race([work(controller.signal), late]);
    } catch (error) {
      throw refusalOf(error);
    } finally {
      clearTimeout(timer);
    }
  }
}

function forManyWatches(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}

/** Runs until the connection ends. */
async function probe(tree: TreeClient): Promise<void> {
  for (let isOpen = true; isOpen; ) {
    const timer = setTimeout(() => tree.connection.abandon('it does not answer'), SILENT_MS);
    isOpen = await tree.sync(root).then(
      () => true,
      (error: unknown) => !(error instanceof ConnectionError),
    );
    clearTimeout(timer);
    await new Promise((resolve) => setTimeout(resolve, PROBE_EVERY_MS).unref());
  }
}

function refusalOf(error: unknown): unknown {
  if (error instanceof ConnectionError) {
    const text = `the coordination service does not answer (${error.message}); whether a change was made is unknown`;
    return new EtcdError('unavailable', text);
  }
  if (!(error instanceof TreeError)) return error;
  if (error.reason === 'full') return new EtcdError('exhausted', error.message);
  const hint =
    error.reason === 'other'
      ? '. Probably the change is larger than its `request-size`: change fewer keys with each request'
      : '';
  return new EtcdError('internal', `coordination service: ${error.message}${hint}`);
}
