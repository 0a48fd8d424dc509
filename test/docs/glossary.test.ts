import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { stateWords } from '../../src/cli/help/state-words.ts';
import { type Term, terms } from '../../src/cli/help/terms.ts';
import { expectTables } from './expect-tables.ts';

const head = ['| word | meaning |', '|---|---|'];

function row(word: string, { means, also = [], page }: Term): string {
  const link = page === undefined ? '' : ` See [${basename(page).replace(/#.*/, '')}](../${page}).`;
  return `| ${[`**${word}**`, ...also].join(', ')} | ${means}${link} |`;
}

test('the glossary has the explanations of holdfast help', () => {
  const states = stateWords.flatMap(([subject, words]) => [
    ...['', `### ${subject}`, '', ...head],
    ...Object.entries(words).map(([word, means]) => row(word, { means })),
  ]);
  expectTables('reference/glossary.md', [
    ['terms', [...head, ...Object.entries(terms).map(([word, term]) => row(word, term))]],
    ['states', states.slice(1)],
  ]);
});

test('the terms are in alphabetical order', () => {
  const words = Object.keys(terms).map((word) => word.toLowerCase());
  expect(words).toEqual(words.toSorted());
});
