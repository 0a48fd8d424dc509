/** A cluster whose previous release has accepted names of units that are refused today. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { currentPackage } from '../kernels/current-package.ts';
import { script } from '../kernels/script.ts';
import { holdfast, install, MachineCluster, TestPackages } from './machine-cluster.ts';

/** The last release that accepted any name. */
const formerRelease = '02277421';
const names = [
  'service nginx',
  'ssh.service cron.service',
  'ssh.service\ncron',
  'getty@',
  'systemd-',
];
const list = '/etc/holdfast/units';
const soon = { timeout: 90_000, interval: 500 };

const packages = new TestPackages();
let cluster: MachineCluster;
let badList: string;

beforeAll(async () => {
  cluster = await MachineCluster.up('unit-names', await packages.former(formerRelease));
});
afterAll(async () => {
  await cluster?.down();
  packages.remove();
});

async function problems(): Promise<string> {
  const { stdout } = await cluster.running.exec(['holdfast', 'status', '--json']);
  return JSON.stringify(JSON.parse(stdout).problems);
}

test('it is upgraded, and its resources with such names can be deleted', async () => {
  const { hosts } = cluster.lab;
  const host = cluster.running;
  for (const [at, name] of names.entries())
    await holdfast(host, 'resource', 'create', `bad${at}`, `systemd:${name}`);
  await expect.poll(() => host.readFile(list), soon).toContain('systemd-.service');
  badList = await host.readFile(list);
  await expect.poll(problems, soon).toContain('blocked');
  await holdfast(host, 'resource', 'delete', 'bad0', '--yes');

  const deb = await currentPackage();
  for (const each of hosts) await install(each, deb);
  for (const each of hosts)
    await expect.poll(() => each.readFile(list), soon).toBe('nginx.service nginx.service\n');
  await holdfast(host, 'resource', 'cleanup');
  await expect.poll(problems, soon).not.toContain('blocked');
  await holdfast(host, 'resource', 'create', 'other', 'process', 'command=sleep 777');
  for (const at of [1, 2, 3, 4]) await holdfast(host, 'resource', 'delete', `bad${at}`, '--yes');
  await cluster.settled();
});

test('a vital unit that an earlier command stores is neither stopped nor held back', async () => {
  const host = cluster.running;
  await host.copyIn(await packages.former(formerRelease), '/srv/former.deb');
  const runs = (): Promise<string[]> =>
    Promise.all(
      cluster.lab.hosts.map((it) =>
        script(it, 'systemctl show -P InvocationID -P ActiveState dbus'),
      ),
    );
  const before = await runs();
  await script(
    host,
    'dpkg -x /srv/former.deb /srv/former; /srv/former/usr/lib/holdfast/bin/holdfast resource create bus systemd:dbus',
  );
  await expect.poll(problems, soon).toContain('holdfast itself needs it');
  expect(await host.readFile(list)).not.toContain('dbus');
  await holdfast(host, 'resource', 'delete', 'bus', '--yes', '--wait');
  await cluster.settled();
  expect(await runs()).toEqual(before);
});

test('a node boots and joins with bad lines on its disk, and still holds back the real units', async () => {
  const host = cluster.lab.host('gamma');
  const vital = ['holdfast.service', 'dbus.service'].map((unit) => `${unit} ${unit}\n`).join('');
  await script(host, 'systemctl enable nginx; systemctl stop holdfast');
  await host.writeFile(list, badList + vital);
  await host.powerOff();
  await host.powerOn();
  const active = ['systemctl', 'is-active', 'ssh', 'dbus', 'systemd-journald', 'holdfast'];
  await expect.poll(async () => (await host.exec(active)).stdout, soon).toBe('active\n'.repeat(4));
  await cluster.settled();
  expect(await script(host, 'journalctl -b -t holdfast')).toContain(
    'nginx.service is not started at boot',
  );
});
