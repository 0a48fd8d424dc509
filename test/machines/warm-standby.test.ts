import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';

const config = `cluster: machines
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
groups:
  site: { members: [ip, web], overlap: allowed }
services:
  shop: { of: site, port: 80 }
`;
const site = '/etc/nginx/sites-enabled/default';
const soon = { timeout: 60_000, interval: 500 };

describe('a warm standby on two machines', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let active: Host;
  let standby: Host;

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('test-warm', deb, { hosts: 2 }, config);
    active = await cluster.activeHost();
    standby = cluster.lab.hosts.find((host) => host !== active) ?? expect.fail('no other host');
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  const says = async (...argv: readonly string[]): Promise<string> =>
    (await active.exec(['holdfast', ...argv])).stdout.replace(/\s+/g, ' ');
  const mainPid = (host: Host): Promise<string> =>
    host.execOrThrow(['systemctl', 'show', '-P', 'MainPID', 'nginx']);

  test('without it, a unit that hangs is killed and started again, without the timeout of its stop', async () => {
    await holdfast(active, 'resource', 'set', 'web', 'health=http', '--wait');
    const before = await mainPid(active);
    await active.execOrThrow(['systemctl', 'kill', '--signal=STOP', 'nginx']);
    await expect.poll(() => says('events'), soon).toContain(`web answers on ${active.name}, after`);
    expect(await says('events')).toContain('its remaining processes were killed');
    expect(await mainPid(active)).not.toBe(before);
    await holdfast(active, 'resource', 'set', 'web', 'health=off');
  });

  test('doctor proposes it, and a server that listens only on the floating address is named', async () => {
    const command = 'holdfast resource set site warm-standby=true';
    expect(await says('doctor')).toContain(command);
    for (const host of cluster.lab.hosts) {
      await host.execOrThrow(['sed', '-i', `s/listen 80/listen ${floatingIp}:80/`, site]);
    }
    await active.execOrThrow(command.split(' '));
    const named = `web listens on ${floatingIp}, which ${standby.name} does not have`;
    await expect.poll(() => says('why', 'site'), soon).toContain(named);
    expect(await says('status')).toContain(named);
    expect(await cluster.activeHost()).toBe(active);
    // The other repair needs a setting of the kernel, which machines of the lab may not change: test/e2e/warm-standby.test.ts.
    for (const host of cluster.lab.hosts) {
      await host.execOrThrow(['sed', '-i', `s/listen ${floatingIp}:80/listen 80/`, site]);
    }
    await holdfast(active, 'resource', 'cleanup', 'web');
    await expect.poll(() => says('why', 'site'), soon).toContain(`is ready on ${standby.name}`);
    await cluster.settled();
  });

  test('the name of the group means the node of its address', async () => {
    const before = await Promise.all(cluster.lab.hosts.map(mainPid));
    await holdfast(active, 'resource', 'move', 'site', '--wait');
    expect(await cluster.activeHost()).toBe(standby);
    expect(await says('why', 'site')).toContain(`site runs on ${standby.name}`);
    expect(await says('resource', 'list')).toMatch(new RegExp(`site .*?running ${standby.name} `));
    const instances = await says('service', 'list', 'shop');
    expect(instances).toContain(standby.name);
    expect(instances).not.toContain(active.name);
    await holdfast(active, 'resource', 'move', 'site', active.name, '--wait');
    expect(await Promise.all(cluster.lab.hosts.map(mainPid))).toEqual(before);
  });

  test('stop ends it on all nodes, and start brings it back to its node', async () => {
    await holdfast(active, 'resource', 'stop', 'site', '--wait');
    expect(await Promise.all(cluster.lab.hosts.map(mainPid))).toEqual(['0\n', '0\n']);
    await holdfast(active, 'resource', 'start', 'site', '--wait');
    expect(await cluster.activeHost()).toBe(active);
  });

  test('after a power-off the waiting server answers', async () => {
    const waiting = await mainPid(standby);
    await active.powerOff();
    await until('the other one answers', async () => (await cluster.active()) === standby);
    expect(await mainPid(standby)).toBe(waiting);
  });
});
