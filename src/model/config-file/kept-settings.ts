import { canonicalJson } from '../../base/canonical-json.ts';
import { addRule, deleteRule, resourceSections } from './edits/edit-config.ts';
import { changeSettings, defaultsPlace, type Setting } from './edits/edit-parts.ts';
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
  /** Maintenance, standby, a stop or a ban. False: it decides which failures the cluster survives. */
  readonly isTemporary: boolean;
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
}

/** Keys of an entry of `defaults.resources`, which is known by its condition. */
interface Default {
  readonly kind: 'default';
  readonly when: string | undefined;
  readonly values: FilePart;
}

export interface Ban {
  readonly kind: 'ban';
  readonly id: string;
  readonly resource: string;
  readonly rule: Readonly<Record<string, object>>;
}

/** A map of a configuration file, or the whole file, as plain data. */
export type FilePart = Readonly<Record<string, unknown>>;

export function plainFile(text: string): FilePart {
  const value: unknown = parseChecked(text).toJS();
  return isRecord(value) ? value : {};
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

/** The entries of `defaults.resources`, which is one map or a list of them. */
export function resourceDefaults(file: FilePart): readonly FilePart[] {
  return [mapAt(file, 'defaults').resources].flat().filter(isRecord);
}

/** Whether a file has the part to which the setting belongs, but not the setting itself. */
export function leavesOpen(file: FilePart, setting: KeptSetting): boolean {
  return hasPartOf(file, setting) && !mentions(file, setting);
}

/** Whether a file has the resource or device that the setting is about; nodes need not be written. */
export function hasPartOf(file: FilePart, { written }: KeptSetting): boolean {
  if (written.kind === 'default') return true;
  if (written.kind === 'keys') return written.needs.every((place) => hasPlace(file, place));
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
  const holder =
    written.kind === 'keys'
      ? mapAt(file, ...written.place)
      : (resourceDefaults(file).find(({ when }) => when === written.when) ?? {});
  return Object.keys(written.values).some((key) => Object.hasOwn(holder, key));
}

/** Equal for the same setting with the same value. */
export function identityOf({ id, written }: KeptSetting): string {
  if (written.kind === 'ban') return canonicalJson([id, written.rule]);
  return canonicalJson(written.kind === 'keys' && written.isWhole ? [id] : [id, written.values]);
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
    written.kind === 'keys' ? changesOf(written.place, written.values, isEnd) : [],
  );
  return settings.reduce(
    (before, { written }) => {
      if (written.kind === 'keys') return before;
      if (written.kind === 'ban') {
        return isEnd ? deleteRule(before, written.id) : addRule(before, written.rule);
      }
      const found = defaultsPlace(before, 'resources', written.when);
      return changeSettings(found.text, [], changesOf(found.place, written.values, isEnd));
    },
    changeSettings(text, [], keys),
  );
}

function changesOf(place: readonly string[], values: FilePart, isEnd: boolean): readonly Setting[] {
  return Object.entries(values).flatMap(([key, value]) =>
    value === undefined ? [] : [{ key, path: [...place, key], value: isEnd ? undefined : value }],
  );
}

function idOf(rule: unknown): unknown {
  const [body] = isRecord(rule) ? Object.values(rule) : [];
  return isRecord(body) ? body.id : undefined;
}
