import { NotCib } from '../not-cib.ts';

/** Text, the value of a variable, or something that only a shell can compute, such as `$(hostname)`. */
export type Piece =
  | { readonly kind: 'text'; readonly text: string; readonly isQuoted: boolean }
  | {
      readonly kind: 'variable';
      readonly name: string;
      readonly otherwise: string | undefined;
      readonly isQuoted: boolean;
    }
  | { readonly kind: 'computed'; readonly text: string };

export interface Word {
  readonly pieces: readonly Piece[];
  /** As it is written, with its quotes. */
  readonly raw: string;
  readonly line: number;
}

/** A word, or an operator such as `;`, `&&` or a line break. */
export type Token = Word | { readonly operator: string; readonly line: number };

/** The prompt before a command that was copied from a terminal. A bare `#` begins a comment. */
const prompt = /^[ \t]*(?:\[[^\]\n]*\] ?[#$]|[\w.-]+[@:][^\s#$]* ?[#$]|\$)(?= )/gm;
const blank = /(?:[^\S\n]|\\\n)+|#.*/y;
const redirection = /(?:\d*(?:<<-?(?!<)|<<<|>>|>&|<&|>\||[<>])|&>>?)[ \t]*/y;
const operator = /\n|&&|\|\||;;|[;&|()]/y;
const variable = /\$(?:([A-Za-z_]\w*|\d)|\{(\w+)(?::?[-=]([^}$`]*))?\})/y;

/** Splits a shell script into words and operators, without its comments, redirections and here documents. */
export function tokensOf(script: string): readonly Token[] {
  const text = script
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/\\[ \t]+$/gm, '\\')
    .replaceAll(prompt, '');
  return new Scanner(text).tokens();
}

class Scanner {
  readonly #text: string;
  #at = 0;
  #line = 1;

  constructor(text: string) {
    this.#text = text;
  }

  tokens(): readonly Token[] {
    const tokens: Token[] = [];
    const documentEnds: string[] = [];
    while (this.#at < this.#text.length) {
      if (this.#take(blank) !== undefined) continue;
      const line = this.#line;
      const redirected = this.#take(redirection)?.[0];
      const found = redirected === undefined ? this.#take(operator)?.[0] : undefined;
      if (found !== undefined) {
        tokens.push({ operator: found, line });
        if (found === '\n') for (const end of documentEnds.splice(0)) this.#skipDocument(end);
        continue;
      }
      const word = this.#word();
      if (redirected === undefined) tokens.push(word);
      else if (/^\d*<<-?\s*$/.test(redirected)) documentEnds.push(word.raw.replace(/['"\\]/g, ''));
    }
    return tokens;
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text) ?? undefined;
    if (match === undefined) return undefined;
    this.#at += match[0].length;
    this.#line += match[0].split('\n').length - 1;
    return match;
  }

  #skipDocument(end: string): void {
    for (let row = this.#take(/.*\n|.+/y); row !== undefined; row = this.#take(/.*\n|.+/y)) {
      if (row[0].trim() === end) return;
    }
  }

  #word(): Word {
    const [from, line] = [this.#at, this.#line];
    const pieces: Piece[] = [];
    for (let more = this.#pieces(); more !== undefined; more = this.#pieces()) pieces.push(...more);
    return { pieces, raw: this.#text.slice(from, this.#at), line };
  }

  /** The next part of a word; undefined at its end. */
  #pieces(): readonly Piece[] | undefined {
    if (this.#take(/\\\n/y) !== undefined) return [];
    if (this.#text[this.#at] === '\\' && this.#at === this.#text.length - 1) {
      throw new NotCib('it is cut off: its last line ends with a backslash', true);
    }
    const quoted = this.#take(/'([^']*)'|\\(.)/y);
    if (quoted !== undefined) {
      return [{ kind: 'text', text: quoted[1] ?? quoted[2] ?? '', isQuoted: true }];
    }
    if (this.#text[this.#at] === "'") throw this.#unclosed(this.#line);
    if (this.#take(/"/y) !== undefined) return this.#inQuotes();
    const piece = this.#expansion(false);
    if (piece !== undefined) return [piece];
    const text = this.#take(/[^\s'"\\$`;&|()<>]+|\$/y)?.[0];
    return text === undefined ? undefined : [{ kind: 'text', text, isQuoted: false }];
  }

  #inQuotes(): readonly Piece[] {
    const line = this.#line;
    const pieces: Piece[] = [{ kind: 'text', text: '', isQuoted: true }];
    while (this.#take(/"/y) === undefined) {
      const piece = this.#expansion(true);
      const match = piece ?? this.#take(/\\\n|\\(["\\$`])|([^"\\$`]+|[\\$])/y);
      if (match === undefined) throw this.#unclosed(line);
      if ('kind' in match) pieces.push(match);
      else pieces.push({ kind: 'text', text: match[1] ?? match[2] ?? '', isQuoted: true });
    }
    return pieces;
  }

  #expansion(isQuoted: boolean): Piece | undefined {
    const named = this.#take(variable);
    if (named !== undefined) {
      const otherwise = named[3]?.replace(/^(["'])(.*)\1$/, '$2');
      return { kind: 'variable', name: named[1] ?? named[2] ?? '', otherwise, isQuoted };
    }
    const [from, line] = [this.#at, this.#line];
    if (this.#take(/\$\(/y) !== undefined) {
      for (let depth = 1; depth > 0; ) {
        const bracket = this.#take(/[^()]*([()])/y)?.[1];
        if (bracket === undefined) throw this.#unclosed(line);
        depth += bracket === '(' ? 1 : -1;
      }
    } else if (this.#take(/`[^`]*`|\$\{[^}]*\}|\$[@*#?$!]/y) === undefined) {
      if (this.#text[this.#at] === '`') throw this.#unclosed(line);
      return undefined;
    }
    return { kind: 'computed', text: this.#text.slice(from, this.#at) };
  }

  #unclosed(line: number): NotCib {
    return new NotCib(`line ${line}: a quote or a bracket has no end`, true);
  }
}
