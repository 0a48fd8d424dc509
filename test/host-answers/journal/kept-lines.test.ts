import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { JournalPage, JournalQuery } from '../../../src/api/host-questions.ts';
import { readKeptLines } from '../../../src/host-answers/journal/read-journal.ts';
import { KeptJournal, keptJournalPath } from '../../../src/runtime/kept-journal.ts';

let run: string;

beforeEach(() => {
  run = mkdtempSync(join(tmpdir(), 'holdfast-journal-'));
});
afterEach(() => rmSync(run, { recursive: true, force: true }));

const plain: JournalQuery = {
  sinceMs: undefined,
  after: undefined,
  priority: 7,
  resource: undefined,
  limit: 100,
  waitMs: 0,
};

function read(query: Partial<JournalQuery>, names?: readonly string[]): Promise<JournalPage> {
  return readKeptLines(run, { ...plain, ...query }, { units: [], identifiers: [], names });
}

const texts = ({ lines }: JournalPage): readonly string[] => lines.map(({ text }) => text);

describe('the journal of a host without one', () => {
  test('is what heart and agent have said, in the order of time', async () => {
    const heart = new KeptJournal(keptJournalPath(run, 'heart'));
    const agent = new KeptJournal(keptJournalPath(run, 'agent'));
    heart.add(1, 5, 'heart: hears beta');
    agent.add(2, 4, 'agent: a warning about web');
    heart.add(3, 6, 'heart: more');
    expect(texts(await read({}))).toEqual([
      'heart: hears beta',
      'agent: a warning about web',
      'heart: more',
    ]);
    expect(texts(await read({ limit: 1 }))).toEqual(['heart: more']);
    expect(texts(await read({ priority: 4 }))).toEqual(['agent: a warning about web']);
    expect(texts(await read({}, ['web']))).toEqual(['agent: a warning about web']);
  });

  test('is read page by page without losing or doubling a line', async () => {
    const agent = new KeptJournal(keptJournalPath(run, 'agent'));
    for (let i = 0; i < 50; i += 1) agent.add(1000 + Math.floor(i / 3), 6, `line ${i}`);
    const found: string[] = [];
    let page = await read({ sinceMs: 1000, limit: 7 });
    for (let pages = 0; pages < 50; pages += 1) {
      found.push(...texts(page));
      if (page.isEnd) break;
      page = await read({ sinceMs: 1000, after: page.cursor, limit: 7 });
    }
    expect(found).toEqual(Array.from({ length: 50 }, (_, i) => `line ${i}`));
    agent.add(Date.now(), 6, 'new');
    expect(texts(await read({ after: page.cursor, waitMs: 2000 }))).toEqual(['new']);
  });

  test('stays small: an old file is all that is kept beside the new one', async () => {
    const agent = new KeptJournal(keptJournalPath(run, 'agent'));
    const text = 'x'.repeat(1000);
    for (let i = 0; i < 2500; i += 1) agent.add(i, 6, `${i} ${text}`);
    const lines = texts(await read({ limit: 10_000 }));
    expect(lines.length).toBeGreaterThan(1000);
    expect(lines.length).toBeLessThan(2200);
    expect(lines.at(-1)).toBe(`2499 ${text}`);
  });

  test('holds what somebody else wrote into it for nothing', async () => {
    writeFileSync(keptJournalPath(run, 'agent'), 'rubbish\n1 9 no priority\n1 6 good\n1 6');
    expect(texts(await read({}))).toEqual(['good']);
  });
});
