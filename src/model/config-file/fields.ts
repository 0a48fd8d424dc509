import type * as z from 'zod';
import { didYouMean } from '../../base/nearest-word.ts';
import type { Place } from './findings.ts';
import type { Shape } from './shape-parts.ts';
import { shown } from './shown.ts';
import { parseWithSwitches } from './switch-words.ts';

/** The values of a map that are right; a wrong or missing one is not there, and was reported. */
export type FieldsOf<S extends Shape> = { readonly [K in keyof S]?: z.output<S[K]> };

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The map at a place; a missing one counts as empty. Other values are reported. */
export function readMap(
  value: unknown,
  place: Place,
): Readonly<Record<string, unknown>> | undefined {
  if (value === undefined || value === null) return {};
  if (isRecord(value)) return value;
  place.add(`must be a map of keys and values, not ${describe(value)}`);
  return undefined;
}

/** Checks a map key by key, so that one wrong key hides none of the others. */
export function readFields<S extends Shape>(
  value: unknown,
  place: Place,
  shape: S,
  required: readonly string[] = [],
): FieldsOf<S> | undefined {
  const map = readMap(value, place);
  if (map === undefined) return undefined;
  const fields: Record<string, unknown> = {};
  for (const [key, item] of Object.entries(map)) {
    const type = Object.hasOwn(shape, key) ? shape[key] : undefined;
    if (type === undefined) reportUnknownKey(place.in(key), Object.keys(shape));
    else if (item === null) place.in(key).add('has no value');
    else {
      const parsed = readValue(item, place.in(key), formOf(type, item));
      if (parsed !== undefined) fields[key] = parsed;
    }
  }
  for (const key of required) {
    if (!Object.hasOwn(map, key)) place.addKey(`needs the key '${key}'`);
  }
  return fields as FieldsOf<S>;
}

/** Reports an unknown key, with the most similar known one. */
export function reportUnknownKey(place: Place, known: readonly string[]): void {
  const { key } = place;
  const hint = didYouMean(key, known) ?? `possible: ${known.join(', ')}`;
  place.addKey(`unknown key '${shown(key)}'`, hint);
}

/** Of a setting with a short and a long form the one that is written, so that a message names the wrong key in the map. */
function formOf(type: z.ZodType, value: unknown): z.ZodType {
  const [short, long] =
    type.def.error === undefined && 'options' in type ? Object(type.options) : [];
  if (knownKeys(Object(long)).length === 0) return type;
  return isRecord(value) ? long : short;
}

function readValue(value: unknown, place: Place, type: z.ZodType): unknown {
  const result = parseWithSwitches(type, value, { error: (issue) => issueText(issue) });
  if (result.success) return result.data;
  for (const issue of result.error.issues) {
    const at = place.in(...issue.path.map((key) => (typeof key === 'number' ? key : String(key))));
    if (issue.code === 'unrecognized_keys') {
      const known = knownKeys(type);
      for (const key of issue.keys) reportUnknownKey(at.in(key), known);
    } else {
      at.add(issue.message, hintFor(issue, value) ?? quotedNumber(value, type));
    }
  }
  return undefined;
}

function knownKeys(type: z.ZodType): readonly string[] {
  const shape: unknown = 'shape' in type ? type.shape : undefined;
  return isRecord(shape) ? Object.keys(shape) : [];
}

function hintFor(issue: z.core.$ZodIssue, value: unknown): string | undefined {
  if (issue.code === 'invalid_type' && issue.expected === 'array') {
    const item = issue.path.reduce((inner, key) => Object(inner)[key], value);
    return typeof item === 'string' ? `write it in brackets: [${shown(item)}]` : undefined;
  }
  if (issue.code !== 'invalid_value' || typeof value !== 'string') return undefined;
  return didYouMean(value, issue.values.map(String));
}

/** `restarts: "3"`, as templates write it: the message shows the very number that it asks for. */
function quotedNumber(value: unknown, type: z.ZodType): string | undefined {
  if (typeof value !== 'string' || !/^\d+$/.test(value)) return undefined;
  return type.safeParse(Number(value)).success ? 'write it without quotes' : undefined;
}

const typeWords: Readonly<Record<string, string>> = {
  string: 'a text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'a map of keys and values',
  record: 'a map of keys and values',
};

function issueText(issue: z.core.$ZodRawIssue): string {
  switch (issue.code) {
    case 'invalid_type':
      return `must be ${typeWords[issue.expected] ?? issue.expected}, not ${describe(issue.input)}`;
    case 'invalid_value':
      return `must be one of ${issue.values.map(String).join(', ')}, not ${describe(issue.input)}`;
    case 'too_small':
      return issue.origin === 'array' || issue.origin === 'string'
        ? 'must not be empty'
        : `must be at least ${issue.minimum}`;
    case 'too_big':
      return `must be at most ${issue.maximum}`;
    default:
      return 'is not valid here';
  }
}

/** A value in a message: short, and harmless to a terminal. */
export function describe(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object') return 'a map';
  return `'${shown(String(value))}'`;
}

/** The entries of a map; none for any other value. */
export function entriesOf(value: unknown): readonly (readonly [string, unknown])[] {
  return isRecord(value) ? Object.entries(value) : [];
}

/** The value of a key of a map; undefined for any other value. */
export function fieldOf(value: unknown, key: string): unknown {
  return isRecord(value) ? value[key] : undefined;
}
