import { type InstanceId, primitiveOf, type ResourceId } from '../ids.ts';

/** Rows about instances, with an index by primitive. A key always belongs to the same instance. */
export class RowTable<Key, Row extends { readonly instance: InstanceId }> extends Map<Key, Row> {
  readonly #byPrimitive = new Map<ResourceId, Key[]>();
  /** The primitives with a changed row, until a reader clears this set. */
  readonly touched: Set<ResourceId> = new Set();

  /** The rows of a primitive, in the order of the table. */
  of(primitive: ResourceId): readonly Row[] {
    return this.#byPrimitive.get(primitive)?.map((key) => this.get(key) as Row) ?? [];
  }

  /** The rows of these primitives, or all. */
  within(primitives: ReadonlySet<ResourceId> | undefined): readonly Row[] {
    return primitives ? [...primitives].flatMap((id) => this.of(id)) : [...this.values()];
  }

  fill(entries: Iterable<readonly [Key, Row]>): this {
    for (const [key, row] of entries) this.set(key, row);
    return this;
  }

  override set(key: Key, row: Row): this {
    const id = primitiveOf(row.instance);
    const keys = this.#byPrimitive.get(id);
    if (keys === undefined) this.#byPrimitive.set(id, [key]);
    else if (!this.has(key)) keys.push(key);
    this.touched.add(id);
    return super.set(key, row);
  }

  override delete(key: Key): boolean {
    const row = this.get(key);
    if (row === undefined) return false;
    const id = primitiveOf(row.instance);
    const keys = this.#byPrimitive.get(id) ?? [];
    keys.splice(keys.indexOf(key), 1);
    if (keys.length === 0) this.#byPrimitive.delete(id);
    this.touched.add(id);
    return super.delete(key);
  }
}
