import type { Client, ClientRequest } from './client.ts';

export interface FreshRead {
  readonly client: Client;
  readonly request: ClientRequest;
}

/**
 * The `sync` requests that wait until this server has applied everything that was committed when they came. One question
 * to the leader serves all that have come before it.
 */
export class FreshReads {
  #waiting: FreshRead[] = [];
  #asked: FreshRead[] = [];
  /** The question that is open or was answered last. */
  #id = 0;
  #isOpen = false;
  /** What the answer says must be applied first. */
  #index: number | undefined;

  add(read: FreshRead): void {
    this.#waiting.push(read);
  }

  /** The id of the next question, if one is needed and none is open. */
  ask(): number | undefined {
    if (this.#isOpen || this.#waiting.length === 0) return undefined;
    this.#isOpen = true;
    this.#asked = this.#waiting;
    this.#waiting = [];
    this.#id += 1;
    return this.#id;
  }

  confirmed(id: number, index: number): void {
    if (this.#isOpen && id === this.#id) this.#index = index;
  }

  /** The leader was lost before it answered: the next one is asked. */
  unconfirmed(id: number): void {
    if (!this.#isOpen || id !== this.#id) return;
    this.#isOpen = false;
    this.#waiting = [...this.#asked, ...this.#waiting];
    this.#asked = [];
  }

  /** The reads that have seen enough, now that everything up to `applied` is in the tree. */
  takeFresh(applied: number): readonly FreshRead[] {
    if (this.#index === undefined || applied < this.#index) return [];
    const reads = this.#asked;
    this.#index = undefined;
    this.#isOpen = false;
    this.#asked = [];
    return reads;
  }
}
