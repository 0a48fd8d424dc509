/** Writes numbers, texts and bytes behind each other into memory that grows with them. Numbers are big-endian. */
export class ByteWriter {
  #buffer: Buffer;
  #length = 0;

  /** `bytes`: memory to begin with. */
  constructor(bytes = 256) {
    this.#buffer = Buffer.allocUnsafe(bytes);
  }

  get length(): number {
    return this.#length;
  }

  byte(value: number): void {
    const at = this.#grow(1);
    this.#buffer[at] = value;
  }

  uint32(value: number): void {
    const at = this.#grow(4);
    this.#buffer.writeUInt32BE(value, at);
  }

  /** Any integer from 0 to 2^53, in 8 bytes. */
  integer(value: number): void {
    const at = this.#grow(8);
    this.#buffer.writeUInt32BE(Math.floor(value / 2 ** 32), at);
    this.#buffer.writeUInt32BE(value >>> 0, at + 4);
  }

  /** Writes bytes without their length. */
  raw(value: Uint8Array): void {
    const at = this.#grow(value.length);
    this.#buffer.set(value, at);
  }

  /** Writes bytes with their length before them. */
  bytes(value: Uint8Array): void {
    const at = this.#grow(4 + value.length);
    this.#buffer.writeUInt32BE(value.length, at);
    this.#buffer.set(value, at + 4);
  }

  /** Writes a text with its length before it. */
  text(value: string): void {
    this.bytes(Buffer.from(value));
  }

  /** All that was written: the same memory, without a copy. */
  finish(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /** Returns where the next `bytes` go. */
  #grow(bytes: number): number {
    const at = this.#length;
    this.#length += bytes;
    if (this.#length > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(2 * this.#buffer.length, this.#length));
      larger.set(this.#buffer.subarray(0, at));
      this.#buffer = larger;
    }
    return at;
  }
}

/** Reads what a `ByteWriter` wrote. Throws a `RangeError` where the data ends too early. */
export class ByteReader {
  readonly #buffer: Buffer;
  #at = 0;

  constructor(data: Uint8Array) {
    this.#buffer = Buffer.from(data.buffer, data.byteOffset, data.length);
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#buffer.length;
  }

  byte(): number {
    this.#at += 1;
    return this.#buffer.readUInt8(this.#at - 1);
  }

  uint32(): number {
    this.#at += 4;
    return this.#buffer.readUInt32BE(this.#at - 4);
  }

  integer(): number {
    const high = this.uint32();
    return high * 2 ** 32 + this.uint32();
  }

  /** A view of the data that is read, without a copy. */
  bytes(): Buffer {
    const length = this.uint32();
    const end = this.#at + length;
    if (end > this.#buffer.length)
      throw new RangeError(`${length} bytes were announced, fewer came`);
    const value = this.#buffer.subarray(this.#at, end);
    this.#at = end;
    return value;
  }

  text(): string {
    return this.bytes().toString('utf8');
  }
}
