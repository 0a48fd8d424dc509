import {
  type Document,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  parseDocument,
} from 'yaml';
import { filledLines, wordsToWrap } from '../base/wrap-words.ts';
import type { ClusterConfig } from '../model/config.ts';
import { documentText, writeConfig } from '../model/config-file/write-config.ts';
import { linesText, type Note } from './notes.ts';

export interface Imported {
  readonly config: ClusterConfig;
  /** The differences with their reasons, and the comments of the original. */
  readonly notes: readonly Note[];
}

/**
 * The imported configuration as a text, with a comment beside whatever is not the same, and those of the original.
 * @param original what was imported, for the first line
 */
export function importedText(
  { config, notes }: Imported,
  original: string = 'a Pacemaker configuration',
): string {
  const document = parseDocument(writeConfig(config), { uniqueKeys: false });
  const comments = new Map<Node, string[]>();
  const general: string[] = [];
  for (const note of notes.toSorted(byKind)) {
    const { node, rest } = nearest(document, config, note.path);
    const lines = linesOf(note.kind, [...rest, noteText(note)].join(': '));
    if (node === undefined) general.push(...lines);
    else comments.set(node, [...(comments.get(node) ?? []), ...lines]);
  }
  for (const [node, lines] of comments) node.commentBefore = commentText(lines);
  const head = `Imported from ${original}. Check it with \`holdfast config check\`.`;
  document.commentBefore = commentText([...linesOf('adapted', head), ...general]);
  spaceSections(document);
  return documentText(document);
}

/** Comments of people are first. */
function byKind(a: Note, b: Note): number {
  return Number(b.kind === 'comment') - Number(a.kind === 'comment');
}

/** A note in one line; what people wrote stays as it is. */
function noteText(note: Note): string {
  const { kind, text } = note;
  if (kind === 'comment') return text;
  const where = linesText(note);
  return `${kind === 'left-out' ? 'left out: ' : ''}${text}${where === undefined ? '' : ` (${where})`}`;
}

/** An empty line before each section. */
function spaceSections(document: Document): void {
  if (!isMap(document.contents)) return;
  for (const { key } of document.contents.items.slice(1)) if (isNode(key)) key.spaceBefore = true;
}

interface Found {
  /** The part before which a comment can be; undefined: only the whole text. */
  readonly node: Node | undefined;
  readonly rest: readonly string[];
}

/** The place that a path means, or the next one above it that is there. */
function nearest(document: Document, config: ClusterConfig, path: readonly string[]): Found {
  for (let depth = path.length; depth > 0; depth -= 1) {
    const node = placeAt(document, config, path.slice(0, depth));
    if (node !== undefined) return { node, rest: path.slice(depth) };
  }
  return { node: undefined, rest: path };
}

function placeAt(
  document: Document,
  config: ClusterConfig,
  path: readonly string[],
): Node | undefined {
  const last = path.at(-1);
  const holder = path.length === 1 ? document.contents : document.getIn(path.slice(0, -1), true);
  if (isSeq(holder) && path[0] === 'rules') {
    const item = holder.items[config.rules.findIndex(({ id }) => id === last)];
    return isNode(item) ? item : undefined;
  }
  if (!isMap(holder)) return undefined;
  const pair = holder.items.find(({ key }) => isScalar(key) && String(key.value) === last);
  if (!isPair(pair) || !isNode(pair.key)) return undefined;
  holder.flow = false;
  return pair.key;
}

const WIDTH = 110;

function commentText(lines: readonly string[]): string {
  return lines.map((line) => ` ${line}`).join('\n');
}

/** What people wrote keeps its lines, because it may have commands of any program. */
function linesOf(kind: Note['kind'], text: string): readonly string[] {
  const plain = (line: string): string => line.trim().replace(/\s+/g, ' ');
  const lines =
    kind === 'comment'
      ? text
          .trim()
          .split(/\s*\n\s*/)
          .map(plain)
      : filledLines(wordsToWrap(plain(text)), WIDTH);
  // Continued lines are indented, so that notes stay apart.
  return lines.map((line, i) => (i === 0 ? line : ` ${line}`));
}
