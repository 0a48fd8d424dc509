import type { DiskWrite, NodeEffect } from '../node-io.ts';

/** Writes in progress, from all parts of a node, with one sequence of tickets. */
export class DiskQueue {
  readonly #emit: (effect: NodeEffect) => void;
  #nextTicket = 1;
  /** The writes that are not yet on disk, oldest first. */
  readonly #writes: { readonly ticket: number; readonly done: () => void }[] = [];

  constructor(emit: (effect: NodeEffect) => void) {
    this.#emit = emit;
  }

  get isWriting(): boolean {
    return this.#writes.length > 0;
  }

  /** `done` is called once the write is durable, in the order of the writes. */
  write(write: DiskWrite, done: () => void): void {
    const ticket = this.#nextTicket;
    this.#nextTicket += 1;
    this.#writes.push({ ticket, done });
    this.#emit({ kind: 'persist', ticket, write });
  }

  /** This write and all before it are on disk. */
  persisted(ticket: number): void {
    for (;;) {
      const first = this.#writes[0];
      if (first === undefined || first.ticket > ticket) return;
      this.#writes.shift();
      first.done();
    }
  }
}
