import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildVersion, withVersion } from '../../build/version.ts';
import { VERSION } from '../../src/model/version.ts';
import { run, runOrThrow } from '../lab/command.ts';
import { projectRoot } from '../lab/project.ts';

let directory: string;
let clone: string;

async function commit(): Promise<void> {
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  await runOrThrow([
    'git',
    '-C',
    clone,
    ...author,
    'commit',
    '--allow-empty',
    '--no-gpg-sign',
    '-m',
    'x',
  ]);
}

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-version-'));
  clone = join(directory, 'a clone');
  await runOrThrow(['git', 'init', clone]);
  for (let made = 0; made < 9; made += 1) await commit();
});
afterAll(() => rmSync(directory, { recursive: true }));

test('each commit has a version that dpkg sorts after the one before, and after the former releases', async () => {
  const before = await buildVersion(clone, '0.2.5');
  await commit();
  const after = await buildVersion(clone, '0.2.5');
  expect([before, after]).toEqual(['0.2.9', '0.2.10']);
  for (const [older, newer] of [
    ['0.1.0-2', '0.2.1642'],
    ['0.2.1642', VERSION],
    [before, after],
  ] as const) {
    expect((await run(['dpkg', '--compare-versions', older, 'lt', newer])).exitCode).toBe(0);
  }
});

test('a copy without the whole history has the version of its sources', async () => {
  const copy = join(clone, 'copy inside another repository');
  mkdirSync(copy);
  expect(await buildVersion(copy, '0.2.5')).toBe('0.2.5');
  const shallow = join(directory, 'shallow');
  await runOrThrow(['git', 'clone', '--no-local', '--depth=1', clone, shallow]);
  expect(await buildVersion(shallow, '0.2.5')).toBe('0.2.5');
});

test('a build finds the place of the version in the sources', () => {
  const source = readFileSync(join(projectRoot, 'src/model/version.ts'), 'utf8');
  expect(withVersion(source, '0.2.99999')).toBe(source.replace(`'${VERSION}'`, "'0.2.99999'"));
});
