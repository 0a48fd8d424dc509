import {
  type Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  parseDocument,
  visit,
  YAMLSeq,
} from 'yaml';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { plainWord } from '../declared-settings.ts';
import { isRecord } from '../fields.ts';
import { parseChecked } from '../parse-checked.ts';
import { editText, removeAt, setAt } from './edit-text.ts';

/** Maps whose names people choose: a dot in them divides nothing. */
const freeMaps: ReadonlySet<string> = new Set([
  'with',
  'attributes',
  'meta',
  'secrets',
  'nodes',
  'capacity',
  'uses',
]);
/** Of these, those whose values are handed on as they are written: `0080` stays `0080`. */
export const textMaps: ReadonlySet<string> = new Set([
  'with',
  'attributes',
  'meta',
  'secrets',
  'nodes',
]);

/** What becomes of a key of some part of the file. */
export interface Setting {
  /** The key as it is typed: `start.timeout`, `with.port`. */
  readonly key: string;
  readonly path: readonly string[];
  /** Undefined: it is taken away. */
  readonly value: unknown;
}

/**
 * Reads a key and the word behind `=`. Without a word the key is removed; `""` is an empty text. Returns a message if
 * the word is invalid.
 */
export function readSetting(key: string, word: string): Setting | string {
  const [head = '', ...rest] = key.split('.');
  const path = freeMaps.has(head) && rest.length > 0 ? [head, rest.join('.')] : [head, ...rest];
  if (path.some((part) => part === '')) return `'${key}' is no key`;
  if (word === '') return { key, path, value: undefined };
  if (word === '""') return { key, path, value: '' };
  // `[::1]:80` and `[ -e FILE ]` are no lists, and the text `1.10` is no number.
  if (/^health(?:\.check|\.text)?$/.test(key) && !(key === 'health' && word.startsWith('{'))) {
    return { key, path, value: plainWord(word) };
  }
  if (/^replicate(?:\.paths|\.nodes)?$/.test(key) && /^[^[{"']/.test(word))
    return { key, path, value: word.split(',') };
  // YAML would drop the `!` of the command `! cat FILE`, and take `*.example.org` for an alias.
  if ((path.length > 1 && textMaps.has(head)) || /^(?:! |\*)/.test(word)) {
    return { key, path, value: word };
  }
  const document = parseDocument(word, { logLevel: 'error' });
  if (document.errors.length > 0) return `${key}: '${word}' is neither a word nor YAML`;
  const value: unknown = document.toJS() ?? word;
  // `swap disk #3` and `disk: bad` are texts: a word has no comments, and its maps and lists have brackets.
  const isPlain =
    /^[^[{"']/.test(word) && (isRecord(value) || Array.isArray(value) || / #/.test(word));
  return { key, path, value: isPlain ? word : value };
}

/** Changes keys of the part of the file that stands at a place; every other line stays as it was written. */
export function changeSettings(
  text: string,
  place: readonly string[],
  settings: readonly Setting[],
): string {
  return changePlacedSettings(
    text,
    settings.map((setting) => ({ ...setting, place })),
  );
}

/** A setting, and the place of the part of the file that has it. */
export interface PlacedSetting extends Setting {
  readonly place: readonly string[];
}

/** The same for keys of several parts. */
export function changePlacedSettings(text: string, settings: readonly PlacedSetting[]): string {
  return editText(text, (document) => {
    for (const { place, path: typed, value } of settings) {
      const path = nestedPath(document, place, typed);
      const hasShort = place.length === 2 && value !== undefined;
      change(
        document,
        [...place, ...(hasShort ? longPath(document, place, path, value) : path)],
        value,
      );
    }
  });
}

/** `with.settings.jit` is a key of the map `settings` if the file has that map. */
function nestedPath(
  document: Document,
  place: readonly string[],
  path: readonly string[],
): readonly string[] {
  const [, map, key] = /^(.+?)\.(.+)$/.exec(path[1] ?? '') ?? [];
  if (path[0] !== 'with' || !map || !key || document.hasIn([...place, ...path])) return path;
  return isMap(document.getIn([...place, 'with', map], true)) ? ['with', map, key] : path;
}

/** The maps of a resource that have a short form, each with the key that it stands for. */
export const shortKeys: ReadonlyMap<string, string> = new Map([
  ['health', 'check'],
  ['replicate', 'paths'],
  ['update', 'at-once'],
]);

/** `replicate` for `replicate.paths`; any other path stays as it is. */
export function shortPath(path: readonly string[]): readonly string[] {
  const [head = '', inner] = path;
  return inner !== undefined && shortKeys.get(head) === inner ? [head] : path;
}

/** `health: 80` is short for `health: { check: 80 }`: a new line keeps the other settings, and a new setting keeps the line. */
function longPath(
  document: Document,
  place: readonly string[],
  path: readonly string[],
  value: unknown,
): readonly string[] {
  const [head = ''] = path;
  const short = shortKeys.get(head);
  if (short === undefined) return path;
  const at = [...place, head];
  const old = document.getIn(at, true);
  if (path.length === 1) return isMap(old) && !isRecord(value) ? [head, short] : path;
  if (isScalar(old) || isSeq(old)) change(document, at, { [short]: old.toJSON() });
  return path;
}

function change(document: Document, path: readonly string[], value: unknown): void {
  if (value === undefined) {
    removeAt(document, path);
    return;
  }
  const old = document.getIn(path, true);
  // A number that was written in a map of texts is that text already.
  if (isScalar(old) && old.source === value) return;
  setAt(document, path, value);
  const written = document.getIn(path, true);
  if (isNode(written)) visit(written, (_, node) => flowing(node));
}

function flowing(node: unknown): void {
  if (isCollection(node)) node.flow = true;
}

/** Whether a key leads into a list, whose entries have no names. */
export function leadsIntoList(
  text: string,
  place: readonly string[],
  path: readonly string[],
): boolean {
  const document = parseChecked(text);
  return path.some(
    (_, depth) =>
      depth > Number(shortKeys.has(path[0] ?? '')) &&
      isSeq(document.getIn([...place, ...path.slice(0, depth)], true)),
  );
}

/** The value at a place of the file as text for comparisons: `8001` and `"8001"` are equal. */
export function partAt(text: string, place: readonly string[]): string | undefined {
  const part = parseChecked(text).getIn(place, true);
  return isNode(part) ? canonicalJson(asTexts(part.toJSON())) : undefined;
}

export function asTexts(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(asTexts);
  if (!isRecord(value)) return String(value);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, asTexts(item)]));
}

/** The list of names at a place of the file; undefined: there is none. */
export function namesAt(text: string, path: readonly string[]): readonly string[] | undefined {
  const list = parseChecked(text).getIn(path, true);
  const names: unknown = isSeq(list) ? list.toJSON() : undefined;
  return Array.isArray(names) ? names.map(String) : undefined;
}

/** Sets a list of names, and keeps the comments of those that stay. No names: it is taken away. */
export function setNames(text: string, path: readonly string[], names: readonly string[]): string {
  return editText(text, (document) => {
    if (names.length === 0) {
      removeAt(document, path);
      return;
    }
    const list = document.getIn(path, true);
    if (!isSeq(list)) {
      setAt(document, path, [...names]);
      const made = document.getIn(path, true);
      if (isSeq(made)) made.flow = true;
      return;
    }
    const old = [...list.items];
    list.items = names.map(
      (name) =>
        old.find((item) => isScalar(item) && item.value === name) ?? document.createNode(name),
    );
  });
}

/** Takes a part of the file away, and nothing else. */
export function removePart(text: string, path: readonly string[]): string {
  return editText(text, (document) => {
    removeAt(document, path);
  });
}

/**
 * The place in `defaults:` for a condition (undefined: for all resources). A new one is inserted before the general
 * defaults, because the first match wins.
 */
export function defaultsPlace(
  text: string,
  section: 'resources' | 'operations',
  when: string | undefined,
): { readonly text: string; readonly place: readonly string[] } {
  const path = ['defaults', section];
  const defaults: unknown = parseChecked(text).toJS();
  const held =
    isRecord(defaults) && isRecord(defaults.defaults) ? defaults.defaults[section] : undefined;
  const items: readonly unknown[] = Array.isArray(held) ? held : held === undefined ? [] : [held];
  const at = items.findIndex((item) => isRecord(item) && item.when === when);
  if (at >= 0) return { text, place: Array.isArray(held) ? [...path, String(at)] : path };
  if (when === undefined && items.length === 0) return { text, place: path };
  const edited = editText(text, (document) => {
    const old = document.getIn(path, true);
    const list = isSeq(old) ? old : new YAMLSeq();
    if (!isSeq(old)) {
      setAt(document, path, {});
      document.setIn(path, list);
      if (old !== undefined) list.items.push(old);
    }
    const fresh = document.createNode(when === undefined ? {} : { when });
    fresh.flow = true;
    if (when === undefined) list.items.push(fresh);
    else list.items.unshift(fresh);
  });
  return { text: edited, place: [...path, String(when === undefined ? items.length : 0)] };
}
