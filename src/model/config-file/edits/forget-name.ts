import { type Document, isMap, isScalar, isSeq, stringify, type YAMLMap } from 'yaml';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { removeAt, tightLists } from './edit-text.ts';

/** Keys of rules that hold no names of resources. */
const otherKeys: ReadonlySet<unknown> = new Set([
  'node',
  'nodes',
  'when',
  'until',
  'id',
  'by',
  'score',
  'name',
]);

/**
 * Removes a name from the rules: from lists with other names, and whole rules that would be empty without it. Returns
 * descriptions of the removed parts.
 */
export function leaveRules(document: Document, name: string): readonly string[] {
  const rules = document.get('rules', true);
  if (!isSeq(rules)) return [];
  const gone: string[] = [];
  const others = rules.items.flatMap((rule) => (isMap(rule) ? [canonicalJson(rule.toJSON())] : []));
  rules.items = rules.items.filter((rule) => {
    if (!isMap(rule)) return true;
    const [pair] = rule.items;
    const before = canonicalJson(rule.toJSON());
    const written = stringify(rule.toJSON(), { collectionStyle: 'flow', lineWidth: 0 });
    const stays = isMap(pair?.value) ? staysWithout(pair.value, name) : true;
    const after = canonicalJson(rule.toJSON());
    // The remaining rule may be equal to another one.
    const isSaid = stays && after !== before && others.filter((it) => it === after).length > 0;
    if (!stays || isSaid) gone.push(`rule ${tightLists(written.trim())}`);
    else others.push(after);
    return stays && !isSaid;
  });
  if (rules.items.length === 0) document.delete('rules');
  return gone;
}

/** Removes the entries of a top-level key that `goes` selects. Returns descriptions of them, such as `alert ops`. */
export function removeEntries(
  document: Document,
  section: string,
  kind: string,
  goes: (entry: YAMLMap) => boolean,
): readonly string[] {
  const entries = document.get(section, true);
  if (!isMap(entries)) return [];
  // A copy: some of them go meanwhile.
  return [...entries.items].flatMap(({ key, value }) => {
    if (!isMap(value) || !goes(value)) return [];
    const id = isScalar(key) ? String(key.value) : String(key);
    removeAt(document, [section, id]);
    return [`${kind} ${id}`];
  });
}

/** Takes the name out of a part of the file. False: nothing is left that says anything. */
export function staysWithout(part: unknown, name: string): boolean {
  if (isScalar(part)) return !isNamed(part.value, name);
  if (isMap(part)) {
    return part.items.every(
      ({ key, value }) =>
        otherKeys.has(isScalar(key) ? key.value : key) || staysWithout(value, name),
    );
  }
  if (!isSeq(part)) return true;
  const before = part.items.length;
  part.items = part.items.filter((item) => staysWithout(item, name));
  if (part.items.length === 0) return before === 0;
  const [only] = part.items;
  return part.items.length > 1 || !isSetOfOne(only);
}

/** An order or colocation set with a single member has no effect. */
function isSetOfOne(part: unknown): boolean {
  const list = isMap(part) ? part.get('resources', true) : part;
  return isSeq(list) && list.items.length < 2;
}

/** Whether a value is the name, alone or behind a role or action: `promoted db`. */
export function isNamed(value: unknown, name: string): boolean {
  return typeof value === 'string' && value.trim().split(/ +/).at(-1) === name;
}
