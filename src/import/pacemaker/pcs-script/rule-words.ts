import type { CibDraft, Draft } from './cib-draft.ts';
import { isPair, type Pairs, pairsOf, Refused } from './pcs-words.ts';

const DEPTH_MAX = 50;
const comparisons = ['lt', 'gt', 'lte', 'gte', 'eq', 'ne'];
const types = ['string', 'integer', 'number', 'version'];

/** A rule of pcs, in one word or in many. `and` and `or` bind equally, from the left. */
export function ruleOf(draft: CibDraft, words: readonly string[], attributes: Pairs): Draft {
  // In many words, a value with blanks is one of them.
  const pattern = words.length === 1 ? /"[^"]*"|'[^']*'|[()]|[^\s()]+/g : /[()]|[^()]+/g;
  const tokens = words.flatMap((word) => word.match(pattern) ?? []);
  const reader = new RuleReader(
    draft,
    tokens.map((token) => token.replace(/^(["'])(.*)\1$/, '$2')),
  );
  const found = reader.whole();
  if (found.name !== 'rule') return draft.make('rule', attributes, [found]);
  return draft.make('rule', { ...attributes, ...found.attributes }, found.children);
}

class RuleReader {
  readonly #draft: CibDraft;
  readonly #tokens: string[];

  constructor(draft: CibDraft, tokens: readonly string[]) {
    this.#draft = draft;
    this.#tokens = [...tokens];
  }

  whole(): Draft {
    const found = this.#chain(0);
    if (this.#tokens.length > 0) throw new Refused(`'${this.#tokens[0]}' has no place in its rule`);
    return found;
  }

  #chain(depth: number): Draft {
    let left = this.#term(depth);
    let last: string | undefined;
    for (let word = this.#take('and', 'or'); word !== undefined; word = this.#take('and', 'or')) {
      const parts = [...(word === last ? left.children : [left]), this.#term(depth)];
      left = this.#draft.make('rule', { 'boolean-op': word }, parts);
      last = word;
    }
    return left;
  }

  #term(depth: number): Draft {
    if (depth > DEPTH_MAX) throw new Refused('its rule has too many brackets');
    if (this.#take('(') !== undefined) {
      const inner = this.#chain(depth + 1);
      this.#expect(')');
      return inner;
    }
    const first = this.#next();
    if (first === 'defined' || first === 'not_defined') {
      return this.#draft.make('expression', { operation: first, attribute: this.#next() });
    }
    if (first === 'date-spec') {
      const spec = this.#draft.make('date_spec', this.#pairs());
      return this.#draft.make('date_expression', { operation: 'date_spec' }, [spec]);
    }
    if (first === 'date' && /^(?:gt|lt|in_range)$/.test(this.#tokens[0] ?? '')) return this.#date();
    const operation = this.#take(...comparisons);
    if (operation !== undefined) {
      const hasType = !/^(?:and|or|\)|)$/.test(this.#tokens[1] ?? '');
      const type = hasType ? this.#take(...types) : undefined;
      const value = this.#next();
      return this.#draft.make('expression', { attribute: first, operation, type, value });
    }
    if (first === 'op') {
      return this.#draft.make('op_expression', { name: this.#next(), ...this.#pairs() });
    }
    if (first !== 'resource') throw new Refused(`a comparison is missing after ${first}`);
    const [standard, provider, type] = this.#next().split(':');
    return this.#draft.make('rsc_expression', { class: standard, provider, type });
  }

  #date(): Draft {
    const make = (attributes: Readonly<Record<string, string | undefined>>, ...inside: Draft[]) =>
      this.#draft.make('date_expression', attributes, inside);
    const operation = this.#next();
    if (operation === 'gt') return make({ operation, start: this.#next() });
    if (operation === 'lt') return make({ operation, end: this.#next() });
    const start = this.#tokens[0] === 'to' ? undefined : this.#next();
    this.#expect('to');
    if (this.#take('duration') === undefined) return make({ operation, start, end: this.#next() });
    return make({ operation, start }, this.#draft.make('duration', this.#pairs()));
  }

  #pairs(): Pairs {
    const end = this.#tokens.findIndex((token) => !isPair(token));
    return pairsOf(this.#tokens.splice(0, end < 0 ? this.#tokens.length : end));
  }

  #take(...words: readonly string[]): string | undefined {
    const word = this.#tokens[0]?.toLowerCase() ?? '';
    if (!words.includes(word)) return undefined;
    this.#tokens.shift();
    return word;
  }

  #expect(word: string): void {
    if (this.#take(word) === undefined) throw new Refused(`'${word}' is missing in its rule`);
  }

  #next(): string {
    const token = this.#tokens.shift();
    if (token === undefined) throw new Refused("its rule ends too early; '#uname' needs quotes");
    return token;
  }
}
