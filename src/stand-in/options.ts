/** One option of a command: its letter, its long names, and whether it takes a value. */
export interface OptionSpec {
  readonly letter: string;
  readonly names: readonly string[];
  /** maybe: it takes the next word unless that is an option. */
  readonly value: boolean | 'maybe';
}

export type Options = ReadonlyMap<string, string>;

export interface ParsedOptions {
  /** The options by letter, in the order of their last use; without a value: the empty text. The last one counts. */
  readonly options: Options;
  readonly rest: readonly string[];
}

/** Something is wrong with how the command was called. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** Reads a command line as getopt_long(3) does: `-n x`, `-nx`, `-Gq`, `--name x`, `--name=x`, abbreviated long names. */
export function parseOptions(argv: readonly string[], specs: readonly OptionSpec[]): ParsedOptions {
  const options = new Map<string, string>();
  const rest: string[] = [];
  const words = [...argv];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === '--') {
      rest.push(...words);
      break;
    }
    if (word.startsWith('--')) takeLong(word.slice(2), words, specs, options);
    else if (word.startsWith('-') && word.length > 1)
      takeShort(word.slice(1), words, specs, options);
    else rest.push(word);
  }
  return { options, rest };
}

function takeLong(
  text: string,
  words: string[],
  specs: readonly OptionSpec[],
  options: Map<string, string>,
): void {
  const [name = '', ...values] = text.split('=');
  const spec =
    specs.find(({ names }) => names.includes(name)) ??
    only(specs.filter(({ names }) => names.some((known) => known.startsWith(name))));
  if (spec === undefined) throw new UsageError(`unknown option --${name}`);
  const given = values.length > 0 ? values.join('=') : undefined;
  take(spec, given, `--${name}`, words, options);
}

function take(
  { letter, value }: OptionSpec,
  given: string | undefined,
  option: string,
  words: string[],
  options: Map<string, string>,
): void {
  options.delete(letter); // So that it stands after those before it.
  if (value === false) options.set(letter, '');
  else if (given !== undefined) options.set(letter, given);
  else if (value === 'maybe' && words[0]?.startsWith('-') !== false) options.set(letter, '');
  else options.set(letter, nextWord(option, words));
}

function takeShort(
  text: string,
  words: string[],
  specs: readonly OptionSpec[],
  options: Map<string, string>,
): void {
  for (let at = 0; at < text.length; at += 1) {
    const letter = text[at] ?? '';
    const spec = specs.find((item) => item.letter === letter);
    if (spec === undefined) throw new UsageError(`unknown option -${letter}`);
    const attached = spec.value === false ? '' : text.slice(at + 1);
    take(spec, attached === '' ? undefined : attached, `-${letter}`, words, options);
    if (spec.value !== false) return;
  }
}

function nextWord(option: string, words: string[]): string {
  const value = words.shift();
  if (value === undefined) throw new UsageError(`${option} needs a value`);
  return value;
}

/** The last given of these options, because each of them selects the action of the command. */
export function lastOf(options: Options, letters: string): string | undefined {
  return [...options.keys()].findLast((letter) => letters.includes(letter));
}

function only<T>(items: readonly T[]): T | undefined {
  return items.length === 1 ? items[0] : undefined;
}

/** `n name` is a flag, `n: name,other` takes a value, `n? name` may take one. */
export function optionSpecs(texts: readonly string[]): readonly OptionSpec[] {
  return texts.map((text) => {
    const [letter = '', names = ''] = text.split(' ', 2);
    return {
      letter: letter.slice(0, 1),
      names: names.split(',').filter((name) => name !== ''),
      value: letter.endsWith('?') ? 'maybe' : letter.endsWith(':'),
    };
  });
}
