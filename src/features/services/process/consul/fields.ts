import { Refusal } from '../http/refusal.ts';

type Data = Readonly<Record<string, unknown>>;

/** A JSON object of a client. Its keys are compared without case and underscores, because clients write them differently. */
export class Fields {
  readonly #values: ReadonlyMap<string, unknown>;
  /** The name for messages. */
  readonly #name: string;

  constructor(value: unknown, name: string) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw new Refusal(400, `${name} must be a JSON object`);
    }
    this.#name = name;
    const given = Object.entries(value as Data).filter(([, item]) => item !== null);
    this.#values = new Map(given.map(([key, item]) => [normal(key), item]));
  }

  /** Clients in Go send every key, with an empty value for what they do not mean. */
  has(key: string): boolean {
    const value = this.get(key);
    return value !== undefined && value !== '' && !(Array.isArray(value) && value.length === 0);
  }

  get(key: string): unknown {
    return this.#values.get(normal(key));
  }

  /** Numbers are taken as texts. An empty text is none, as in Go. */
  text(key: string): string | undefined {
    const value = this.get(key);
    if (value === undefined || value === '') return undefined;
    if (typeof value === 'string' || typeof value === 'number') return String(value);
    throw this.#wrong(key, 'a text');
  }

  whole(key: string): number | undefined {
    const value = this.get(key);
    if (value === undefined) return undefined;
    const number = typeof value === 'string' ? Number(value) : value;
    if (typeof number === 'number' && Number.isInteger(number)) return number;
    throw this.#wrong(key, 'a whole number');
  }

  list(key: string): readonly unknown[] {
    const value = this.get(key) ?? [];
    if (Array.isArray(value)) return value;
    throw this.#wrong(key, 'a list');
  }

  texts(key: string): readonly string[] {
    return this.list(key).map((item) => this.#textIn(key, item));
  }

  /** The items of a list are joined, as those of a header are. */
  textMap(key: string): Readonly<Record<string, string>> {
    const texts = Object.entries(this.map(key)).map(([name, value]) => {
      const items = [value].flat().map((item) => this.#textIn(key, item));
      return [name, items.join(', ')];
    });
    return Object.fromEntries(texts);
  }

  map(key: string): Data {
    const value = this.get(key) ?? {};
    if (typeof value === 'object' && !Array.isArray(value)) return value as Data;
    throw this.#wrong(key, 'an object');
  }

  fields(key: string): Fields | undefined {
    const value = this.get(key);
    return value === undefined ? undefined : new Fields(value, `${this.#name}.${key}`);
  }

  #textIn(key: string, item: unknown): string {
    if (typeof item === 'object' && item !== null) throw this.#wrong(key, 'made of texts');
    return String(item);
  }

  #wrong(key: string, what: string): Refusal {
    return new Refusal(400, `${this.#name}.${key} must be ${what}`);
  }
}

/** The JSON object in a body. */
export function fieldsOf(body: Buffer): Fields {
  let value: unknown;
  try {
    value = JSON.parse(body.toString('utf8'));
  } catch {
    throw new Refusal(400, 'the body is not JSON');
  }
  return new Fields(value, 'body');
}

function normal(key: string): string {
  return key.replaceAll('_', '').toLowerCase();
}
