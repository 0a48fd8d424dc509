import { cleanText } from '../../base/clean-text.ts';
import { UNNAMED_CHANGE } from '../config-revision.ts';
import { isAttributeName, nodeId, resourceId } from '../ids.ts';
import {
  type Argument,
  ArgumentFault,
  type Arguments,
  type Read,
  type Reader,
  type Types,
  type Values,
} from './argument.ts';
import {
  integerIn,
  isMap,
  listOf,
  mustBe,
  oneOf,
  readName,
  readText,
  textLike,
} from './readers.ts';

const { MAX_SAFE_INTEGER, MIN_SAFE_INTEGER } = Number;

export const readers: { readonly [Type in keyof Types]: Reader<Types[Type]> } = {
  node: (value) => nodeId(readName(value, 'node')),
  resource: (value) => resourceId(readName(value, 'resource')),
  agent: cleaned(textLike('the name of an agent', /^/), 200),
  attribute: mustBe(
    'the name of an attribute',
    (value): value is string => typeof value === 'string' && isAttributeName(value),
  ),
  operation: textLike("the name of an operation, such as 'monitor'", /^[a-z-]{1,32}$/),
  flag: mustBe('true or false', (value) => typeof value === 'boolean'),
  switch: (value) => value !== false,
  text: readText,
  change: (value, key) => cleanText(readText(value, key), 200).trim() || UNNAMED_CHANGE,
  texts: mustBe(
    'a map of texts',
    (value): value is Types['texts'] =>
      isMap(value) && Object.values(value).every((item) => typeof item === 'string'),
  ),
  list: mustBe('a list', Array.isArray),
  path: cleaned(textLike('an absolute path', /^\//), 1000),
  // It must not contain anything that could be taken for an option.
  place: textLike('a place in a journal', /^[\w:;=.-]{1,400}$/),
  number: orDigits(integerIn(0, MAX_SAFE_INTEGER, 'a whole number')),
  integer: integerIn(MIN_SAFE_INTEGER, MAX_SAFE_INTEGER, 'a whole number'),
  remark: (value) => (typeof value === 'string' ? value : undefined),
};

/** The part of a declaration that says which arguments are valid. */
export interface Expected<Args extends Arguments> {
  readonly args?: Args;
  /** The error of a combination of valid arguments; undefined: it is valid. */
  check?(args: Read<Args>): string | undefined;
}

/** Returns the arguments of a request, or what is wrong with them. */
export function readArguments<Args extends Arguments>(
  { args, check }: Expected<Args>,
  given: Values,
): Read<Args> | string {
  try {
    const entries = Object.entries<Argument>(args ?? {}).map(([name, argument]) => {
      const value = given[name] ?? argument.default;
      const isMissing = value === undefined && argument.optional === true;
      return [name, isMissing ? undefined : readerOf(argument)(value, argument.key ?? name)];
    });
    const values: Read<Args> = Object.fromEntries(entries);
    return check?.(values) ?? values;
  } catch (error) {
    if (error instanceof ArgumentFault) return error.message;
    throw error;
  }
}

function readerOf(argument: Argument): Reader<unknown> {
  if ('type' in argument) return readers[argument.type];
  if ('read' in argument) return argument.read;
  if ('listOf' in argument) return listOf(argument.listOf, argument.max);
  if ('nameOf' in argument) return (value) => readName(value, argument.nameOf);
  return 'whole' in argument ? orDigits(integerIn(...argument.whole)) : oneOf(argument.choice);
}

/** In a path or query a number is a text. */
function orDigits(read: Reader<number>): Reader<number> {
  return (value, key) => read(/^\d{1,16}$/.test(String(value)) ? Number(value) : undefined, key);
}

function cleaned(read: Reader<string>, max: number): Reader<string> {
  return (value, key) => cleanText(read(value, key), max);
}
