/** What programs can do with the directories that lie in the place of replicated ones. */

import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { StaleDirectories } from '../../../src/features/volumes/host/stale-directories.ts';

let root: string;
let stale: StaleDirectories;
let jobs = 0;
const patience = { timeout: 20_000 };

/** As cron runs a job: it does not descend from this process, which has the part of the agent. */
async function succeeds(script: string): Promise<boolean> {
  const end = join(root, `end-${jobs++}`);
  const job = `sleep 0.1; sh -ec "$0" >/dev/null 2>&1; echo $? >${end}.new; mv ${end}.new ${end}`;
  await promisify(execFile)('setsid', ['-f', 'sh', '-c', job, script], { cwd: root });
  await expect.poll(() => existsSync(end), patience).toBe(true);
  return readFileSync(end, 'utf8') === '0\n';
}

async function guard(...names: readonly string[]): Promise<void> {
  await stale.guard(names.map((name) => join(root, name)));
  await expect.poll(() => succeeds(`ls ${names.at(-1)}`), patience).toBe(false);
}

beforeEach(async () => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'stale-')));
  stale = new StaleDirectories();
  await succeeds('mkdir -p www/html/uploads www/.ssh etc; echo key >www/.ssh/authorized_keys');
});
afterEach(() => {
  stale.close();
  rmSync(root, { recursive: true });
});

it('fails a backup of the directory, and of a part of it', async () => {
  const backups = ['tar -cf b.tar www', 'rsync -a www/html/ copy', 'cp -a www/html/uploads .'];
  await guard('www');
  await expect.poll(() => succeeds('ls www/html/uploads'), patience).toBe(false);
  for (const backup of backups) expect(await succeeds(backup), backup).toBe(false);
  await stale.guard([]);
  for (const backup of backups) await expect.poll(() => succeeds(backup), patience).toBe(true);
});

it('lets the agent and a program with the variable list it, and everybody reach a file by its name', async () => {
  await guard('www');
  expect(await succeeds('HOLDFAST_ALLOW_STALE=1 tar -cf b.tar www')).toBe(true);
  expect(await readdir(join(root, 'www/html'))).toEqual(['uploads']);
  expect(await succeeds('cat www/.ssh/authorized_keys; mkdir www/new; chown 1 www')).toBe(true);
});

it('lets the script of a package go through it', async () => {
  await guard('www');
  const install = `mkdir -p package/DEBIAN admin/updates admin/info; : >admin/status
printf 'Package: site\\nVersion: 1\\nArchitecture: all\\nMaintainer: -\\nDescription: -\\n' >package/DEBIAN/control
printf '#!/bin/sh\\nchown -R 1 ${root}/www\\n' >package/DEBIAN/postinst; chmod 755 package/DEBIAN/postinst
dpkg-deb -b package site.deb; dpkg --admindir=$PWD/admin --log=/dev/null -i site.deb
[ $(stat -c %u www/html/uploads) = 1 ]`;
  expect(await succeeds(install)).toBe(true);
});

it('follows no link, and notices a directory that is created later', async () => {
  await succeeds('ln -s ../etc www/link; ln -s etc link');
  await guard('link', 'later', 'www');
  await succeeds('mkdir later');
  await guard('link', 'www', 'later');
  expect(await succeeds('ls etc')).toBe(true);
});
