import { isPair, isScalar, visit } from 'yaml';
import { canonicalJson } from '../../base/canonical-json.ts';
import { addRule, deleteRule, resourceSections } from './edits/edit-config.ts';
import {
  asTexts,
  changePlacedSettings,
  defaultsPlace,
  type PlacedSetting,
  shortKeys,
  shortPath,
  textMaps,
} from './edits/edit-parts.ts';
import { resourceLikeKeys } from './feature-config.ts';
import { isRecord } from './fields.ts';
import { parseChecked } from './parse-checked.ts';

/** A setting that `apply` keeps if a command has made it and the file does not mention it (docs/dev/adr/0060). */
export interface KeptSetting {
  /** The setting's place in the file, as one word without commas. The history of the configuration stores it. */
  readonly id: string;
  /** The setting in words, for people. */
  readonly text: string;
  /** The command that ends it. */
  readonly end: string;
  /** Maintenance, standby, a stop or a ban. */
  readonly isTemporary: boolean;
  /** If its resource or device was created with it, it is a part of that, and a file replaces it. */
  readonly isOfDefinition?: boolean;
  readonly written: Keys | Default | Ban;
}

/** Keys of one part of the file. */
export interface Keys {
  readonly kind: 'keys';
  readonly place: readonly string[];
  /** All keys that belong together; those that are not set have no value. */
  readonly values: FilePart;
  /** Parts of the file without which it means nothing, such as its resource. */
  readonly needs: readonly (readonly string[])[];
  /** The key's values are whole parts, which remain the same setting when their keys change. */
  readonly isWhole?: true;
  /** Present if the place is in the `longForm` of a thing with a name. `agent`: the key means nothing to another one. */
  readonly thing?: { readonly agent: unknown };
}

/** Keys of an entry of `defaults.resources` or `defaults.operations`, which is known by its condition. */
interface Default {
  readonly kind: 'default';
  readonly section: DefaultsSection;
  readonly when: string | undefined;
  readonly values: FilePart;
}

export type DefaultsSection = 'resources' | 'operations';

export interface Ban {
  readonly kind: 'ban';
  readonly id: string;
  readonly resource: string;
  readonly rule: Readonly<Record<string, object>>;
}

/** A map of a configuration file, or the whole file, as plain data. */
export type FilePart = Readonly<Record<string, unknown>>;

export function plainFile(text: string): FilePart {
  const document = parseChecked(text);
  visit(document, {
    Scalar(_, node, parents) {
      const { value, source } = node;
      if (typeof value !== 'number' || source === undefined || source === String(value)) return;
      if (parents.some(isTextMap)) node.value = source;
    },
  });
  const value: unknown = document.toJS();
  return isRecord(value) ? value : {};
}

/** In these maps `1.10` is not `1.1`. */
function isTextMap(node: unknown): boolean {
  return isPair(node) && isScalar(node.key) && textMaps.has(String(node.key.value));
}

/** A resource or another thing in one spelling: `health: { check: 80 }` for `health: 80`, and `with` without inner maps. */
export function longForm(body: FilePart): FilePart {
  return Object.fromEntries(
    Object.entries(body).map(([key, value]) => {
      if (key === 'with' && isRecord(value)) return [key, withDottedKeys(value)];
      const short = shortKeys.get(key);
      return [key, short === undefined || isRecord(value) ? value : { [short]: value }];
    }),
  );
}

function withDottedKeys(parameters: FilePart): FilePart {
  return Object.fromEntries(
    Object.entries(parameters).flatMap(([key, value]) =>
      isRecord(value)
        ? Object.entries(value).map(([inner, item]) => [`${key}.${inner}`, item])
        : [[key, value]],
    ),
  );
}

export function settingId(path: readonly string[]): string {
  return path.join('.').replaceAll(/[\s,]+/g, '_');
}

/** The map at a place; empty if there is none. */
export function mapAt(file: FilePart, ...place: readonly string[]): FilePart {
  return place.reduce((part, key) => {
    const inner = Object.hasOwn(part, key) ? part[key] : undefined;
    return isRecord(inner) ? inner : {};
  }, file);
}

export function hasPlace(file: FilePart, place: readonly string[]): boolean {
  return Object.hasOwn(mapAt(file, ...place.slice(0, -1)), place.at(-1) ?? '');
}

/** The entries of a section of `defaults`, which is one map or a list of them. */
export function defaultsIn(file: FilePart, section: DefaultsSection): readonly FilePart[] {
  return [mapAt(file, 'defaults')[section]].flat().filter(isRecord);
}

/** Whether a file has the part to which the setting belongs, but not the setting itself. */
export function leavesOpen(file: FilePart, setting: KeptSetting): boolean {
  return hasPartOf(file, setting) && !mentions(file, setting);
}

/** Whether a file has the resource or device that the setting is about; nodes need not be written. */
export function hasPartOf(file: FilePart, { written }: KeptSetting): boolean {
  if (written.kind === 'default') return true;
  if (written.kind === 'keys') {
    const former = written.thing?.agent;
    const { agent = former } = mapAt(file, ...written.place.slice(0, 2));
    const isOfAgent = former === undefined || agent === former;
    return isOfAgent && written.needs.every((place) => hasPlace(file, place));
  }
  const { resource } = written;
  const makers = resourceLikeKeys.flatMap((key) => Object.keys(mapAt(file, key)));
  return (
    makers.some((name) => `${resource}-`.startsWith(`${name}-`)) ||
    [...resourceSections, 'tags'].some((section) => hasPlace(file, [section, resource]))
  );
}

/** Whether a file has the setting, with whatever value. */
export function mentions(file: FilePart, { written }: KeptSetting): boolean {
  if (written.kind === 'ban') {
    return Array.isArray(file.rules) && file.rules.some((rule) => idOf(rule) === written.id);
  }
  const isIn = (holder: unknown): boolean =>
    isRecord(holder) && Object.keys(written.values).some((key) => Object.hasOwn(holder, key));
  if (written.kind === 'default')
    return isIn(defaultsIn(file, written.section).find(({ when }) => when === written.when));
  if (written.thing === undefined) return isIn(mapAt(file, ...written.place));
  const [section = '', name = '', map] = written.place;
  const body = longForm(mapAt(file, section, name));
  if (map === undefined) return isIn(body);
  // A word or a list in place of the map, such as `migrate: false`, says all about it.
  return Object.hasOwn(body, map) && (!isRecord(body[map]) || isIn(body[map]));
}

/** Equal for the same setting with the same value. */
export function identityOf({ id, written }: KeptSetting): string {
  if (written.kind === 'ban') return canonicalJson([id, written.rule]);
  return canonicalJson(
    written.kind === 'keys' && written.isWhole ? [id] : [id, asTexts(written.values)],
  );
}

/** The text with these settings, written as the commands write them. */
export function withSettings(text: string, settings: readonly KeptSetting[]): string {
  return edited(text, settings, false);
}

/** The text of before these settings were made. */
export function withoutSettings(text: string, settings: readonly KeptSetting[]): string {
  return edited(text, settings, true);
}

/** All keys in one edit, because each edit reads the whole text several times. */
function edited(text: string, settings: readonly KeptSetting[], isEnd: boolean): string {
  const keys = settings.flatMap(({ written }) =>
    written.kind === 'keys' ? changesOf(written, isEnd) : [],
  );
  return settings.reduce(
    (before, { written }) => {
      if (written.kind === 'keys') return before;
      if (written.kind === 'ban') {
        return isEnd ? deleteRule(before, written.id) : addRule(before, written.rule);
      }
      const found = defaultsPlace(before, written.section, written.when);
      const changes = changesOf({ place: found.place, values: written.values }, isEnd);
      return changePlacedSettings(found.text, changes);
    },
    changePlacedSettings(text, keys),
  );
}

function changesOf(
  { place, values, thing }: Pick<Keys, 'place' | 'values' | 'thing'>,
  isEnd: boolean,
): readonly PlacedSetting[] {
  return Object.entries(values).flatMap(([key, value]) => {
    if (value === undefined) return [];
    const path = [...place, key];
    const at =
      thing === undefined
        ? { place: [], path }
        : { place: path.slice(0, 2), path: shortPath(path.slice(2)) };
    return [{ key, ...at, value: isEnd ? undefined : value }];
  });
}

function idOf(rule: unknown): unknown {
  const [body] = isRecord(rule) ? Object.values(rule) : [];
  return isRecord(body) ? body.id : undefined;
}
