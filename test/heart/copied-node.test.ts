import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { waitAfterCopy } from '../../src/heart/copied-node.ts';
import { removeScratch } from '../remove-scratch.ts';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-copied-'));
});
afterEach(() => removeScratch(directory));

test('two copies of a node push each other out less and less often, up to every five minutes', () => {
  const waits = Array.from({ length: 11 }, (_, turn) => waitAfterCopy(directory, 1000 * turn));
  expect(waits.slice(0, 4)).toEqual([1000, 2000, 4000, 8000]);
  expect(waits.slice(-2)).toEqual([300_000, 300_000]);
});

test('after a long time alone the node is back as quickly as the first time', () => {
  waitAfterCopy(directory, 0);
  waitAfterCopy(directory, 1000);
  expect(waitAfterCopy(directory, 10_000_000)).toBe(1000);
});
