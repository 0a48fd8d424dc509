import type { MemberAddress } from '../status.ts';
import type { AmountUnit } from '../text/amount.ts';
import { parseDuration } from '../text/duration.ts';

/**
 * One setting of the configuration file. It is declared once: the JSON schema, the checks and messages of the reader, the
 * writer, the types of the configuration, completion and the tables of docs/reference/configuration.md follow from the declaration.
 */
export type Setting = SettingType & {
  /** The setting's key in the file, where that differs from its name in the code. `detect.min` is `min` in the map `detect`. */
  readonly key?: string;
  /** The default as it is written in the file. */
  readonly default?: unknown;
  /** The configuration contains the value only where it is not the default. */
  readonly omitted?: true;
  /** The map that contains it must have it. */
  readonly required?: true;
  /** For the reference: the behaviour without the setting, if that is not a fixed value. */
  readonly otherwise?: string;
  /** The name of the setting in Pacemaker, for the import and for `meta.NAME` in conditions. */
  readonly pacemaker?: string;
  /**
   * The feature level from which every node can read it. A cluster below that level refuses it, because its older nodes
   * could not change the configuration any more. Every new setting has one.
   */
  readonly since?: number;
  /** The same for `words` that are newer than their setting. */
  readonly wordsSince?: number;
  /**
   * For an option of the cluster that only simulations of Pacemaker follow: what a cluster does, whatever its value. The
   * warning of commands, the reference and the comment of the import say so.
   */
  readonly noEffect?: string;
  /** What it does, in Markdown: for the reference, and as the description that editors show. */
  readonly means: string;
};

export type SettingType =
  /** The lengths are those of a text or list. */
  | { readonly type: SimpleType; readonly minLength?: number; readonly maxLength?: number }
  /** One of these words. `newer`: those of them that came with the level `wordsSince`. */
  | { readonly choice: readonly string[]; readonly newer?: readonly string[] | undefined }
  /** A list of these words. */
  | { readonly choices: readonly string[] }
  /** One of these numbers. */
  | { readonly level: readonly number[] }
  /** A whole number, and a duration in ms: both between two bounds, or one of some words. */
  | { readonly integer: readonly [min: number, max: number]; readonly words?: Words }
  | { readonly duration: readonly [min: string, max: string]; readonly words?: Words }
  /** An amount as it is written, in one of these units. */
  | { readonly amount: readonly AmountUnit[] }
  /** A map of settings, and a list of such maps. A single value in place of the map is its setting `short`. */
  | { readonly map: Settings; readonly short?: string }
  | { readonly maps: Settings };

export type SimpleType = keyof SimpleTypes;

interface SimpleTypes {
  readonly flag: boolean;
  readonly text: string;
  /** A text that may look like a number or a truth value: `80`, `off`. */
  readonly word: string;
  /** UTC in the file, ms since 1970 in the configuration. */
  readonly time: number;
  readonly list: readonly string[];
  /** Texts by name, which are passed on exactly as written. */
  readonly texts: Readonly<Record<string, string>>;
  /** The same, each in a file of its own: the file's path by name. */
  readonly files: Readonly<Record<string, string>>;
  /** Whole numbers by name. */
  readonly amounts: Readonly<Record<string, number>>;
  /** Addresses of a node by link. */
  readonly links: readonly MemberAddress[];
}

type Word = 'unlimited' | 'forever' | 'off' | 'all';
type Words = readonly Word[];

/** Restarts that never end. */
export const UNLIMITED = 1_000_000;
/** Longer than anything that is remembered: a thousand years. */
export const FOREVER_MS = 31_557_600_000_000;

const wordValues: Readonly<Record<Word, number>> = {
  unlimited: UNLIMITED,
  forever: FOREVER_MS,
  off: 0,
  all: UNLIMITED,
};

/** Settings by their names in the code, in the order in which they are written. */
export type Settings = Readonly<Record<string, Setting>>;

/** What the configuration contains for a setting. */
export type ValueOf<S> = S extends { readonly type: infer Type extends SimpleType }
  ? SimpleTypes[Type]
  : S extends { readonly choice: readonly (infer Word)[] }
    ? Word
    : S extends { readonly choices: readonly (infer Word)[] }
      ? readonly Word[]
      : S extends { readonly map: infer Inner }
        ? Complete<Inner>
        : S extends { readonly maps: infer Inner }
          ? readonly Complete<Inner>[]
          : S extends { readonly amount: unknown }
            ? string
            : number;

/** The settings that are written in a file, without defaults. */
export type Written<T> = { readonly [Name in keyof T]?: ValueOf<T[Name]> };

/** The same for written settings: each one may be missing. */
export type Given<T> = { readonly [Name in keyof T]?: ValueOf<T[Name]> | undefined };

/** Settings together with their defaults. */
export type Complete<T> = {
  readonly [Name in keyof T as T[Name] extends Filled ? Name : never]: ValueOf<T[Name]>;
} & {
  readonly [Name in keyof T as T[Name] extends Filled ? never : Name]?:
    | ValueOf<T[Name]>
    | undefined;
};

type Filled = { readonly default: unknown; readonly omitted?: never } | { readonly required: true };

/** Written settings with the defaults of the others. */
export function complete<T extends Settings>(settings: T, written: Written<T>): Complete<T> {
  const usual = usualValues(settings);
  const values = Object.entries({ ...usual, ...written }).filter(
    ([name, value]) => settings[name]?.omitted === undefined || value !== usual[name],
  );
  return Object.fromEntries(values) as Complete<T>;
}

/** All defaults, with those that the configuration omits. */
export function usualValues<T extends Settings>(settings: T): Written<T> {
  const values = Object.entries(settings).flatMap(([name, setting]) =>
    setting.default === undefined ? [] : [[name, defaultValue(setting)]],
  );
  return Object.fromEntries(values) as Written<T>;
}

/** The default of a setting as the configuration contains it. */
function defaultValue(setting: Setting): unknown {
  const { default: written } = setting;
  if ('map' in setting) return complete(setting.map, Object(written));
  if (typeof written !== 'string') return written;
  return (
    valueOfWord(setting, written) ?? ('duration' in setting ? parseDuration(written) : written)
  );
}

/** The number that a word such as `forever` means for a setting; undefined: it is no such word. */
export function valueOfWord(setting: Setting, text: unknown): number | undefined {
  const word = 'words' in setting ? setting.words?.find((item) => item === text) : undefined;
  return word === undefined ? undefined : wordValues[word];
}

/** The word for a number, where a setting has one. */
export function wordForValue(setting: Setting, value: unknown): string | undefined {
  return 'words' in setting ? setting.words?.find((word) => wordValues[word] === value) : undefined;
}

/** The description of a setting in the reference. */
export function referenceText({ means, noEffect }: Setting): string {
  return noEffect === undefined ? means : `has no effect: ${noEffect}. In Pacemaker: ${means}`;
}

/** The same without links. */
export function meaningOf(setting: Setting): string {
  return referenceText(setting)
    .replaceAll(/ \(\[more\]\([^)]+\)\)/g, '')
    .replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1');
}

/** Each setting with its whole key; those of a map one by one: `detect.min`, `health.red`. */
export function byKey(settings: Settings, above = ''): ReadonlyMap<string, Setting> {
  return new Map(
    Object.entries(settings).flatMap(([name, setting]): (readonly [string, Setting])[] => {
      const key = `${above}${setting.key ?? name}`;
      if (!('map' in setting)) return [[key, setting]];
      const short = setting.map[setting.short ?? ''];
      const inner = [...byKey(setting.map, `${key}.`)];
      return short === undefined ? inner : [[key, { ...short, means: setting.means }], ...inner];
    }),
  );
}

/** The settings without an effect whose values are not the defaults, each with a sentence that says so. */
export function idleSettings(
  settings: Settings,
  values: object,
): readonly { readonly key: string; readonly message: string }[] {
  return Object.entries(values).flatMap(([name, value]) => {
    const setting = settings[name];
    if (setting?.noEffect === undefined || value === defaultValue(setting)) return [];
    const { key = name, noEffect } = setting;
    return [{ key, message: `\`${key}: ${value}\` has no effect: ${noEffect}` }];
  });
}
