/** After a longer pause between two observations, this agent or the whole server may have stood still. */
const GAP_MS = 5000;

/** Measures for how long values have not changed. */
export class Standstill<Key> {
  #seen = new Map<Key, { readonly value: unknown; readonly sinceMs: number }>();
  #atMs = -Infinity;

  /** Forgets each key that is not among these. */
  see(values: readonly (readonly [Key, unknown])[], atMs: number): void {
    const before = atMs - this.#atMs > GAP_MS ? undefined : this.#seen;
    this.#atMs = atMs;
    this.#seen = new Map(
      values.map(([key, value]) => {
        const known = before?.get(key);
        return [
          key,
          known !== undefined && known.value === value ? known : { value, sinceMs: atMs },
        ];
      }),
    );
  }

  msOf(key: Key): number {
    return this.#atMs - (this.#seen.get(key)?.sinceMs ?? this.#atMs);
  }
}
