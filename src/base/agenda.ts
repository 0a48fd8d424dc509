import { Heap } from './heap.ts';
import type { Instant } from './instant.ts';

/** The items that need work, now or at a deadline. An item that needs none costs nothing. */
export class Agenda<Item> {
  #marked = new Set<Item>();
  readonly #deadlines = new Map<Item, Instant>();
  /** It also holds replaced deadlines, which are dropped when they reach the top. */
  readonly #queue = new Heap<{ readonly item: Item; readonly at: Instant }>((a, b) => a.at < b.at);

  get marked(): ReadonlySet<Item> {
    return this.#marked;
  }

  get deadline(): Instant | undefined {
    const queue = this.#queue;
    while (queue.first && this.#deadlines.get(queue.first.item) !== queue.first.at) queue.pop();
    return queue.first?.at;
  }

  mark(items: Iterable<Item>): void {
    for (const item of items) this.#marked.add(item);
  }

  /** Replaces the deadline of the item. */
  schedule(item: Item, at: Instant | undefined): void {
    if (at === undefined) return void this.#deadlines.delete(item);
    if (this.#deadlines.get(item) !== at) this.#queue.push({ item, at });
    this.#deadlines.set(item, at);
  }

  /** Removes and returns the marked items, and those whose deadline has passed. */
  take(now: Instant): ReadonlySet<Item> {
    const due = this.#marked;
    this.#marked = new Set();
    while ((this.deadline ?? Infinity) <= now && this.#queue.first !== undefined) {
      due.add(this.#queue.first.item);
      this.#deadlines.delete(this.#queue.first.item);
    }
    return due;
  }
}
