import { nameFault } from '../text/name-fault.ts';
import { ArgumentFault, type Reader, type Values } from './argument.ts';

/** `what` completes the sentence "KEY must be". */
export function mustBe<T>(what: string, fits: (value: unknown) => value is T): Reader<T> {
  return (value, key) => {
    if (fits(value)) return value;
    throw new ArgumentFault(`${key} must be ${what}`);
  };
}

export function textLike(what: string, pattern: RegExp): Reader<string> {
  return mustBe(what, (value): value is string => typeof value === 'string' && pattern.test(value));
}

/** `what` is the kind of thing that has the name: `node`. */
export function readName(value: unknown, what: string): string {
  const fault = nameFault(value, what);
  if (fault !== undefined) throw new ArgumentFault(fault);
  return String(value);
}

export function oneOf<Word extends string>(words: readonly Word[]): Reader<Word> {
  const what = words.length > 2 ? `one of ${words.join(', ')}` : words.join(' or ');
  return mustBe(what, (value): value is Word => words.some((word) => word === value));
}

/** Reads a number of JSON; digits in a text are none. */
export function integerIn(
  min: number,
  max: number,
  what: string = `a whole number from ${min} to ${max}`,
): Reader<number> {
  return mustBe(
    what,
    (value): value is number =>
      typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max,
  );
}

export function listOf<T>(
  item: Reader<T>,
  max: number = Number.POSITIVE_INFINITY,
): Reader<readonly T[]> {
  return (value, key) => {
    if (!Array.isArray(value)) throw new ArgumentFault(`${key} must be a list`);
    if (value.length > max) throw new ArgumentFault(`${key}: at most ${max} are possible`);
    return value.map((one: unknown, i) => item(one, `${key}.${i}`));
  };
}

export function isMap(value: unknown): value is Values {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export const readMap: Reader<Values> = mustBe('a map', isMap);

export const readText: Reader<string> = textLike('a text', /^/);
