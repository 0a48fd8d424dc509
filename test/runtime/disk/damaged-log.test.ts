import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Entry } from '../../../src/core/raft/entry.ts';
import { COPIES_MAX } from '../../../src/runtime/disk/damaged-log.ts';
import type { LogWrite } from '../../../src/runtime/disk/log-contract.ts';
import { nodeLog, witnessLog } from '../../../src/runtime/disk/log-kinds.ts';
import { type LogSettings, LogStore } from '../../../src/runtime/disk/log-store.ts';
import { readSegment } from '../../../src/runtime/disk/record-log-segment.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { flipBit, recordBytes } from './damage.ts';
import { inMemory, PowerFailures, restore } from './power-failures.ts';
import { identity } from './stored-state.ts';

let root = '';
let directory = '';
let segment = '';
beforeEach(() => {
  root = mkdtempSync(join(inMemory, 'holdfast-repair-'));
  directory = join(root, 'log');
  segment = join(directory, 'segments/log-00000001');
});
afterEach(() => removeScratch(root));

function entry(index: number, command = 'x'): Entry {
  return { index, term: 2, kind: 'command', command };
}

const first: LogWrite = { raft: { term: 2, commit: 1, append: [entry(1)] }, floor: 1 };

/** Starts as a process does, makes these writes one after the other, and ends. */
async function run(settings: Partial<LogSettings>, ...writes: LogWrite[]): Promise<LogStore> {
  let written = Promise.withResolvers<void>();
  const store = await LogStore.openToRepair({
    directory,
    identity,
    onWritten: () => written.resolve(),
    onTrouble: (error) => written.reject(error),
    onRecovered: () => {},
    ...settings,
  });
  for (const write of writes) {
    written = Promise.withResolvers<void>();
    store.write(1, write);
    await written.promise;
  }
  await store.close();
  return store;
}

function copies(parent = root): readonly string[] {
  const names = readdirSync(parent).filter((name) => name.startsWith('log.damaged-'));
  return names.map((name) => join(parent, name));
}

describe.each([
  ['node', nodeLog, 'log.db'],
  ['shared witness', witnessLog, 'log.jsonl'],
])('the log of a %s', (_name, kind, marker) => {
  beforeEach(() => LogStore.create(directory, identity, first, kind));

  test('is left alone while it is whole', async () => {
    const { state, damage } = await run({ kind });
    expect([state.entries, state.condition, damage]).toEqual([[entry(1)], undefined, undefined]);
    expect(readdirSync(root)).toEqual(['log']);
  });

  test.each(['segments/log-00000001', marker])(
    'with a flipped bit in %s is moved aside unchanged, and an empty one says why',
    async (name) => {
      flipBit(join(directory, name), name === marker ? 70 : recordBytes(segment) - 1);
      const before = readFileSync(join(directory, name));
      const { state, damage } = await run({ kind });
      expect(state).toMatchObject({ condition: 'damaged', term: 0, entries: [], floor: 0 });
      expect(damage?.finding).toContain(`${join(directory, name)}: `);
      expect(copies()).toEqual([damage?.copy]);
      expect(readFileSync(join(damage?.copy ?? '', name)).equals(before)).toBe(true);
    },
  );

  test('does not pass for a new one if its whole directory is gone', async () => {
    rmSync(root, { recursive: true });
    const { state, damage } = await run({ kind });
    expect(state.condition).toBe('damaged');
    expect(damage).toEqual({ finding: `${directory}: there is no log` });
  });

  test('is replaced if Raft has found another history in it', async () => {
    await run({ kind }, { raft: { term: 2, commit: 1, condition: 'differs' } });
    const { state, damage } = await run({ kind });
    expect(state).toMatchObject({ condition: 'damaged', entries: [] });
    expect(damage?.finding).toContain('another history');
  });

  test('is kept if Raft has found that it is too old', async () => {
    await run({ kind }, { raft: { term: 2, commit: 1, condition: 'damaged' } });
    expect((await run({ kind })).state).toMatchObject({ condition: 'damaged', floor: 1 });
  });

  test('of another node is not replaced', async () => {
    const other = { ...identity, clusterUuid: 'other' };
    await expect(run({ kind, identity: other })).rejects.toMatchObject({ kind: 'foreign' });
    expect(readdirSync(root)).toEqual(['log']);
  });
});

describe('a log under repair', () => {
  beforeEach(async () => {
    await LogStore.create(directory, identity, first, witnessLog);
    flipBit(segment, 0);
  });
  const settings = { kind: witnessLog };
  const whole: LogWrite = { raft: { term: 2, commit: 0, condition: 'whole' } };

  test('stays damaged over restarts, segments and snapshots until a write ends that', async () => {
    const configuration = { voters: [], learners: [] };
    const snapshot = { index: 3, term: 2, configuration, configurationIndex: 1, data: 'state' };
    const large = [1, 2, 3].map((index) => entry(index, 'x'.repeat(140_000)));
    await run(settings, ...large.map((one) => ({ raft: { term: 2, commit: 0, append: [one] } })), {
      raft: { term: 2, commit: 3, snapshot, discardBefore: 4 },
    });
    expect(existsSync(segment)).toBe(false);
    const again = await run(settings);
    expect([again.state.condition, again.damage?.copy]).toEqual(['damaged', copies()[0]]);
    expect((await run(settings, whole)).damage).toBeUndefined();
    expect((await run(settings)).state.condition).toBeUndefined();
  });

  test('begins with a file of a format that former versions refuse, until it is whole', async () => {
    const stop = join(directory, 'segments/log-00000000');
    await run(settings);
    expect(String((await readSegment(stop)).records)).toBe('{"format":2}');
    await run(settings, whole);
    expect(existsSync(stop)).toBe(false);
  });

  test('is never taken for whole after a power failure, and its damaged files are never lost', async () => {
    const before = readFileSync(segment);
    const images = await PowerFailures.during(root, async () => void (await run(settings)));
    const found = mkdtempSync(join(inMemory, 'holdfast-repair-'));
    expect(images.length).toBeGreaterThan(10);
    for (const { image } of images) {
      restore(image, found);
      const where = [...image.keys()].join(' ');
      const { state, damage } = await run({ ...settings, directory: join(found, 'log') });
      expect([state.condition, copies(found).length], where).toEqual(['damaged', 1]);
      expect(damage?.finding, where).toContain('log-00000001: its first bytes');
      const kept = readFileSync(join(copies(found)[0] ?? '', 'segments/log-00000001'));
      expect(kept.equals(before), where).toBe(true);
    }
    removeScratch(found);
  });

  test('is refused if the disk damages it again and again', async () => {
    for (let count = 0; count < COPIES_MAX; count += 1) {
      await run(settings);
      flipBit(segment, 0);
    }
    await expect(run(settings)).rejects.toThrow(`remove ${directory}.damaged-*, and start again`);
    expect(copies()).toHaveLength(COPIES_MAX);
    for (const copy of copies()) rmSync(copy, { recursive: true });
    expect((await run(settings)).state.condition).toBe('damaged');
  });
});
