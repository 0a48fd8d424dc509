import {
  type Comparison,
  type ComparisonSign,
  type Condition,
  type DateUnit,
  dateUnits,
  type NumberRange,
} from '../../rules/condition.ts';
import { parseUtc } from '../../text/utc-time.ts';
import { shown } from '../shown.ts';

/** A condition, or what is wrong with its text and at which character (from 0). */
export type ParsedCondition =
  | { readonly kind: 'condition'; readonly condition: Condition }
  | { readonly kind: 'fault'; readonly message: string; readonly at: number };

interface Token {
  readonly text: string;
  readonly at: number;
  /** Between quotation marks: never a word of the language. */
  readonly isQuoted: boolean;
}

const endToken = '';
const tokenPattern = /\s*(?:'((?:[^']|'')*)'|"([^"]*)"|(\(|\)|!=|<=|>=|=|<|>)|([^\s()'"=<>!]+))/y;

class Fault extends Error {
  readonly at: number;
  constructor(message: string, at: number) {
    super(message);
    this.at = at;
  }
}

/**
 * Reads `site = north and (memory >= 64 or not defined slow)`, `date from 2026-12-24 until
 * 2026-12-26T12:00:00Z`, `date in hours=9-16 weekdays=1-5`.
 */
export function parseCondition(text: string): ParsedCondition {
  try {
    const tokens = tokensOf(text);
    const reader = new Reader(tokens, text.length);
    const condition = reader.any();
    const rest = reader.peek();
    if (rest.text !== endToken || rest.isQuoted) {
      throw new Fault(`'${shown(rest.text)}' is one word too many`, rest.at);
    }
    return { kind: 'condition', condition };
  } catch (fault) {
    if (!(fault instanceof Fault)) throw fault;
    return { kind: 'fault', message: fault.message, at: fault.at };
  }
}

function tokensOf(text: string): readonly Token[] {
  const tokens: Token[] = [];
  const pattern = new RegExp(tokenPattern);
  let last = 0;
  for (;;) {
    pattern.lastIndex = last;
    const match = pattern.exec(text);
    if (match === null) break;
    const [whole, single, double, sign, word] = match;
    const quoted = single?.replaceAll("''", "'") ?? double;
    const found = quoted ?? sign ?? word ?? '';
    const lead = whole.length - whole.trimStart().length;
    tokens.push({ text: found, at: last + lead, isQuoted: quoted !== undefined });
    last = pattern.lastIndex;
  }
  const rest = text.slice(last);
  if (rest.trim() !== '') {
    const at = last + rest.length - rest.trimStart().length;
    throw new Fault(`'${shown(rest.trim())}' cannot be read`, at);
  }
  return tokens;
}

const signs: readonly string[] = ['=', '!=', '<', '<=', '>', '>='];
const comparedAs = ['text', 'integer', 'number', 'version'] as const;

const unitBounds: Readonly<Record<DateUnit, readonly [number, number]>> = {
  years: [1970, 9999],
  months: [1, 12],
  monthdays: [1, 31],
  weekyears: [1970, 9999],
  weeks: [1, 53],
  weekdays: [1, 7],
  yeardays: [1, 366],
  hours: [0, 23],
  minutes: [0, 59],
  seconds: [0, 59],
};

/** Brackets and `not` inside each other. */
const DEPTH_MAX = 100;

class Reader {
  readonly #tokens: readonly Token[];
  readonly #end: Token;
  #position = 0;
  #depth = 0;

  constructor(tokens: readonly Token[], length: number) {
    this.#tokens = tokens;
    this.#end = { text: endToken, at: length, isQuoted: false };
  }

  peek(ahead: number = 0): Token {
    return this.#tokens[this.#position + ahead] ?? this.#end;
  }

  #take(): Token {
    const token = this.peek();
    this.#position += 1;
    return token;
  }

  #is(word: string, ahead: number = 0): boolean {
    const token = this.peek(ahead);
    return !token.isQuoted && token.text === word;
  }

  #isSign(ahead: number): boolean {
    const token = this.peek(ahead);
    return !token.isQuoted && signs.includes(token.text);
  }

  any(): Condition {
    const [first, ...more] = this.#list('or', () => this.#all());
    return more.length === 0 && first !== undefined ? first : anyOf('any', first, more);
  }

  #all(): Condition {
    const [first, ...more] = this.#list('and', () => this.#one());
    return more.length === 0 && first !== undefined ? first : anyOf('all', first, more);
  }

  #list(word: string, read: () => Condition): readonly Condition[] {
    const items = [read()];
    while (this.#is(word)) {
      this.#take();
      items.push(read());
    }
    return items;
  }

  #one(): Condition {
    if (this.#is('not') && !this.#isSign(1)) {
      this.#take();
      return { kind: 'not', of: this.#nested(() => this.#one()) };
    }
    if (this.#is('(')) {
      this.#take();
      const inner = this.#nested(() => this.any());
      this.#expect(')');
      return inner;
    }
    const isWord = !this.#isSign(1);
    if (this.#is('defined') && isWord) {
      this.#take();
      return { kind: 'defined', name: this.#name() };
    }
    if (this.#is('undefined') && isWord) {
      this.#take();
      return { kind: 'not', of: { kind: 'defined', name: this.#name() } };
    }
    if (this.#is('date') && isWord) return this.#date();
    return this.#comparison();
  }

  #nested(read: () => Condition): Condition {
    this.#depth += 1;
    if (this.#depth > DEPTH_MAX) {
      throw new Fault(`it is nested more than ${DEPTH_MAX} times`, this.peek().at);
    }
    const inner = read();
    this.#depth -= 1;
    return inner;
  }

  #expect(word: string): void {
    const token = this.#take();
    if (token.text !== word || token.isQuoted) {
      throw new Fault(`here should stand '${word}'${this.#instead(token)}`, token.at);
    }
  }

  #instead(token: Token): string {
    return token === this.#end ? '' : `, not '${shown(token.text)}'`;
  }

  #name(): string {
    const token = this.#take();
    const isName = token.isQuoted ? token.text !== '' : /^[\w#][\w#.:-]*$/.test(token.text);
    if (!isName) {
      throw new Fault(
        `here should stand the name of an attribute${this.#instead(token)}`,
        token.at,
      );
    }
    return !token.isQuoted && token.text === 'node' ? '#uname' : token.text;
  }

  #comparison(): Comparison {
    const name = this.#name();
    const token = this.#take();
    if (token.isQuoted || !signs.includes(token.text)) {
      const words = `after '${shown(name)}' should stand one of ${signs.join(' ')}`;
      throw new Fault(`${words}${this.#instead(token)}`, token.at);
    }
    const sign = token.text as ComparisonSign;
    const value = this.#value();
    const as = this.#comparedAs();
    return { kind: 'compare', name, sign, ...value, ...(as === undefined ? {} : { as }) };
  }

  #value(): Pick<Comparison, 'value' | 'from'> {
    const token = this.#take();
    if (token === this.#end || (!token.isQuoted && /^[()=<>!]/.test(token.text))) {
      throw new Fault(`here should stand a value${this.#instead(token)}`, token.at);
    }
    const setting = token.isQuoted ? undefined : /^(with|meta)\.(.+)$/.exec(token.text);
    if (setting === null || setting === undefined) return { value: token.text, from: 'text' };
    return { value: setting[2] ?? '', from: setting[1] === 'with' ? 'with' : 'meta' };
  }

  #comparedAs(): Comparison['as'] {
    if (!this.#is('as')) return undefined;
    this.#take();
    const token = this.#take();
    const found = comparedAs.find((word) => word === token.text);
    if (found !== undefined) return found;
    throw new Fault(
      `here should stand one of ${comparedAs.join(', ')}${this.#instead(token)}`,
      token.at,
    );
  }

  #date(): Condition {
    this.#take();
    if (this.#is('in')) {
      this.#take();
      return { kind: 'pattern', parts: this.#parts() };
    }
    const fromMs = this.#bound('from');
    const untilMs = this.#bound('until');
    if (fromMs === undefined && untilMs === undefined) {
      const { at } = this.peek();
      throw new Fault("after 'date' should stand from TIME, until TIME, or in hours=9-16", at);
    }
    return {
      kind: 'range',
      ...(fromMs === undefined ? {} : { fromMs }),
      ...(untilMs === undefined ? {} : { untilMs }),
    };
  }

  #bound(word: string): number | undefined {
    if (!this.#is(word)) return undefined;
    this.#take();
    const token = this.#take();
    const ms = parseUtc(
      /^\d{4}-\d{2}-\d{2}$/.test(token.text) ? `${token.text}T00:00Z` : token.text,
    );
    if (ms !== undefined) return ms;
    throw new Fault(`'${shown(token.text)}' is not a time, such as 2026-11-20T14:00:00Z`, token.at);
  }

  #parts(): Readonly<Partial<Record<DateUnit, NumberRange>>> {
    const parts: Partial<Record<DateUnit, NumberRange>> = {};
    do {
      const token = this.#take();
      const unit = dateUnits.find((word) => word === token.text);
      if (unit === undefined) {
        const words = `here should stand one of ${dateUnits.join(', ')}`;
        throw new Fault(`${words}${this.#instead(token)}`, token.at);
      }
      if (parts[unit] !== undefined) throw new Fault(`${unit} occurs twice`, token.at);
      this.#expect('=');
      parts[unit] = this.#range(unit);
    } while (!this.peek().isQuoted && this.#isSign(1));
    return parts;
  }

  #range(unit: DateUnit): NumberRange {
    const token = this.#take();
    const match = /^(\d{1,4})(?:(-)(\d{1,4})?)?$/.exec(token.text);
    if (match === null) {
      throw new Fault(`'${shown(token.text)}' is not a number or a range like 9-16`, token.at);
    }
    const low = Number(match[1]);
    const high = match[3] === undefined ? (match[2] === '-' ? undefined : low) : Number(match[3]);
    const [least, most] = unitBounds[unit];
    if (low < least || (high ?? low) > most) {
      throw new Fault(`${unit} are from ${least} to ${most}, not ${token.text}`, token.at);
    }
    if (high !== undefined && high < low) {
      throw new Fault(`the range ${token.text} is empty; take two joined by 'or'`, token.at);
    }
    return { low, high };
  }
}

function anyOf(
  kind: 'all' | 'any',
  first: Condition | undefined,
  more: readonly Condition[],
): Condition {
  return { kind, of: first === undefined ? more : [first, ...more] };
}
