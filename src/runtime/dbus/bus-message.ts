import { aligned, MalformedMessage, ValueReader } from './value-reader.ts';

/*
 * Messages of D-Bus (specification, "Message Format"):
 *
 *   byte order 1 | type 1 | flags 1 | version 1 | body length 4 | serial 4 | fields a(yv) | padding to 8 | body
 */

const version = 1;
const littleEndian = 0x6c;
const bigEndian = 0x42;
const messageBytesMax = 2 ** 27;

/** The bytes from which the length of a message follows. */
export const prefixBytes = 16;

export const messageType = { call: 1, reply: 2, error: 3, signal: 4 } as const;

const field = {
  path: 1,
  interface: 2,
  member: 3,
  errorName: 4,
  replySerial: 5,
  destination: 6,
  signature: 8,
} as const;

/** A call of a method. All methods that holdfast needs take only strings. */
export interface MethodCall {
  /** Absent on a connection without a bus. */
  readonly destination?: string;
  readonly path: string;
  readonly interface: string;
  readonly member: string;
  readonly args?: readonly string[];
}

/** A received message. A field that it does not have is empty, or 0. */
export interface BusMessage {
  readonly type: number;
  readonly path: string;
  readonly member: string;
  readonly destination: string;
  readonly errorName: string;
  readonly replySerial: number;
  /** Reads the arguments, so that those of an unwanted message are never read. Throws `MalformedMessage`. */
  readonly readBody: () => readonly unknown[];
}

/** Encodes a call. Its strings must not contain NUL. */
export function encodeCall(call: MethodCall, serial: number): Buffer {
  const { args = [], destination } = call;
  const fields = joined(8, [
    encodeField(field.path, 'o', encodeString(call.path)),
    encodeField(field.interface, 's', encodeString(call.interface)),
    encodeField(field.member, 's', encodeString(call.member)),
    ...(destination === undefined
      ? []
      : [encodeField(field.destination, 's', encodeString(destination))]),
    encodeField(field.signature, 'g', encodeSignature('s'.repeat(args.length))),
  ]);
  const body = joined(4, args.map(encodeString));
  const prefix = Buffer.alloc(prefixBytes);
  prefix.set([littleEndian, messageType.call, 0, version]);
  prefix.writeUInt32LE(body.length, 4);
  prefix.writeUInt32LE(serial, 8);
  prefix.writeUInt32LE(fields.length, 12);
  return joined(8, [prefix, fields, body]);
}

/** The length of the message that begins with these bytes, of which there are at least `prefixBytes`. */
export function messageBytes(bytes: Buffer): number {
  if ((bytes[0] !== littleEndian && bytes[0] !== bigEndian) || bytes[3] !== version) {
    throw new MalformedMessage('this is not version 1 of D-Bus');
  }
  const length = headerBytes(bytes) + numberAt(bytes, 4);
  if (length > messageBytesMax) throw new MalformedMessage('a message is too long');
  return length;
}

/** Decodes the header of a whole message. Throws `MalformedMessage`. */
export function decodeMessage(bytes: Buffer): BusMessage {
  const isLittleEndian = bytes[0] === littleEndian;
  const bodyAt = headerBytes(bytes);
  const header = new ValueReader(bytes.subarray(0, bodyAt), isLittleEndian).values('yyyyuua(yv)');
  const fields = new Map(header.at(-1) as readonly [number, unknown][]);
  const text = (code: number): string => String(fields.get(code) ?? '');
  return {
    type: Number(header[1]),
    path: text(field.path),
    member: text(field.member),
    destination: text(field.destination),
    errorName: text(field.errorName),
    replySerial: Number(fields.get(field.replySerial) ?? 0),
    readBody: () =>
      new ValueReader(bytes.subarray(bodyAt), isLittleEndian).values(text(field.signature)),
  };
}

function headerBytes(bytes: Buffer): number {
  return aligned(prefixBytes + numberAt(bytes, 12), 8);
}

function numberAt(bytes: Buffer, at: number): number {
  return bytes[0] === littleEndian ? bytes.readUInt32LE(at) : bytes.readUInt32BE(at);
}

/** Code and signature take four bytes, so the value needs no padding. */
function encodeField(code: number, type: 'o' | 's' | 'g', value: Buffer): Buffer {
  return Buffer.concat([Buffer.of(code), encodeSignature(type), value]);
}

function encodeString(text: string): Buffer {
  const bytes = Buffer.from(`\0\0\0\0${text}\0`);
  bytes.writeUInt32LE(bytes.length - 5);
  return bytes;
}

function encodeSignature(signature: string): Buffer {
  return Buffer.concat([Buffer.of(signature.length), Buffer.from(`${signature}\0`)]);
}

/** Joins parts so that each begins at a multiple of `boundary`. */
function joined(boundary: number, parts: readonly Buffer[]): Buffer {
  const last = parts.length - 1;
  const padded = parts.map((part, at) =>
    at === last ? part : Buffer.concat([part], aligned(part.length, boundary)),
  );
  return Buffer.concat(padded);
}
