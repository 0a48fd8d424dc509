import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { outputOf } from '../../src/base/program-end.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { unpackTarball, upgradeByTarball } from '../../src/runtime/unpack-tarball.ts';
import { removeScratch } from '../remove-scratch.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-tarball-'));
});
afterEach(() => removeScratch(directory));

test('an upgrade by the tarball keeps a state directory that is a link to another disk, and modes of directories', async () => {
  const [tree, host, disk] = ['holdfast-2', 'host', 'disk'].map((name) => join(directory, name));
  for (const path of [`${tree}/var/lib/holdfast`, `${tree}/usr/bin`, `${host}/var/lib`, `${disk}`])
    mkdirSync(path, { recursive: true });
  writeFileSync(`${tree}/usr/bin/holdfast`, 'new');
  mkdirSync(`${host}/usr/bin`, { recursive: true, mode: 0o711 });
  writeFileSync(`${host}/usr/bin/holdfast`, 'old');
  writeFileSync(`${disk}/log`, 'what the node has promised');
  symlinkSync(`${disk}`, `${host}/var/lib/holdfast`);
  const file = join(directory, 'holdfast-2.tar.gz');
  outputOf(await runProgram(['tar', '-czf', file, '-C', directory, 'holdfast-2']));

  outputOf(await runProgram(['sh', '-c', unpackTarball(`'${file}'`, `'${host}'`)]));

  expect(readFileSync(`${host}/usr/bin/holdfast`, 'utf8')).toBe('new');
  expect(lstatSync(`${host}/var/lib/holdfast`).isSymbolicLink()).toBe(true);
  expect(readFileSync(`${host}/var/lib/holdfast/log`, 'utf8')).toBe('what the node has promised');
  expect(statSync(`${host}/usr/bin`).mode & 0o777).toBe(0o711);
});

test.each([
  ['0.1.0', 1, /^error: holdfast 0\.1\.0 cannot read the log.*\nhint: /, 'present'],
  ['0.2.1100', 0, /^$/, 'offered'],
  ['0.10.0', 0, /^$/, 'offered'],
])(
  'an agent unpacks a tarball only if that version can read its log: %s',
  async (version, exitCode, stderr, program) => {
    const name = `holdfast-${version}`;
    const host = join(directory, 'host');
    for (const path of [join(directory, name), host]) mkdirSync(path);
    writeFileSync(join(directory, name, 'program'), 'offered');
    writeFileSync(join(host, 'program'), 'present');
    const file = join(directory, 'package.tar.gz');
    outputOf(await runProgram(['tar', '-czf', file, '-C', directory, name]));

    const end = await runProgram(['sh', '-c', upgradeByTarball(`'${file}'`, `'${host}'`)]);

    expect(end.exitCode).toBe(exitCode);
    expect(end.stderr).toMatch(stderr);
    expect(readFileSync(join(host, 'program'), 'utf8')).toBe(program);
  },
);
