import { randomBytes } from 'node:crypto';
import { isLogKey, type LogKey, type LogKeyStore } from '../runtime/pki/log-key-file.ts';

/** The keys that have replaced the first log key, as this node has them. None is ever dropped: a witness may keep old entries. */
export class LogKeySet {
  readonly #store: LogKeyStore;
  #keys: readonly LogKey[];
  #stored: readonly LogKey[];

  constructor(store: LogKeyStore) {
    this.#store = store;
    this.#keys = store.load();
    this.#stored = this.#keys;
  }

  /** By generation. */
  get keys(): readonly LogKey[] {
    return this.#keys;
  }

  /** Those that outlive a restart. */
  get stored(): readonly LogKey[] {
    return this.#stored;
  }

  get newest(): LogKey | undefined {
    return this.#keys.at(-1);
  }

  get(id: string): LogKey | undefined {
    return this.#keys.find((key) => key.id === id);
  }

  /** Whether a key of this generation may have sealed the entry or snapshot at an index. The first key has generation 0. */
  allows(generation: number, index: number): boolean {
    return this.#keys.every(
      (key) => key.generation <= generation || key.onlyFrom === undefined || index < key.onlyFrom,
    );
  }

  make(generation: number, readers: readonly number[]): void {
    const id = randomBytes(8).toString('hex');
    const keyBase64 = randomBytes(32).toString('base64');
    this.add([{ id, generation, keyBase64, readers }]);
  }

  /** Of two limits for the same key the lower one holds: each leader has proven its own. */
  add(keys: readonly LogKey[]): void {
    for (const key of keys.filter(isLogKey)) {
      const known = this.get(key.id);
      const limitOf = ({ onlyFrom }: LogKey): number => onlyFrom ?? Number.POSITIVE_INFINITY;
      if (known !== undefined && limitOf(known) <= limitOf(key)) continue;
      const others = this.#keys.filter((other) => other !== known);
      this.#keys = [...others, key].toSorted((a, b) => a.generation - b.generation);
    }
    this.save();
  }

  /** Also repeats a write that has failed. */
  save(): void {
    if (this.#stored !== this.#keys && this.#store.save(this.#keys)) this.#stored = this.#keys;
  }
}

/** Equal for two nodes that know the same of a key. It reveals nothing of the key. */
export function markOf({ id, onlyFrom }: LogKey): string {
  return `${id} ${onlyFrom ?? ''}`;
}
