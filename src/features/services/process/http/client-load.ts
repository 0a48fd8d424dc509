import type { Places } from '../../../../runtime/service/admission.ts';

/** Connections, and as many requests that wait for their answer, such as blocking queries. */
export const httpPlaces: Places = { all: 20_000, address: 1000 };

/** Counts the requests of each client that wait for their answer. One connection can carry many of them. */
export class ClientLoad {
  readonly #counts = new Map<string, number>();

  /** False if the limit is reached; otherwise one more is open until `leave`. */
  enter(client: string, limit: number): boolean {
    const count = this.#counts.get(client) ?? 0;
    if (count >= limit) return false;
    this.#counts.set(client, count + 1);
    return true;
  }

  leave(client: string): void {
    const count = (this.#counts.get(client) ?? 1) - 1;
    if (count <= 0) this.#counts.delete(client);
    else this.#counts.set(client, count);
  }
}
