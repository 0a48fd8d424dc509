import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { WriteCheck } from '../../../src/runtime/disk/write-check.ts';

let directory = '';
let check: WriteCheck | undefined;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-check-'));
  vi.useFakeTimers({ toFake: ['performance'] });
});
afterEach(() => {
  check?.close();
  vi.useRealTimers();
  rmSync(directory, { recursive: true, force: true });
});

/** Whether the check after this time writes to the file. */
async function writesAfter(ms: number, path: string): Promise<boolean> {
  writeFileSync(path, 'x');
  vi.advanceTimersByTime(ms);
  expect(await check?.run()).toBeUndefined();
  return readFileSync(path, 'utf8') !== 'x';
}

it('writes with each check, but shares a recent result', async () => {
  const path = join(directory, 'check');
  check = new WriteCheck({ path, sharedMs: 900, wearsOut: async () => false });
  expect(await writesAfter(0, path)).toBe(true);
  expect(await writesAfter(2000, path)).toBe(true);
  expect(await writesAfter(100, path)).toBe(false);
});

it('writes to a memory card only once in five minutes', async () => {
  const path = join(directory, 'check');
  check = new WriteCheck({ path, wearsOut: async () => true });
  expect(await writesAfter(0, path)).toBe(true);
  expect(await writesAfter(299_000, path)).toBe(false);
  expect(await writesAfter(2000, path)).toBe(true);
});

it('reports an error, and passes again after the repair', async () => {
  check = new WriteCheck({ path: join(directory, 'log', 'check') });
  expect(await check.run()).toContain('ENOENT');
  mkdirSync(join(directory, 'log'));
  vi.advanceTimersByTime(1000);
  expect(await check.run()).toBeUndefined();
});

it('leaves a full disk to the log', async () => {
  const path = join(directory, 'check');
  symlinkSync('/dev/full', path);
  check = new WriteCheck({ path });
  expect(await check.run()).toBeUndefined();
});

it('passes where direct writes are refused', async () => {
  check = new WriteCheck({ path: '/dev/null' });
  expect(await check.run()).toBeUndefined();
});
