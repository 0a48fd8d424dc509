/* Two people have changed the same configuration. */

import { parseDocument } from 'yaml';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { isRecord } from '../fields.ts';
import { plainFile } from '../kept-settings.ts';
import { editText, mergeLines, setAt } from './edit-text.ts';

export interface MergedEdits {
  readonly text: string;
  /** The keys that both have changed in different ways, such as `resources.web.restarts`. They have the value of `theirs`. */
  readonly clashes: readonly string[];
}

interface Change {
  readonly path: readonly string[];
  /** Undefined: the key is removed. */
  readonly value: unknown;
  readonly isClash: boolean;
}

/** A text with the changes that `ours` and `theirs` have made to `base`. All three must be free of YAML errors. */
export function mergeEdits(base: string, ours: string, theirs: string): MergedEdits {
  const changes = changesAt([], plainFile(base), plainFile(ours), plainFile(theirs));
  const byKeys = editText(ours, (document) => {
    for (const { path, value } of changes) {
      if (value === undefined) document.deleteIn(path);
      else setAt(document, path, value);
    }
  });
  // Only a merge of lines has the comments of both sides.
  const byLines = mergeLines(base, ours, theirs);
  const isRight =
    parseDocument(byLines, { logLevel: 'error' }).errors.length === 0 &&
    isSame(plainFile(byLines), plainFile(byKeys));
  return {
    text: isRight ? byLines : byKeys,
    clashes: changes.filter(({ isClash }) => isClash).map(({ path }) => path.join('.')),
  };
}

/** What `ours` must take from `theirs`. */
function changesAt(
  path: readonly string[],
  base: unknown,
  ours: unknown,
  theirs: unknown,
): readonly Change[] {
  if (isSame(base, theirs) || isSame(ours, theirs)) return [];
  if (isRecord(ours) && (isRecord(theirs) || (theirs === undefined && path.length === 1))) {
    const old = isRecord(base) ? base : {};
    const other = isRecord(theirs) ? theirs : {};
    return [...new Set([...Object.keys(old), ...Object.keys(other)])].flatMap((key) =>
      changesAt([...path, key], old[key], ours[key], other[key]),
    );
  }
  if (isSame(base, ours)) return [{ path, value: theirs, isClash: false }];
  if (String(path) === 'rules')
    return [{ path, value: mergedRules(base, ours, theirs), isClash: false }];
  return [{ path, value: theirs, isClash: true }];
}

/** The order of rules means nothing, unlike that of other lists. */
function mergedRules(...lists: readonly unknown[]): readonly unknown[] {
  const [base = [], ours = [], theirs = []] = lists.map((it): readonly unknown[] =>
    Array.isArray(it) ? it : [],
  );
  const isIn = (list: readonly unknown[], rule: unknown): boolean =>
    list.some((it) => isSame(it, rule));
  return [
    ...ours.filter((rule) => isIn(theirs, rule) || !isIn(base, rule)),
    ...theirs.filter((rule) => !isIn(base, rule) && !isIn(ours, rule)),
  ];
}

function isSame(one: unknown, other: unknown): boolean {
  return canonicalJson(one ?? null) === canonicalJson(other ?? null);
}
