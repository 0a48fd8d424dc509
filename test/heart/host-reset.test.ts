import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { HostReset } from '../../src/heart/host-reset.ts';
import { eventually } from '../eventually.ts';
import { removeScratch } from '../remove-scratch.ts';

let directory: string;
let path: string;
const record = { resets: vi.fn(), cannotReset: vi.fn() };
beforeEach(() => {
  vi.resetAllMocks();
  directory = mkdtempSync(join(tmpdir(), 'reset-'));
  path = join(directory, 'trigger');
  writeFileSync(path, '');
});
afterEach(() => {
  removeScratch(directory);
});

it('writes the letter to the file, without another process, after the reason', () => {
  record.resets.mockImplementation(() => expect(readFileSync(path, 'utf8')).toBe(''));
  new HostReset(path, record).reset('test');
  expect(record.resets).toHaveBeenCalledExactlyOnceWith('test');
  expect(readFileSync(path, 'utf8')).toBe('b');
});

it('runs the command once, however often it is asked before that has ended', async () => {
  const reset = new HostReset(
    JSON.stringify(['/bin/sh', '-c', `echo b >> ${path}; sleep 0.2`]),
    record,
  );
  for (let time = 0; time < 5; time += 1) reset.reset('test');
  await eventually(() => expect(readFileSync(path, 'utf8')).toBe('b\n'));
});

it('says what is wrong where it cannot', () => {
  const said = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  new HostReset(join(directory, 'none', 'trigger'), record).reset('left');
  new HostReset(undefined, record).reset('left');
  const text = said.mock.calls.map(([line]) => String(line)).join('');
  said.mockRestore();
  expect(text).toMatch(/cannot reset this host \(left\): ENOENT/);
  expect(text).toContain('HOLDFAST_RESET is not set');
  expect(record.cannotReset).toHaveBeenCalledTimes(2);
});
