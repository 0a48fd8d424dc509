import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { problemMeanings } from '../../src/cli/help/problem-meanings.ts';
import { problemPage } from '../../src/cli/help/problem-page.ts';

const root = join(import.meta.dirname, '../..');
const pages = ['guides/troubleshooting.md', 'reference/messages.md'];

function textOf(page: string): string {
  return readFileSync(join(root, 'docs', page), 'utf8');
}

function rowsOf(page: string): readonly RegExpExecArray[] {
  return [...textOf(page).matchAll(/^\| ([^|\n]+) \|([^|\n]+)\| [^|\n]+ \|$/gm)];
}

function quotedIn(text: string): readonly string[] {
  return [...text.matchAll(/`([^`]+)`/g)].map(([, quoted = '']) => quoted);
}

function codesOf(page: string): readonly string[] {
  const inTables = rowsOf(page).flatMap(([, , codes = '']) => quotedIn(codes));
  const inBrackets = textOf(page).match(/\((?:`[a-z]+-[a-z-]+`(?:, )?)+\)/g) ?? [];
  return [...inTables, ...inBrackets.flatMap(quotedIn)];
}

test('the pages have each problem that status can report, and no other', () => {
  expect(new Set(pages.flatMap(codesOf))).toEqual(new Set(Object.keys(problemMeanings)));
});

test('the help of a problem names a page that has it', () => {
  const codes = new Map(pages.map((page) => [page, codesOf(page)]));
  const all = Object.keys(problemMeanings);
  expect(all.filter((code) => !codes.get(problemPage(code))?.includes(code))).toEqual([]);
});

test.each(pages)('the index of %s lists all sections in their order', (page) => {
  const [index = '', ...sections] = textOf(page).split(/^## /m);
  const anchors = sections.map((section) =>
    section
      .slice(0, section.indexOf('\n'))
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
  expect([...index.matchAll(/\]\(#(.+?)\)/g)].map(([, anchor]) => anchor)).toEqual(anchors);
});

test('the source has the words of each message in the tables of problems', () => {
  const source = globSync('src/**/*.ts', { cwd: root })
    .filter((file) => !file.startsWith('src/cli/help/'))
    .map((file) => readFileSync(join(root, file), 'utf8'))
    .join('\n');
  const parts = pages
    .flatMap(rowsOf)
    .flatMap(([, messages = '']) => quotedIn(messages))
    .flatMap((message) => message.split('…'));
  expect(parts.filter((part) => !source.includes(part.trim()))).toEqual([]);
});
