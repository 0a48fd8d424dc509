import { EtcdError } from './etcd-error.ts';

/**
 * A request in the JSON form of protocol buffers. A field that is missing or null has its zero value, and unknown fields are
 * ignored. A field of the wrong type throws an `EtcdError`.
 */
export class Message {
  readonly #fields: Readonly<Record<string, unknown>>;

  constructor(value: unknown, name: string) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw wrong(name, 'a JSON object');
    }
    this.#fields = value as Record<string, unknown>;
  }

  static parse(body: Buffer): Message {
    let value: unknown;
    try {
      value = JSON.parse(body.toString().trim() || '{}', keepDigits);
    } catch {
      throw wrong('the request', 'one JSON object');
    }
    return new Message(value, 'the request');
  }

  has(name: string): boolean {
    return this.#field(name) !== undefined;
  }

  text(name: string): string {
    const value = this.#field(name) ?? '';
    if (typeof value !== 'string') throw wrong(name, 'a string');
    return value;
  }

  /** One character for each byte, so that comparisons of strings follow the order of etcd's keys. */
  bytes(name: string): string {
    const text = this.text(name).replaceAll(/[\r\n]/g, '');
    const isBase64 = text.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(text);
    if (!isBase64) throw wrong(name, 'base64');
    return fromBase64(text);
  }

  flag(name: string): boolean {
    const value = this.#field(name) ?? false;
    if (typeof value !== 'boolean') throw wrong(name, 'true or false');
    return value;
  }

  integer(name: string): bigint {
    const value = this.#field(name) ?? 0;
    const text = typeof value === 'number' || typeof value === 'string' ? String(value) : '';
    const number = /^-?\d{1,19}$/.test(text) ? BigInt(text) : undefined;
    if (number === undefined || number !== BigInt.asIntN(64, number)) {
      throw wrong(name, 'an integer of 64 bits');
    }
    return number;
  }

  /** `words`: in the order of their numbers, which clients may send instead. */
  word<T extends string>(name: string, words: readonly T[]): T {
    return wordOf(this.#field(name) ?? 0, name, words);
  }

  words<T extends string>(name: string, words: readonly T[]): readonly T[] {
    return this.#list(name).map((value) => wordOf(value, name, words));
  }

  message(name: string): Message | undefined {
    return this.has(name) ? new Message(this.#field(name), name) : undefined;
  }

  messages(name: string): readonly Message[] {
    return this.#list(name).map((value) => new Message(value, `each item of ${name}`));
  }

  #list(name: string): readonly unknown[] {
    const value = this.#field(name) ?? [];
    if (!Array.isArray(value)) throw wrong(name, 'a list');
    return value;
  }

  #field(name: string): unknown {
    const camel = name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase());
    return this.#fields[name] ?? this.#fields[camel] ?? undefined;
  }
}

/** The id of a lease has more digits than a number of JavaScript keeps. */
function keepDigits(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === 'number' && !Number.isSafeInteger(value) ? context?.source : value;
}

function wordOf<T extends string>(value: unknown, name: string, words: readonly T[]): T {
  const word = typeof value === 'number' ? words[value] : words.find((item) => item === value);
  if (word === undefined) throw wrong(name, `one of ${words.join(', ')}`);
  return word;
}

function wrong(name: string, what: string): EtcdError {
  return new EtcdError('invalid', `${name} must be ${what}`);
}

export function toBase64(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString('base64');
}

export function fromBase64(text: string): string {
  return Buffer.from(text, 'base64').toString('latin1');
}

/** An answer as etcd writes it: numbers as strings, and no field that has its zero value. */
export function answerText(answer: object): string {
  return JSON.stringify(answer, (_, value: unknown) => {
    if (Array.isArray(value)) return value.length === 0 ? undefined : value;
    if (!value) return undefined;
    return typeof value === 'number' || typeof value === 'bigint' ? String(value) : value;
  });
}
