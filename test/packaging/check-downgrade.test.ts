import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { levelChanges } from '../../src/cli/levels/level-changes.ts';
import { firstVersionOf, levelOfVersion } from '../../src/model/former-levels.ts';
import { FEATURE_LEVEL, VERSION } from '../../src/model/version.ts';
import { runProgram } from '../../src/programs/run-program.ts';
import { LevelFile } from '../../src/runtime/disk/level-file.ts';
import { exitCodeOf } from '../../src/runtime/exit-code.ts';

const state = mkdtempSync(join(tmpdir(), 'holdfast-level-'));
const log = join(state, 'log');
mkdirSync(log, { mode: 0o700 });
afterAll(() => rmSync(state, { recursive: true }));

const script = join(import.meta.dirname, '../../packaging/check-downgrade');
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

test('an agent does not start with the log of a higher level, and names the way back', () => {
  writeFileSync(join(log, 'level'), `${FEATURE_LEVEL + 1} 0.3.1\n`);
  const start = () => new LevelFile(log).refuseNewer();
  expect(start).toThrow(
    `install 0.3.1 or later again. To go back, first run: holdfast cluster upgrade --level ${FEATURE_LEVEL}`,
  );
  expect(start).toThrow(expect.toSatisfy((error) => exitCodeOf(error) === 78));
});
