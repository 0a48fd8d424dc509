import { NotCib } from '../not-cib.ts';
import { type Piece, type Token, tokensOf, type Word } from './shell-tokens.ts';

/** One command of a script, as the program would get it. */
export interface ShellCommand {
  readonly words: readonly string[];
  readonly line: number;
  /** The first variable or substitution in it whose value the script does not have. */
  readonly unknown: string | undefined;
  /** It is inside `if`, `case` or `while`, or after `||`. */
  readonly isConditional: boolean;
}

interface Expanded {
  readonly words: readonly string[];
  readonly unknown: string | undefined;
}

/** Loops and functions that call themselves must not keep the import busy. */
const TOKENS_MAX = 2_000_000;
const DEPTH_MAX = 50;

const openers = new Set(['if', 'while', 'until', 'case', 'select']);
const closers = new Set(['fi', 'done', 'esac']);
const fillers = new Set(['then', 'elif', 'else', 'do', '{', '}', '!', 'time']);
const declarations = new Set(['export', 'local', 'readonly', 'declare']);

/** The commands of a script, with its variables, `for` loops and functions. Nothing is executed, so no condition is decided. */
export function commandsOf(script: string): readonly ShellCommand[] {
  const reader = new ScriptReader();
  reader.read(tokensOf(script), false, 0);
  return reader.commands;
}

class ScriptReader {
  readonly commands: ShellCommand[] = [];
  /** Undefined as a value: only a shell can compute it. */
  readonly #variables = new Map<string, string | undefined>();
  readonly #functions = new Map<string, readonly Token[]>();
  #count = 0;

  read(tokens: readonly Token[], isConditional: boolean, depth: number): void {
    this.#count += tokens.length + 1;
    if (this.#count > TOKENS_MAX || depth > DEPTH_MAX) {
      throw new NotCib(`line ${tokens[0]?.line ?? 1}: loops or functions repeat too often`, true);
    }
    let open = 0;
    for (let at = 0; at < tokens.length; ) {
      const first = rawOf(tokens[at]);
      const isUnsure = isConditional || open > 0;
      if (first === 'for') at = this.#loop(tokens, at, isUnsure, depth);
      else if (first === 'function' || isDefinition(tokens, at)) at = this.#define(tokens, at);
      else if (first === '' || fillers.has(first) || openers.has(first) || closers.has(first)) {
        open += Number(openers.has(first)) - Number(closers.has(first));
        at += 1;
      } else {
        const words = wordsAt(tokens, at);
        this.#command(words, isUnsure || operatorOf(tokens[at - 1]) === '||', depth);
        at += words.length;
      }
    }
  }

  /** Returns the position after the loop. */
  #loop(tokens: readonly Token[], at: number, isConditional: boolean, depth: number): number {
    const [, name, word, ...list] = wordsAt(tokens, at);
    const { body, end } = blockAt(tokens, at, 'do', 'done');
    const { words, unknown } = this.#expand(list);
    const isKnown = word?.raw === 'in' && unknown === undefined;
    for (const value of isKnown ? words : [undefined]) {
      this.#variables.set(name?.raw ?? '', value);
      this.read(body, isConditional, depth + 1);
    }
    return end;
  }

  #define(tokens: readonly Token[], at: number): number {
    const name = rawOf(tokens[rawOf(tokens[at]) === 'function' ? at + 1 : at]);
    const { body, end } = blockAt(tokens, at, '{', '}');
    this.#functions.set(name, body);
    return end;
  }

  #command(all: readonly Word[], isConditional: boolean, depth: number): void {
    const written = declarations.has(rawOf(all[0])) ? all.slice(1) : all;
    const start = written.findIndex(({ raw }) => !/^[A-Za-z_]\w*=/.test(raw));
    if (start < 0) return this.#assign(written, isConditional);
    const { words, unknown } = this.#expand(written.slice(start));
    const [program = '', ...rest] = words;
    const body = this.#functions.get(program);
    if (program === 'read') for (const name of rest) this.#variables.set(name, undefined);
    if (body === undefined) {
      this.commands.push({ words, unknown, isConditional, line: all[0]?.line ?? 1 });
      return;
    }
    const names = [...'123456789'];
    const outer = names.map((name) => this.#variables.get(name));
    for (const [i, name] of names.entries()) {
      this.#variables.set(name, unknown === undefined ? (rest[i] ?? '') : undefined);
    }
    this.read(body, isConditional, depth + 1);
    for (const [i, name] of names.entries()) this.#variables.set(name, outer[i]);
  }

  #assign(assignments: readonly Word[], isConditional: boolean): void {
    for (const word of assignments) {
      const { words, unknown } = this.#expand([word], false);
      const [, name = '', value] = /^(\w+)=([\s\S]*)$/.exec(words[0] ?? '') ?? [];
      // Of two values under conditions, either may be the right one.
      const isOneOfTwo =
        isConditional && this.#variables.has(name) && this.#variables.get(name) !== value;
      this.#variables.set(name, unknown === undefined && !isOneOfTwo ? value : undefined);
    }
  }

  #expand(written: readonly Word[], splits = true): Expanded {
    const words: string[] = [];
    let unknown: string | undefined;
    for (const { pieces } of written) {
      let word: string | undefined;
      for (const piece of pieces) {
        const value = this.#valueOf(piece);
        if (value === undefined) unknown ??= 'name' in piece ? `$${piece.name}` : piece.text;
        const isSplit = splits && piece.kind === 'variable' && !piece.isQuoted;
        const parts = isSplit ? (value ?? '?').split(/\s+/) : [value ?? '?'];
        for (const [i, part] of parts.entries()) {
          if (i > 0 && word !== undefined) words.push(word);
          if (i > 0) word = undefined;
          if (!isSplit || part !== '') word = (word ?? '') + part;
        }
      }
      if (word !== undefined) words.push(word);
    }
    return { words, unknown };
  }

  #valueOf(piece: Piece): string | undefined {
    if (piece.kind !== 'variable') return piece.kind === 'text' ? piece.text : undefined;
    const value = this.#variables.get(piece.name);
    const isUnset = value === '' || !this.#variables.has(piece.name);
    return isUnset ? (piece.otherwise ?? value) : value;
  }
}

function rawOf(token: Token | undefined): string {
  return token !== undefined && 'raw' in token ? token.raw : '';
}

function operatorOf(token: Token | undefined): string | undefined {
  return token !== undefined && 'operator' in token ? token.operator : undefined;
}

function isDefinition(tokens: readonly Token[], at: number): boolean {
  const hasBrackets = operatorOf(tokens[at + 1]) === '(' && operatorOf(tokens[at + 2]) === ')';
  return hasBrackets && /^[\w-]+$/.test(rawOf(tokens[at]));
}

/** The words up to the next operator. */
function wordsAt(tokens: readonly Token[], from: number): readonly Word[] {
  const words: Word[] = [];
  for (let token = tokens[from]; token !== undefined && 'raw' in token; ) {
    words.push(token);
    token = tokens[from + words.length];
  }
  return words;
}

/** The tokens between the next `opener` and its `closer`, and the position after that. */
function blockAt(
  tokens: readonly Token[],
  from: number,
  opener: string,
  closer: string,
): { readonly body: readonly Token[]; readonly end: number } {
  let [start, depth] = [from, 0];
  for (let at = from + 1; at < tokens.length; at += 1) {
    const raw = rawOf(tokens[at]);
    if (raw === opener && (raw === '{' || rawOf(tokens[at - 1]) === '')) {
      if (depth === 0) start = at + 1;
      depth += 1;
    } else if (raw === closer && rawOf(tokens[at - 1]) === '') {
      depth -= 1;
      if (depth === 0) return { body: tokens.slice(start, at), end: at + 1 };
    }
  }
  throw new NotCib(`line ${tokens[from]?.line}: \`${closer}\` is missing`, true);
}
