import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { levelChanges } from '../../src/cli/levels/level-changes.ts';
import { firstVersionOf, levelOfVersion } from '../../src/model/former-levels.ts';
import { FEATURE_LEVEL, VERSION } from '../../src/model/version.ts';
import { LevelFile } from '../../src/runtime/disk/level-file.ts';
import { exitCodeOf } from '../../src/runtime/exit-code.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';

const root = mkdtempSync(join(tmpdir(), 'holdfast-level-'));
const state = join(root, 'var/lib/holdfast');
const log = join(state, 'log');
mkdirSync(log, { mode: 0o700, recursive: true });
afterAll(() => rmSync(root, { recursive: true }));

const packaging = join(import.meta.dirname, '../../packaging');
const script = join(packaging, 'check-downgrade');
const check = (version: string) =>
  runProgram([script, version], { env: { HOLDFAST_STATE: state } });

test('each level begins with the version after the last one of the level before', () => {
  expect(firstVersionOf(FEATURE_LEVEL)).toBe(VERSION);
  for (const { level, after } of levelChanges) {
    expect(levelOfVersion(after)).toBe(level - 1);
    expect(levelOfVersion(firstVersionOf(level))).toBe(level);
  }
});

test('a package is refused if its version is older than the level of the log', async () => {
  expect((await check('0.2.2007-1')).exitCode).toBe(0);
  new LevelFile(log).set(20);
  for (const version of ['0.2.2007-1', '0.2.2145', '0.2.999-3'])
    expect(await check(version)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('feature level 20'),
    });
  for (const version of ['0.2.2146', '0.2.2146-1', '0.2.10000-1', '1.0.0'])
    expect((await check(version)).exitCode).toBe(0);
});

const refusal = { exitCode: 1, stderr: expect.stringContaining('feature level 20') };

test('an arriving Debian package refuses a log of a higher level', async () => {
  new LevelFile(log).set(20);
  const preinst = (...words: string[]) =>
    runProgram(['sh', join(packaging, 'debian/preinst'), ...words], { env: { DPKG_ROOT: root } });
  for (const action of ['upgrade', 'install']) {
    expect(await preinst(action, '0.2.2200-1', '0.2.2145-1')).toMatchObject(refusal);
    expect((await preinst(action, '0.2.2200-1', '0.2.2146-1')).exitCode).toBe(0);
  }
  expect((await preinst('install')).exitCode).toBe(0);
  expect((await preinst('abort-upgrade', '0.2.2145-1')).exitCode).toBe(0);
});

test('an arriving rpm refuses a log of a higher level', async () => {
  new LevelFile(log).set(20);
  const spec = readFileSync(join(packaging, 'rpm/holdfast.spec'), 'utf8');
  const [, scriptlet = ''] = /^%pre\n(.*?)^%post$/ms.exec(spec) ?? [];
  const pre = (level: number, directory: string = state) =>
    runProgram(['sh', '-c', scriptlet.replace('%{holdfast_level}', String(level)), 'pre', '1'], {
      env: { HOLDFAST_STATE: directory },
    });
  expect(await pre(19)).toMatchObject(refusal);
  expect((await pre(20)).exitCode).toBe(0);
  expect((await pre(19, root)).exitCode).toBe(0);
});

test('an agent does not start with the log of a higher level, and names the way back', () => {
  writeFileSync(join(log, 'level'), `${FEATURE_LEVEL + 1} 0.3.1\n`);
  const start = () => new LevelFile(log).refuseNewer();
  expect(start).toThrow(
    `install 0.3.1 or later again. To go back, first run: holdfast cluster upgrade --level ${FEATURE_LEVEL}`,
  );
  expect(start).toThrow(expect.toSatisfy((error) => exitCodeOf(error) === 78));
});
