import { DEPTH_MAX } from '../../limits.ts';
import { cibHint, mistakeAt } from './script-mistake.ts';
import type { Token, Word } from './shell-tokens.ts';

/** The parts of the shell's language that are read. `words`: those of the statement itself, without its body. */
export type Statement = { readonly line: number; readonly words: readonly Word[] } & (
  | { readonly kind: 'command' }
  | { readonly kind: 'block'; readonly body: Body }
  /** `if`, `case`, and a command in the background. */
  | { readonly kind: 'maybe'; readonly body: Body }
  /** `( … )`, or a part of a pipeline. */
  | { readonly kind: 'subshell'; readonly body: Body }
  /** `!` */
  | { readonly kind: 'not'; readonly body: Body }
  /** `list` is undefined for `while`, `until`, and `for` without `in`. */
  | {
      readonly kind: 'loop';
      readonly name: string;
      readonly list: readonly Word[] | undefined;
      readonly body: Body;
    }
  | { readonly kind: 'function'; readonly name: string; readonly text: string; readonly body: Body }
);

/** Each statement with the operator before it. */
export type Body = readonly { readonly joint: string; readonly statement: Statement }[];

const closers = new Set('then elif else fi do done esac } ) ;; ;& ;;&'.split(' '));

/** The statements of a script. Refuses all that has no place among them. */
export function statementsOf(tokens: readonly Token[]): Body {
  return new Parser(tokens).whole();
}

class Parser {
  readonly #tokens: readonly Token[];
  #at = 0;
  #depth = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  whole(): Body {
    const body = this.#body();
    if (this.#at < this.#tokens.length) throw this.#misplaced();
    return body;
  }

  /** Up to the next word that ends a body, except those of `inner`. */
  #body(...inner: readonly string[]): Body {
    const chains: Body[] = [];
    for (;;) {
      if (this.#take('\n', ';', ...inner) !== undefined) continue;
      if (this.#at >= this.#tokens.length || closers.has(this.#text())) return chains.flat();
      const line = this.#line();
      const chain = [{ joint: ';', statement: this.#pipeline() }];
      for (let joint = this.#joint('&&', '||'); joint; joint = this.#joint('&&', '||')) {
        chain.push({ joint, statement: this.#pipeline() });
      }
      if (this.#take('&') === undefined) chains.push(chain);
      else chains.push(only(around('maybe', { kind: 'subshell', line, words: [], body: chain })));
    }
  }

  #pipeline(): Statement {
    this.#take('time');
    const isNegated = this.#take('!') !== undefined;
    const first = this.#statement();
    const parts = [first];
    while (this.#joint('|', '|&') !== undefined) parts.push(this.#statement());
    const body = parts.flatMap((part) => only(around('subshell', part)));
    const whole: Statement =
      parts.length === 1 ? first : { kind: 'block', line: first.line, words: [], body };
    return isNegated ? around('not', whole) : whole;
  }

  #statement(): Statement {
    const line = this.#line();
    this.#depth += 1;
    if (this.#depth > DEPTH_MAX) throw mistakeAt(line, `it has more than ${DEPTH_MAX} levels`);
    const compound = this.#compound(line);
    this.#depth -= 1;
    if (compound !== undefined) {
      return { ...compound, words: [...compound.words, ...this.#words((it) => it.isRedirection)] };
    }
    const words = closers.has(this.#text()) ? [] : this.#words();
    if (words.length === 0) throw this.#misplaced();
    return { kind: 'command', line, words };
  }

  #compound(line: number): Statement | undefined {
    const own = { line, words: [] };
    const until = (closer: string, ...inner: readonly string[]): Body =>
      this.#closed(this.#body(...inner), closer, line);
    if (this.#take('function') !== undefined || this.#text(1) === '()') return this.#function(line);
    switch (this.#take('{', '(', 'if', 'case', 'while', 'until', 'for', 'select')) {
      case undefined:
        return undefined;
      case '{':
        return { ...own, kind: 'block', body: until('}') };
      case '(':
        return { ...own, kind: 'subshell', body: until(')') };
      case 'if':
        return { ...own, kind: 'maybe', body: until('fi', 'then', 'elif', 'else') };
      case 'case':
        return this.#case(line);
      case 'while':
      case 'until':
        return { ...own, kind: 'loop', name: '', list: undefined, body: until('done', 'do') };
      default: {
        const isFor = this.#text(-1) === 'for';
        const [name, word, ...rest] = this.#words((it, i) => i !== 1 || it.raw === 'in');
        const list = isFor && word !== undefined ? rest : undefined;
        const words = [...(name === undefined ? [] : [name]), ...(list === undefined ? rest : [])];
        return {
          line,
          words,
          kind: 'loop',
          name: name?.raw ?? '',
          list,
          body: until('done', 'do'),
        };
      }
    }
  }

  #function(line: number): Statement {
    const name = this.#text();
    const from = this.#at + 1;
    this.#at = from;
    this.#take('()');
    this.#skipBreaks();
    const body = only(this.#statement());
    const text = this.#tokens.slice(from, this.#at).map(textOf).join(' ');
    return { kind: 'function', line, words: [], name, text, body };
  }

  #case(line: number): Statement {
    const words = [this.#words((_, i) => i === 0)];
    const bodies: Body[] = [];
    this.#skipBreaks();
    this.#closed([], 'in', line);
    do {
      this.#skipBreaks();
      if (this.#text() === 'esac') break;
      this.#take('(');
      do words.push(this.#words());
      while (this.#take('|') !== undefined);
      this.#closed([], ')', line);
      bodies.push(this.#body());
    } while (this.#take(';;', ';&', ';;&') !== undefined);
    const body = this.#closed(bodies.flat(), 'esac', line);
    return { kind: 'maybe', line, words: words.flat(), body };
  }

  #words(isMeant: (word: Word, i: number) => boolean = () => true): readonly Word[] {
    const words: Word[] = [];
    for (let token = this.#tokens[this.#at]; token !== undefined && 'raw' in token; ) {
      if (!isMeant(token, words.length)) break;
      words.push(token);
      this.#at += 1;
      token = this.#tokens[this.#at];
    }
    return words;
  }

  /** One of these operators, which may end its line. */
  #joint(...operators: readonly string[]): string | undefined {
    const found = this.#take(...operators);
    if (found !== undefined) this.#skipBreaks();
    return found;
  }

  #skipBreaks(): void {
    while (this.#text() === '\n') this.#at += 1;
  }

  #closed(body: Body, closer: string, line: number): Body {
    if (this.#take(closer) === undefined) throw mistakeAt(line, `\`${closer}\` is missing`);
    return body;
  }

  #take(...texts: readonly string[]): string | undefined {
    const text = this.#text();
    if (!texts.includes(text)) return undefined;
    this.#at += 1;
    return text;
  }

  #text(ahead = 0): string {
    const token = this.#tokens[this.#at + ahead];
    return token === undefined || ('raw' in token && token.isRedirection) ? '' : textOf(token);
  }

  #line(): number {
    return (this.#tokens[this.#at] ?? this.#tokens.at(-1))?.line ?? 1;
  }

  #misplaced(): Error {
    const text = this.#text().trim();
    const what = text === '' ? 'a command is missing' : `\`${text}\` has no place here`;
    return mistakeAt(this.#line(), `${what}; correct the script, or ${cibHint}`);
  }
}

function textOf(token: Token): string {
  return 'raw' in token ? token.raw : token.operator;
}

function only(statement: Statement): Body {
  return [{ joint: ';', statement }];
}

function around(kind: 'maybe' | 'subshell' | 'not', inner: Statement): Statement {
  return { kind, line: inner.line, words: [], body: only(inner) };
}
