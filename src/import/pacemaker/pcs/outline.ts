import { DEPTH_MAX } from '../../limits.ts';
import { NotCib } from '../not-cib.ts';

/** A line with everything that is indented below it. */
export interface Line {
  readonly text: string;
  readonly line: number;
  readonly parts: readonly Line[];
}

interface OpenLine extends Line {
  readonly indent: number;
  readonly parts: OpenLine[];
}

/** The lines of an indented text. Empty ones only separate. */
export function outlineOf(text: string): readonly Line[] {
  const top: OpenLine[] = [];
  let open: readonly OpenLine[] = [];
  for (const [i, whole] of text
    .replace(/^\ufeff/, '')
    .split(/\r?\n/)
    .entries()) {
    if (whole.trim() === '') continue;
    const indent = whole.length - whole.trimStart().length;
    const line: OpenLine = { text: whole.trim(), line: i + 1, parts: [], indent };
    open = open.filter((above) => above.indent < indent);
    (open.at(-1)?.parts ?? top).push(line);
    open = [...open, line];
    if (open.length > DEPTH_MAX) {
      throw new NotCib(`line ${i + 1}: it is indented more than ${DEPTH_MAX} levels deep`, true);
    }
  }
  return top;
}

/** `Label: rest`. */
export function labelOf({ text }: Line): { readonly label: string; readonly rest: string } {
  const match = /^([^:=]+?):(?:\s+([\s\S]*))?$/.exec(text);
  return match === null
    ? { label: '', rest: text }
    : { label: match[1] ?? '', rest: (match[2] ?? '').trim() };
}

/** `name=value name="two words" …`. Older versions do not quote spaces: a value ends at the next name. */
export function pairsOf(text: string): readonly (readonly [name: string, value: string])[] {
  const pattern = /([^\s=]+)=("(?:[^"\\]|\\.)*"|'[^']*'|.*?)(?=\s+[^\s=]+=|\s*$)/g;
  return [...text.matchAll(pattern)].map(([, name = '', value = '']) => [name, unquoted(value)]);
}

/** The same as attributes. */
export function attributesOf(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(pairsOf(text));
}

function unquoted(text: string): string {
  const match = /^"([\s\S]*)"$|^'([\s\S]*)'$/.exec(text);
  return match === null ? text : (match[1]?.replaceAll('\\"', '"') ?? match[2] ?? '');
}

/** A sentence and the text in brackets after it: `(id: l1)`, `(score:50)`, `(non-symmetrical)`. */
export interface Sentence {
  readonly words: string;
  readonly more: Readonly<Record<string, string>>;
}

export function sentenceOf(text: string): Sentence {
  const more: Record<string, string> = {};
  let words = text;
  for (;;) {
    const match = /^(.*?)\s*\(([^()]*)\)$/.exec(words);
    if (match === null) return { words: words.trim(), more };
    const [, before = '', inside = ''] = match;
    const part = /^([\w-]+)\s*[:=]\s*([\s\S]*)$/.exec(inside);
    more[part?.[1] ?? inside] = part?.[2] ?? '';
    words = before;
  }
}
