import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { prepareDirectory } from '../../../../src/features/coordination/port/coordination-directory.ts';

describe('the data directory of the coordination service', () => {
  let parent = '';
  const other = { uid: 12_345, gid: 12_345 };

  beforeEach(() => {
    parent = mkdtempSync(join(tmpdir(), 'holdfast-data-'));
  });
  afterEach(() => rmSync(parent, { recursive: true }));

  test('is made where it is missing', () => {
    const directory = join(parent, 'a/b');
    prepareDirectory(directory, undefined);
    expect(statSync(directory).mode & 0o777).toBe(0o700);
  });

  test('is not taken over with the files of another user', () => {
    writeFileSync(join(parent, 'site.conf'), '');
    const { uid } = statSync(parent);
    expect(() => prepareDirectory(parent, other)).toThrow(
      'is not empty and belongs to another user',
    );
    expect(statSync(parent).uid).toBe(uid);
  });

  test('may be an empty file system', () => {
    mkdirSync(join(parent, 'lost+found'));
    // Only root can give it away.
    const owner = process.geteuid?.() === 0 ? other : statSync(parent);
    prepareDirectory(parent, owner);
    expect(statSync(parent).uid).toBe(owner.uid);
  });
});
