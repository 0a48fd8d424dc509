import type { Socket } from 'node:net';
import { isLoopback } from '../../../../model/ip-address.ts';

/** For one other machine, and for all programs of this host together. */
export interface LoadLimits {
  readonly remote: number;
  readonly local: number;
}

/** Connections, and as many requests that wait for their answer, such as blocking queries. */
export const loadLimits: LoadLimits = { remote: 1000, local: 16_000 };

/** Where a connection comes from. */
export interface Origin {
  readonly isLocal: boolean;
  /** By the Unix socket. */
  readonly isSocket: boolean;
  /** Its IP address; all programs of this host count as one client. */
  readonly client: string;
}

/** `isSocket`: the server listens on a Unix socket. */
export function originOf({ remoteAddress }: Socket, isSocket: boolean): Origin {
  const isLocal = isSocket || isLoopback(remoteAddress);
  return { isLocal, isSocket, client: isLocal ? 'this host' : (remoteAddress ?? 'unknown') };
}

/** Counts what each client has open. */
export class ClientLoad {
  readonly #counts = new Map<string, number>();
  readonly #limits: LoadLimits;

  constructor(limits: LoadLimits) {
    this.#limits = limits;
  }

  /** The limit, if it is reached; otherwise one more is open until `leave`. */
  enter({ isLocal, client }: Origin): number | undefined {
    const limit = isLocal ? this.#limits.local : this.#limits.remote;
    const count = this.#counts.get(client) ?? 0;
    if (count >= limit) return limit;
    this.#counts.set(client, count + 1);
    return undefined;
  }

  leave({ client }: Origin): void {
    const count = (this.#counts.get(client) ?? 1) - 1;
    if (count <= 0) this.#counts.delete(client);
    else this.#counts.set(client, count);
  }
}
