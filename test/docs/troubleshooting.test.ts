import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { problemMeanings } from '../../src/cli/help/problem-meanings.ts';

const root = join(import.meta.dirname, '../..');
const page = readFileSync(join(root, 'docs/guides/troubleshooting.md'), 'utf8');
const [index = '', ...sections] = page.split(/^## /m);
const rows = [...page.matchAll(/^\| ([^|\n]+) \|([^|\n]+)\| [^|\n]+ \|$/gm)];

function quotedIn(text: string): readonly string[] {
  return [...text.matchAll(/`([^`]+)`/g)].map(([, quoted = '']) => quoted);
}

test('the page has each problem that status can report, and no other', () => {
  const inTables = rows.flatMap(([, , codes = '']) => quotedIn(codes));
  const inBrackets = (page.match(/\((?:`[a-z]+-[a-z-]+`(?:, )?)+\)/g) ?? []).flatMap(quotedIn);
  expect(new Set([...inTables, ...inBrackets])).toEqual(new Set(Object.keys(problemMeanings)));
});

test('the index lists all sections in their order', () => {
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
  const parts = rows
    .flatMap(([, messages = '']) => quotedIn(messages))
    .flatMap((message) => message.split('…'));
  expect(parts.filter((part) => !source.includes(part.trim()))).toEqual([]);
});
