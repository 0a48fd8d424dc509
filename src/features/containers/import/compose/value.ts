import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  visit,
} from 'yaml';
import type { Place } from '../../../../import/notes.ts';
import { switchWord } from '../../../../model/config-file/switch-words.ts';
import { parseShallow, tooDeepText, YAML_DEPTH_MAX } from '../../../../model/text/yaml-depth.ts';
import { ComposeMistake } from './mistake.ts';

type Content = string | undefined | readonly Value[] | Map<string, Value>;

/** Where a part is written. */
export interface Origin {
  /** Undefined: the file that is imported. */
  readonly file: string | undefined;
  readonly line: number;
}

/** Replaces the variables in a text. */
type Expand = (text: string, origin: Origin) => string;

/** Aliases of aliases could make a small file endless. */
const PARTS_MAX = 200_000;

/** A part of a Compose file, with its line. Variables are replaced when it is read. Numbers keep their digits. */
export class Value {
  readonly file: string | undefined;
  readonly line: number;
  /** Its key, or that of its list. */
  readonly key: string;
  /** Of a map: the keys with `!reset` or `!override`, which inherit nothing. */
  readonly replacedKeys: readonly string[];
  readonly #content: Content;
  readonly #expand: Expand;
  readonly #taken = new Set<string>();
  #isNoted = false;

  constructor(
    key: string,
    { file, line }: Origin,
    content: Content,
    expand: Expand,
    replacedKeys: readonly string[] = [],
  ) {
    this.key = key;
    this.replacedKeys = replacedKeys;
    this.file = file;
    this.line = line;
    this.#content = content;
    this.#expand = expand;
  }

  get kind(): 'nothing' | 'text' | 'list' | 'map' {
    if (this.#content === undefined) return 'nothing';
    if (typeof this.#content === 'string') return 'text';
    return this.#content instanceof Map ? 'map' : 'list';
  }

  text(): string {
    if (typeof this.#content !== 'string') throw this.mistake('must be a text');
    return this.#expand(this.#content, this);
  }

  flag(): boolean {
    const flag = switchWord(this.text());
    if (flag === undefined) throw this.mistake('must be true or false');
    return flag;
  }

  /** One text counts as a list of one. */
  items(): readonly Value[] {
    if (this.#content instanceof Map) throw this.mistake('must be a list');
    return typeof this.#content === 'string' ? [this] : (this.#content ?? []);
  }

  texts(): readonly string[] {
    return this.items().map((item) => item.text());
  }

  entries(): readonly Value[] {
    return [...this.#map().values()];
  }

  /** The names of a map or of a list, which Compose allows for the same things. */
  names(): readonly string[] {
    return this.kind === 'map' ? this.entries().map(({ key }) => key) : this.texts();
  }

  /** A map, or a list of `NAME=VALUE`. */
  pairs(): readonly (readonly [name: string, value: string | undefined])[] {
    if (this.kind === 'map') {
      return this.entries().map((it) => [it.key, it.kind === 'nothing' ? undefined : it.text()]);
    }
    return this.texts().map((text) => {
      const at = text.indexOf('=');
      return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
    });
  }

  /** The value of a key, which counts as understood from now on. Undefined: it is missing or empty. */
  take(key: string): Value | undefined {
    this.#taken.add(key);
    return this.#map().has(key) ? this.peek(key) : undefined;
  }

  /** The same without a trace. What is not a map has no keys. */
  peek(key: string): Value | undefined {
    const found = this.#content instanceof Map ? this.#content.get(key) : undefined;
    return found?.kind === 'nothing' ? undefined : found;
  }

  /** Another content at the same place. A text is taken literally. */
  with(content: Content, key: string = this.key): Value {
    return new Value(key, this, content, (text) => text, this.replacedKeys);
  }

  /** The number of values in it, with itself. */
  count(): number {
    const parts = this.kind === 'map' ? this.entries() : this.kind === 'list' ? this.items() : [];
    return parts.reduce((sum, part) => sum + part.count(), 1);
  }

  /** Names each key that was not taken, except extensions. One without a known reason needs a decision. */
  noteRest(place: Place, reasonOf: (key: string) => string | undefined = () => undefined): void {
    this.#isNoted = true;
    for (const entry of this.entries()) {
      const { key } = entry;
      if (this.#taken.has(key) || key.startsWith('x-')) continue;
      const why = reasonOf(key);
      if (why !== undefined) place.from(entry).leftOut(`${key}: ${why}`);
      else place.from(entry).decide(`${key} of ${this.key}: it has no counterpart`, 'left-out');
    }
  }

  /** The last step: `noteRest` for each map in it from which keys were taken, unless its reader has done that. */
  noteUnread(place: Place): void {
    if (this.kind === 'list') for (const item of this.items()) item.noteUnread(place);
    if (this.kind !== 'map') return;
    const isStructure = this.#isNoted || this.#taken.size > 0;
    if (isStructure && !this.#isNoted) this.noteRest(place);
    for (const entry of this.entries()) {
      if (!isStructure || this.#taken.has(entry.key)) entry.noteUnread(place);
    }
  }

  mistake(message: string, hint?: string): ComposeMistake {
    return new ComposeMistake(this, `${this.key} ${message}`, hint);
  }

  #map(): ReadonlyMap<string, Value> {
    if (this.#content === undefined) return new Map();
    if (!(this.#content instanceof Map)) throw this.mistake('must be a map');
    return this.#content;
  }
}

/** Reads the YAML of a Compose file, with its anchors and merges. */
export function parseCompose(text: string, file: string | undefined, expand: Expand): Value {
  const at = (line: number): Origin => ({ file, line });
  const lines = new LineCounter();
  const document = parseShallow(text, {
    lineCounter: lines,
    prettyErrors: false,
    uniqueKeys: false, // Its own check takes a time that grows with the square of the keys.
  });
  const lineAt = (offset = 0): number => lines.linePos(offset).line;
  if (typeof document === 'number') throw new ComposeMistake(at(lineAt(document)), tooDeepText);
  const [error] = document.errors;
  if (error !== undefined) {
    const message =
      error.code === 'MULTIPLE_DOCS' ? 'it has more than one document' : error.message;
    throw new ComposeMistake(at(lineAt(error.pos[0])), message, pastedHint(text));
  }
  const targets = aliasTargets(document);
  const nodeOf = (part: unknown): unknown => (isAlias(part) ? targets.get(part) : part);
  const tagOf = (part: unknown): string | undefined => {
    const node = nodeOf(part);
    return isNode(node) && node.tag?.startsWith('!') ? node.tag : undefined;
  };
  let parts = 0;
  const read = (written: unknown, key: string, line: number, depth: number): Value => {
    parts += 1;
    if (depth > YAML_DEPTH_MAX) throw new ComposeMistake(at(line), 'its aliases never end');
    if (parts > PARTS_MAX) {
      throw new ComposeMistake(at(line), `with its aliases it has more than ${PARTS_MAX} values`);
    }
    const node = nodeOf(written);
    if (isAlias(written) && node === undefined) {
      throw new ComposeMistake(at(line), `there is no anchor ${written.source}`);
    }
    const tag = tagOf(node);
    if (tag !== undefined && tag !== '!override') {
      throw new ComposeMistake(at(line), `the tag ${tag} has no meaning here`, quoteHint);
    }
    const lineOf = (part: unknown): number => (isNode(part) ? lineAt(part.range?.[0]) : line);
    if (isSeq(node)) {
      const items = node.items
        .filter((item) => tagOf(item) !== '!reset')
        .map((item) => read(item, key, lineOf(item), depth + 1));
      return new Value(key, at(line), items, expand);
    }
    if (!isMap(node)) {
      const isText = isScalar(node) && node.value !== null;
      return new Value(
        key,
        at(line),
        isText ? (node.source ?? String(node.value)) : undefined,
        expand,
      );
    }
    const map = new Map<string, Value>();
    const own = new Set<string>();
    const replaced: string[] = [];
    for (const pair of node.items) {
      const name = isScalar(pair.key) ? (pair.key.source ?? '') : String(pair.key);
      // Older files have several merges in one map.
      if (own.has(name) && name !== '<<') {
        throw new ComposeMistake(at(lineOf(pair.key)), 'Map keys must be unique', pastedHint(text));
      }
      own.add(name);
      if (tagOf(pair.value) !== undefined) replaced.push(name);
      if (tagOf(pair.value) === '!reset') continue;
      const value = read(pair.value, name, lineOf(pair.key), depth + 1);
      const merged = name !== '<<' ? [] : value.kind === 'list' ? value.items() : [value];
      for (const it of merged.flatMap((each) => each.entries()))
        if (!map.has(it.key)) map.set(it.key, it);
      replaced.push(...merged.flatMap(({ replacedKeys }) => replacedKeys));
      if (name !== '<<') map.set(name, value);
    }
    return new Value(key, at(line), map, expand, replaced);
  };
  return read(document.contents, 'the file', 1, 0);
}

const quoteHint = 'put a text that begins with ! into quotes';

/** What a copy from a web page leaves in a text. */
function pastedHint(text: string): string | undefined {
  if (/^```/m.test(text)) return 'remove the lines that begin with ```';
  return text.includes('\u00a0') ? 'replace the no-break spaces (U+00A0) by blanks' : undefined;
}

/** The library would search the whole document for each alias. */
function aliasTargets(document: Document): ReadonlyMap<Alias, unknown> {
  const anchors = new Map<string, unknown>();
  const targets = new Map<Alias, unknown>();
  visit(document, {
    Alias: (_, alias) => void targets.set(alias, anchors.get(alias.source)),
    Value: (_, node) => void (node.anchor && anchors.set(node.anchor, node)),
  });
  return targets;
}

export const flatHint = 'import the output of: docker compose config';
