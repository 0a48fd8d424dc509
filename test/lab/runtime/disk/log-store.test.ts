import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { removeScratch } from '../../../remove-scratch.ts';
import { projectRoot } from '../../project.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-disk-'));
  chmodSync(directory, 0o755);
});
afterEach(() => {
  removeScratch(directory); // Mounts were made in namespaces of their own only.
});

const program = (name: string): string => join(import.meta.dirname, name);

/** Runs a program in a mount namespace of its own, after the mounts that a shell makes there. */
function withMounts(mounts: string, ...args: string[]): string {
  const script = `set -e; ${mounts}; exec "$@"`;
  return execFileSync('unshare', ['-m', 'sh', '-c', script, 'sh', process.execPath, ...args], {
    encoding: 'utf8',
    env: { ...process.env, DIRECTORY: directory },
    timeout: 120_000,
  });
}

describe('log store', () => {
  it('waits on a full file system and goes on by itself when there is room', () => {
    const mounts = 'mount -t tmpfs -o size=2m none "$DIRECTORY"';
    const events = withMounts(mounts, program('full-disk.ts'), directory);
    expect(JSON.parse(events)).toEqual(['trouble full for now', 'recovered']);
  });

  it.each(['many-records', 'one-record'])('waits likewise if it is a log of %s', (records) => {
    const mounts = 'mount -t tmpfs -o size=2m none "$DIRECTORY"';
    const events = withMounts(mounts, program('full-record-log.ts'), directory, records);
    expect(JSON.parse(events)).toEqual(['trouble full for now', 'recovered', '60 entries']);
  });

  it('opens on a full file system', () => {
    const state = join(directory, 'state');
    const mounts = `mount -t tmpfs -o size=2m none "$DIRECTORY"
      "$1" "$2" "$3" create >/dev/null; rm "$3"/segments/spare-*; cat /dev/zero 2>/dev/null >"$DIRECTORY/full" || true`;
    expect(withMounts(mounts, program('open-log.ts'), state)).toBe('opened');
  });

  it('says that its file system is read-only', () => {
    const mounts = 'mount -t tmpfs -o ro none "$DIRECTORY"';
    const said = withMounts(mounts, program('open-log.ts'), join(directory, 'state'), 'create');
    expect(said).toMatch(/^read-only .*state.*: .*it cannot be written; check its owner, mode/);
  });

  it('says that a log which is there already is read-only now', () => {
    const state = join(directory, 'state');
    expect(withMounts('true', program('open-log.ts'), state, 'create')).toBe('opened');
    const mounts = 'mount --bind "$DIRECTORY" "$DIRECTORY"; mount -o remount,ro,bind "$DIRECTORY"';
    expect(withMounts(mounts, program('open-log.ts'), state)).toMatch(/^read-only /);
  });

  it('says that the directory belongs to somebody else', () => {
    // A user who may nothing may not even see the project: it may lie in the home of root.
    const mounts = `mkdir "$DIRECTORY/project" "$DIRECTORY/node"
      mount -o bind,ro "${projectRoot}" "$DIRECTORY/project"
      mount -o bind,ro "${dirname(process.execPath)}" "$DIRECTORY/node"`;
    const script = `set -e; ${mounts}
      exec setpriv --reuid=65534 --regid=65534 --clear-groups "$DIRECTORY/node/$NODE" "$DIRECTORY/project/$PROGRAM" \\
        "$DIRECTORY/state" create`;
    const env = {
      ...process.env,
      DIRECTORY: directory,
      NODE: basename(process.execPath),
      PROGRAM: relative(projectRoot, program('open-log.ts')),
    };
    const { stdout, stderr } = spawnSync('unshare', ['-m', 'sh', '-c', script], {
      env,
      encoding: 'utf8',
    });
    expect(stdout, stderr).toMatch(/^read-only /);
  });
});
