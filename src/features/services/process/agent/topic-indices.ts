export interface SavedIndices {
  /** The index of everything that has not changed since this process had its first catalog. */
  readonly first: number;
  /** The index of removed topics whose index was forgotten. */
  readonly removed: number;
  readonly changed: readonly (readonly [topic: string, index: number])[];
}

/** Topics that are gone and have an index nevertheless, because clients may still wait for them. */
const REMOVED_MAX = 10_000;

/** The index of each result that clients can wait for: it grows when that result changes, and with no other change. Topics have no case. */
export class TopicIndices {
  readonly #first: number;
  #removed: number;
  readonly #changed: Map<string, number>;

  constructor({ first, removed, changed }: SavedIndices) {
    this.#first = first;
    this.#removed = removed;
    this.#changed = new Map(changed.map(([topic, index]) => [topic.toLowerCase(), index]));
  }

  of(topic: string, isThere: boolean): number {
    return this.#changed.get(topic.toLowerCase()) ?? (isThere ? this.#first : this.#removed);
  }

  touch(topic: string, index: number): void {
    this.#changed.set(topic.toLowerCase(), index);
  }

  /** Bounds the memory for topics that come and go. A client that waits for a removed one gets an answer without news. */
  tidy(present: number, isThere: (topic: string) => boolean, index: number): void {
    if (this.#changed.size <= present + REMOVED_MAX) return;
    for (const topic of this.#changed.keys()) if (!isThere(topic)) this.#changed.delete(topic);
    this.#removed = index;
  }

  save(): SavedIndices {
    return { first: this.#first, removed: this.#removed, changed: [...this.#changed] };
  }
}
