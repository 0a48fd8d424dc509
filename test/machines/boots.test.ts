/** A node boots, and lets its administrator in, whatever state holdfast is in. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { currentPackage } from '../kernels/current-package.ts';
import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, MachineCluster, until } from './machine-cluster.ts';

const soon = { timeout: 90_000, interval: 500 };
const sleepers = [...Array(16).keys()].map((it) => `sleeper${it}`);
const [list, askStart] = ['/etc/holdfast/units', '/usr/libexec/holdfast/ask-start'];
let cluster: MachineCluster;
let host: Host;

beforeAll(async () => {
  const system = { release: 'trixie', packages: ['rsyslog'] } as const;
  cluster = await MachineCluster.up('boots', await currentPackage(), system);
  host = cluster.lab.host('gamma');
  const install = '[Install]\nWantedBy=multi-user.target\n';
  for (const each of cluster.lab.hosts) {
    for (const name of sleepers)
      await each.writeFile(
        `/etc/systemd/system/${name}.service`,
        `[Service]\nExecStart=sleep infinity\n${install}`,
      );
    await script(
      each,
      'mkdir /srv/scratch; echo "tmpfs /srv/scratch tmpfs defaults" >>/etc/fstab; systemctl daemon-reload',
    );
    await script(
      each,
      `systemctl enable -q nginx rsyslog ${sleepers.join(' ')}; systemctl stop rsyslog syslog.socket`,
    );
  }
  await holdfast(host, 'node', 'standby', 'gamma', '--wait');
  for (const unit of [...sleepers, 'rsyslog', 'srv-scratch.mount'])
    await holdfast(
      host,
      'resource',
      'create',
      unit.split('.')[0],
      `systemd:${unit}`,
      'data=disposable',
    );
  await until('the list is complete', async () =>
    (await host.readFile(list)).includes('srv-scratch'),
  );
  expect(await host.readFile(list)).toContain('syslog.socket rsyslog.service');
  await script(host, `cp ${list} /srv/units; cp ${askStart} /srv/ask-start`);
});
afterAll(() => cluster?.down());

const show = async (property, unit) =>
  (await host.exec(['systemctl', 'show', '-P', property, unit])).stdout.trim();

async function boot() {
  await host.powerOff();
  await host.powerOn();
  await expect.poll(() => show('ActiveState', 'ssh'), soon).toBe('active');
}

async function expectNothingStarted() {
  await expect.poll(() => show('ActiveState', 'multi-user.target'), soon).toBe('active');
  const units = ['nginx', 'rsyslog', 'syslog.socket', 'srv-scratch.mount', ...sleepers];
  const { stdout } = await host.exec(['systemctl', 'is-active', ...units]);
  expect(stdout).toBe('inactive\n'.repeat(units.length));
}

async function expectAllSkipped() {
  await expectNothingStarted();
  expect(await script(host, 'systemctl list-units --failed --no-legend "ask-holdfast@*"')).toBe('');
  const since = `--since=${await show('ActiveEnterTimestamp', 'local-fs.target')}`;
  expect(await host.execOrThrow(['journalctl', since])).not.toMatch(
    /Assertion failed|does not answer/,
  );
}

test('the journal does not wait for a question about rsyslog', async () => {
  await boot();
  await expectAllSkipped();
});

test('a soft reboot skips the units as a boot does', async () => {
  await expect.poll(() => show('ActiveState', 'holdfast'), soon).toBe('active');
  await expect.poll(() => script(host, 'ls /run/holdfast'), soon).toContain('units-tied');
  const before = await show('InvocationID', 'ssh');
  await host.exec(['systemctl', 'soft-reboot']);
  const isNew = (it) => it !== '' && it !== before;
  await expect.poll(() => show('InvocationID', 'ssh').catch(() => ''), soon).toSatisfy(isNew);
  await expectAllSkipped();
});

test.each([
  ['the program of the question is missing', `rm ${askStart}`],
  ['the program of the question is cut off', `head -c 1500 /srv/ask-start >${askStart}`],
  ['the list ties SSH to a resource', `echo 'ssh.service nginx.service' >>${list}`],
  ['the list has random bytes', `gzip -c ${askStart} >>${list}`],
])('SSH comes up, and no unit of the cluster, if %s', async (_, damage) => {
  await script(
    host,
    `systemctl stop holdfast; cp /srv/units ${list}; cp /srv/ask-start ${askStart}; ${damage}`,
  );
  await boot();
  await expectNothingStarted();
});
