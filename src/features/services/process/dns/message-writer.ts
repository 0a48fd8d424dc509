import type { DnsQuery, DnsRecord, RecordData, ResultCode } from './message.ts';
import { recordType, resultCode } from './message.ts';
import { headerBytes } from './read-query.ts';

/** The largest message by TCP, whose length has 16 bits. */
export const messageBytesMax = 65_535;
/** Pointers to earlier names have 14 bits. */
const pointerMax = 0x3fff;
const internetClass = 1;
/** What clients may send: an answer has to say that. */
const requestBytesMax = 4096;
const extensionBytes = 11;

/** A record that is longer than the room may be written before that is noticed. */
const recordBytesMax = 4096;
/**
 * Refresh, retry and expire of the domain in seconds, for secondary servers: there are none, but clients expect the numbers.
 * Then how long a client may remember that a name does not exist.
 */
const authorityTimes = [3600, 600, 86_400, 0] as const;

const typeOf = {
  alias: recordType.cname,
  'name-server': recordType.ns,
  pointer: recordType.ptr,
  service: recordType.srv,
  text: recordType.txt,
  authority: recordType.soa,
} as const;

/** Writes one message after the other into the same buffer. The end of a name that is there already becomes a pointer to it. */
export class MessageWriter {
  readonly #bytes: Buffer = Buffer.allocUnsafeSlow(messageBytesMax + recordBytesMax);
  readonly #names = new Map<string, number>();
  /** The parts of the question, until another name may point to them. */
  #labels: readonly string[] = [];
  #at = 0;
  #limit = 0;

  /** Begins the answer to a question, of at most `bytesMax` bytes. */
  begin(query: DnsQuery, bytesMax: number): void {
    this.#at = headerBytes;
    this.#bytes.set(query.question, headerBytes);
    this.#at += query.question.length;
    this.#limit = bytesMax - (query.answerBytesMax === undefined ? 0 : extensionBytes);
    this.#names.clear();
    this.#labels = query.labels;
  }

  /** False: there is no room for the record, and nothing was written. */
  add(record: DnsRecord): boolean {
    const start = this.#at;
    if (record.name === undefined) this.#int16(0xc000 | headerBytes);
    else this.#name(record.name);
    this.#int16(
      record.kind === 'address'
        ? record.bytes.length === 4
          ? recordType.a
          : recordType.aaaa
        : typeOf[record.kind],
    );
    this.#int16(internetClass);
    // Clients must not keep it: an instance can end in any moment.
    this.#int32(0);
    const lengthAt = this.#at;
    this.#at += 2;
    this.#data(record);
    if (this.#at > this.#limit) {
      this.#at = start;
      for (const [name, at] of this.#names) if (at >= start) this.#names.delete(name);
      return false;
    }
    this.#bytes.writeUInt16BE(this.#at - lengthAt - 2, lengthAt);
    return true;
  }

  /** The message; valid until the next one begins. */
  end(
    query: DnsQuery,
    code: ResultCode,
    counts: readonly [answers: number, authority: number, additional: number],
    isCut: boolean,
  ): Buffer {
    const hasExtension = query.answerBytesMax !== undefined;
    if (hasExtension) this.#extension(0);
    const flags = 0x8400 | (isCut ? 0x0200 : 0) | (query.wantsRecursion ? 0x0100 : 0);
    this.#header(query.id, flags | code, 1, counts, hasExtension);
    return this.#bytes.subarray(0, this.#at);
  }

  /** The answer to a packet that is no question for this server. */
  refusal(id: number, code: ResultCode): Buffer {
    this.#at = headerBytes;
    const isExtended = code === resultCode.badVersion;
    if (isExtended) this.#extension(code >> 4);
    this.#header(id, 0x8000 | (code & 0xf), 0, [0, 0, 0], isExtended);
    return this.#bytes.subarray(0, this.#at);
  }

  #header(
    id: number,
    flags: number,
    questions: number,
    [answers, authority, additional]: readonly [number, number, number],
    hasExtension: boolean,
  ): void {
    const end = this.#at;
    this.#at = 0;
    this.#int16(id);
    this.#int16(flags);
    this.#int16(questions);
    this.#int16(answers);
    this.#int16(authority);
    this.#int16(additional + (hasExtension ? 1 : 0));
    this.#at = end;
  }

  #extension(highCode: number): void {
    this.#bytes[this.#at] = 0;
    this.#at += 1;
    this.#int16(recordType.opt);
    this.#int16(requestBytesMax);
    this.#int32(highCode * 2 ** 24);
    this.#int16(0);
  }

  #data(data: RecordData): void {
    switch (data.kind) {
      case 'address':
        this.#bytes.set(data.bytes, this.#at);
        this.#at += data.bytes.length;
        return;
      case 'service':
        this.#int16(1);
        this.#int16(data.share);
        this.#int16(data.port);
        // RFC 2782 forbids pointers here.
        this.#name(data.target, false);
        return;
      case 'text':
        this.#text(data.text);
        return;
      case 'authority':
        this.#name(data.server);
        this.#name(`hostmaster.${data.server}`);
        this.#int32(data.serial);
        for (const seconds of authorityTimes) this.#int32(seconds);
        return;
      default:
        this.#name(data.target);
    }
  }

  #noteQuestion(): void {
    const labels = this.#labels;
    this.#labels = [];
    // With a dot within a part, another name would look the same.
    if (labels.some((label) => label.includes('.'))) return;
    let at = headerBytes;
    for (let i = 0; i < labels.length; i += 1) {
      this.#names.set(labels.slice(i).join('.'), at);
      at += 1 + (this.#bytes[at] ?? 0);
    }
  }

  /** A name of parts that contain no dots. */
  #name(name: string, mayPoint = true): void {
    this.#noteQuestion();
    let rest = name;
    while (rest !== '') {
      const known = this.#names.get(rest);
      if (known !== undefined && mayPoint) {
        this.#int16(0xc000 | known);
        return;
      }
      if (known === undefined && this.#at <= pointerMax) this.#names.set(rest, this.#at);
      const dot = rest.indexOf('.');
      const label = dot === -1 ? rest : rest.slice(0, dot);
      const length = this.#bytes.write(label, this.#at + 1, 'latin1');
      this.#bytes[this.#at] = length;
      this.#at += 1 + length;
      rest = dot === -1 ? '' : rest.slice(dot + 1);
    }
    this.#bytes[this.#at] = 0;
    this.#at += 1;
  }

  /** A text of any length in pieces of 255 bytes. */
  #text(text: string): void {
    const bytes = Buffer.from(text).subarray(0, 1000);
    for (let from = 0; from === 0 || from < bytes.length; from += 255) {
      const piece = bytes.subarray(from, from + 255);
      this.#bytes[this.#at] = piece.length;
      this.#bytes.set(piece, this.#at + 1);
      this.#at += 1 + piece.length;
    }
  }

  #int16(value: number): void {
    this.#bytes[this.#at] = value >>> 8;
    this.#bytes[this.#at + 1] = value;
    this.#at += 2;
  }

  #int32(value: number): void {
    this.#int16((value >>> 16) & 0xffff);
    this.#int16(value & 0xffff);
  }
}
