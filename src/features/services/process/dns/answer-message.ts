import { answerTo, type Fraction } from './answer.ts';
import type { DnsQuery, DnsRecord } from './message.ts';
import { type MessageWriter, messageBytesMax } from './message-writer.ts';
import type { Zone } from './zone.ts';

/** What a client without EDNS accepts by UDP (RFC 1035). */
const datagramBytesMin = 512;
/** The largest datagram of IPv4 without its headers. */
const datagramBytesMax = 65_507;

export type Transport = 'datagram' | 'stream';

/**
 * The answer to a question as a message, valid until the next one. If not all records fit into a datagram, the nearest
 * instances are in it, and the client is asked to come by TCP.
 */
export function answerMessage(
  query: DnsQuery,
  zone: Zone,
  transport: Transport,
  writer: MessageWriter,
  random: Fraction,
): Buffer {
  const { code, answers, authority, additional } = answerTo(query, zone, random);
  writer.begin(query, transport === 'stream' ? messageBytesMax : datagramSize(query));
  const answered = writeRecords(writer, answers);
  const isCut = answered < answers.length;
  const counts = [
    answered,
    isCut ? 0 : writeRecords(writer, authority),
    isCut ? 0 : writeRecords(writer, additional),
  ] as const;
  return writer.end(query, code, counts, isCut);
}

/** Asks the client to come by TCP, where it cannot pretend to have another address. */
export function cutMessage(query: DnsQuery, writer: MessageWriter): Buffer {
  writer.begin(query, datagramBytesMin);
  return writer.end(query, 0, [0, 0, 0], true);
}

function datagramSize({ answerBytesMax = 0 }: DnsQuery): number {
  return Math.min(datagramBytesMax, Math.max(datagramBytesMin, answerBytesMax));
}

/** The number of records that fit. */
function writeRecords(writer: MessageWriter, records: readonly DnsRecord[]): number {
  let count = 0;
  for (const record of records) {
    if (!writer.add(record)) break;
    count += 1;
  }
  return count;
}
