import { problemMeanings } from './problem-meanings.ts';
import { problemPage } from './problem-page.ts';
import { stateWords } from './state-words.ts';
import { type Term, terms } from './terms.ts';

export interface HelpWord extends Term {
  readonly word: string;
}

/** The words by subject, for `holdfast help words` and docs/reference/glossary.md. */
export const wordSections: readonly (readonly [subject: string, words: readonly HelpWord[]])[] = [
  ...stateWords.map(
    ([subject, words]) =>
      [subject, Object.entries(words).map(([word, means]) => ({ word, means }))] as const,
  ),
  ['Terms', Object.entries(terms).map(([word, term]) => ({ word, ...term }))],
];

const glossary: readonly HelpWord[] = wordSections.flatMap(([, words]) => words);

const codes: readonly HelpWord[] = Object.entries(problemMeanings).map(([word, means]) => ({
  word,
  means,
  page: problemPage(word),
}));

/** All that `holdfast help WORD` explains, each as one word of a shell. */
export const helpWords: readonly string[] = [...new Set([...glossary, ...codes].flatMap(keysOf))];

/** The spelling in which words are compared: `Warm standby` is `warm-standby`. */
export function wordKey(text: string): string {
  return text
    .toLowerCase()
    .split(/[\s/()-]+/)
    .filter((part) => part !== '')
    .join('-');
}

function keysOf({ word, also = [] }: HelpWord): readonly string[] {
  return [word, ...also].map(wordKey);
}

/** Each meaning of a word, then the pages about it; no lines if it is unknown. */
export function meaningLines(asked: string): readonly string[] {
  const isAsked = (it: HelpWord): boolean => keysOf(it).includes(wordKey(asked));
  const words = glossary.filter(isAsked);
  const problems = codes.filter(isAsked);
  const mark = words.length === 0 ? '' : ' (problem code)';
  return [
    ...words.map((it) => `${it.word}: ${plainMeaning(it)}`),
    ...problems.map((it) => `${it.word}${mark}: ${plainMeaning(it)}`),
    ...[...words, ...problems].flatMap(({ page }) =>
      page === undefined ? [] : `see /usr/share/doc/holdfast/${page}`,
    ),
  ];
}

/** Without backticks, which a shell would run if they were copied with a command. */
export function plainMeaning({ means }: Term): string {
  return means.replaceAll('`', '');
}

/** The words as a topic of help: a word a line. */
export const wordsTopic: readonly string[] = [
  ...wordSections.flatMap(([subject, words]) => [
    `${subject}:`,
    ...words.map((it) => `${it.word}: ${plainMeaning(it)}`),
    '',
  ]),
  'holdfast help WORD explains one of them, or a problem code from --json.',
];
