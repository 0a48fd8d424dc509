import {
  type Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  type LineCounter,
  type Pair,
  type YAMLMap,
} from 'yaml';
import type { ConfigProblem } from './config-problem.ts';
import { shown } from './shown.ts';

/** Keys and list positions from the top of the file. */
export type Path = readonly (string | number)[];

export function inTextOrder(problems: readonly ConfigProblem[]): readonly ConfigProblem[] {
  return problems.toSorted((a, b) => a.line - b.line || a.column - b.column);
}

/** In a map with more keys, an index replaces the search of the library. */
const SEARCHED_KEYS_MAX = 100;

/** Collects what is wrong with one text and finds the places of it. */
export class Findings {
  readonly #document: Document;
  readonly #lines: LineCounter;
  readonly #file: string | undefined;
  readonly #problems: ConfigProblem[] = [];
  readonly #indexes = new Map<YAMLMap, ReadonlyMap<unknown, Pair>>();
  readonly #written: (path: Path) => Path;

  /** `writtenPath` leads from a resource that a feature has made to the place that the user wrote. */
  constructor(
    document: Document,
    lines: LineCounter,
    file: string | undefined,
    writtenPath?: (document: Document, path: Path) => Path,
  ) {
    this.#written = (path) => writtenPath?.(document, path) ?? path;
    this.#document = document;
    this.#lines = lines;
    this.#file = file;
  }

  get empty(): boolean {
    return this.#problems.length === 0;
  }

  /** A problem with the value at the path; where nothing is written there, with what holds it. */
  add(path: Path, message: string, hint?: string): void {
    this.addAt(this.#offsetOfValue(this.#written(path)), path, message, hint);
  }

  /** A problem at a character (from 0) of the text at the path. */
  addWithin(path: Path, at: number, message: string, hint?: string): void {
    const node = this.#nodeAt(this.#written(path));
    const start = startOf(node);
    const isOneLine =
      isScalar(node) && typeof node.value === 'string' && !/[\n\\]/.test(node.value);
    if (start === undefined || !isOneLine) {
      this.add(path, message, hint);
      return;
    }
    const quote = node.type === 'QUOTE_DOUBLE' || node.type === 'QUOTE_SINGLE' ? 1 : 0;
    this.addAt(start + quote + at, path, message, hint);
  }

  /** A problem with the last key of the path itself. */
  addKey(path: Path, message: string, hint?: string): void {
    const written = this.#written(path);
    this.addAt(this.#offsetOfKey(written) ?? this.#offsetOfValue(written), path, message, hint);
  }

  addAt(offset: number, path: Path, message: string, hint?: string): void {
    const { line, col } = this.#lines.linePos(offset);
    const written = this.#written(path);
    const name = written.map((part) => shown(String(part))).join('.');
    // Several parts may be made from one setting.
    if (written !== path && this.#problems.some((it) => it.path === name && it.message === message))
      return;
    this.#problems.push({
      file: this.#file,
      line: Math.max(1, line),
      column: Math.max(1, col),
      path: name,
      message,
      hint,
    });
  }

  /** All of them, in the order of the text. */
  list(): readonly ConfigProblem[] {
    return inTextOrder(this.#problems);
  }

  /** The source text of a scalar; undefined: there is none. */
  sourceOf(path: Path): string | undefined {
    const node = this.#nodeAt(this.#written(path));
    return isScalar(node) && typeof node.value !== 'string' ? node.source : undefined;
  }

  #offsetOfValue(path: Path): number {
    if (path.length === 0) return startOf(this.#document.contents) ?? 0;
    const node = this.#nodeAt(path);
    const empty = isScalar(node) && node.value === null;
    const start = empty ? undefined : startOf(node);
    return start ?? this.#offsetOfKey(path) ?? this.#offsetOfValue(path.slice(0, -1));
  }

  #offsetOfKey(path: Path): number | undefined {
    const holder = this.#nodeAt(path.slice(0, -1));
    if (!isMap(holder)) return undefined;
    const last = String(path.at(-1));
    const pair =
      this.#indexOf(holder)?.get(last) ??
      holder.items.find(({ key }) => isScalar(key) && String(key.value) === last);
    return startOf(pair?.key);
  }

  #nodeAt(path: Path): unknown {
    return path.reduce<unknown>((node, key) => {
      const index = isMap(node) ? this.#indexOf(node) : undefined;
      if (index !== undefined) return index.get(key)?.value;
      return isCollection(node) ? node.get(key, true) : undefined;
    }, this.#document.contents);
  }

  #indexOf(map: YAMLMap): ReadonlyMap<unknown, Pair> | undefined {
    if (map.items.length <= SEARCHED_KEYS_MAX) return undefined;
    // Of two equal keys the first counts.
    const index =
      this.#indexes.get(map) ??
      new Map(
        map.items
          .toReversed()
          .map((pair) => [isScalar(pair.key) ? pair.key.value : pair.key, pair]),
      );
    this.#indexes.set(map, index);
    return index;
  }
}

/** A place in a text, to which problems are reported. */
export class Place {
  readonly #findings: Findings;
  readonly #path: Path;

  constructor(findings: Findings, path: Path = []) {
    this.#findings = findings;
    this.#path = path;
  }

  /** The place below these keys. */
  in(...keys: Path): Place {
    return new Place(this.#findings, [...this.#path, ...keys]);
  }

  /** The last key on the way here. */
  get key(): string {
    return String(this.#path.at(-1));
  }

  /** The source text of a scalar; undefined: there is none. */
  get source(): string | undefined {
    return this.#findings.sourceOf(this.#path);
  }

  /** A problem with the value; where nothing is written, with the part around it. */
  add(message: string, hint?: string): void {
    this.#findings.add(this.#path, message, hint);
  }

  /** A problem at a character (from 0) of the value. */
  addWithin(at: number, message: string, hint?: string): void {
    this.#findings.addWithin(this.#path, at, message, hint);
  }

  /** A problem with the key itself. */
  addKey(message: string, hint?: string): void {
    this.#findings.addKey(this.#path, message, hint);
  }
}

function startOf(node: unknown): number | undefined {
  return isNode(node) ? node.range?.[0] : undefined;
}
