const upperHalf = 0x1_0000_0000;
const none: Buffer = Buffer.alloc(0);
/** Up to this number of bytes a loop copies faster than a call of `Buffer.copy`. */
const loopMax = 100;

/** The same bytes as a `Buffer`, without a copy. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * Reads the types of the client protocol, all big-endian. One reader serves many records, so that a request needs no
 * object. It never throws: a read beyond the end gives zeros and sets `isBroken`, which is checked once per record.
 *
 * Texts and data are **byte strings**: one character (0 to 255) for each byte. Paths are compared and stored in this
 * form; `textOf` makes a text for people of it.
 */
export class WireReader {
  #bytes: Buffer = none;
  #at = 0;
  #end = 0;
  /** The record was shorter than its type, or a text was missing. */
  isBroken = false;

  /** Continues with these bytes. They must not change until the record is read. */
  reset(bytes: Buffer, start: number = 0, end: number = bytes.length): this {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
    this.isBroken = false;
    return this;
  }

  /** Offset of the next byte in the buffer that `reset` got. */
  get at(): number {
    return this.#at;
  }

  get end(): number {
    return this.#end;
  }

  get bytes(): Buffer {
    return this.#bytes;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#end;
  }

  /** Moves forward; false and `isBroken` if there are not so many bytes. */
  skip(count: number): boolean {
    if (count < 0 || count > this.#end - this.#at) {
      this.isBroken = true;
      this.#at = this.#end;
      return false;
    }
    this.#at += count;
    return true;
  }

  byte(): number {
    return this.skip(1) ? (this.#bytes[this.#at - 1] ?? 0) : 0;
  }

  bool(): boolean {
    return this.byte() !== 0;
  }

  int(): number {
    if (!this.skip(4)) return 0;
    const bytes = this.#bytes;
    const at = this.#at;
    return (
      ((bytes[at - 4] ?? 0) << 24) |
      ((bytes[at - 3] ?? 0) << 16) |
      ((bytes[at - 2] ?? 0) << 8) |
      (bytes[at - 1] ?? 0)
    );
  }

  /** Exact below 2^53, as all numbers of the tree are. What a client sends beyond that stays beyond it. */
  long(): number {
    const high = this.int();
    return high * upperHalf + (this.int() >>> 0);
  }

  /** A byte string; undefined for null, which data may be. */
  data(): string | undefined {
    const length = this.int();
    if (length < 0 || !this.skip(length)) return undefined;
    return this.#bytes.toString('latin1', this.#at - length, this.#at);
  }

  /** A byte string that must not be null, such as a path. */
  text(): string {
    const text = this.data();
    if (text !== undefined) return text;
    this.isBroken = true;
    return '';
  }

  /** Moves behind a text or data without reading it. */
  skipData(): void {
    const length = this.int();
    if (length > 0) this.skip(length);
  }
}

/** Writes the types of the client protocol into one buffer that grows. */
export class WireWriter {
  #bytes: Buffer;
  #length = 0;

  constructor(capacity: number = 1024) {
    this.#bytes = Buffer.allocUnsafeSlow(capacity);
  }

  get length(): number {
    return this.#length;
  }

  /** The buffer: what was written is in its first `length` bytes, until the next change. */
  get bytes(): Buffer {
    return this.#bytes;
  }

  /** Removes all from this offset on. */
  truncate(length: number = 0): void {
    this.#length = length;
  }

  /** Gives what was written, and begins with a new buffer. */
  take(capacity: number = 1024): Buffer {
    const taken = this.#bytes.subarray(0, this.#length);
    this.#bytes = Buffer.allocUnsafeSlow(capacity);
    this.#length = 0;
    return taken;
  }

  /** Makes room for `count` bytes, which the caller writes at the returned offset of `bytes`. */
  reserve(count: number): number {
    const at = this.#length;
    const length = at + count;
    if (length > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(length, this.#bytes.length * 2));
      this.#bytes.copy(larger, 0, 0, at);
      this.#bytes = larger;
    }
    this.#length = length;
    return at;
  }

  byte(value: number): void {
    const at = this.reserve(1);
    this.#bytes[at] = value;
  }

  bool(value: boolean): void {
    this.byte(value ? 1 : 0);
  }

  int(value: number): void {
    this.setInt(this.reserve(4), value);
  }

  long(value: number): void {
    this.setLong(this.reserve(8), value);
  }

  /** Overwrites an int: a length that is known only afterwards. */
  setInt(at: number, value: number): void {
    putInt(this.#bytes, at, value);
  }

  setLong(at: number, value: number): void {
    putLong(this.#bytes, at, value);
  }

  /** A byte string with its length; undefined becomes null. */
  data(value: string | undefined): void {
    if (value === undefined) {
      this.int(-1);
      return;
    }
    this.int(value.length);
    this.raw(value);
  }

  /** A byte string without its length. */
  raw(value: string): void {
    const at = this.reserve(value.length);
    this.#bytes.write(value, at, 'latin1');
  }

  /** Bytes as they are, without a length. */
  copy(source: Buffer, start: number = 0, end: number = source.length): void {
    const at = this.reserve(end - start);
    const bytes = this.#bytes;
    if (end - start > loopMax) source.copy(bytes, at, start, end);
    else for (let i = start; i < end; i += 1) bytes[at + i - start] = source[i] ?? 0;
  }

  /** All that another writer has. */
  append(other: WireWriter): void {
    this.copy(other.bytes, 0, other.length);
  }
}

export function putInt(bytes: Buffer, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

export function putLong(bytes: Buffer, at: number, value: number): void {
  putInt(bytes, at, Math.floor(value / upperHalf));
  putInt(bytes, at + 4, value);
}

/** A byte string as text, for people and JSON. */
export function textOf(byteString: string): string {
  return Buffer.from(byteString, 'latin1').toString('utf8');
}

/** The byte string of a text: its UTF-8. */
export function byteStringOf(text: string): string {
  return Buffer.from(text, 'utf8').toString('latin1');
}
