/** The flushes of a volume, on ext4 in a file. A copy of that file is what a power cut would leave. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Flusher } from '../../../src/features/volumes/host/flusher.ts';

let root: string;
const sh = (script: string): string =>
  execFileSync('sh', ['-ec', script], { cwd: root, encoding: 'utf8', stdio: 'pipe' });

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'flusher-'));
  mkdirSync(join(root, 'volume'));
  // Without a flush, the journal would get no name during the whole test.
  sh('truncate -s 16M disk; mkfs.ext4 -q disk; mount -o loop,commit=3600 disk volume');
});
afterEach(() => {
  sh('! mountpoint -q volume || umount volume');
  rmSync(root, { recursive: true });
});

const afterPowerCut = (name: string): string =>
  sh(`cp disk cut; e2fsck -fy cut >/dev/null || true; debugfs -R 'cat /${name}' cut`);

it('writes out a file that was closed, and its new name, and then lets the volume go', async () => {
  const flusher = new Flusher(join(root, 'volume'));
  for (const name of ['first', 'second']) {
    writeFileSync(join(root, 'volume/upload'), name);
    await expect.poll(() => afterPowerCut('upload'), { timeout: 20_000 }).toBe(name);
    renameSync(join(root, 'volume/upload'), join(root, 'volume', name));
    await expect.poll(() => afterPowerCut(name), { timeout: 20_000 }).toBe(name);
  }
  await flusher.close();
  sh('umount volume');
});
