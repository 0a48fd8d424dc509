import { afterAll, beforeAll, expect, test } from 'vitest';
import { holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';

const soon = { timeout: 60_000, interval: 500 };
const packages = new TestPackages();
let cluster: MachineCluster;

beforeAll(async () => {
  const { deb } = await packages.current();
  cluster = await MachineCluster.up('paused-stop', deb);
});
afterAll(async () => {
  await cluster?.down();
  packages.remove();
});

test('an unmanaged unit that a person stops during a pause stays down until it is managed again', async () => {
  const host = await cluster.activeHost();
  const others = cluster.lab.hosts.flatMap(({ name }) => (name === host.name ? [] : name));
  const says = async (...argv: readonly string[]): Promise<string> =>
    (await host.exec(argv)).stdout.replace(/\s+/g, ' ').trim();
  await holdfast(host, 'resource', 'unmanage', 'site', '--wait');
  await cluster.lab.partition([[host.name], others]);
  await expect.poll(() => says('holdfast', 'status'), soon).toMatch(/It has paused [^,]*web/);
  await host.execOrThrow(['systemctl', 'stop', 'nginx']);
  await cluster.lab.heal();
  await expect.poll(() => says('holdfast', 'events'), soon).toMatch(/web died on .* joined/);
  await holdfast(host, 'wait');
  expect(await says('systemctl', 'is-active', 'nginx')).toBe('inactive');
  await holdfast(host, 'resource', 'manage', 'site', '--wait');
  expect(await says('holdfast', 'status')).toMatch(/ web running /);
});
