import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';

const config = `cluster: machines
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
groups:
  site: { members: [ip, web] }
`;
const units = {
  shop: `sh -c 'sleep 10; exec nginx -g "daemon off;"'`,
  cache: `sh -c 'dd if=/dev/zero bs=1100M count=1 iflag=fullblock | sleep infinity'`,
};
const soon = { timeout: 90_000, interval: 1000 };

describe('a unit of Type=simple that opens its port after 10 s', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let owner: Host;

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('test-costly', deb, { hosts: 2 }, config);
    for (const host of cluster.lab.hosts) {
      for (const [name, line] of Object.entries(units))
        await host.writeFile(
          `/etc/systemd/system/${name}.service`,
          `[Service]\nExecStart=${line}\n`,
        );
      await host.execOrThrow(['systemctl', 'daemon-reload']);
    }
    await apply(config.replace('systemd:nginx', 'systemd:shop'));
    owner = await cluster.activeHost();
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  async function apply(text: string): Promise<void> {
    await cluster.running.writeFile('/srv/cluster.yaml', text);
    await holdfast(cluster.running, 'apply', '-f', '/srv/cluster.yaml', '--yes', '--wait');
  }
  const says = async (...argv: readonly string[]) =>
    (await owner.exec(['holdfast', ...argv])).stdout.replace(/\s+/g, ' ');
  const kindsAfter = async (event: number) =>
    (await cluster.events(event)).map(({ what }) => what.kind);

  test('is costly after its first start, without a health check', async () => {
    await expect
      .poll(() => says('status'), soon)
      .toContain(`patience with ${owner.name}: 5.0 s, because a restart of web takes`);
    const { patience } = JSON.parse(await says('why', 'site', '--json'));
    expect(patience.node).toMatchObject({ ms: 5000, resource: 'web', why: 'measured' });
  });

  test('keeps its processes in a pause of 8 s', async () => {
    await holdfast(owner, 'resource', 'set', 'web', 'health=http', '--wait');
    const before = await cluster.lastEvent();
    await owner.execOrThrow([
      'sh',
      '-c',
      'systemctl kill -s STOP shop; sleep 8; systemctl kill -s CONT shop',
    ]);
    await expect.poll(() => kindsAfter(before), soon).toContain('answered');
    expect(await kindsAfter(before)).not.toContain('ordered');
  });

  test('is left alone during systemctl restart, also without any patience', async () => {
    await holdfast(owner, 'resource', 'set', 'web', 'patience=0s', '--wait');
    const before = await cluster.lastEvent();
    await owner.execOrThrow(['systemctl', 'restart', 'shop']);
    expect(await cluster.activeHost()).toBe(owner);
    await cluster.settled();
    expect(await kindsAfter(before)).not.toContain('unanswered');
  });

  test('is restarted if it hangs after that', async () => {
    const before = await cluster.lastEvent();
    await owner.execOrThrow(['systemctl', 'kill', '-s', 'STOP', 'shop']);
    await expect.poll(() => kindsAfter(before), { ...soon, timeout: 30_000 }).toContain('failed');
  });

  test('is not the only costly kind: a unit with more than 1 GiB is too', async () => {
    await apply('cluster: machines\nresources: { cache: { agent: "systemd:cache" } }\n');
    await expect
      .poll(() => says('why', 'cache'), soon)
      .toContain('because cache holds much memory');
  });
});
