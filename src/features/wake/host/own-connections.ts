import type { Connections } from '../../../model/network/client-connections.ts';
import { listConnections } from '../../../runtime/connection-list.ts';
import { tcpCounters, trackedForwards } from '../../../runtime/tcp-counters.ts';
import { isListDue, type Signs } from './change-signs.ts';

export interface OwnConnectionsOptions {
  readonly onListed: (connections: Connections) => void;
}

/** A connection is reported before it is a second old. */
const LOOK_MS = 800;
/** A gateway may track a million connections. Then the lists take at most this share of the time. */
const TRACKING_SHARE = 0.05;

/** Follows the TCP connections of the floating addresses of this host. */
export class OwnConnections {
  readonly #options: OwnConnectionsOptions;
  #addresses: readonly string[] = [];
  #listed: (Signs & { readonly count: number; readonly atMs: number }) | undefined;
  #restUntilMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;

  constructor(options: OwnConnectionsOptions) {
    this.#options = options;
  }

  /** The next look lists the connections of these addresses, so many starts in a row share one list. */
  follow(addresses: readonly string[]): void {
    this.#addresses = addresses;
    this.#listed = undefined;
    if (addresses.length === 0) {
      clearInterval(this.#timer);
      this.#timer = undefined;
    } else if (this.#timer === undefined) {
      this.#timer = setInterval(() => this.#look(), LOOK_MS).unref();
      // An address that returns may have connections from before, and may leave again immediately.
      this.#look();
    }
  }

  /** Settles when the connections of the present addresses have been listed. */
  whenListed(): Promise<void> {
    if (this.#listed !== undefined) return Promise.resolve();
    this.#next ??= (this.#running ?? new Promise(setImmediate)).then(() => {
      this.#next = undefined;
      return this.#list(this.#signs());
    });
    return this.#next;
  }

  #look(): void {
    if (this.#running !== undefined || this.#next !== undefined) return;
    if (this.#listed !== undefined && performance.now() < this.#restUntilMs) return;
    const signs = this.#signs();
    const listed = this.#listed;
    const ageMs = performance.now() - (listed?.atMs ?? 0);
    if (listed === undefined || isListDue(signs, { ...listed, ageMs })) void this.#list(signs);
  }

  #signs(): Signs {
    return { ...tcpCounters(), forwarded: trackedForwards() };
  }

  #list(signs: Signs): Promise<void> | undefined {
    const addresses = this.#addresses;
    if (addresses.length === 0) return undefined;
    const { onListed } = this.#options;
    const atMs = performance.now();
    this.#running = listConnections(addresses).then((found) => {
      this.#running = undefined;
      const tookMs = signs.forwarded > 0 ? performance.now() - atMs : 0;
      this.#restUntilMs = atMs + tookMs / TRACKING_SHARE;
      this.#listed = undefined;
      if (found === undefined) return;
      const count = [...found.values()].reduce((sum, { size }) => sum + size, 0);
      if (addresses === this.#addresses) this.#listed = { ...signs, count, atMs };
      onListed(found);
    });
    return this.#running;
  }
}
