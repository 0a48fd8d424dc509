import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { StoredState } from '../../src/runtime/disk/log-contract.ts';
import { nodeLog, witnessLog } from '../../src/runtime/disk/log-kinds.ts';
import { RecordLog } from '../../src/runtime/disk/record-log.ts';
import { createEnd } from '../../src/runtime/disk/record-log-end.ts';
import { removeScratch } from '../remove-scratch.ts';
import { flipBit, recordBytes } from '../runtime/disk/damage.ts';
import { inMemory } from '../runtime/disk/power-failures.ts';
import { identity, openLog, storedState } from '../runtime/disk/stored-state.ts';

// The program of commit 6d952ebb wrote the logs in the archive. `state.json` is what it reads back from the first two.
let root = '';
let expected: StoredState;
beforeEach(() => {
  root = mkdtempSync(join(inMemory, 'holdfast-former-'));
  const archive = join(import.meta.dirname, 'testdata/logs-of-format-2.tar.gz');
  execFileSync('tar', ['--no-same-owner', '-xzf', archive, '-C', root]);
  expected = JSON.parse(readFileSync(join(root, 'state.json'), 'utf8'));
});
afterEach(() => removeScratch(root));

describe.each([
  ['node', nodeLog],
  ['witness', witnessLog],
])('the log of a %s from before the file "end"', (name, kind) => {
  const newest = (): string => join(root, name, 'segments/log-00000006');

  test('opens whole, and continues', async () => {
    const store = await openLog(join(root, name), { kind });
    expect(store.state).toEqual(expected);
    store.write(1, { floor: 7 });
    await store.close();
    expect(await storedState(join(root, name), { kind })).toEqual({ ...expected, floor: 7 });
  });

  test('is refused with a flipped bit in the mark of its newest segment', async () => {
    for (let at = 0; at < 8; at += 1) {
      flipBit(newest(), at);
      await expect(openLog(join(root, name), { kind })).rejects.toThrow(`${newest()}: its first`);
      flipBit(newest(), at);
    }
  });

  test('is protected to its last byte once it was opened', async () => {
    await storedState(join(root, name), { kind });
    const whole = readFileSync(newest());
    flipBit(newest(), recordBytes(newest()) - 1);
    await expect(openLog(join(root, name), { kind })).rejects.toThrow(`${newest()}: only`);
    writeFileSync(newest(), whole.fill(0xff, 0, 8));
    await expect(openLog(join(root, name), { kind })).rejects.toThrow(`${newest()}: its first`);
  });

  test.each([
    ['has written more', { group: 0, number: 2, bytes: 140_000 }],
    ['has replaced the newest segment', { group: 0, number: 6, bytes: 250_000 }],
    ['has begun another group', { group: 1, number: 50, bytes: 1000 }],
  ])('opens whole after a downgrade in which the former version %s', async (_what, end) => {
    await createEnd(join(root, name, 'segments'), { ...end, mark: '0123456789abcdef' });
    expect(await storedState(join(root, name), { kind })).toEqual(expected);
  });
});

test('the log of the coordination service from before the file "end" opens whole', async () => {
  const [log, stored] = await RecordLog.open({
    directory: join(root, 'coordination'),
    identity: { ...identity, group: 7 },
    segmentBytes: 4096,
    onWritten: () => {},
    onTrouble: () => {},
    onRecovered: () => {},
  });
  const file = stored?.snapshot?.data ?? expect.fail('no snapshot');
  expect(String(await Array.fromAsync(log.readSnapshot(file)))).toBe('tree at 5');
  await log.close();
  expect(stored).toMatchObject({ term: 3, votedFor: 'beta', commit: 9, snapshot: { index: 5 } });
  expect(stored?.entries).toEqual(
    [6, 7, 8, 9].map((index) => {
      return { index, term: 2, kind: 'command', command: Buffer.alloc(1500, index) };
    }),
  );
});
