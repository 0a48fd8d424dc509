import {
  type Document,
  isMap,
  isNode,
  isScalar,
  isSeq,
  parseDocument,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { parseShallow } from '../../text/yaml-depth.ts';
import { featureKeys } from '../feature-config.ts';
import { CONFIG_TEXT_MAX } from '../read-config.ts';
import { ruleIdOf } from '../rules/read-rules.ts';
import { resourceSections } from './edit-config.ts';
import { editText } from './edit-text.ts';

/** The places of the maps whose entries are named things. */
const namedPlaces: ReadonlySet<string> = new Set([
  ...resourceSections,
  'templates',
  'fencing.devices',
  ...featureKeys.filter(({ kind }) => kind === 'named').map(({ key }) => key),
]);

/** Whether a text is a map in plain YAML. It may name resources of the cluster, so it need not be valid alone. */
export function canBeAdded(text: string): boolean {
  if (text.length > CONFIG_TEXT_MAX) return false;
  const document = parseShallow(text, { logLevel: 'error' });
  if (typeof document === 'number' || document.errors.length > 0) return false;
  const aliases: unknown[] = [];
  visit(document, { Alias: (_, alias) => void aliases.push(alias) });
  return isMap(document.contents) && aliases.length === 0;
}

/**
 * A text together with the parts of another one, and their comments. A thing of the same name is replaced as a whole, other
 * maps are merged, and rules are appended. The name of the cluster stays. The added text must pass `canBeAdded`.
 */
export function withAdded(text: string, addedText: string): string {
  const added = parseDocument(addedText, { logLevel: 'error' });
  added.delete('cluster');
  return editText(text, (document) => addDocument(document, added));
}

export function addDocument({ contents }: Document, added: Document): void {
  if (isMap(contents) && isMap(added.contents)) addMap(contents, added.contents, []);
}

function addMap(target: YAMLMap, added: YAMLMap, place: readonly string[]): void {
  const isNamed = namedPlaces.has(place.join('.'));
  for (const pair of added.items) {
    const key = String(pair.key);
    const at = target.items.findIndex((item) => String(item.key) === key);
    const old = target.items[at]?.value;
    const value = pair.value;
    const isEmpty = !isNode(value) || (isScalar(value) && value.value === null);
    if (at >= 0 && (isSameNode(old, value) || isEmpty)) continue;
    if (isMap(old) && isMap(value) && !isNamed) addMap(old, value, [...place, key]);
    else if (isSeq(old) && isSeq(value) && key === 'rules') addRules(old, value);
    else {
      // The comment above the first entry belongs to the map.
      if (pair === added.items[0] && isNode(pair.key) && added.commentBefore) {
        pair.key.commentBefore = added.commentBefore;
      }
      target.items[at < 0 ? target.items.length : at] = pair;
      if (added.flow !== true) target.flow = false;
    }
  }
}

function addRules(target: YAMLSeq, added: YAMLSeq): void {
  const idOf = (rule: unknown): string | undefined => ruleIdOf(isNode(rule) ? rule.toJSON() : rule);
  const ids = target.items.map(idOf);
  for (const rule of added.items) {
    const id = idOf(rule);
    const at = id === undefined ? -1 : ids.indexOf(id);
    if (at < 0) {
      target.items.push(rule);
      continue;
    }
    // A second rule of the file with this id is appended, so that the reader reports it.
    ids[at] = undefined;
    if (!isSameNode(target.items[at], rule)) target.items[at] = rule;
  }
}

/** Whether two parts of files say the same. Parameters are passed on as they are written, so `1.1` is not `1.10`. */
export function isSameNode(a: unknown, b: unknown): boolean {
  return isNode(a) && isNode(b) && canonicalJson(asWritten(a)) === canonicalJson(asWritten(b));
}

function asWritten(node: unknown): unknown {
  if (isSeq(node)) return node.items.map(asWritten);
  if (isMap(node)) {
    return Object.fromEntries(node.items.map(({ key, value }) => [String(key), asWritten(value)]));
  }
  if (!isScalar(node)) return null;
  return [typeof node.value, node.source ?? String(node.value)];
}
