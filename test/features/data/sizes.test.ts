import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { sizeOf } from '../../../src/features/data/host/written-files.ts';

test('a directory that cannot be read does not count as missing or empty', async () => {
  const root = mkdtempSync(join(tmpdir(), 'sizes-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'db'));
  writeFileSync(join(root, 'db/table'), 'rows');
  symlinkSync('loop', join(root, 'loop'));
  expect(await sizeOf(join(root, 'db'))).toEqual({ files: 1, bytes: 4 });
  expect(await sizeOf(join(root, 'missing'))).toBeUndefined();
  expect((await sizeOf(join(root, 'loop')))?.bytes).toBeGreaterThan(2 ** 40);
});
