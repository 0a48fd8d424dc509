import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { unitRefusal, vitalUnits } from '../../../src/model/agents/refused-units.ts';
import { unitName } from '../../../src/model/agents/unit-name.ts';
import { projectRoot } from '../../lab/project.ts';
import { removeScratch } from '../../remove-scratch.ts';

const good = [
  ...['nginx', 'getty@tty1', 'a@b@c', 'a@@', 'fsck@-', 'srv-a\\x2db.mount', 'php8.2-fpm'],
  ...['holdfast-demo', 'a'.repeat(226)],
].map(unitName);
const bad = [
  ...['service nginx', 'ssh.service cron.service', 'ssh.service\ncron', 'a\tb', 'a\r', 'ngin*'],
  ...['getty@', 'getty@.socket', '@a', '.service', 'größe', 'systemd-', 'a-@b', '-.mount'],
  ...['a'.repeat(227), 'ask-holdfast@a', ...vitalUnits],
].map(unitName);

/** The units that get a drop-in at a boot with this list. */
function heldBack(lines: readonly string[], shell: string): readonly string[] {
  const directory = mkdtempSync(join(tmpdir(), 'generator-'));
  onTestFinished(() => removeScratch(directory));
  const output = join(directory, 'output');
  mkdirSync(output);
  writeFileSync(join(directory, 'node.json'), '{}');
  writeFileSync(join(directory, 'units'), `${lines.join('\n')}\n`);
  const env = { PATH: '/usr/bin:/bin', HOLDFAST_ETC: directory, HOLDFAST_RUN: directory };
  execFileSync(shell, [join(projectRoot, 'packaging/holdfast-generator'), output], { env });
  return readdirSync(output)
    .map((name) => name.slice(0, -'.d'.length))
    .sort();
}

test('the configuration refuses exactly the bad names', () => {
  expect([...good, ...bad].filter((name) => unitRefusal(name) === undefined)).toEqual(good);
});

test.each(['sh', 'bash'])('the generator skips the lines of those names in %s', (shell) => {
  const lines = [...bad, ...good].map((name) => `${name} ${name}`);
  expect(heldBack(lines, shell)).toEqual(good.toSorted());
});

test('a part of a resource waits unless it is vital, and no part of a refused one does', () => {
  const lines = [
    ...['desk.socket', 'desk@.service', 'dbus.service', 'service'].map((it) => `${it} desk.socket`),
    ...['dbus.socket dbus.socket', 'login.service dbus.socket', 'ssh.service', ''],
  ];
  expect(heldBack(lines, 'sh')).toEqual(['desk.socket', 'desk@.service']);
});
