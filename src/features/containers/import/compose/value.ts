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
import { parseShallow, tooDeepText, YAML_DEPTH_MAX } from '../../../../model/yaml-depth.ts';
import { ComposeMistake } from './mistake.ts';

type Content = string | undefined | readonly Value[] | Map<string, Value>;

/** Aliases of aliases could make a small file endless. */
const PARTS_MAX = 200_000;

/** A part of a Compose file, with its line. Variables are replaced when it is read. Numbers keep their digits. */
export class Value {
  readonly line: number;
  /** Its key, or that of its list. */
  readonly key: string;
  readonly #content: Content;
  readonly #expand: (text: string, line: number) => string;
  readonly #taken = new Set<string>();

  constructor(
    key: string,
    line: number,
    content: Content,
    expand: (text: string, line: number) => string,
  ) {
    this.key = key;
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
    return this.#expand(this.#content, this.line);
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
    const found = this.#map().get(key);
    return found?.kind === 'nothing' ? undefined : found;
  }

  /** Names each key that was not taken, except extensions. */
  noteRest(place: Place, reasonOf: (key: string) => string | undefined = () => undefined): void {
    for (const { key, line } of this.entries()) {
      if (this.#taken.has(key) || key.startsWith('x-')) continue;
      const why = reasonOf(key);
      place
        .line(line)
        .leftOut(
          why === undefined ? `${key} of ${this.key}: it has no counterpart` : `${key}: ${why}`,
        );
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
export function parseCompose(text: string, expand: (text: string, line: number) => string): Value {
  const lines = new LineCounter();
  const document = parseShallow(text, {
    lineCounter: lines,
    prettyErrors: false,
    uniqueKeys: false, // Its own check takes a time that grows with the square of the keys.
  });
  const lineAt = (offset = 0): number => lines.linePos(offset).line;
  if (typeof document === 'number')
    throw new ComposeMistake({ line: lineAt(document) }, tooDeepText);
  const [error] = document.errors;
  if (error !== undefined) {
    const message =
      error.code === 'MULTIPLE_DOCS' ? 'it has more than one document' : error.message;
    throw new ComposeMistake({ line: lineAt(error.pos[0]) }, message, pastedHint(text));
  }
  const targets = aliasTargets(document);
  let parts = 0;
  const read = (written: unknown, key: string, line: number, depth: number): Value => {
    parts += 1;
    if (depth > YAML_DEPTH_MAX) throw new ComposeMistake({ line }, 'its aliases never end');
    if (parts > PARTS_MAX) {
      throw new ComposeMistake({ line }, `with its aliases it has more than ${PARTS_MAX} values`);
    }
    const node = isAlias(written) ? targets.get(written) : written;
    if (isAlias(written) && node === undefined) {
      throw new ComposeMistake({ line }, `there is no anchor ${written.source}`);
    }
    if (isNode(node) && node.tag?.startsWith('!')) {
      throw new ComposeMistake({ line }, `${node.tag} changes another file`, flatHint);
    }
    const lineOf = (part: unknown): number => (isNode(part) ? lineAt(part.range?.[0]) : line);
    if (isSeq(node)) {
      const items = node.items.map((item) => read(item, key, lineOf(item), depth + 1));
      return new Value(key, line, items, expand);
    }
    if (!isMap(node)) {
      const isText = isScalar(node) && node.value !== null;
      return new Value(key, line, isText ? (node.source ?? String(node.value)) : undefined, expand);
    }
    const map = new Map<string, Value>();
    const own = new Set<string>();
    for (const pair of node.items) {
      const name = isScalar(pair.key) ? (pair.key.source ?? '') : String(pair.key);
      // Older files have several merges in one map.
      if (own.has(name) && name !== '<<') {
        throw new ComposeMistake(
          { line: lineOf(pair.key) },
          'Map keys must be unique',
          pastedHint(text),
        );
      }
      own.add(name);
      const value = read(pair.value, name, lineOf(pair.key), depth + 1);
      const merged = name !== '<<' ? [] : value.kind === 'list' ? value.items() : [value];
      for (const it of merged.flatMap((each) => each.entries()))
        if (!map.has(it.key)) map.set(it.key, it);
      if (name !== '<<') map.set(name, value);
    }
    return new Value(key, line, map, expand);
  };
  return read(document.contents, 'the file', 1, 0);
}

/** What a copy from a web page leaves in a text. */
function pastedHint(text: string): string | undefined {
  if (/^```/m.test(text)) return 'remove the lines that begin with ```';
  return text.includes('\u00a0') ? 'replace the no-break spaces (U+00A0) by blanks' : undefined;
}

/** The library would search the whole document for each alias. */
function aliasTargets(document: Document): ReadonlyMap<Alias, unknown> {
  const [anchors, targets] = [new Map<string, unknown>(), new Map<Alias, unknown>()];
  visit(document, {
    Alias: (_, alias) => void targets.set(alias, anchors.get(alias.source)),
    Value: (_, node) => void (node.anchor && anchors.set(node.anchor, node)),
  });
  return targets;
}

export const flatHint = 'import the output of: docker compose config';
