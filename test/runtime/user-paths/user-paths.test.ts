import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { mountsIn } from '../../../src/runtime/mount-table.ts';
import { foreignMountsIn } from '../../../src/runtime/user-paths/mounts.ts';
import { UserPaths } from '../../../src/runtime/user-paths/user-paths.ts';

function pipe(): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-paths-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  execFileSync('mkfifo', [join(directory, 'pipe')]);
  return join(directory, 'pipe');
}

it('every mount may hang, except those of the system and those in memory', () => {
  const table = `22 1 8:1 /@ / rw shared:1 - btrfs /dev/sda1 rw
23 22 8:1 /@home /home rw - btrfs /dev/sda1 rw
24 22 8:2 / /usr rw - ext4 /dev/sda2 rw
25 22 0:20 / /tmp rw - tmpfs tmpfs rw
26 22 147:0 / /srv/data rw - xfs /dev/drbd0 rw
27 24 0:40 / /usr/local rw shared:4 - autofs systemd-1 rw
28 27 0:41 / /usr/local rw - nfs4 files:/local rw
29 25 0:42 / /tmp/my\\040share rw - fuse.sshfs files: rw
`;
  const found = [...foreignMountsIn(mountsIn(table)).values()].map((it) => `${it.path} ${it.type}`);
  expect(found).toEqual(['/srv/data xfs', '/usr/local nfs4', '/tmp/my share fuse.sshfs']);
});

it('a pipe in place of a file is not waited for', async () => {
  await expect(new UserPaths(500).read(pipe())).rejects.toThrow(/regular file|does not answer/);
});

it('a command that hangs ends at the timeout or the signal, with the path in the message', async () => {
  const path = pipe();
  for (const paths of [new UserPaths(50), new UserPaths(60_000, AbortSignal.timeout(50))]) {
    await expect(paths.run(path, ['cat', path])).rejects.toThrow(`${path} does not answer`);
  }
});

it('the error of a command has the code of its system call', async () => {
  const run = new UserPaths().run('/none', ['stat', '/none/at/all']);
  await expect(run).rejects.toMatchObject({ code: 'ENOENT' });
});
