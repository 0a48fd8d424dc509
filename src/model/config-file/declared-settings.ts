import * as z from 'zod';
import { assert } from '../../base/assert.ts';
import { linkId } from '../ids.ts';
import { linkAddressText, parseLinkAddress } from '../network/member-links.ts';
import {
  complete,
  type Given,
  meaningOf,
  type Setting,
  type Settings,
  type SimpleType,
  usualValues,
  valueOfWord,
  type Written,
  wordForValue,
} from '../settings/setting.ts';
import type { MemberAddress } from '../status.ts';
import { amountHint, amountPattern } from '../text/amount.ts';
import { durationPattern, durationText, parseDuration } from '../text/duration.ts';
import { parseUtc, utcText } from '../text/utc-time.ts';
import { describe, isRecord, readMap } from './fields.ts';
import type { Place } from './findings.ts';
import type { Plain } from './plain.ts';
import { amounts, type Shape, since, text } from './shape-parts.ts';
import { shown } from './shown.ts';
import { checkName, readTexts } from './texts.ts';

/** The path of a setting in the map that contains it: `['detect', 'min']`. */
function pathOf(name: string, { key = name }: Setting): readonly string[] {
  return key.split('.');
}

export function shapeOf(settings: Settings): Shape {
  const shape: Record<string, z.ZodType> = {};
  const inner: Record<string, Record<string, z.ZodType>> = {};
  for (const [name, setting] of Object.entries(settings)) {
    const type = typeOf(setting).meta({ description: meaningOf(setting), ...since(setting.since) });
    const [key = name, part] = pathOf(name, setting);
    if (part === undefined) shape[key] = type;
    else {
      inner[key] = { ...inner[key], [part]: type.optional() };
      shape[key] = z.strictObject(inner[key]);
    }
  }
  return shape;
}

function typeOf(setting: Setting): z.ZodType {
  if ('choice' in setting) return choiceType(setting.choice, setting.newer, setting.wordsSince);
  if ('choices' in setting) return z.array(z.enum(setting.choices)).min(1);
  if ('map' in setting) {
    const map = mapOf(setting.map);
    return setting.short === undefined ? map : z.union([typeOf(shortOf(setting)), map]);
  }
  if ('maps' in setting) return z.array(mapOf(setting.maps));
  if ('duration' in setting) return durationType(setting.words, setting.wordsSince);
  if ('amount' in setting) {
    const error = `must be ${amountHint(setting.amount)}`;
    return z.string({ error }).regex(amountPattern(setting.amount), { error });
  }
  if ('level' in setting) {
    const levels = setting.level.map((level) => z.literal(level));
    const error = `must be ${setting.level.slice(0, -1).join(', ')} or ${setting.level.at(-1)}`;
    return z.union(levels, { error });
  }
  if ('integer' in setting) {
    const [min, max] = setting.integer;
    const whole = z.int().min(min).max(max);
    if (setting.words === undefined) return whole;
    const error = `must be a whole number from ${min} to ${max}, or ${setting.words.join(' or ')}`;
    return z.union([whole, z.literal(setting.words).meta(since(setting.wordsSince))], { error });
  }
  const { type, minLength, maxLength } = setting;
  return simpleTypes[type].check(
    ...(minLength === undefined ? [] : [z.minLength(minLength)]),
    ...(maxLength === undefined ? [] : [z.maxLength(maxLength)]),
  );
}

/** Only the JSON schema has the newer words apart: the message for a wrong word names them all. */
function choiceType(
  words: readonly string[],
  newer: readonly string[] | undefined,
  level: number | undefined,
): z.ZodType {
  if (newer === undefined) return z.enum(words);
  const older = words.filter((word) => !newer.includes(word));
  const anyOf = [{ enum: older }, { enum: newer, ...since(level) }];
  return z.enum(words).meta({ enum: undefined, anyOf });
}

function durationType(words: readonly string[] | undefined, level: number | undefined): z.ZodType {
  const error =
    words === undefined
      ? 'must be a duration with its unit, such as 500ms, 5s, 2min or 1h'
      : `must be a duration such as 5s, 2min or 1h, or ${words.join(' or ')}`;
  const duration = z.string({ error }).regex(durationPattern, { error });
  if (words === undefined) return duration;
  return z.union([duration, z.literal(words).meta(since(level))], { error });
}

const simpleTypes: Readonly<Record<SimpleType, z.ZodType>> = {
  flag: z.boolean(),
  text: z.string(),
  word: z.union([z.string(), z.number(), z.boolean()], {
    error: ({ input }) =>
      input === undefined ? 'is missing' : `must be one text or number, not ${describe(input)}`,
  }),
  time: z.string(),
  list: z.array(z.string()),
  texts: z.record(z.string(), text),
  files: z.record(z.string(), z.string()),
  amounts,
  links: z.record(z.string(), z.string()),
};

export function mapOf(settings: Settings, error?: string): z.ZodType {
  const required = new Set(
    Object.entries(settings).map(([name, { key = name, required }]) => (required ? key : '')),
  );
  const parts = Object.entries(shapeOf(settings)).map(([key, type]) => [
    key,
    required.has(key) ? type : type.optional(),
  ]);
  return z.strictObject(Object.fromEntries(parts), error);
}

/** Reads the declared settings among the fields of a map that were checked with `shapeOf`. */
export function readSettings<T extends Settings>(
  settings: T,
  fields: Readonly<Record<string, unknown>>,
  place: Place,
): Written<T> {
  const values: Record<string, unknown> = {};
  for (const [name, setting] of Object.entries(settings)) {
    const keys = pathOf(name, setting);
    const written = keys.reduce<unknown>((at, key) => (isRecord(at) ? at[key] : undefined), fields);
    if (written === undefined) continue;
    const value = readValue(setting, written, place.in(...keys));
    if (value !== undefined) values[name] = value;
  }
  return values as Written<T>;
}

/** The setting that a single value in place of the map stands for. */
function shortOf({ map, short = '' }: Extract<Setting, { readonly map: unknown }>): Setting {
  const setting = map[short];
  assert(setting !== undefined, `settings: a map has no setting ${short}`);
  return setting;
}

function readValue(setting: Setting, written: unknown, place: Place): unknown {
  const number = valueOfWord(setting, written);
  if (number !== undefined) return number;
  if ('duration' in setting) return readTime(place, String(written), setting.duration);
  if ('map' in setting && setting.short !== undefined && !isRecord(written)) {
    const value = readValue(shortOf(setting), written, place);
    return complete(setting.map, { [setting.short]: value } as Written<Settings>);
  }
  if ('map' in setting || 'maps' in setting) {
    const settings = 'map' in setting ? setting.map : setting.maps;
    const readMap = (fields: unknown) =>
      complete(settings, readSettings(settings, Object(fields), place));
    return Array.isArray(written) ? written.map(readMap) : readMap(written);
  }
  switch ('type' in setting && setting.type) {
    case 'word':
      return wordOf(written, place);
    case 'time': {
      const ms = parseUtc(String(written));
      if (ms !== undefined) return ms;
      place.add(`'${shown(String(written))}' is not a time`, '2026-12-24T18:00:00Z (UTC)');
      return undefined;
    }
    case 'texts':
    case 'files':
      return readTexts(written, place);
    case 'links': {
      const links = readLinks(written, place);
      return links.length === 0 ? undefined : links;
    }
    default:
      return written;
  }
}

/** Exactly as it is written: `1.10` is not `1.1`. */
function wordOf(written: unknown, place: Place): string {
  return place.source ?? String(written);
}

/** The value to write for a word: `80` needs no quotes. */
export function plainWord(word: string): string | number {
  return /^[1-9]\d{0,8}$/.test(word) ? Number(word) : word;
}

/** The ms of a duration; reports one that is not within its bounds. */
function readTime(
  place: Place,
  text: string,
  [min, max]: readonly [min: string, max: string],
): number | undefined {
  const ms = parseDuration(text) ?? 0;
  if (ms < (parseDuration(min) ?? 0)) place.add(`${text} is too short: at least ${min}`);
  if (ms > (parseDuration(max) ?? 0)) place.add(`${text} is too long: at most ${max}`);
  return ms;
}

/** The keys of settings as they are written, without those that have the usual value. */
export function settingsBody<T extends Settings>(
  settings: T,
  values: Given<T>,
  usual: Given<T> = {},
): Plain {
  const body: Record<string, unknown> = {};
  for (const [name, setting] of Object.entries(settings)) {
    const value = values[name];
    if (value === undefined || isSame(value, usual[name])) continue;
    const written = writtenValue(setting, value, usual[name]);
    // A map without a default turns something on, even if it is empty.
    const isSwitch = 'map' in setting && setting.default === undefined;
    if (isEmpty(written) && !isSwitch) continue;
    const [key = name, part] = pathOf(name, setting);
    body[key] = part === undefined ? written : { ...Object(body[key]), [part]: written };
  }
  return body;
}

function isSame(value: unknown, usual: unknown): boolean {
  return value === usual || (Array.isArray(value) && String(value) === String(usual));
}

function isEmpty(written: unknown): boolean {
  return typeof written === 'object' && written !== null && Object.keys(written).length === 0;
}

function writtenValue(setting: Setting, value: unknown, usual: unknown): unknown {
  const word = wordForValue(setting, value);
  if (word !== undefined) return word;
  if ('duration' in setting) return durationText(Number(value));
  if ('map' in setting) {
    const body = settingsBody(
      setting.map,
      Object(value),
      Object(usual ?? usualValues(setting.map)),
    );
    const short = setting.short && (shortOf(setting).key ?? setting.short);
    return short !== undefined && String(Object.keys(body)) === short ? body[short] : body;
  }
  if ('type' in setting && setting.type === 'word') return plainWord(String(value));
  if ('maps' in setting) {
    const usualParts = usualValues(setting.maps);
    return (value as readonly object[]).map((part) => settingsBody(setting.maps, part, usualParts));
  }
  if ('type' in setting && setting.type === 'time') return utcText(Number(value));
  if ('type' in setting && setting.type === 'links')
    return linksBody(value as readonly MemberAddress[]);
  return value;
}

/** The addresses of a node, by path; empty if none are written. */
function readLinks(value: unknown, place: Place): readonly MemberAddress[] {
  if (value === undefined) return [];
  const links: MemberAddress[] = [];
  const entries = Object.entries(readMap(value, place) ?? {});
  if (entries.length === 0) place.add('must not be empty: a node needs at least one path');
  for (const [name, text] of entries) {
    const at = place.in(name);
    checkName(name, at, 'path');
    const address = typeof text === 'string' ? parseLinkAddress(text) : undefined;
    if (address === undefined) {
      at.add(`'${shown(String(text))}' is not an IP address`, '192.0.2.1, or [2001:db8::1]:7400');
      continue;
    }
    const isTwice = links.some(({ host, port }) => host === address.host && port === address.port);
    if (isTwice) at.add('is already the address of another path');
    links.push({ link: linkId(name), ...address });
  }
  return links;
}

/** The same as it is written. */
function linksBody(links: readonly MemberAddress[]): Readonly<Record<string, string>> {
  return Object.fromEntries(links.map((link) => [link.link, linkAddressText(link)]));
}
