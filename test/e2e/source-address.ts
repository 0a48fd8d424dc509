import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { floatingIp, type TestCluster } from './cluster.ts';

let cluster: TestCluster;
let owner: Host;
let since: number;

/** The sources that the table `main` gives for the host's own network and for the default route. */
async function sources(host: Host = owner): Promise<readonly string[]> {
  const lines = (await host.execOrThrow(['ip', 'route', 'show', 'dev', 'net0'])).match(/.+/g) ?? [];
  return lines.map((line) => /src (\S+)/.exec(line)?.[1] ?? host.address());
}

async function expectSound(): Promise<void> {
  await cluster.untilCalm();
  const active = await cluster.activeHost();
  for (const host of cluster.hosts) {
    const source = host === active ? floatingIp : host.address();
    expect(await sources(host)).toEqual([source, source]);
  }
  const events = await cluster.events(active, since);
  expect(events.filter(({ what }) => what.kind === 'failed')).toEqual([]);
}

const untilOwnSources = (): Promise<void> =>
  expect.poll(() => sources(), { timeout: 60_000 }).toEqual([owner.address(), owner.address()]);

const untilTakenOver = (): Promise<unknown> =>
  cluster.until(
    'another node has the service',
    ({ facts }) =>
      facts.instances.some(
        (it) => it.instance === 'web' && it.node !== owner.name && it.assignment,
      ),
    { host: cluster.hosts.find((host) => host !== owner) ?? owner },
  );

/** The tests of a group with the real agent IPsrcaddr. The cluster has a group of `ip` and `web`, as `config` says. */
export function testSourceAddress(config: string, up: () => Promise<TestCluster>): void {
  beforeAll(async () => {
    cluster = await up();
    for (const host of cluster.hosts)
      await host.execOrThrow(['ip', 'route', 'replace', 'default', 'via', '10.77.0.254']);
    const source = `  source:
    agent: "ocf:heartbeat:IPsrcaddr"
    with: { ipaddress: ${floatingIp}, cidr_netmask: "24" }
groups:`;
    await cluster.configure(
      config.replace('[ip, web]', '[ip, source, web]').replace('groups:', source),
    );
    await cluster.activeHost('source');
  });
  afterAll(() => cluster?.down());
  beforeEach(async () => {
    await cluster.lab.heal();
    await cluster.untilCalm();
    [owner, since] = [await cluster.activeHost(), await cluster.lastEvent()];
    expect(await sources()).toEqual([floatingIp, floatingIp]);
  });

  it('with IPsrcaddr a paused node keeps its routes, and they get their source back', async () => {
    await cluster.lab.partition(cluster.hosts.map(({ name }) => [name]));
    await untilOwnSources();
    await cluster.lab.heal();
    await expectSound();
  });

  it('IPsrcaddr does not block the group after a takeover', async () => {
    const others = cluster.hosts.filter((host) => host !== owner).map(({ name }) => name);
    await cluster.lab.partition([[owner.name], others]);
    await untilTakenOver();
    await untilOwnSources();
    await cluster.lab.heal();
    await expectSound();
  });

  it('a frozen node whose address has expired joins again with its routes', async () => {
    await owner.freeze();
    await untilTakenOver();
    await owner.thaw();
    await expectSound();
  });
}
