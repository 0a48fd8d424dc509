import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { unitRefusal, vitalUnits } from '../../../src/model/agents/refused-units.ts';
import { unitName } from '../../../src/model/agents/unit-name.ts';
import { projectRoot } from '../../lab/project.ts';
import { fc, slowRuns } from '../../properties.ts';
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

/** Runs the generator as at a boot with this list, and returns the directory of its drop-ins. */
function generate(lines: readonly string[], shell: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'generator-'));
  onTestFinished(() => removeScratch(directory));
  const output = join(directory, 'output');
  mkdirSync(output);
  writeFileSync(join(directory, 'node.json'), '{}');
  writeFileSync(join(directory, 'units'), `${lines.join('\n')}\n`);
  const env = { PATH: '/usr/bin:/bin', HOLDFAST_ETC: directory, HOLDFAST_RUN: directory };
  execFileSync(shell, [join(projectRoot, 'packaging/holdfast-generator'), output], { env });
  return output;
}

/** The units that get a drop-in. */
function heldBack(lines: readonly string[], shell: string): readonly string[] {
  return readdirSync(generate(lines, shell))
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

test('a login waits only if it is the resource itself', () => {
  const logins = [
    'ssh.service',
    'sshd@.service',
    'serial-getty@ttyS0.service',
    'systemd-journal-flush.service',
  ];
  const lines = ['nginx.service', ...logins].map((it) => `${it} nginx.service`);
  expect(heldBack(lines, 'sh')).toEqual(['nginx.service']);
  const own = ['ssh.service', 'ssh.socket'];
  expect(
    heldBack(
      own.map((it) => `${it} ssh.service`),
      'sh',
    ),
  ).toEqual(own);
});

test('a part whose name only resembles that of a login waits', () => {
  const parts = [
    'app.target',
    'ssh-tunnel.service',
    'sshd@sftp.service',
    'systemd-journal-remote.service',
  ];
  expect(
    heldBack(
      parts.map((it) => `${it} app.target`),
      'sh',
    ),
  ).toEqual(parts);
});

const units = {
  'web.service': '[Service]\nExecStart=/bin/true',
  'web.socket': '[Socket]\nListenStream=80',
  'web.path': '[Path]\nPathExists=/srv/web',
  'web.timer': '[Timer]\nOnCalendar=daily',
  'syslog.service': '[Service]\nExecStart=/bin/true',
  'srv.mount': '[Mount]\nWhat=tmpfs\nWhere=/srv\nType=tmpfs',
  'ssh.service': '[Service]\nExecStart=/bin/true',
};
const names = [...Object.keys(units), 'syslog.socket', 'systemd-journald.service', 'basic.target'];
const word = fc.oneof(
  ...Array(8).fill(fc.constantFrom(...names)),
  fc.constantFrom(...bad),
  fc.string({ unit: 'binary-ascii', maxLength: 12 }),
);
const line = fc.oneof(
  word.map((it) => `${it} ${it}`),
  fc.array(word, { maxLength: 3 }).map((words) => words.join(' ')),
);

/** systemd's complaints about a boot with these drop-ins, and the units that each unit of it is ordered after. */
function verifiedBoot(dropIns: string) {
  for (const [name, text] of Object.entries(units)) writeFileSync(join(dropIns, name), `${text}\n`);
  const wants = `Wants=multi-user.target syslog.socket ${Object.keys(units).join(' ')}`;
  writeFileSync(join(dropIns, 'boot.target'), `[Unit]\n${wants}\n`);
  const question = readFileSync(join(projectRoot, 'packaging/ask-holdfast@.service'), 'utf8');
  writeFileSync(
    join(dropIns, 'ask-holdfast@.service'),
    question.replace(/\/usr\/libexec\S+/, '/bin/true'),
  );
  const env = { SYSTEMD_UNIT_PATH: `${dropIns}:/lib/systemd/system`, SYSTEMD_LOG_LEVEL: 'debug' };
  const argv = ['verify', '--man=no', 'boot.target', ...names, 'sockets.target', 'paths.target'];
  const { stdout, stderr } = spawnSync('/usr/bin/systemd-analyze', argv, {
    env,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  const after = new Map(
    stdout
      .split('-> Unit ')
      .map((dump) => [
        dump.split(':\n')[0],
        [...dump.matchAll(/^\s+After: (\S+)/gm)].map(([, it]) => it),
      ]),
  );
  return { complaints: stderr.match(/.*(ordering cycle|50-holdfast.conf:\d).*/g) ?? [], after };
}

test('with any list, systemd finds no fault in the boot, and no socket or path waits for an answer', () => {
  const check = (lines) => {
    const { complaints, after } = verifiedBoot(generate(lines, 'sh'));
    expect(complaints).toEqual([]);
    expect(after.get('systemd-journald.service')).toContain('syslog.socket');
    const isOwn = lines.join('\n').match(/^\s*ssh\.service\s+ssh\.service\s*$/m) !== null;
    const early = names.filter((it) => /\.(socket|path|target)$|journald/.test(it));
    const waiting = [...early, ...(isOwn ? [] : ['ssh.service'])].filter((unit) =>
      after.get(unit).some((it) => it.startsWith('ask-holdfast')),
    );
    expect(waiting).toEqual([]);
  };
  const examples = [[['syslog.service syslog.service', 'syslog.socket syslog.service']]];
  fc.assert(fc.property(fc.array(line, { maxLength: 25 }), check), { ...slowRuns(12), examples });
});
