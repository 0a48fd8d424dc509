import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { agentUnit, TestCluster } from './cluster.ts';

/** Bounds what hangs; a busy machine takes its time. */
const patienceMs = 60_000;

describe('addresses that change while the cluster lives', { timeout: 300_000 }, () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await TestCluster.up({ name: `links-${process.pid % 100_000}` });
  });
  afterAll(() => cluster?.down());

  function holdfast(host: Host, ...argv: readonly string[]): Promise<string> {
    return host.execOrThrow([join(projectRoot, 'bin/holdfast'), ...argv]);
  }

  /** The address of a host in a network that is new. */
  function fresh(host: Host, network: number): string {
    return `10.88.${network}.${cluster.lab.hosts.indexOf(host) + 1}`;
  }

  async function address(host: Host, verb: 'add' | 'del', text: string, device: string) {
    await host.execOrThrow(['ip', 'address', verb, `${text}/24`, 'dev', device]);
  }

  function untilUp(host: Host, link: string): Promise<unknown> {
    const others = cluster.lab.hosts.length - 1;
    return cluster.until(
      `addresses of ${host.name}: ${link}`,
      ({ links }) => links.filter((item) => item.link === link && item.up).length === others,
      { host, timeoutMs: patienceMs },
    );
  }

  /** Services that moved or stopped, nodes that were lost. */
  async function mishaps(after: number): Promise<readonly string[]> {
    const kinds = (await cluster.events(undefined, after)).map(({ what }) => what.kind as string);
    return kinds.filter((kind) => /lost|down|failed|forced|fence|ordered|joined/.test(kind));
  }

  it('moves the streams of a node away from a path while it loses packets', async () => {
    const host = cluster.host('alpha');
    const streamsOn = async (link: number): Promise<number> => {
      const sockets = await host.execOrThrow([
        'ss',
        '-Htn',
        'state',
        'established',
        'src',
        host.address(link),
      ]);
      return cluster.hosts.filter(
        (peer) => peer !== host && sockets.includes(`${peer.address(link)}:`),
      ).length;
    };
    await expect.poll(() => streamsOn(0)).toBe(2);
    const before = await cluster.lastEvent();
    await cluster.lab.loss(host.name, 0, 20);
    await expect.poll(() => streamsOn(1)).toBe(2);
    await cluster.lab.loss(host.name, 0, 0);
    await expect.poll(() => streamsOn(0)).toBe(2);
    expect(await mishaps(before)).toEqual([]);
  });

  it('takes a further path, one node after the other, and touches no service', async () => {
    const before = await cluster.lastEvent();
    for (const host of cluster.lab.hosts) {
      await address(host, 'add', fresh(host, 2), 'net1');
      const argv = ['link', 'set', host.name, `net2=${fresh(host, 2)}`];
      expect(await holdfast(host, ...argv)).toMatch(/addresses of \w+: net0=.*, net2=10\.88\.2\./);
      expect(await holdfast(host, ...argv)).toMatch(/^unchanged/);
    }
    for (const host of cluster.lab.hosts) await untilUp(host, 'net2');
    expect(await mishaps(before)).toEqual([]);
  });

  it('moves a path to another network, and lives on it alone', async () => {
    const before = await cluster.lastEvent();
    for (const host of cluster.lab.hosts) {
      await address(host, 'add', fresh(host, 1), 'net1');
      await holdfast(host, 'link', 'set', host.name, `net1=${fresh(host, 1)}`);
    }
    for (const host of cluster.lab.hosts) await untilUp(host, 'net1');
    for (const host of cluster.lab.hosts) {
      await holdfast(host, 'link', 'delete', host.name, 'net2');
      await address(host, 'del', host.address(1), 'net1');
    }
    const active = await cluster.activeHost();
    for (const host of cluster.lab.hosts) if (host !== active) await cluster.lab.cut(host.name, 0);
    await cluster.until('the first path is down', ({ links }) =>
      links.every(({ link, up }) => up === (link === 'net1')),
    );
    // A command that is taken proves that streams are there as well.
    await holdfast(cluster.lab.hosts[0] as Host, 'node', 'attribute', 'alpha', 'rack', 'r1');
    const refused = await (cluster.lab.hosts[0] as Host).exec([
      join(projectRoot, 'bin/holdfast'),
      ...['link', 'set', 'alpha', 'net1=10.88.1.77'],
    ]);
    expect(refused.stderr).toContain('alpha would keep no path that works now');
    expect(refused.exitCode).toBe(107);
    await cluster.lab.heal();
    for (const host of cluster.lab.hosts) await untilUp(host, 'net0');
    expect(await mishaps(before)).toEqual([]);
  });

  it('finds a node again whose addresses were changed before anybody was told', async () => {
    const active = await cluster.activeHost();
    const host = cluster.lab.hosts.find((other) => other !== active) as Host;
    await host.stopUnit('holdfast');
    await address(host, 'del', host.address(0), 'net0');
    await address(host, 'del', fresh(host, 1), 'net1');
    await address(host, 'add', '10.77.0.50', 'net0');
    await address(host, 'add', '10.88.1.50', 'net1');
    await holdfast(host, 'link', 'set', host.name, 'net0=10.77.0.50', 'net1=10.88.1.50', '--here');
    await host.startUnit(await agentUnit());
    await cluster.untilCalm(patienceMs);
    for (const other of cluster.lab.hosts) await untilUp(other, 'net0');
    await untilUp(host, 'net1');
  });
});
