import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { replaceFile, replaceFileAsync, stageFile } from '../../src/runtime/replace-file.ts';

let directory: string;
const at = (name: string) => join(directory, name);
const text = (name: string) => readFileSync(at(name), 'utf8');

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-replace-'));
  writeFileSync(at('file'), 'former');
});
afterEach(() => rmSync(directory, { recursive: true }));

describe.each([
  ['replaceFile', async (path: string, content: string) => replaceFile(path, content)],
  ['replaceFileAsync', replaceFileAsync],
])('%s', (_, replace) => {
  test('does not inherit the rights of a file that a crash has left', async () => {
    writeFileSync(at('.file.new'), 'half', { mode: 0o644 });
    await replace(at('file'), 'next');
    expect([text('file'), statSync(at('file')).mode & 0o777]).toEqual(['next', 0o600]);
    expect(readdirSync(directory)).toEqual(['file']);
  });

  test('does not write through a link', async () => {
    symlinkSync(at('file'), at('.other.new'));
    await replace(at('other'), 'next');
    expect([text('file'), text('other')]).toEqual(['former', 'next']);
  });

  test('leaves nothing after an error', async () => {
    mkdirSync(at('folder'));
    await expect(replace(at('folder'), 'next')).rejects.toMatchObject({ code: 'EISDIR' });
    expect(readdirSync(directory)).toEqual(['file', 'folder']);
  });
});

test('a stream that breaks leaves the former file', async () => {
  async function* broken() {
    yield await Promise.resolve(Buffer.from('half'));
    throw new Error('cut');
  }
  await expect(replaceFileAsync(at('file'), broken())).rejects.toThrow('cut');
  expect([text('file'), ...readdirSync(directory)]).toEqual(['former', 'file']);
});

test('a staged file has its rights whatever the umask is, and counts only after the commit', () => {
  const staged = stageFile(at('file'), 'next', { mode: 0o666 });
  expect([text('file'), statSync(staged.path).mode & 0o777]).toEqual(['former', 0o666]);
  staged.commit();
  stageFile(at('file'), 'refused').discard();
  expect([text('file'), ...readdirSync(directory)]).toEqual(['next', 'file']);
});
