import { Refusal } from '../http/refusal.ts';
import type { Row } from './rows.ts';

type Test = (row: Row) => boolean;

const LENGTH_MAX = 2000;
const DEPTH_MAX = 20;

/**
 * The conditions of `?filter=` that clients send: `Service.Tags contains "v2" and Node.Meta.zone != "b"`. Undefined without a
 * filter. Regular expressions (`matches`) are refused, because one of them can block the process.
 */
export function readFilter(query: URLSearchParams): Test | undefined {
  const text = query.get('filter') ?? '';
  if (text === '') return undefined;
  if (text.length > LENGTH_MAX)
    throw new Refusal(400, `filter is longer than ${LENGTH_MAX} characters`);
  return new FilterReader(text).read();
}

type Token =
  | { readonly kind: 'word'; readonly text: string }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'sign'; readonly text: string };

const tokenPattern =
  /\s*(?:(?<sign>==|!=|[()])|"(?<double>(?:[^"\\]|\\.)*)"|`(?<plain>[^`]*)`|(?<word>[\w./:-]+(?:\["[^"]*"\][\w.]*)*))/y;

class FilterReader {
  readonly #tokens: readonly Token[];
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#tokens = tokensOf(text);
  }

  read(): Test {
    const test = this.#either();
    const rest = this.#tokens[this.#at];
    if (rest !== undefined) throw unclear(`'${rest.text}' is not expected there`);
    return test;
  }

  #either(): Test {
    const first = this.#both();
    if (!this.#take('or')) return first;
    const second = this.#either();
    return (row) => first(row) || second(row);
  }

  #both(): Test {
    const first = this.#single();
    if (!this.#take('and')) return first;
    const second = this.#both();
    return (row) => first(row) && second(row);
  }

  #single(): Test {
    if (this.#take('not')) {
      const test = this.#nested(() => this.#single());
      return (row) => !test(row);
    }
    if (!this.#take('(')) return this.#comparison();
    const test = this.#nested(() => this.#either());
    if (!this.#take(')')) throw unclear('a ) is missing');
    return test;
  }

  #nested(read: () => Test): Test {
    this.#depth += 1;
    if (this.#depth > DEPTH_MAX) throw unclear(`it is nested more than ${DEPTH_MAX} times`);
    const test = read();
    this.#depth -= 1;
    return test;
  }

  /** `SELECTOR == VALUE`, `VALUE in SELECTOR`, `SELECTOR contains VALUE`, `SELECTOR is empty`. */
  #comparison(): Test {
    const left = this.#next();
    if (this.#take('==')) return equals(left.text, this.#next().text);
    if (this.#take('!=')) return negated(equals(left.text, this.#next().text));
    if (this.#take('in')) return contains(this.#next().text, left.text);
    if (this.#take('contains')) return contains(left.text, this.#next().text);
    if (this.#take('is')) {
      const isNegated = this.#take('not');
      if (!this.#take('empty')) throw unclear('after `is` comes `empty` or `not empty`');
      return isNegated ? negated(isEmpty(left.text)) : isEmpty(left.text);
    }
    if (this.#take('not')) {
      if (this.#take('in')) return negated(contains(this.#next().text, left.text));
      if (this.#take('contains')) return negated(contains(left.text, this.#next().text));
    }
    throw unclear(
      'possible are ==, !=, in, not in, contains, not contains, is empty, is not empty',
    );
  }

  #next(): Token {
    const token = this.#tokens[this.#at];
    if (token === undefined || token.kind === 'sign') throw unclear('a value is missing');
    this.#at += 1;
    return token;
  }

  #take(text: string): boolean {
    const token = this.#tokens[this.#at];
    if (token === undefined || token.kind === 'text' || token.text !== text) return false;
    this.#at += 1;
    return true;
  }
}

function tokensOf(text: string): readonly Token[] {
  const tokens: Token[] = [];
  tokenPattern.lastIndex = 0;
  while (/\S/.test(text.slice(tokenPattern.lastIndex))) {
    const { lastIndex } = tokenPattern;
    const { sign, double, plain, word } = tokenPattern.exec(text)?.groups ?? {};
    if (sign !== undefined) tokens.push({ kind: 'sign', text: sign });
    else if (word !== undefined) tokens.push({ kind: 'word', text: word });
    else if (plain !== undefined) tokens.push({ kind: 'text', text: plain });
    else if (double !== undefined) {
      tokens.push({ kind: 'text', text: double.replaceAll(/\\(.)/g, '$1') });
    } else throw unclear(`'${text.slice(lastIndex).trim().slice(0, 20)}' cannot be read`);
  }
  return tokens;
}

function equals(selector: string, wanted: string): Test {
  return (row) => textOf(valueAt(row, selector)) === wanted;
}

/** Undefined for a map. Clients choose its keys, and with the key `toString` it could not be converted. */
function textOf(value: unknown): string | undefined {
  if (Array.isArray(value)) return value.map(textOf).join();
  const isMap = typeof value === 'object' && value !== null;
  return value === undefined || isMap ? undefined : String(value);
}

/** Whether a list has the value, a map the key, or a text the part. */
function contains(selector: string, wanted: string): Test {
  return (row) => {
    const value = valueAt(row, selector);
    if (Array.isArray(value)) return value.map(textOf).includes(wanted);
    if (typeof value === 'object' && value !== null) return Object.hasOwn(value, wanted);
    return typeof value === 'string' && value.includes(wanted);
  };
}

function isEmpty(selector: string): Test {
  return (row) => {
    const value = valueAt(row, selector) ?? '';
    return value === '' || (typeof value === 'object' && Object.keys(value).length === 0);
  };
}

function negated(test: Test): Test {
  return (row) => !test(row);
}

/** `Service.Meta.version` or `Service.Meta["app.version"]`. The first part must exist in every row; keys of maps need not. */
function valueAt(row: Row, selector: string): unknown {
  const parts = [...selector.matchAll(/\["([^"]*)"\]|([^.[\]]+)/g)].map(
    ([, quoted, plain]) => quoted ?? plain ?? '',
  );
  const [first = ''] = parts;
  if (!Object.hasOwn(row, first))
    throw unclear(`this answer has no field '${selector.slice(0, 60)}'`);
  return parts.reduce<unknown>(
    (value, part) =>
      typeof value === 'object' && value !== null && Object.hasOwn(value, part)
        ? (value as Row)[part]
        : undefined,
    row,
  );
}

function unclear(reason: string): Refusal {
  return new Refusal(400, `the filter cannot be used: ${reason}`);
}
