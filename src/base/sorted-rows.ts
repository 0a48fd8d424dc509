import { compareText } from './order.ts';

/** Above this number of changes one sort is cheaper than an insertion for each. */
const INSERTIONS_MAX = 64;

/** Rows of a table in the order of their keys. A change costs a search and a copy of the list, and no look at the other rows. */
export class SortedRows<Row> {
  readonly #table: Pick<ReadonlyMap<string, Row>, 'get' | 'has'>;
  readonly #changed: Set<string>;
  #keys: string[] = [];
  #rows: readonly Row[] = [];

  constructor(table: ReadonlyMap<string, Row>, keys: Iterable<string> = table.keys()) {
    this.#table = table;
    this.#changed = new Set(keys);
  }

  /** The row was added, replaced or deleted. */
  touch(key: string): void {
    this.#changed.add(key);
  }

  /** The same array until the next change. */
  get list(): readonly Row[] {
    if (this.#changed.size === 0) return this.#rows;
    this.#rows = this.#changed.size > INSERTIONS_MAX ? this.#sorted() : this.#patched();
    this.#changed.clear();
    return this.#rows;
  }

  #sorted(): readonly Row[] {
    const present = [...this.#changed].filter((key) => this.#table.has(key));
    this.#keys = [...this.#keys.filter((key) => !this.#changed.has(key)), ...present].sort(
      compareText,
    );
    return this.#keys.map((key) => this.#table.get(key) as Row);
  }

  #patched(): readonly Row[] {
    const keys = this.#keys;
    const rows = [...this.#rows];
    for (const key of this.#changed) {
      const at = placeOf(key, keys);
      const row = this.#table.get(key);
      const replaced = Number(keys[at] === key);
      keys.splice(at, replaced, ...(row === undefined ? [] : [key]));
      rows.splice(at, replaced, ...(row === undefined ? [] : [row]));
    }
    return rows;
  }
}

function placeOf(key: string, keys: readonly string[]): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareText(keys[middle] as string, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
