import type { Piece, Variable, Word } from './shell-tokens.ts';

/** Stands in a word for a value that only a shell knows. No argument of a program can contain it. */
export const UNKNOWN = '\0';

export interface Value {
  readonly text: string;
  /** It was assigned under a condition. */
  readonly isConditional: boolean;
}

export interface Expanded {
  readonly words: readonly string[];
  /** For each word with `UNKNOWN` in it, the first variable or substitution that is the cause. */
  readonly causes: readonly (string | undefined)[];
  /** One of its variables was assigned under a condition. */
  readonly isConditional: boolean;
}

const unknown: Value = { text: UNKNOWN, isConditional: false };
const BLANKS = ' \t\n';
/** Every shell has these, so their defaults do not count. */
const preset = '0 _ HOME HOSTNAME LOGNAME PATH PWD RANDOM SECONDS SHELL UID EUID USER'.split(' ');

/** The variables of a script that runs without arguments, and without variables from its caller. */
export class ShellVariables {
  #values = new Map<string, Value>(preset.map((name) => [name, unknown]));
  /** A file that is not read may have set any variable. */
  hasStrangers = false;
  /** Arrays and integers, whose later assignments are not followed either. */
  readonly typed: Set<string> = new Set();
  /** Counts the characters of the words. */
  readonly #spend: (chars: number) => void;

  constructor(spend: (chars: number) => void) {
    this.#spend = spend;
    this.set('IFS', { text: BLANKS, isConditional: false });
  }

  get(name: string): Value | undefined {
    return this.typed.has(name) ? unknown : this.#values.get(name);
  }

  set(name: string, value: Value | undefined): void {
    if (value === undefined) this.#values.delete(name);
    else this.#values.set(name, value);
  }

  /** Of two values under conditions, either may be the right one. */
  assign(name: string, value: Value): void {
    const former = this.get(name);
    if (former === undefined || !value.isConditional) this.set(name, value);
    else if (former.text !== value.text) this.forget([name]);
  }

  forget(names: Iterable<string>): void {
    for (const name of names) this.set(name, unknown);
  }

  /** Runs something whose assignments end with it. */
  apart<T>(run: () => T): T {
    const outer = this.#values;
    this.#spend(outer.size);
    this.#values = new Map(outer);
    const result = run();
    this.#values = outer;
    return result;
  }

  /** `splits`: whether the value of a variable without quotes gives several words. */
  expand(written: readonly Word[], isConditional: boolean, splits = true): Expanded {
    const words: string[] = [];
    const causes: (string | undefined)[] = [];
    let isUnsure = false;
    for (const { pieces } of written) {
      let isOpen = false;
      for (const piece of pieces) {
        const isSplit = splits && piece.kind === 'variable' && !piece.isQuoted;
        const value = this.#valueOf(piece, isConditional, isSplit);
        this.#spend(value.text.length);
        isUnsure ||= value.isConditional;
        for (const [i, part] of (isSplit ? value.text.split(/[ \t\n]+/) : [value.text]).entries()) {
          isOpen &&= i === 0;
          if (isSplit && part === '') continue;
          words.push(`${isOpen ? words.pop() : ''}${part}`);
          if (part.includes(UNKNOWN)) causes[words.length - 1] ??= nameOf(piece);
          isOpen = true;
        }
      }
    }
    return { words, causes, isConditional: isUnsure };
  }

  #valueOf(piece: Piece, isConditional: boolean, isSplit: boolean): Value {
    if (piece.kind === 'text') return { text: piece.text, isConditional: false };
    if (piece.kind === 'computed') {
      this.forget(assignedIn(piece.text));
      return unknown;
    }
    const value = this.#withDefault(piece, isConditional, isSplit);
    const separators = this.get('IFS')?.text ?? UNKNOWN;
    if (!isSplit || separators === BLANKS) return value;
    this.#spend(separators.length * (value.text.length + 1));
    const isOneWord = [...`${separators}${BLANKS}`].every((it) => !value.text.includes(it));
    return isOneWord && !separators.includes(UNKNOWN) ? value : unknown;
  }

  #withDefault(piece: Variable, isConditional: boolean, isSplit: boolean): Value {
    const { name, sign, otherwise, isQuoted } = piece;
    const value = this.get(name) ?? (this.hasStrangers ? unknown : undefined);
    if (sign === undefined || (value !== undefined && value.text !== '')) return value ?? unknown;
    // An empty argument of a function may be a missing one.
    if (value !== undefined && !sign.startsWith(':'))
      return /\d/.test(name[0] ?? '') ? unknown : value;
    const hasQuotes = otherwise.startsWith('"') || (otherwise.startsWith("'") && !isQuoted);
    const text = hasQuotes ? otherwise.slice(1, -1) : otherwise;
    const isUnsure = value?.isConditional === true;
    if (sign.endsWith('=')) this.set(name, { text, isConditional: isConditional || isUnsure });
    return hasQuotes && isSplit && !/^\S+$/.test(text)
      ? unknown
      : { text, isConditional: isUnsure };
  }
}

function nameOf(piece: Piece): string {
  return piece.kind === 'variable' ? `$${piece.name}` : piece.text;
}

/** The variables that arithmetic or `${NAME:=…}` in a text may change. */
function assignedIn(text: string): readonly string[] {
  if (!/\(\(|\$[[{]/.test(text)) return [];
  const changes = /\b(\w+) *(?:(?:[-+*/%&|^:]|<<|>>)?=(?!=)|\+\+|--)|(?:\+\+|--) *(\w+)/g;
  return [...text.matchAll(changes)].map(([, before, after]) => before ?? after ?? '');
}
