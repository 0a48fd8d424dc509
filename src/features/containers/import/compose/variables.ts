import { DEPTH_MAX, grownText, type TextBudget } from '../../../../import/limits.ts';
import { ComposeMistake } from './mistake.ts';

/** Where a text is, and the values of its variables. */
export interface Scope {
  readonly at: { readonly file?: string | undefined; readonly line: number };
  readonly valueOf: (name: string) => string | undefined;
  /** Called for a variable without a value and without a default. */
  readonly onUnset: (name: string) => void;
  readonly budget: TextBudget;
}

/** Replaces `$NAME`, `${NAME}` and its forms with `-`, `?` and `+`, as the Compose specification says. `$$` is `$`. */
export function interpolate(text: string, scope: Scope, depth = 0): string {
  if (depth > DEPTH_MAX) {
    throw new ComposeMistake(scope.at, `variables are nested more than ${DEPTH_MAX} levels deep`);
  }
  count(text, scope);
  let done = '';
  let rest = text;
  for (;;) {
    const found = /\$(?:(\$)|([A-Za-z_]\w*)|\{)/.exec(rest);
    if (found === null) return done + rest;
    const [whole, dollar, name] = found;
    done += rest.slice(0, found.index);
    rest = rest.slice(found.index + whole.length);
    if (dollar !== undefined) done += dollar;
    else if (name !== undefined) done += braced(name, scope, depth);
    else {
      const end = closingBrace(rest);
      if (end < 0) throw new ComposeMistake(scope.at, "'${' has no closing brace", dollarHint);
      done += braced(rest.slice(0, end), scope, depth);
      rest = rest.slice(end + 1);
    }
  }
}

const dollarHint = 'write $$ for a dollar sign';

function closingBrace(text: string): number {
  let depth = 0;
  for (const { index, 0: brace } of text.matchAll(/[{}]/g)) {
    depth += brace === '{' ? 1 : -1;
    if (depth < 0) return index;
  }
  return -1;
}

function count(text: string, { at, budget }: Scope): string {
  if (budget.take(text.length)) return text;
  throw new ComposeMistake(at, grownText);
}

function braced(inner: string, scope: Scope, depth: number): string {
  const [, name, colon, sign, other = ''] =
    /^([A-Za-z_]\w*)(?:(:?)([-?+])(.*))?$/s.exec(inner) ?? [];
  if (name === undefined) {
    throw new ComposeMistake(scope.at, `'\${${inner}}' is not a variable`, dollarHint);
  }
  const value = scope.valueOf(name);
  const isSet = value !== undefined && (colon !== ':' || value !== '');
  if (sign === '+') return isSet ? interpolate(other, scope, depth + 1) : '';
  if (isSet) return count(value, scope);
  if (sign === '-') return interpolate(other, scope, depth + 1);
  if (sign === '?') {
    const why = other === '' ? '' : `: ${other}`;
    const hint = `set ${name} in .env or in the environment`;
    throw new ComposeMistake(scope.at, `the variable ${name} has no value${why}`, hint);
  }
  scope.onUnset(name);
  return '';
}

const entryPattern =
  /[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*(?:[=:][ \t]*(?:'((?:[^'\\]|\\[\s\S])*)'|"((?:[^"\\]|\\[\s\S])*)"|((?![ \t]*['"])(?:.*?[^ \t\n])??)))?(?:[ \t]+#.*|(?<=['"])#.*|[ \t]*)(?:\n|$)/y;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', $: '$$' };

/** Reads `.env` or an `env_file`. A name without a value takes that of the scope, if there is one. */
export function readVariables(
  file: string,
  content: string,
  scope: Omit<Scope, 'at'>,
): ReadonlyMap<string, string> {
  const text = content.replace(/^\ufeff/, '').replaceAll('\r\n', '\n');
  const found = new Map<string, string>();
  const valueFor = (name: string): string | undefined => scope.valueOf(name) ?? found.get(name);
  for (let offset = 0, line = 1; offset < text.length; ) {
    entryPattern.lastIndex = offset;
    const match = /^[ \t]*(?:#.*)?(?:\n|$)/.exec(text.slice(offset)) ?? entryPattern.exec(text);
    const at = { file, line };
    if (match === null) throw new ComposeMistake(at, 'expected NAME=VALUE, with closed quotes');
    const [whole, name, single, double, plain] = match;
    const expanded = double?.replace(/\\([nrt$"\\])/g, (_, sign) => escapes[sign] ?? sign) ?? plain;
    const value =
      expanded === undefined
        ? (single?.replaceAll("\\'", "'") ?? valueFor(name ?? ''))
        : interpolate(expanded, { ...scope, at, valueOf: valueFor });
    if (name !== undefined && value !== undefined) found.set(name, value);
    offset += whole.length;
    line += whole.split('\n').length - 1;
  }
  return found;
}
