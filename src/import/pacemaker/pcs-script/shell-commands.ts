import { DEPTH_MAX, grownText, TextBudget } from '../../limits.ts';
import type { Remark } from '../element.ts';
import { NotCib } from '../not-cib.ts';
import { withoutPrompts } from './pasted-text.ts';
import {
  isProgram,
  mentionsPcs,
  onlyNamesPrograms,
  runsScript,
  unwrapped,
} from './pcs-mentions.ts';
import { cibHint, mistakeAt } from './script-mistake.ts';
import { type Body, type Statement, statementsOf } from './shell-syntax.ts';
import { tokensOf, type Word } from './shell-tokens.ts';
import { type Expanded, ShellVariables, UNKNOWN, type Value } from './shell-variables.ts';

/** One call of pcs or crm, with the arguments that it would get. */
export interface PcsCall extends Expanded {
  readonly line: number;
  /** Its here document as one word, with the line in which that text begins. */
  readonly input?: PcsCall | undefined;
}

export interface ScriptListener {
  /** The program whose calls are reported. */
  readonly program: 'pcs' | 'crm';
  /** Returns whether the call changes the configuration, and so counts as a success. */
  call(call: PcsCall): boolean;
  remark(remark: Remark): void;
}

/** A statement counts as this much text, so that empty loops are limited too. */
const STATEMENT_CHARS = 50;
const SCRIPT_CHARS_MAX = 1_000_000;
const CALLS_MAX = 10_000;

const assignment = /^([A-Za-z_]\w*)(\+?=|\[)/;
const declarations = new Set(['export', 'readonly', 'local', 'declare', 'typeset']);
/** They change the variables that they name, in ways that are not followed. */
const setters = new Set(['read', 'mapfile', 'readarray', 'getopts', 'let', 'unset', 'eval']);
const certain = new Set(['echo', 'true', ':', 'sleep']);
const parameters = [...'123456789'];

/**
 * Follows a script, and reports its calls of pcs or crm. Nothing is executed, so no condition is decided. Each other word `pcs`
 * outside a comment gets a remark, except as the value of a variable or the name of a package.
 */
export function followScript(script: string, listener: ScriptListener): void {
  if (script.length > SCRIPT_CHARS_MAX) {
    throw new NotCib(`a script may have ${SCRIPT_CHARS_MAX} characters; ${cibHint}`, true);
  }
  const tokens = tokensOf(withoutPrompts(script));
  const reader = new ScriptReader(listener);
  reader.read(statementsOf(tokens), false);
  reader.noteUnreached(tokens.filter((token) => 'raw' in token));
}

/** Refuses a call with a value that only a run of the script would show. `needed`: the words, or parts of words, on which the result depends. */
export function refuseUnknown({ line, words, causes }: PcsCall, needed: readonly string[]): void {
  if (!needed.some((word) => word.includes(UNKNOWN))) return;
  const cause = causes.find((it, i) => it !== undefined && words[i - 1] !== '-f');
  const fix = `write the value into the script, or ${cibHint}`;
  throw mistakeAt(line, `the value of ${cause?.slice(0, 60)} is not known; ${fix}`);
}

/** Its methods return whether a statement is known to succeed. */
class ScriptReader {
  readonly #listener: ScriptListener;
  readonly #budget = new TextBudget();
  readonly #variables = new ShellVariables((chars) => this.#spend(chars));
  #functions = new Map<string, { readonly text: string; readonly body: Body }>();
  /** For each running function, the outer values of its local variables. */
  #frames: Map<string, Value | undefined>[] = [];
  readonly #reached = new Set<Word>();
  /** The `return`, `break` and `continue` that may have skipped the present statement. */
  #jumps = new Set<string>();
  /** The lines of each `exit` under a condition since the last change. */
  readonly #exits = new Set<number>();
  #hasEnded = false;
  #line = 1;
  #depth = 0;
  #calls = 0;

  constructor(listener: ScriptListener) {
    this.#listener = listener;
  }

  read(body: Body, isConditional: boolean): boolean {
    this.#depth += 1;
    if (this.#depth > 4 * DEPTH_MAX) throw mistakeAt(this.#line, 'its functions repeat too often');
    let succeeds = true;
    for (const { joint, statement } of body) {
      if (this.#hasEnded) break;
      if (joint === '||' && succeeds) continue;
      const isUnsure: boolean = (joint !== ';' && !succeeds) || this.#jumps.size > 0;
      succeeds = this.#statement(statement, isConditional || isUnsure) && !isUnsure;
    }
    this.#depth -= 1;
    return succeeds && !this.#hasEnded;
  }

  noteUnreached(words: readonly Word[]): void {
    for (const word of words.filter((it) => !this.#reached.has(it))) {
      this.#line = word.line;
      if (!this.#functions.has(word.raw) && this.#mentions(word.raw)) {
        this.#leaveOut(`${this.#listener.program} in a part of the script that does not run`);
      }
    }
  }

  #statement(statement: Statement, isConditional: boolean): boolean {
    const { words, line } = statement;
    this.#line = line;
    this.#spend(STATEMENT_CHARS);
    if (statement.kind === 'command') return this.#command(words, isConditional);
    this.#expand(words, isConditional);
    const { body } = statement;
    switch (statement.kind) {
      case 'block':
        return this.read(body, isConditional);
      case 'subshell':
        return this.#apart(body, isConditional);
      case 'function':
        this.#define(statement, isConditional);
        return true;
      case 'loop':
        this.#loop(statement, isConditional);
        return false;
      default:
        this.read(body, isConditional || statement.kind === 'maybe');
        return false;
    }
  }

  #apart(body: Body, isConditional: boolean): boolean {
    const functions = this.#functions;
    const frames = this.#frames;
    this.#spend(functions.size);
    [this.#functions, this.#frames] = [new Map(functions), []];
    const succeeds = this.#variables.apart(() => this.read(body, isConditional));
    [this.#functions, this.#frames, this.#hasEnded] = [functions, frames, false];
    return succeeds;
  }

  #define(
    { name, text, body, line }: Statement & { kind: 'function' },
    isConditional: boolean,
  ): void {
    // A call of it then depends on that condition.
    const maybe: Body = [{ joint: ';', statement: { kind: 'maybe', line, words: [], body } }];
    if (isConditional && this.#functions.has(name)) {
      throw mistakeAt(line, `the function ${name} has two definitions; ${cibHint}`);
    }
    this.#functions.set(name, { text, body: isConditional ? maybe : body });
  }

  #loop({ name, list, body }: Statement & { kind: 'loop' }, isConditional: boolean): void {
    const { words, isConditional: isListUnsure } = this.#expand(list ?? [], isConditional);
    // A pattern stands for files.
    const isOpen = words.some((it) => it.includes(UNKNOWN) || /[*?[]/.test(it));
    const isKnown = list !== undefined && !isOpen && !(isListUnsure && words.length === 0);
    const isUnsure = isConditional || isListUnsure || !isKnown;
    this.#catching(['break', 'continue'], () => {
      for (const text of isKnown ? words : [UNKNOWN]) {
        if (this.#hasEnded) break;
        this.#spend(STATEMENT_CHARS);
        this.#jumps.delete('continue');
        this.#variables.set(name, { text, isConditional: isUnsure || this.#jumps.size > 0 });
        this.read(body, isUnsure);
      }
    });
  }

  /** Runs a loop or a function, at whose end these jumps arrive. */
  #catching<T>(jumps: readonly string[], run: () => T): T {
    const outer = this.#jumps;
    this.#jumps = new Set();
    const result = run();
    this.#jumps = outer.union(this.#jumps.difference(new Set(jumps)));
    return result;
  }

  #command(all: readonly Word[], isConditional: boolean): boolean {
    const written = all.filter(({ isRedirection }) => !isRedirection);
    const start = written.findIndex(({ raw }) => !assignment.test(raw));
    const prefixes = start < 0 ? [] : written.slice(0, start);
    this.#expand([...prefixes, ...all.filter((it) => it.isRedirection)], isConditional);
    if (start < 0) return written.map((it) => this.#assign(it, isConditional)()).every(Boolean);
    const [first, ...rest] = written.slice(start);
    if (first !== undefined && declarations.has(first.raw)) {
      return this.#declare(first.raw, rest, isConditional);
    }
    const found = this.#expand(written.slice(start), isConditional);
    const command = { ...found, isConditional: isConditional || found.isConditional };
    const body = this.#functions.get(found.words[0] ?? '')?.body;
    if (body === undefined)
      return this.#program(command, all.findLast((it) => it.document)?.document);
    const lent = prefixes.flatMap(({ raw }) => assignment.exec(raw)?.[1] ?? []);
    this.#variables.forget(lent);
    const succeeds = this.#call(body, command);
    // Shells differ in whether these variables get their former values back.
    this.#variables.forget(lent);
    return succeeds;
  }

  /** Expands the word now, and returns how to assign it. */
  #assign(word: Word, isConditional: boolean): () => boolean {
    const [, name = '', sign] = assignment.exec(word.raw) ?? [];
    const {
      words: [whole = ''],
      ...found
    } = this.#expand([word], isConditional, false);
    const text = sign === '=' ? whole.slice(name.length + 1) : UNKNOWN;
    if (sign !== '=' && this.#mentions(word.raw)) this.#leaveOut(this.#hidden('a variable'));
    return () => {
      this.#variables.assign(name, { text, isConditional: isConditional || found.isConditional });
      return !text.includes(UNKNOWN);
    };
  }

  #declare(program: string, words: readonly Word[], isConditional: boolean): boolean {
    const assignments = words.filter(({ raw }) => assignment.test(raw));
    const others = this.#expand(
      words.filter(({ raw }) => !assignment.test(raw)),
      isConditional,
    ).words;
    if (others.some((it) => !/^(?:-[rxaAif]+|\w+)$/.test(it))) {
      throw mistakeAt(this.#line, `this form of \`${program}\` is not read; ${cibHint}`);
    }
    const assigns = assignments.map((word) => this.#assign(word, isConditional));
    const names = [...others, ...assignments.flatMap(({ raw }) => assignment.exec(raw)?.[1] ?? [])];
    const frame = /^(?:export|readonly)$/.test(program) ? undefined : this.#frames.at(-1);
    for (const name of names) {
      if (frame === undefined || frame.has(name)) continue;
      const outer = this.#variables.get(name);
      frame.set(name, outer && { ...outer, isConditional: isConditional || outer.isConditional });
      this.#variables.set(name, undefined);
    }
    for (const assign of assigns) assign();
    const isTyped = others.some((it) => /^-.*[aAi]/.test(it));
    for (const name of isTyped ? names : []) this.#variables.typed.add(name);
    return true;
  }

  #call(body: Body, { words: [name = '', ...words], isConditional }: Expanded): boolean {
    if (this.#mentions(words.join(' '))) this.#leaveOut(this.#hidden(name));
    const frame = new Map(parameters.map((it) => [it, this.#variables.get(it)]));
    // An unknown value may be any number of words.
    const known = words.findIndex((word) => word.includes(UNKNOWN));
    for (const [i, parameter] of parameters.entries()) {
      const text = known >= 0 && i >= known ? UNKNOWN : (words[i] ?? '');
      this.#variables.set(parameter, { text, isConditional: false });
    }
    this.#frames.push(frame);
    const succeeds = this.#catching(['return'], () => this.read(body, isConditional));
    for (const [local, value] of this.#frames.pop() ?? []) this.#variables.set(local, value);
    return succeeds;
  }

  #program(command: Expanded, document: Word | undefined): boolean {
    const [program = '', ...words] = unwrapped(command.words);
    const isLast = program === 'exit' || (command.words[0] === 'exec' && program !== '');
    const causes = command.causes.slice(command.words.length - words.length);
    const succeeds = isProgram(program, this.#listener.program)
      ? this.#pcs({ ...command, words, causes, line: this.#line, input: this.#input(document) })
      : this.#other(program, words, command.causes[command.words.length - words.length - 1]);
    if (isLast && command.isConditional) this.#exits.add(this.#line);
    else if (isLast) this.#hasEnded = true;
    return succeeds;
  }

  #input(document: Word | undefined): PcsCall | undefined {
    return document && { ...this.#variables.expand([document], true, false), line: document.line };
  }

  #pcs(call: PcsCall): boolean {
    this.#calls += 1;
    if (this.#calls > CALLS_MAX) {
      const limit = `a script may call ${this.#listener.program} ${CALLS_MAX} times`;
      throw mistakeAt(call.line, `${limit}; ${cibHint}`);
    }
    if (!this.#listener.call(call)) return false;
    const text =
      'the end of the script depends on a condition, and was read as if that did not hold';
    for (const line of this.#exits) this.#listener.remark({ kind: 'adapted', text, line });
    this.#exits.clear();
    return true;
  }

  #other(program: string, words: readonly string[], cause: string | undefined): boolean {
    const variables = this.#variables;
    if (program === 'builtin' || program === 'coproc') {
      throw mistakeAt(this.#line, `\`${program}\` is not read; ${cibHint}`);
    }
    if (setters.has(program) || (program === 'printf' && words[0] === '-v')) {
      variables.forget(words.flatMap((word) => word.match(/[A-Za-z_]\w*/g) ?? []));
    }
    const isOption = (word: string, i: number): boolean =>
      /^[-+]\w+$/.test(word) || /^[-+]\w*o$/.test(words[i - 1] ?? '');
    if (program === 'shift' || (program === 'set' && !words.every(isOption))) {
      variables.forget(parameters);
    }
    if (program === 'return' || program === 'break' || program === 'continue') {
      // `break 2` skips at most as much as `return`.
      this.#jumps.add(words.length === 0 ? program : 'return');
    }
    if (program === '.' || program === 'source' || program === 'eval') {
      variables.hasStrangers = true;
      this.#leaveOut(
        `\`${program}\` may set variables or call ${this.#listener.program}: its commands are not read`,
      );
    } else if (program.startsWith(UNKNOWN) || runsScript(program)) {
      this.#leaveOut(this.#hidden(cause ?? program));
    } else if (!onlyNamesPrograms(program) && this.#mentions([program, ...words].join(' '))) {
      this.#leaveOut(
        /^(?:echo|printf)$/.test(program)
          ? `${this.#listener.program} in a printed text is not read as a command`
          : this.#hidden(cause ?? program),
      );
    }
    return certain.has(program);
  }

  #expand(words: readonly Word[], isConditional: boolean, splits = true): Expanded {
    for (const word of words) {
      this.#reached.add(word);
      this.#spend(word.raw.length);
      const isHidden = word.pieces.some((it) => it.kind === 'computed' && this.#mentions(it.text));
      if (isHidden)
        this.#leaveOut(
          this.#hidden(word.isRedirection ? 'the input of a program' : 'a substitution'),
        );
    }
    return this.#variables.expand(words, isConditional, splits);
  }

  #mentions(text: string): boolean {
    return mentionsPcs(text, (name) => {
      const found = name.startsWith('$')
        ? this.#variables.get(name.slice(1))
        : this.#functions.get(name);
      this.#spend(name.length + (found?.text.length ?? 0));
      return found?.text;
    });
  }

  #hidden(what: string): string {
    return `${what.slice(0, 40)} may change the configuration: only direct calls of ${this.#listener.program} are read`;
  }

  #leaveOut(text: string): void {
    this.#listener.remark({ kind: 'left-out', text, line: this.#line });
  }

  #spend(chars: number): void {
    if (!this.#budget.take(chars)) throw mistakeAt(this.#line, `${grownText}; ${cibHint}`);
  }
}
