/** Number of TLS handshakes that begin in one turn of the event loop. Each takes about a millisecond. */
const PER_TURN = 8;

/** Spreads many handshakes over turns of the event loop, so that a voter still answers while a thousand nodes connect. */
export class HandshakeTurns {
  readonly #waiting: (() => void)[] = [];
  #begun = 0;

  /** Calls `begin` now, or in a later turn. */
  take(begin: () => void): void {
    if (this.#begun >= PER_TURN) {
      this.#waiting.push(begin);
      return;
    }
    if (this.#begun === 0) setImmediate(() => this.#nextTurn());
    this.#begun += 1;
    begin();
  }

  #nextTurn(): void {
    this.#begun = 0;
    for (const begin of this.#waiting.splice(0, PER_TURN)) this.take(begin);
  }
}
