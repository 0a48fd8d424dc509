/** A node boots, and lets its administrator in, whatever state holdfast is in. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import {
  boot,
  clusterWithEnabledUnits,
  damages,
  list,
  repair,
  sleepers,
  unitProperty,
} from './damaged-host.ts';
import type { MachineCluster } from './machine-cluster.ts';

const soon = { timeout: 90_000, interval: 500 };
let cluster: MachineCluster;
let host: Host;

beforeAll(async () => {
  ({ cluster, host } = await clusterWithEnabledUnits());
});
afterAll(() => cluster?.down());

const show = (property, unit) => unitProperty(host, property, unit);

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
  expect(await host.readFile(list)).toContain('syslog.socket rsyslog.service');
  await boot(host);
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

test.each(Object.entries(damages))(
  'SSH comes up, and no unit of the cluster, if %s',
  async (what, damage) => {
    await script(host, `${repair}; ${damage}`);
    await boot(host);
    await expectNothingStarted();
    const { exitCode } = await host.exec(['sh', '-c', 'echo room >/var/lib/holdfast/room']);
    expect(exitCode === 0).toBe(what !== 'the disk is full');
  },
);

test('a node that has booted with a full disk says so, and joins when there is room', async () => {
  expect(await show('StatusText', 'holdfast')).toContain('no space is left');
  await script(host, 'mount -o remount,size=100m /mnt');
  await cluster.settled();
  expect(await show('StatusText', 'holdfast')).toBe('');
});
