import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeId } from '../../src/model/ids.ts';
import type { StoredState } from '../../src/runtime/disk/log-contract.ts';
import { nodeLog, witnessLog } from '../../src/runtime/disk/log-kinds.ts';
import { LogStore } from '../../src/runtime/disk/log-store.ts';
import { removeScratch } from '../remove-scratch.ts';
import { inMemory, PowerFailures, restore } from '../runtime/disk/power-failures.ts';
import { identity, openLog, storedState } from '../runtime/disk/stored-state.ts';

/*
 * The programs of commits cb7a3c4 (node) and 0014426a (shared witness) wrote the logs in the archive, all with the same
 * writes. `state.json` is what the first of them reads back.
 */
let root = '';
let expected: StoredState;
beforeEach(() => {
  root = mkdtempSync(join(inMemory, 'holdfast-former-'));
  const archive = join(import.meta.dirname, 'testdata/logs-of-format-1.tar.gz');
  execFileSync('tar', ['--no-same-owner', '-xzf', archive, '-C', root]);
  expected = JSON.parse(readFileSync(join(root, 'state.json'), 'utf8'));
});
afterEach(() => removeScratch(root));

/** The format as former versions read it. They refuse to start with any but 1. */
function formatIn(directory: string): number {
  const text = join(directory, 'log.jsonl');
  if (existsSync(text)) return Number(/"format":(\d+)/.exec(readFileSync(text, 'utf8'))?.[1]);
  const database = new DatabaseSync(join(directory, 'log.db'));
  const row = database.prepare('PRAGMA user_version').get();
  database.close();
  return Number(row?.user_version);
}

function edit(directory: string, sql: string): void {
  const database = new DatabaseSync(join(directory, 'log.db'));
  database.exec(sql);
  database.close();
}

describe.each([
  ['node-stopped', nodeLog, 'log.db'],
  ['node-killed', nodeLog, 'log.db'],
  ['witness', witnessLog, 'log.jsonl'],
])('the log of format 1 in %s', (name, kind, file) => {
  test('keeps its format when it is only read', async () => {
    const directory = join(root, name);
    const quiet = { onWritten: () => {}, onTrouble: () => {}, onRecovered: () => {} };
    const { state } = await LogStore.read({ directory, identity, kind, ...quiet });
    expect(state).toEqual(expected);
    expect(formatIn(directory)).toBe(1);
  });

  test('is converted once, and continues', async () => {
    const directory = join(root, name);
    const store = await openLog(directory, { kind });
    expect(store.state).toEqual(expected);
    const next = { index: 10, term: 4, kind: 'no-op' } as const;
    store.write(1, { raft: { term: 4, commit: 9, append: [next] } });
    await store.close();
    const entries = [...expected.entries, next];
    expect(await storedState(directory, { kind })).toEqual({
      ...expected,
      term: 4,
      votedFor: undefined,
      commit: 9,
      entries,
    });
    expect(readdirSync(directory).filter((it) => it !== 'lock')).toEqual([file, 'segments']);
    expect(readFileSync(join(directory, file), 'latin1')).not.toContain('command');
    expect(formatIn(directory)).toBe(2);
  });

  test('survives a power failure at any point of the conversion, and is never stale for a former version', async () => {
    const directory = join(root, name);
    const found = join(root, 'found');
    const images = await PowerFailures.during(directory, async (acknowledge) => {
      const store = await openLog(directory, { kind });
      acknowledge(1);
      await store.close();
    });
    const stages = new Set<string>();
    for (const { image, acknowledged } of images) {
      const where = [...image.keys()].join(' ');
      restore(image, found);
      const format = formatIn(found);
      stages.add(`${format} ${['segments', 'segments.new'].filter((it) => image.has(it))}`);
      if (acknowledged > 0) expect(format, where).toBe(2);
      restore(image, found);
      expect(await storedState(found, { kind }), where).toEqual(expected);
    }
    expect([...stages].sort()).toEqual(['1 ', '1 segments.new', '2 segments', '2 segments.new']);
  });

  test('of another node or cluster is refused, and keeps its format', async () => {
    const directory = join(root, name);
    for (const other of [{ node: nodeId('beta') }, { clusterUuid: 'other' }]) {
      const opened = openLog(directory, { kind, identity: { ...identity, ...other } });
      await expect(opened).rejects.toMatchObject({ kind: 'foreign' });
    }
    expect(formatIn(directory)).toBe(1);
  });

  test('is refused if it was copied over a converted log', async () => {
    const directory = join(root, name);
    const copy = join(root, 'copy');
    cpSync(directory, copy, { recursive: true });
    await storedState(directory, { kind });
    cpSync(copy, directory, { recursive: true });
    await expect(openLog(directory, { kind })).rejects.toThrow(
      `it has two logs: ${file} and segments`,
    );
  });

  test('is not replaced by the segments of an unfinished conversion if it is lost', async () => {
    const directory = join(root, name);
    const other = join(root, 'other');
    await LogStore.create(other, identity, { floor: 0 }, kind);
    expect(formatIn(other)).toBe(2);
    cpSync(join(other, 'segments'), join(directory, 'segments.new'), { recursive: true });
    rmSync(join(directory, file));
    await expect(openLog(directory, { kind })).rejects.toMatchObject({ kind: 'missing' });
  });
});

describe('the log of format 1 of a node', () => {
  test('is converted again if a former version has run after an unfinished conversion', async () => {
    const directory = join(root, 'node-stopped');
    const other = join(root, 'other');
    await LogStore.create(other, identity, { raft: { term: 1, commit: 0 } });
    cpSync(join(other, 'segments'), join(directory, 'segments.new'), { recursive: true });
    expect(await storedState(directory)).toEqual(expected);
  });

  test('is left alone while a former agent has it open', async () => {
    const directory = join(root, 'node-stopped');
    const agent = new DatabaseSync(join(directory, 'log.db'));
    agent.exec('PRAGMA locking_mode = EXCLUSIVE; BEGIN IMMEDIATE; COMMIT');
    await expect(openLog(directory)).rejects.toMatchObject({ kind: 'in-use' });
    agent.close();
    expect(readdirSync(directory)).toEqual(['lock', 'log.db']);
    expect(await storedState(directory)).toEqual(expected);
  });

  test.each([
    [
      "UPDATE entries SET body = replace(body, 'x', 'z') WHERE idx = 7",
      'entry 7 of the log is damaged',
    ],
    ['UPDATE entries SET term = 9 WHERE idx = 8', 'entry 8 of the log is damaged'],
    ['DELETE FROM entries WHERE idx = 8', 'the log before entry 9 is damaged'],
    ['DELETE FROM entries WHERE idx < 9', 'the log before entry 9 is damaged'],
    [`UPDATE facts SET value = '{}' WHERE key = 'hard-state'`, '"hard-state" is damaged'],
    [`UPDATE snapshot SET data = '{}'`, 'the snapshot is damaged'],
    ['PRAGMA application_id = 77', 'this is not a log of holdfast'],
    ['PRAGMA user_version = 3', 'it has format 3, but this version reads only formats up to 2'],
  ])('is refused after %s', async (sql, message) => {
    const directory = join(root, 'node-stopped');
    edit(directory, sql);
    await expect(openLog(directory)).rejects.toThrow(message);
    expect(readdirSync(directory)).toEqual(['lock', 'log.db']);
  });

  test('does not pass for a new one if it was emptied', async () => {
    const directory = join(root, 'node-stopped');
    writeFileSync(join(directory, 'log.db'), '');
    await expect(openLog(directory)).rejects.toMatchObject({ kind: 'missing' });
  });
});

describe('the log of format 1 of a shared witness', () => {
  test.each(['0123abcd [{"floor"', '\0\0\0\0:7}]\n'])(
    'may end with an incomplete write: %j',
    async (rest) => {
      const directory = join(root, 'witness');
      appendFileSync(join(directory, 'log.jsonl'), rest);
      expect(await storedState(directory, { kind: witnessLog })).toEqual(expected);
    },
  );

  test('is refused if anything else is damaged', async () => {
    const directory = join(root, 'witness');
    const path = join(directory, 'log.jsonl');
    for (const text of [readFileSync(path, 'utf8').replace('no-op', 'no-ok'), '']) {
      writeFileSync(path, text);
      await expect(openLog(directory, { kind: witnessLog })).rejects.toMatchObject({
        kind: 'corrupt',
      });
    }
  });
});
