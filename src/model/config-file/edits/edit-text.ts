import { type Document, isCollection, isMap, isScalar, type ToStringOptions } from 'yaml';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { diffLines } from '../../text/line-diff.ts';
import { parseChecked } from '../parse-checked.ts';

const BYTE_ORDER_MARK = '\ufeff';

/** Lines of the base from `start` to `end` (not included) that became `lines`. */
interface Edit {
  readonly start: number;
  readonly end: number;
  readonly lines: readonly string[];
  readonly side: 'ours' | 'theirs';
}

/**
 * Changes a YAML text through its document and leaves every other line as it was written, with its
 * comments, spaces and order. The text must have no YAML errors.
 */
export function editText(text: string, edit: (document: Document) => void): string {
  // Marks of other systems: they stay as they are, around what is changed.
  if (text.startsWith(BYTE_ORDER_MARK)) return BYTE_ORDER_MARK + editText(text.slice(1), edit);
  if (/\r\n/.test(text) && !/[^\r]\n/.test(text)) {
    return editText(text.replaceAll('\r\n', '\n'), edit).replaceAll('\n', '\r\n');
  }
  const document = parseChecked(text);
  const options = styleOf(text);
  const before = document.toString(options);
  edit(document);
  const after = document.toString(options);
  if (after === before) return text;
  const merged = mergeLines(before, text, after);
  const candidates = /\[ /.test(text) ? [merged] : [tightLists(merged), merged];
  const wanted = canonicalJson(document.toJS());
  const isRight = (candidate: string) => canonicalJson(parseChecked(candidate).toJS()) === wanted;
  return candidates.find(isRight) ?? after;
}

/** The library pads `{ }` and `[ ]` alike; people write `{ a: [[b, c]] }`. */
export function tightLists(text: string): string {
  const inner = text.replaceAll(/\[ ([^[\]"']*) \]/g, '[$1]');
  return inner.replaceAll(/\[ ((?:[^[\]"']|\[[^[\]"']*\])*) \]/g, '[$1]');
}

/** Habits of the text that would otherwise change with the first edit. */
function styleOf(text: string): ToStringOptions {
  const nested = /^[^\s#-][^\n]*:[ \t]*(?:#[^\n]*)?\n(?:[ \t]*(?:#[^\n]*)?\n)*( {1,8})[^\s-]/m.exec(
    text,
  );
  return {
    lineWidth: 0,
    indent: nested?.[1]?.length ?? 2,
    flowCollectionPadding: !/\{[^\s}]/.test(text),
    indentSeq: !/:[ \t]*\n(?:[ \t]*#.*\n)*- /.test(text),
  };
}

/** Sets a value; maps on the way are made, the innermost one in `{ }`. */
export function setAt(document: Document, path: readonly string[], value: unknown): void {
  for (let depth = 1; depth < path.length; depth += 1) {
    const at = path.slice(0, depth);
    if (isCollection(document.getIn(at, true))) continue;
    const node = document.createNode({});
    node.flow = depth === path.length - 1 && depth > 1;
    document.setIn(at, node);
  }
  const old = document.getIn(path, true);
  if (isScalar(old) && isPlain(value)) old.value = value;
  else document.setIn(path, document.createNode(value));
}

function isPlain(value: unknown): boolean {
  return typeof value !== 'object';
}

/** Removes a key, and maps that become empty. Returns whether the key existed. */
export function removeAt(document: Document, path: readonly string[]): boolean {
  if (!document.hasIn(path)) return false;
  document.deleteIn(path);
  for (let depth = path.length - 1; depth > 0; depth -= 1) {
    const at = path.slice(0, depth);
    const holder = document.getIn(at, true);
    if (!isMap(holder) || holder.items.length > 0) break;
    document.deleteIn(at);
  }
  return true;
}

/**
 * Sets a switch. Its default is written by leaving the key out, unless a comment hangs on it, so
 * that there and back gives the text of before.
 */
export function setSwitch(
  document: Document,
  path: readonly string[],
  value: unknown,
  otherwise: unknown,
): void {
  if (value !== otherwise) {
    if (document.getIn(path) !== value) setAt(document, path, value);
    return;
  }
  if (!document.hasIn(path) || document.getIn(path) === value) return;
  const old = document.getIn(path, true);
  if (isScalar(old) && (old.comment ?? old.commentBefore)) old.value = value;
  else removeAt(document, path);
}

/**
 * Three-way merge of lines: takes the changes of both sides over; where they touch the same lines,
 * `theirs` is taken.
 */
export function mergeLines(base: string, ours: string, theirs: string): string {
  const baseLines = base.split('\n');
  const edits = [
    ...editsOf(baseLines, ours.split('\n'), 'ours'),
    ...editsOf(baseLines, theirs.split('\n'), 'theirs'),
  ].sort((a, b) => a.start - b.start || a.end - b.end);
  const result: string[] = [];
  let at = 0;
  for (const group of overlapping(edits)) {
    const start = group[0]?.start ?? at;
    const end = Math.max(...group.map((edit) => edit.end));
    result.push(...baseLines.slice(at, start), ...resolved(group, baseLines, start, end));
    at = end;
  }
  return [...result, ...baseLines.slice(at)].join('\n');
}

function editsOf(
  base: readonly string[],
  changed: readonly string[],
  side: Edit['side'],
): readonly Edit[] {
  const edits: Edit[] = [];
  let at = 0;
  let open: { start: number; end: number; lines: readonly string[] } | undefined;
  for (const { kind, lines } of diffLines(base, changed)) {
    if (kind === 'same') {
      if (open !== undefined) edits.push({ ...open, side });
      open = undefined;
      at += lines.length;
      continue;
    }
    open ??= { start: at, end: at, lines: [] };
    if (kind === 'added') open = { ...open, lines: [...open.lines, ...lines] };
    else {
      at += lines.length;
      open = { ...open, end: at };
    }
  }
  if (open !== undefined) edits.push({ ...open, side });
  return edits;
}

/** Edits in order, those that touch the same lines together. */
function overlapping(edits: readonly Edit[]): readonly (readonly Edit[])[] {
  const groups: Edit[][] = [];
  let end = -1;
  for (const edit of edits) {
    const last = groups.at(-1);
    const samePoint = last?.[0]?.start === edit.start && edit.start === edit.end;
    if (last !== undefined && (edit.start < end || samePoint)) last.push(edit);
    else groups.push([edit]);
    end = Math.max(end, edit.end);
  }
  return groups;
}

function resolved(
  group: readonly Edit[],
  base: readonly string[],
  start: number,
  end: number,
): readonly string[] {
  const theirs = group.filter(({ side }) => side === 'theirs');
  const winners = theirs.length > 0 ? theirs : group;
  const lines: string[] = [];
  let at = start;
  for (const edit of winners) {
    lines.push(...base.slice(at, edit.start), ...edit.lines);
    at = edit.end;
  }
  return [...lines, ...base.slice(at, end)];
}
