import { type Document, isMap, isSeq, parseDocument, visit } from 'yaml';
import { canonicalJson } from '../../../base/canonical-json.ts';
import type { PartConfig } from '../../config.ts';
import { addDocument, isSameNode } from '../edits/add-config.ts';
import { editText, removeAt, setAt } from '../edits/edit-text.ts';
import { entriesOf, fieldOf } from '../fields.ts';
import { plainFile } from '../kept-settings.ts';
import { listsOf, type Thing, thingsIn, thingsOfPart, thingText } from './things.ts';

/** A file with `part:`. Its text passes `canBeAdded`. */
export interface PartFile {
  readonly part: string;
  readonly text: string;
}

/**
 * A whole configuration in which a part is as its file says. What the part no longer has is removed, unless `isAdding`. All
 * other lines stay as they are. Things of other parts are overwritten: ask `claimProblems` first.
 */
export function withPart(
  text: string,
  { part, text: written }: PartFile,
  isAdding = false,
): string {
  const added = parseDocument(written, { logLevel: 'error' });
  const wanted = thingsIn(added.toJS());
  const names = new Set(wanted.map(thingText));
  const others = thingsOfPart(plainFile(text), part).filter((it) => !names.has(thingText(it)));
  added.delete('part');
  if (isAdding) added.delete('cluster');
  return editText(text, (document) => {
    if (!isAdding) {
      removeThings(document, others);
      replaceSections(document, added, wanted);
    }
    addDocument(document, added);
    setLists(document, part, listsOf(isAdding ? [...wanted, ...others] : wanted));
  });
}

/** The file of one part of a whole configuration, with its comments. */
export function textOfPart(text: string, part: string): string {
  const file = plainFile(text);
  const own = new Set(thingsOfPart(file, part).map(thingText));
  return editText(text, (document) => {
    const others = thingsIn(file).filter((thing) => !own.has(thingText(thing)));
    removeThings(document, others);
    document.delete('parts');
    if (!isMap(document.contents)) return;
    const { items } = document.contents;
    const at = items.findIndex(({ key }) => String(key) === 'cluster');
    items.splice(at + 1, 0, document.createPair('part', part));
  });
}

/**
 * The text after a command has edited it: its parts keep only what was defined before and still is. Otherwise a later
 * resource with the name of a deleted one would belong to the part, and go with it.
 */
export function withoutGoneThings(before: string, after: string): string {
  const old = new Set(thingsIn(plainFile(before)).map(thingText));
  const file = plainFile(after);
  return editText(after, (document) => {
    for (const [part] of entriesOf(file.parts)) {
      const own = thingsOfPart(file, part).filter((thing) => old.has(thingText(thing)));
      setLists(document, part, listsOf(own));
    }
  });
}

/** From the end, because rules are found by their position. */
function removeThings(document: Document, things: readonly Thing[]): void {
  for (const { path } of things.toReversed()) removeAt(document, path.map(String));
  const rules = document.get('rules', true);
  if (isSeq(rules) && rules.items.length === 0) document.delete('rules');
}

/** `addDocument` would merge these sections, and keep the settings that the file no longer has. */
function replaceSections(document: Document, added: Document, things: readonly Thing[]): void {
  for (const { list, name } of things) {
    if (list !== 'sections' || !document.has(name)) continue;
    const section = added.get(name, true);
    if (!isSameNode(document.get(name, true), section)) document.set(name, section);
  }
}

function setLists(document: Document, part: string, lists: PartConfig): void {
  const path = ['parts', part];
  if (Object.keys(lists).length === 0) {
    removeAt(document, path);
    return;
  }
  if (sortedText(fieldOf(document.toJS().parts, part)) === sortedText(lists)) return;
  setAt(document, path, lists);
  const entry = document.getIn(path, true);
  if (!isMap(entry)) return;
  visit(entry, {
    Seq: (_, list) => {
      list.flow = true;
    },
  });
}

function sortedText(lists: unknown): string {
  const sorted = entriesOf(lists).map(([list, names]) => [list, [names].flat().toSorted()]);
  return canonicalJson(Object.fromEntries(sorted));
}
