import type { X509Certificate } from 'node:crypto';

/** One element of DER. */
interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** With its tag and length. */
  readonly whole: Buffer;
}

/** The attribute types that have a word in RFC 2253. Others are written as numbers, with the value in hexadecimal digits. */
const words: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};

/** The encodings of DER's string types, by their tags. Java 17 garbles the last and letters outside ASCII in the third. */
const encodings: Readonly<Record<number, string>> = {
  12: 'utf-8',
  19: 'latin1',
  20: 'latin1',
  22: 'latin1',
  27: 'latin1',
  30: 'utf-16be',
};

const VERSION_TAG = 0xa0;
/** Serial number, algorithm, issuer and validity come before it. */
const SUBJECT_AT = 4;

/**
 * The names of a verified certificate in ACLs of the scheme `x509`: first as Java writes it, and so ZooKeeper. Then, if that
 * differs, as OpenSSL does (`emailAddress=…`), which stored ACLs may have.
 */
export function subjectNames({ raw, subject }: X509Certificate): readonly string[] {
  if (!subject) return [];
  // Node has one part per line, with special characters escaped. A part of several attributes has a plus between them.
  const ofOpenSsl = subject.replaceAll(' + ', '+').split('\n').toReversed().join(',');
  return [...new Set([javaName(raw) ?? ofOpenSsl, ofOpenSsl])];
}

function javaName(certificate: Buffer): string | undefined {
  const [signed] = partsOf(elementsOf(certificate)[0]);
  const subject = partsOf(signed).filter(({ tag }) => tag !== VERSION_TAG)[SUBJECT_AT];
  const parts = partsOf(subject).map((part) => partsOf(part).map(attributeText));
  if (parts.length === 0 || parts.some((part) => part.length === 0 || part.includes(undefined))) {
    return undefined;
  }
  return parts
    .map((part) => part.join('+'))
    .toReversed()
    .join(',');
}

function attributeText(attribute: Element): string | undefined {
  const [type, value] = partsOf(attribute);
  if (type === undefined || value === undefined) return undefined;
  const number = dottedNumber(type.content);
  const word = words[number];
  const encoding = encodings[value.tag];
  if (word === undefined || encoding === undefined) {
    return `${word ?? number}=#${value.whole.toString('hex')}`;
  }
  const text = new TextDecoder(encoding, { ignoreBOM: true })
    .decode(value.content)
    .replaceAll(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replaceAll(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replaceAll(/./gs, '\\$&'));
  return `${word}=${text}`;
}

/** An object identifier has seven bits in each byte, and its first two numbers in one. */
function dottedNumber(bytes: Buffer): string {
  const numbers: bigint[] = [];
  let number = 0n;
  for (const byte of bytes) {
    number = (number << 7n) | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(number);
    number = 0n;
  }
  const [both = 0n, ...rest] = numbers;
  const first = both < 80n ? both / 40n : 2n;
  return [first, both - 40n * first, ...rest].join('.');
}

function partsOf(element: Element | undefined): readonly Element[] {
  return element === undefined ? [] : elementsOf(element.content);
}

/** None if the bytes are not DER: OpenSSL also accepts lengths that are left open. */
function elementsOf(bytes: Buffer): readonly Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length; ) {
    const [tag = 0, first = 0x80] = bytes.subarray(at, at + 2);
    const lengthBytes = first > 0x80 ? first - 0x80 : 0;
    const start = at + 2 + lengthBytes;
    if (first === 0x80 || lengthBytes > 4 || start > bytes.length) return [];
    const end = start + (lengthBytes === 0 ? first : bytes.readUIntBE(at + 2, lengthBytes));
    if (end > bytes.length) return [];
    elements.push({ tag, content: bytes.subarray(start, end), whole: bytes.subarray(at, end) });
    at = end;
  }
  return elements;
}
