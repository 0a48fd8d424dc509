/** The framing of netlink(7), which routing and socket diagnostics share. */

import { words } from './socket-calls.ts';

export interface Message {
  readonly type: number;
  readonly flags: number;
  readonly body: Buffer;
}

export const messageFlags = {
  request: 0x1,
  acknowledge: 0x4,
  replace: 0x100,
  exclusive: 0x200,
  dump: 0x300,
  create: 0x400,
  append: 0x800,
} as const;

const HEADER_BYTES = 16;
/** The upper bits of an attribute's type are flags. */
const TYPE_MASK = 0x3fff;

function aligned(length: number): number {
  return (length + 3) & ~3;
}

export function encodeMessage({ type, flags, body }: Message, sequence: number): Buffer {
  const length = HEADER_BYTES + body.length;
  const header = words(length, type | ((flags | messageFlags.request) << 16), sequence, 0);
  return Buffer.concat([header, body], aligned(length));
}

/** The messages of a datagram. Their bodies are views of it. */
export function* messagesIn(datagram: Buffer): Iterable<Message & { readonly sequence: number }> {
  for (let at = 0; at + HEADER_BYTES <= datagram.length; ) {
    const length = datagram.readUInt32LE(at);
    if (length < HEADER_BYTES || at + length > datagram.length)
      throw new Error('a message of the kernel is incomplete');
    yield {
      type: datagram.readUInt16LE(at + 4),
      flags: datagram.readUInt16LE(at + 6),
      sequence: datagram.readUInt32LE(at + 8),
      body: datagram.subarray(at + HEADER_BYTES, at + length),
    };
    at += aligned(length);
  }
}

/** A number has 32 bits, and a text ends with a zero byte. Undefined gives no attribute. */
export function attribute(type: number, value: Buffer | number | string | undefined): Buffer {
  if (value === undefined) return Buffer.alloc(0);
  if (typeof value === 'number') return attribute(type, words(value));
  if (typeof value === 'string') return attribute(type, Buffer.from(`${value}\0`));
  const length = 4 + value.length;
  return Buffer.concat([words(length | (type << 16)), value], aligned(length));
}

/** Each record begins with its length in 16 bits, as attributes and the next hops of a route do. */
export function recordsIn(bytes: Buffer | undefined): readonly Buffer[] {
  const records: Buffer[] = [];
  for (let at = 0; bytes !== undefined && at + 4 <= bytes.length; ) {
    const length = bytes.readUInt16LE(at);
    if (length < 4 || at + length > bytes.length) break;
    records.push(bytes.subarray(at, at + length));
    at += aligned(length);
  }
  return records;
}

/** The attributes of a message, or those nested in another attribute. */
export class Attributes {
  readonly #values = new Map<number, Buffer>();

  constructor(bytes: Buffer | undefined) {
    for (const record of recordsIn(bytes))
      this.#values.set(record.readUInt16LE(2) & TYPE_MASK, record.subarray(4));
  }

  bytes(type: number): Buffer | undefined {
    return this.#values.get(type);
  }

  number(type: number): number | undefined {
    const value = this.#values.get(type);
    return value?.readUIntLE(0, Math.min(4, value.length));
  }

  text(type: number): string | undefined {
    const value = this.#values.get(type);
    return value && textIn(value);
  }

  nested(type: number): Attributes {
    return new Attributes(this.#values.get(type));
  }
}

export function textIn(bytes: Buffer): string {
  const end = bytes.indexOf(0);
  return bytes.toString('utf8', 0, end < 0 ? bytes.length : end);
}
