import { type DnsQuery, type ResultCode, recordType, resultCode } from './message.ts';

/** Bytes of the header, and so the place of the question. */
export const headerBytes = 12;
const nameBytesMax = 255;
const internetClass = 1;
const anyClass = 255;
const answerBit = 0x8000;
const recursionBit = 0x0100;

export type QueryReading =
  | { readonly kind: 'query'; readonly query: DnsQuery }
  /** The client gets this code instead of an answer. */
  | { readonly kind: 'refusal'; readonly id: number; readonly code: ResultCode }
  /** No answer: the packet is too short, or an answer itself. */
  | { readonly kind: 'noise' };

/** Reads a packet of a client. It may contain anything. */
export function readQuery(packet: Buffer): QueryReading {
  if (packet.length < headerBytes) return { kind: 'noise' };
  const id = packet.readUInt16BE(0);
  const flags = packet.readUInt16BE(2);
  if ((flags & answerBit) !== 0) return { kind: 'noise' };
  const refusal = (code: ResultCode): QueryReading => ({ kind: 'refusal', id, code });
  if (((flags >> 11) & 0xf) !== 0) return refusal(resultCode.notImplemented);
  if (packet.readUInt16BE(4) !== 1) return refusal(resultCode.unreadable);
  const name = readName(packet);
  if (name === undefined || name.end + 4 > packet.length) return refusal(resultCode.unreadable);
  const type = packet.readUInt16BE(name.end);
  const recordClass = packet.readUInt16BE(name.end + 2);
  const end = name.end + 4;
  const extension = readExtension(packet, end);
  if (extension === undefined) return refusal(resultCode.unreadable);
  if (extension.version !== 0) return refusal(resultCode.badVersion);
  if (recordClass !== internetClass && recordClass !== anyClass) return refusal(resultCode.refused);
  return {
    kind: 'query',
    query: {
      id,
      labels: name.labels,
      type,
      wantsRecursion: (flags & recursionBit) !== 0,
      question: packet.subarray(headerBytes, end),
      answerBytesMax: extension.answerBytesMax,
    },
  };
}

/** The name of the question. It is the first one, so it cannot point to another one. */
function readName(
  packet: Buffer,
): { readonly labels: readonly string[]; readonly end: number } | undefined {
  const labels: string[] = [];
  let at = headerBytes;
  for (;;) {
    const length = packet[at];
    if (length === undefined || length > 63) return undefined;
    at += 1;
    if (at + length > packet.length || at + length - headerBytes > nameBytesMax) return undefined;
    if (length === 0) return { labels, end: at };
    labels.push(packet.toString('utf8', at, at + length).toLowerCase());
    at += length;
  }
}

interface Extension {
  readonly version: number;
  readonly answerBytesMax: number | undefined;
}

/** Looks for EDNS (RFC 6891) among the records behind the question; undefined: they cannot be read. */
function readExtension(packet: Buffer, start: number): Extension | undefined {
  const count = packet.readUInt16BE(6) + packet.readUInt16BE(8) + packet.readUInt16BE(10);
  let found: Extension = { version: 0, answerBytesMax: undefined };
  let at = start;
  for (let left = count; left > 0; left -= 1) {
    const isRoot = packet[at] === 0;
    const nameEnd = skipName(packet, at);
    if (nameEnd === undefined || nameEnd + 10 > packet.length) return undefined;
    if (packet.readUInt16BE(nameEnd) === recordType.opt) {
      // Only one is allowed, and it has no name.
      if (!isRoot || found.answerBytesMax !== undefined) return undefined;
      const version = packet[nameEnd + 5] ?? 0;
      found = { version, answerBytesMax: packet.readUInt16BE(nameEnd + 2) };
    }
    at = nameEnd + 10 + packet.readUInt16BE(nameEnd + 8);
    if (at > packet.length) return undefined;
  }
  return found;
}

/** A name ends with an empty part, or with a pointer to the rest of another one. */
function skipName(packet: Buffer, start: number): number | undefined {
  for (let at = start; ; ) {
    const length = packet[at];
    if (length === undefined) return undefined;
    if (length === 0) return at + 1;
    if (length >= 0xc0) return at + 2;
    if (length > 63) return undefined;
    at += 1 + length;
  }
}
