import { NotCib } from '../not-cib.ts';
import { mistakeAt } from './script-mistake.ts';

/** `$NAME`, `${NAME}`, or `${NAME:-otherwise}` with one of the signs `:-`, `-`, `:=` and `=`. */
export interface Variable {
  readonly kind: 'variable';
  readonly name: string;
  readonly sign: string | undefined;
  /** As it is written, with its quotes. */
  readonly otherwise: string;
  readonly isQuoted: boolean;
}

/** Text, the value of a variable, or something that only a shell can compute, such as `$(hostname)`. */
export type Piece =
  | { readonly kind: 'text'; readonly text: string; readonly isQuoted: boolean }
  | Variable
  | { readonly kind: 'computed'; readonly text: string };

export interface Word {
  readonly pieces: readonly Piece[];
  /** As it is written, with its quotes. */
  readonly raw: string;
  readonly line: number;
  /** It is no argument: the file of a redirection, or the text of a here document. */
  readonly isRedirection: boolean;
  /** The text of a here document, as the program gets it. */
  readonly document?: Word;
}

/** A word, or an operator such as `;`, `&&` or a line break. */
export type Token = Word | { readonly operator: string; readonly line: number };

const blank = /(?:[^\S\n]|\\\n)+|#[^\n]*/y;
/** `<address>`, as manuals write it. */
const placeholder = /<[\w.-]+(?: [\w.-]+)*>/y;
const redirection = /(?:\d*(?:<<-?(?!<)|<<<|>>|>&|<&|>\||<>|[<>](?!\())|&>>?)[ \t]*/y;
const operator = /\n|&&|\|\||;;&?|;&|\|&|[;&|)]|\([ \t]*\)/y;
const variable =
  /\$(?:([A-Za-z_]\w*|\d)|\{([A-Za-z_]\w*|\d)(?:(:?[-=])([^}$`'"\\~]*|"[^}$`"\\]*"|'[^}$`'"\\]*'))?\})/y;
const beforeCommand = /^(?:if|then|elif|else|while|until|do|in|time|[{!])$/;

/** Splits a shell script into words and operators. Only its comments are dropped. */
export function tokensOf(script: string): readonly Token[] {
  return new Scanner(script).tokens();
}

class Scanner {
  readonly #text: string;
  readonly #tokens: Token[] = [];
  /** The here documents that begin in the next line, and the places of their words. */
  readonly #documents: { readonly end: Word; readonly at: number }[] = [];
  #at = 0;
  #line = 1;

  constructor(text: string) {
    this.#text = text;
  }

  tokens(): readonly Token[] {
    while (this.#at < this.#text.length) {
      if (this.#take(blank) === undefined) this.#token();
    }
    return this.#tokens;
  }

  #token(): void {
    const line = this.#line;
    const redirected = this.#sees(placeholder) ? undefined : this.#take(redirection)?.[0].trim();
    const found = redirected === undefined ? this.#operator() : undefined;
    if (found !== undefined) {
      this.#tokens.push({ operator: found, line });
      if (found === '\n') this.#readDocuments();
      return;
    }
    const word = this.#word(redirected !== undefined);
    if (/^\d*<<-?$/.test(redirected ?? '')) {
      this.#documents.push({ end: word, at: this.#tokens.length });
    }
    this.#tokens.push(redirected?.endsWith('<<<') ? inputWord(word.raw, line) : word);
  }

  /** Only where a command may begin does a bracket open a subshell. */
  #operator(): string | undefined {
    const last = this.#tokens.at(-1);
    const isStart = last === undefined || 'operator' in last || beforeCommand.test(last.raw);
    const found = this.#take(operator) ?? (isStart ? this.#take(/\((?!\()/y) : undefined);
    return found?.[0].replace(/[ \t]+/, '');
  }

  #readDocuments(): void {
    for (const { end, at } of this.#documents.splice(0)) {
      const line = this.#line;
      const last = end.raw.replace(/['"\\]/g, '');
      let raw = '';
      while (this.#at < this.#text.length) {
        const row = this.#take(/[^\n]*\n?/y)?.[0] ?? '';
        if (row.trim() === last) break;
        raw += row;
      }
      // A quote in the word that ends the document keeps the shell from replacing anything.
      const pieces = last === end.raw ? new Scanner(raw).#inDocument() : [quoted(raw)];
      const document = { pieces, raw, line, isRedirection: true };
      this.#tokens[at] = { ...inputWord(raw, end.line), document };
    }
  }

  /** The document may be the input of any program, so a bracket without an end only makes its text unknown. */
  #inDocument(): readonly Piece[] {
    const pieces: Piece[] = [];
    try {
      while (this.#at < this.#text.length) {
        const piece = this.#expansion(true);
        const match = piece ?? this.#take(/\\\n|\\([\\$`])|([^\\$`]+|[\\$])/y);
        if (match) pieces.push('kind' in match ? match : quoted(match[1] ?? match[2] ?? ''));
      }
      return pieces;
    } catch (error) {
      if (!(error instanceof NotCib)) throw error;
      return [{ kind: 'computed', text: 'the here document' }];
    }
  }

  #sees(pattern: RegExp): boolean {
    pattern.lastIndex = this.#at;
    return pattern.test(this.#text);
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text) ?? undefined;
    if (match === undefined) return undefined;
    this.#at += match[0].length;
    this.#line += match[0].split('\n').length - 1;
    return match;
  }

  #word(isRedirection: boolean): Word {
    const from = this.#at;
    const line = this.#line;
    const pieces: Piece[] = [...this.#test()];
    for (let more = this.#pieces(); more !== undefined; more = this.#pieces()) {
      for (const piece of more) pieces.push(piece);
    }
    const raw = this.#text.slice(from, this.#at);
    return { pieces: [...pieces, ...shorthandsIn(pieces)], raw, line, isRedirection };
  }

  /** `[[ … ]]` and `(( … ))` have operators of their own, so each is one word. */
  #test(): readonly Piece[] {
    if (!this.#sees(/\[\[\s|\(\(/y)) return [];
    const isArithmetic = this.#sees(/\(/y);
    const text = isArithmetic ? this.#inBrackets() : this.#take(/.*?\s\]\]/sy)?.[0];
    if (text === undefined) throw this.#unclosed(this.#line);
    return [quoted(text.slice(0, 2)), { kind: 'computed', text }];
  }

  /** The next part of a word; undefined at its end. */
  #pieces(): readonly Piece[] | undefined {
    if (this.#take(/\\\n/y) !== undefined) return [];
    if (this.#text[this.#at] === '\\' && this.#at === this.#text.length - 1) {
      throw new NotCib('it is cut off: its last line ends with a backslash', true);
    }
    const literal = this.#take(/'([^']*)'|\\(.)/sy);
    if (literal !== undefined) return [quoted(literal[1] ?? literal[2] ?? '')];
    if (this.#text[this.#at] === "'") throw this.#unclosed(this.#line);
    if (this.#take(/"/y) !== undefined) return this.#inQuotes();
    // As in the usual `IFS=$'\n\t'`.
    const blanks = this.#take(/\$'((?:\\[nt]| )*)'/y)?.[1];
    if (blanks !== undefined)
      return [quoted(blanks.replaceAll('\\n', '\n').replaceAll('\\t', '\t'))];
    const other = this.#take(placeholder) ?? this.#take(/\$'(?:[^'\\]|\\.)*'|\$(?=")/sy);
    if (other !== undefined) return [{ kind: 'computed', text: other[0] }];
    if (this.#sees(/[<>]?\((?![ \t]*\))|(?<==)\(/y)) {
      return [{ kind: 'computed', text: this.#inBrackets() }];
    }
    const piece = this.#expansion(false);
    if (piece !== undefined) return [piece];
    const text = this.#take(/[^\s'"\\$`;&|()<>]+|\$|[<>](?=\()/y)?.[0];
    return text === undefined ? undefined : [{ kind: 'text', text, isQuoted: false }];
  }

  #inQuotes(): readonly Piece[] {
    const line = this.#line;
    const pieces: Piece[] = [quoted('')];
    while (this.#take(/"/y) === undefined) {
      const piece = this.#expansion(true);
      const match = piece ?? this.#take(/\\\n|\\(["\\$`])|([^"\\$`]+|[\\$])/y);
      if (match === undefined) throw this.#unclosed(line);
      pieces.push('kind' in match ? match : quoted(match[1] ?? match[2] ?? ''));
    }
    return pieces;
  }

  #expansion(isQuoted: boolean): Piece | undefined {
    const named = this.#take(variable);
    if (named !== undefined) {
      const [, plain, braced, sign, otherwise = ''] = named;
      return { kind: 'variable', name: plain ?? braced ?? '', sign, otherwise, isQuoted };
    }
    if (this.#sees(/\$[({[]/y)) return { kind: 'computed', text: this.#inBrackets() };
    const text = this.#take(/`(?:[^`\\]|\\.)*`|\$[-@*#?$!]/sy)?.[0];
    if (text === undefined && this.#text[this.#at] === '`') throw this.#unclosed(this.#line);
    return text === undefined ? undefined : { kind: 'computed', text };
  }

  /** The text up to the end of the bracket that opens next. */
  #inBrackets(): string {
    const from = this.#at;
    const line = this.#line;
    const opener = this.#take(/[$<>]?([({[])/y)?.[1] ?? '(';
    const closer = ')}]'['({['.indexOf(opener)];
    for (let depth = 1; depth > 0; ) {
      const part = this.#take(/'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^'"\\(){}[\]]+|./sy)?.[0];
      if (part === undefined) throw this.#unclosed(line);
      depth += Number(part === opener) - Number(part === closer);
    }
    return this.#text.slice(from, this.#at);
  }

  #unclosed(line: number): NotCib {
    return mistakeAt(line, 'a quote or a bracket has no end');
  }
}

function quoted(text: string): Piece {
  return { kind: 'text', text, isQuoted: true };
}

/** The input of a program, which may be a shell. */
function inputWord(text: string, line: number): Word {
  return { pieces: [{ kind: 'computed', text }], raw: text, line, isRedirection: true };
}

/** `{a,b}`, `{1..3}` and `~` make the value of their word unknown. */
function shorthandsIn(pieces: readonly Piece[]): readonly Piece[] {
  const plain = pieces.map((it) => (it.kind === 'text' && !it.isQuoted ? it.text : '…')).join('');
  const braces = plain.includes('{')
    ? plain.slice(plain.indexOf('{'), plain.lastIndexOf('}') + 1)
    : '';
  if (/,|\.\./.test(braces)) return [{ kind: 'computed', text: braces }];
  return /(?:^|[=:])~[\w+-]*(?:[/:]|$)/.test(plain) ? [{ kind: 'computed', text: '~' }] : [];
}
