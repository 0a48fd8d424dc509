import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { freshLists } from '../../src/model/package-manager/apt.ts';
import { localManager, onAnyHost } from '../../src/model/package-manager/managers.ts';
import { parseVersions } from '../../src/model/package-manager/package-manager.ts';

describe('the lists of apt', () => {
  let root: string;
  let lists: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'deb-'));
    lists = join(root, 'lists');
    mkdirSync(join(lists, 'partial'), { recursive: true });
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  /** Whether apt-get is called. It fails, as without a mirror, and that must not fail the script. */
  function areFetched(): boolean {
    writeFileSync(join(root, 'apt-get'), '#!/bin/sh\necho "called $1"; exit 100\n', {
      mode: 0o755,
    });
    const env = { PATH: `${root}:${process.env.PATH}` };
    return execFileSync('/bin/sh', ['-c', freshLists(lists)], { env }).includes('called update');
  }

  const know = (name: string): void => writeFileSync(join(lists, name), 'x');

  test('are fetched where there are none, or only that of holdfast', () => {
    expect(areFetched()).toBe(true);
    know('example.org_holdfast_deb_._Packages.lz4');
    expect(areFetched()).toBe(true);
  });

  test('are fetched again only when they are old', () => {
    know('example.org_debian_dists_bookworm_main_binary-amd64_Packages.lz4');
    expect(areFetched()).toBe(false);
    const old = new Date(Date.now() - 3 * 86_400_000);
    for (const path of [lists, join(lists, 'partial')]) utimesSync(path, old, old);
    expect(areFetched()).toBe(true);
  });
});

test.each([
  ['VERSION_ID="24.04"\nID=ubuntu\nID_LIKE=debian', 'apt-get install apache2'],
  ['ID="rocky"\nID_LIKE="rhel centos fedora"', 'dnf install httpd'],
  ['ID=fedora', 'dnf install httpd'],
  ['ID="sles"\nID_LIKE="suse"', 'zypper install apache2'],
  ["ID='opensuse-leap'\nID_LIKE='suse opensuse'", 'zypper install apache2'],
])('a hint fits the distribution: %j', (release, hint) => {
  expect(localManager(() => release).hint('apache2')).toBe(hint);
});

test('a script chooses the same package manager as the program', () => {
  const script = onAnyHost(({ name }) => `printf ${name}`);
  expect(String(execFileSync('/bin/sh', ['-c', script]))).toBe(localManager(readFileSync).name);
});

test('versions are ordered as numbers, in the output of any package manager', () => {
  const text = `  holdfast | 0.2.999-1 | http://10.0.0.1/deb ./ Packages
holdfast-0:0.2.1300-2.x86_64
v | holdfast | package | 0.2.1300-10 | x86_64 | holdfast`;
  expect(parseVersions(text)).toEqual(['0.2.1300-10', '0.2.1300-2', '0.2.999-1']);
});
