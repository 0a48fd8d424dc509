import type { Guest } from './admission.ts';

/** A handshake takes about 2 ms of the processor. */
const EVERY_MS = 5;

/** Begins the handshakes of each client one after the other, so that those of others do not wait behind thousands. */
export class HandshakePace {
  readonly #lines = new Map<string, Map<Guest, () => void>>();

  add(guest: Guest, begin: () => void): void {
    const { client, socket } = guest;
    const known = this.#lines.get(client);
    const line = (known ?? new Map<Guest, () => void>()).set(guest, begin);
    socket.once('close', () => line.delete(guest));
    this.#lines.set(client, line);
    if (known === undefined) this.#next(client);
  }

  #next(client: string): void {
    const line = this.#lines.get(client);
    const [first] = line ?? [];
    if (first === undefined) {
      this.#lines.delete(client);
      return;
    }
    const [guest, begin] = first;
    line?.delete(guest);
    if (!guest.socket.destroyed) begin();
    setTimeout(() => this.#next(client), EVERY_MS);
  }
}
