import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { outputOf } from '../../src/base/program-end.ts';
import { packReport } from '../../src/cli/commands/report.ts';
import { unpacked } from '../../src/cli/input/unpack.ts';
import { readPackageFile } from '../../src/cli/upgrade/package-version.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { removeScratch } from '../remove-scratch.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'packed-'));
  mkdirSync(join(directory, 'holdfast-1.2.3'));
  writeFileSync(join(directory, 'holdfast-1.2.3/file'), 'text');
});
afterEach(() => {
  vi.unstubAllEnvs();
  removeScratch(directory);
});

test.each(['bzip2', 'xz'])('a file packed with %s is unpacked, byte by byte', async (program) => {
  const options = { input: Buffer.from('\xffä\0'), encoding: 'latin1' } as const;
  const packed = Buffer.from(outputOf(await runProgram([program, '-c'], options)), 'latin1');
  expect(await unpacked(packed, 'cib')).toEqual(options.input);
  const damaged = unpacked(packed.subarray(0, -9), 'cib');
  await expect(damaged).rejects.toMatchObject({ message: 'cib is compressed, and damaged' });
});

test('a packed file needs its program', async () => {
  vi.stubEnv('PATH', directory);
  await expect(unpacked(Buffer.from('\xfd7zXZ\0', 'latin1'), 'cib')).rejects.toMatchObject({
    message: 'cannot unpack cib: xz is not installed',
    hint: 'apt-get install xz-utils',
  });
});

describe('a report', () => {
  test('is packed as a tarball, which holds a version as a package does', async () => {
    const out = join(directory, 'out.tar.gz');
    expect(await packReport(directory, 'holdfast-1.2.3', out)).toBeGreaterThan(50);
    expect(await readPackageFile(out)).toMatchObject({ version: '1.2.3', build: undefined });
    const again = packReport(directory, 'holdfast-1.2.3', out);
    await expect(again).rejects.toMatchObject({ code: 'exists' });
  });

  test('is not packed without tar', async () => {
    vi.stubEnv('PATH', directory);
    const report = packReport(directory, 'holdfast-1.2.3', join(directory, 'out.tar.gz'));
    await expect(report).rejects.toMatchObject({
      message: 'tar is not installed',
      hint: 'apt-get install tar',
    });
  });
});

test('a file that is no package is refused', async () => {
  const file = join(directory, 'holdfast-1.2.3/file');
  await expect(readPackageFile(file)).rejects.toThrow(`${file} is not a package of holdfast`);
});
