const pageBits = 12;
const pageMask = (1 << pageBits) - 1;

/**
 * Records of a few 32-bit integers each, by number. They are outside the JavaScript heap, so that millions of them cost
 * the garbage collector nothing, and it grows by pages, so that it never copies. Number 0 is never used: it means none.
 */
export class IntTable {
  readonly #fields: number;
  readonly #pages: Int32Array[] = [];
  /** The first free record; its first field has the next one. */
  #free = 0;
  #end = 1;
  #count = 0;

  constructor(fields: number) {
    this.#fields = fields;
  }

  get count(): number {
    return this.#count;
  }

  /** All numbers in use are smaller. */
  get end(): number {
    return this.#end;
  }

  get(record: number, field: number): number {
    return this.#pages[record >>> pageBits]?.[(record & pageMask) * this.#fields + field] ?? 0;
  }

  set(record: number, field: number, value: number): void {
    const page = this.#pages[record >>> pageBits];
    if (page !== undefined) page[(record & pageMask) * this.#fields + field] = value;
  }

  /** A record of zeros; the one that was removed last comes first. */
  add(): number {
    this.#count += 1;
    const record = this.#free;
    if (record === 0) return this.extend(this.#end);
    this.#free = this.get(record, 0);
    this.set(record, 0, 0);
    return record;
  }

  /** Makes all records up to this number usable, without counting them; see `adopt`. */
  extend(record: number): number {
    this.#end = Math.max(this.#end, record + 1);
    while (this.#pages.length << pageBits < this.#end) {
      this.#pages.push(new Int32Array(this.#fields << pageBits));
    }
    return record;
  }

  remove(record: number): void {
    const start = (record & pageMask) * this.#fields;
    this.#pages[record >>> pageBits]?.fill(0, start, start + this.#fields);
    this.#count -= 1;
    this.set(record, 0, this.#free);
    this.#free = record;
  }

  /** After records were written by `extend` in any order: finds the free ones between them. */
  adopt(isUsed: (record: number) => boolean): void {
    this.#free = 0;
    this.#count = 0;
    for (let record = this.#end - 1; record > 0; record -= 1) {
      if (isUsed(record)) {
        this.#count += 1;
      } else {
        this.set(record, 0, this.#free);
        this.#free = record;
      }
    }
  }
}
