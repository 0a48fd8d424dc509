/** SELinux gives a program the rights of the directory of its real file, so the places in the package decide whether it can run. */
import { execFileSync } from 'node:child_process';
import {
  globSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { makeTree } from '../../build/package/tree.ts';
import { removeScratch } from '../remove-scratch.ts';

const directory = realpathSync(mkdtempSync(join(tmpdir(), 'holdfast-layout-')));
const at = (path) => join(directory, path);

beforeAll(() =>
  makeTree({
    directory,
    version: { upstream: '0.2.1', debian: '0.2.1-1' },
    maintainer: 'holdfast',
    epoch: 0,
  }),
);
afterAll(() => removeScratch(directory));

test('each unit starts a real file in /usr/bin or /usr/libexec', () => {
  const programs = globSync(at('usr/lib/systemd/system/*.service')).flatMap((unit) =>
    [...readFileSync(unit, 'utf8').matchAll(/^Exec\w+=[-+!@:]*(\S*holdfast\S*)/gm)].map(
      ([, it]) => it,
    ),
  );
  expect(programs.length).toBeGreaterThan(7);
  const isRight = (path) =>
    /^\/usr\/(bin|libexec)\//.test(path) && (lstatSync(at(path)).mode & 0o170777) === 0o100755;
  expect(programs.filter((it) => !isRight(it))).toEqual([]);
});

test.each(['ask-start', 'before-stop', 'after-stop', 'drbd-fence-peer', 'drbd-unfence-peer'])(
  'the released path of %s leads to its file',
  (name) => {
    expect(realpathSync(at(`usr/lib/holdfast/${name}`))).toBe(at(`usr/libexec/holdfast/${name}`));
  },
);

test('the command finds its programs by each of its paths', () => {
  mkdirSync(at('usr/lib/holdfast/node/bin'), { recursive: true });
  symlinkSync(process.execPath, at('usr/lib/holdfast/node/bin/node'));
  symlinkSync('usr/bin', at('bin'));
  for (const place of [
    'usr/bin',
    'bin',
    'usr/lib/holdfast/bin',
    'usr/libexec/holdfast/../../bin',
  ]) {
    const help = execFileSync(`${directory}/${place}/holdfast`, ['help'], { encoding: 'utf8' });
    expect(help).toContain('status');
  }
});
