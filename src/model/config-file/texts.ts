import { isName } from '../ids.ts';
import { describe, readMap } from './fields.ts';
import type { Place } from './findings.ts';
import { shown } from './shown.ts';

export const nameWords: string =
  'letters, digits, `-`, `_` and `.`, at most 64, a letter or digit first';

/** Reports a name that could break a terminal, a shell or a path. */
export function checkName(name: string, place: Place, what: string): void {
  if (!isName(name)) place.addKey(`'${shown(name)}' cannot name a ${what}`, nameWords);
}

/** Reads the entries of a map of names; `kind`: what they name. Those that cannot be read are left out. */
export function readNamed<T>(
  value: unknown,
  place: Place,
  kind: string,
  read: (item: unknown, place: Place) => T | undefined,
): readonly (readonly [name: string, read: T])[] {
  return Object.entries(readMap(value, place) ?? {}).flatMap(([name, item]) => {
    checkName(name, place.in(name), kind);
    const found = read(item, place.in(name));
    return found === undefined ? [] : [[name, found] as const];
  });
}

/** Secrets stand in files of their own, of which these are the paths. */
export function checkSecretFiles(files: Readonly<Record<string, string>>, place: Place): void {
  for (const [name, file] of Object.entries(files)) {
    if (isName(file) || (file.startsWith('/') && !/[\r\n]/.test(file))) continue;
    place.in(name).add('must be the name of a secret, or the absolute path of a file');
  }
}

const textKeyPattern = /^[A-Za-z0-9#_][A-Za-z0-9#_.:-]{0,127}$/;

/** Whether a text may name a parameter or attribute. */
export function isTextKey(key: string): boolean {
  return textKeyPattern.test(key);
}

/** The kernel gives a program no variable above 128 KiB (execve(2), MAX_ARG_STRLEN). */
const TEXT_MAX_BYTES = 100_000;

/** Values that are handed on as text: a number keeps the digits that were written. */
export function readTexts(value: unknown, place: Place): Readonly<Record<string, string>> {
  const texts: [string, string][] = [];
  for (const [key, item] of Object.entries(readMap(value, place) ?? {})) {
    const at = place.in(key);
    if (!isTextKey(key)) {
      at.addKey(`'${shown(key)}' cannot name a parameter or attribute`);
    }
    if (item === null) at.add('has no value');
    else if (typeof item === 'object') {
      at.add(`must be a text, number, true or false, not ${describe(item)}`);
    }
    const text = at.source ?? String(item);
    if (text.includes('\0')) at.add('must not contain a NUL character');
    if (Buffer.byteLength(text) > TEXT_MAX_BYTES) {
      const hint = 'write it to a file on each node, and use its path';
      at.add('is longer than 100 kB, the limit for an agent', hint);
    }
    texts.push([key, text]);
  }
  return Object.fromEntries(texts);
}
