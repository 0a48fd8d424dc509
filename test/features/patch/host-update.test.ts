import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type UpdateEnd, updateHost } from '../../../src/features/patch/cli/host-update.ts';
import { removeScratch } from '../../remove-scratch.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'holdfast-update-'));
});
afterEach(() => removeScratch(root));

function install(path: string, script: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function update(line: string, reboot: 'if-needed' | 'never' = 'if-needed'): Promise<UpdateEnd> {
  return updateHost({ argv: [line], reboot }, 'alpha', root);
}

test('dnf is asked about a reboot, and its lack of the plugin is no answer', async () => {
  install('usr/bin/dnf', 'echo Reboot is required to fully utilize these updates.; exit 1');
  expect(await update('true')).toEqual({ kind: 'updated', reboots: true });
  install('usr/bin/dnf', 'echo Reboot should not be necessary.');
  expect(await update('true')).toEqual({ kind: 'updated', reboots: false });
  install('usr/bin/dnf', 'echo No such command: needs-restarting. >&2; exit 1');
  const warning = expect.stringContaining('install dnf-plugins-core');
  expect(await update('true')).toEqual({ kind: 'updated', reboots: false, warning });
});

test('a Debian without a hook for new kernels is named', async () => {
  install('usr/bin/dpkg', '');
  expect(await update('true')).toHaveProperty('warning', expect.stringContaining('unattended'));
  install('etc/kernel/postinst.d/unattended-upgrades', '');
  expect(await update('true')).toEqual({ kind: 'updated', reboots: false });
});

test('the exit codes 102 and 103 are a success only on a host with zypper', async () => {
  expect((await update('exit 102')).kind).toBe('failed');
  install('usr/bin/zypper', 'exit 0');
  expect(await update('exit 102')).toEqual({ kind: 'updated', reboots: true });
  expect(await update('exit 102', 'never')).toEqual({ kind: 'updated', reboots: false });
  const runs = join(root, 'runs');
  const twice = `echo >>'${runs}'; [ "$(wc -l <'${runs}')" = 2 ] || exit 103`;
  expect(await update(twice)).toEqual({ kind: 'updated', reboots: false });
  expect(readFileSync(runs, 'utf8')).toBe('\n\n');
  expect((await update('exit 103')).kind).toBe('failed');
});
