import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { changesBetween } from '../../src/cli/levels/changes-between.ts';
import { type LevelChanges, levelChanges } from '../../src/cli/levels/level-changes.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';

const page = join(import.meta.dirname, '../../docs/reference/upgrade-notes.md');
/** The last level of the versions that call themselves 0.1.0. */
const FIRST_LEVEL = 10;

function table({ level, after, changes }: LevelChanges): string {
  const from =
    level - 1 === FIRST_LEVEL
      ? `${after} (feature level ${FIRST_LEVEL} or lower)`
      : `${after} or older (feature level ${level - 1})`;
  const rows = changes.map(({ change, remedy }) => `| ${change} | ${remedy} |\n`);
  return `| from ${from} | what to do |\n|---|---|\n${rows.join('')}\n`;
}

test('the tables of what an upgrade changes are made from the list of the levels', () => {
  const [before, rest = ''] = readFileSync(page, 'utf8').split('<!-- levels -->');
  const tables = levelChanges.filter(({ changes }) => changes.length > 0).map(table);
  const after = rest.slice(rest.indexOf('<!-- end -->'));
  const text = `${before}<!-- levels -->\n\n${tables.join('')}${after}`;
  if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(page, text);
  expect(readFileSync(page, 'utf8')).toBe(text);
});

test('the list and the table of formats have each feature level, with the same versions', () => {
  const formats = readFileSync(page, 'utf8').split('## Formats')[1]?.split('\n#')[0] ?? '';
  const rows = [...formats.matchAll(/^\| (\d+)(?: to (\d+))? \| (?:up to |from )?(\S+) \|/gm)];
  const versions = rows.flatMap(([, first, last = first, version]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, () => version),
  );
  expect(versions).toHaveLength(FEATURE_LEVEL);
  const expected = versions.slice(0, -1).map((after, i) => ({ level: i + 2, after }));
  expect(levelChanges).toMatchObject(expected.slice(FIRST_LEVEL - 1).toReversed());
});

test('the changes between two levels are short sentences without Markdown', () => {
  expect(changesBetween(19, 20)).toContain(
    'After "--finish", a standby, shutdown or update waits for open connections: up to 30 s, or 2 s for a service that runs only once',
  );
  expect(changesBetween(11, 12)[0]).toBe(
    '"on-fail: fence" fences the node after a failed monitor, start, promotion, demotion or migration, and when a process dies',
  );
  expect(changesBetween(20, 20)).toEqual([]);
  const all = changesBetween(1, FEATURE_LEVEL);
  expect(all).toHaveLength(levelChanges.flatMap(({ changes }) => changes).length);
  expect(all.filter((text) => /`|\]\(/.test(text) || text.length > 250)).toEqual([]);
});
