import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { servingNodes } from '../../src/features/coordination/problems.ts';
import type { Host } from '../lab/host.ts';
import { config, holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';

const unit = 'holdfast-coordination';
const soon = { timeout: 90_000, interval: 500 };

describe('three servers of the coordination service under systemd', { timeout: 400_000 }, () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let hosts: readonly [Host, Host, Host];

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('tree-three', deb, {}, `${config}coordination: {}\n`);
    hosts = cluster.lab.hosts as [Host, Host, Host];
    await until('all serve', async () => (await serving(hosts[0])).length === 3);
    await holdfast(hosts[0], 'tree', 'create', '/keep', 'me');
  }, 900_000);
  afterAll(() => cluster?.down());

  /** None while a server does not serve. */
  async function serving(asked: Host): Promise<readonly string[]> {
    const { status }: { readonly status: StatusReport } = JSON.parse(
      (await asked.exec(['holdfast', 'status', '--json'])).stdout,
    );
    const nodes = servingNodes(status).map(({ node }) => node);
    return nodes.length === status.coordination?.servers.length ? nodes : [];
  }

  const statusText = async (host: Host): Promise<string> =>
    (await host.execOrThrow(['systemctl', 'show', '-P', 'StatusText', unit])).trim();

  test('can be started one after the other, and the package waits until its server serves', async () => {
    const [first, ...others] = hosts;
    for (const host of hosts) await host.execOrThrow(['systemctl', 'stop', `${unit}.path`, unit]);
    await first.execOrThrow(['timeout', '60', 'systemctl', 'start', unit]);
    expect(await statusText(first)).toBe('waits for a majority of the servers');
    const pid = (): Promise<string> =>
      first.execOrThrow(['systemctl', 'show', '-P', 'MainPID', unit]);
    const before = await pid();
    const upgrade = first.spawn(['dpkg-reconfigure', '-fnoninteractive', 'holdfast']);
    await expect.poll(pid, soon).not.toBe(before);
    await expect.poll(() => statusText(first), soon).toContain('waits');
    expect(upgrade.child.exitCode).toBeNull();
    for (const host of others) await host.execOrThrow(['systemctl', 'start', `${unit}.path`, unit]);
    expect((await upgrade.ended).exitCode).toBe(0);
    expect(await statusText(first)).toBe('serves clients');
    await first.execOrThrow(['systemctl', 'start', `${unit}.path`]);
    await cluster.settled();
  });

  test('keep the data when nodes are removed until one is left, also if the last server goes', async () => {
    const [first, second, third] = hosts;
    await holdfast(first, 'node', 'remove', third.name, '--leave', '--yes');
    await expect.poll(() => serving(first), soon).toHaveLength(1);
    const [last, other] =
      (await serving(first))[0] === first.name ? [first, second] : [second, first];
    await holdfast(last, 'tree', 'set', '/keep', 'me too');
    await holdfast(other, 'node', 'remove', last.name, '--leave', '--yes');
    await expect.poll(() => serving(other), soon).toEqual([other.name]);
    expect(await holdfast(other, 'tree', 'get', '/keep')).toBe('me too');
  });
});
