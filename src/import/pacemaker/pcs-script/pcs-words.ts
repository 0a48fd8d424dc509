export type Pairs = Readonly<Record<string, string>>;

/** pcs would refuse the command, and the script would continue without it. */
export class Refused extends Error {}

export function pairOf(word: string): [name: string, value: string] {
  const at = word.indexOf('=');
  return at < 0 ? [word, ''] : [word.slice(0, at), word.slice(at + 1)];
}

export function isPair(word: string | undefined): boolean {
  return word !== undefined && /^[^=\s]+=/.test(word);
}

/** `name=value` words. An empty value removes a setting. */
export function pairsOf(words: readonly string[]): Pairs {
  // The word itself may be a part of a password.
  const at = words.findIndex((word) => !isPair(word));
  if (at >= 0) {
    const after = at === 0 ? '' : ` after ${pairOf(words[at - 1] ?? '')[0]}=…`;
    throw new Refused(`NAME=VALUE is expected${after}`);
  }
  return Object.fromEntries(words.map(pairOf));
}

export interface Clause {
  /** Empty for the words before the first keyword. */
  readonly keyword: string;
  readonly words: readonly string[];
}

export function clausesOf(
  words: readonly string[],
  keywords: readonly string[],
): readonly Clause[] {
  const clauses = [{ keyword: '', words: [] as string[] }];
  for (const word of words) {
    if (keywords.includes(word)) clauses.push({ keyword: word, words: [] });
    else clauses.at(-1)?.words.push(word);
  }
  return clauses;
}

/** The words of all clauses with this keyword. */
export function wordsAfter(clauses: readonly Clause[], keyword: string): readonly string[] {
  return clauses.flatMap((clause) => (clause.keyword === keyword ? clause.words : []));
}

export function required(word: string | undefined, what: string): string {
  if (word === undefined || isPair(word)) throw new Refused(`${what} is missing`);
  return word;
}

/** Refuses the words after the last one that a command reads. */
export function refuseSurplus(words: readonly string[]): void {
  if (words.length > 0) throw new Refused('it has more words than are read');
}
