import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { TestCluster } from './cluster.ts';

const head = 'cluster: lab\noptions: { detect: { min: 3s } }';
const config = `${head}
resources:
  four: { agent: address, with: { ip: 10.77.0.100/24, mac: virtual, mac-device: gw } }
  six: { agent: address, with: { ip: "fd77::100/64" } }
  local: { agent: address, with: { ip: "fe80::100/64", device: net0 } }
  quiet: { agent: address, with: { ip: 10.77.1.100/24 } }
groups:
  site: { members: [four, six, local, quiet] }
`;

let cluster: TestCluster;
let holder: Host;

function drop(host: Host, family: string, match: string): Promise<string> {
  const chain = `chain input { type filter hook input priority 0; ${match} drop; }`;
  return host.execOrThrow(['nft', `table ${family} fault { ${chain}; }`]);
}

async function silent(): Promise<readonly string[]> {
  const { silentAddresses = [] } = (await cluster.status()) ?? {};
  return silentAddresses.map(({ resource, cause }) => `${resource} ${cause}`);
}

beforeAll(async () => {
  // On this path no ping is ever answered, which is no fault.
  const prepare = async (host: Host) =>
    void (await drop(host, 'ip', 'iifname net1 icmp type echo-request'));
  cluster = await TestCluster.up({ name: 'pings', config: head, prepare });
});
afterAll(() => cluster?.down());

test('an address that has never answered is named if its node answers', async () => {
  for (const host of cluster.hosts) await drop(host, 'inet', 'iifname gw');
  await cluster.configure(config);
  await expect.poll(silent).toEqual(['four no-ping']);
  for (const host of cluster.hosts) await host.execOrThrow(['nft', 'delete table inet fault']);
  await expect.poll(silent).toEqual([]);
  holder = await cluster.activeHost('four');
});

test('the fault of one observer is not that of the address', async () => {
  const deaf = cluster.hosts.find((host) => host !== holder) ?? expect.fail();
  const reports = async () =>
    (await cluster.status())?.facts.members.flatMap(
      (it) => it.attributes?.['pinged-addresses'] ?? [],
    );
  await expect.poll(reports).toEqual([]);
  await drop(deaf, 'inet', 'ip saddr 10.77.0.100');
  await expect.poll(reports).toHaveLength(2);
  expect(await silent()).toEqual([]);
  await deaf.execOrThrow(['nft', 'delete table inet fault']);
  await expect.poll(reports).toEqual([]);
});

test('IPv6 addresses that answer no longer are named, and a move helps', async () => {
  await drop(holder, 'inet', 'icmpv6 type echo-request');
  await expect.poll(silent).toEqual(['six no-ping', 'local no-ping']);
  expect(await cluster.activeHost('four')).toBe(holder);
  await follow(holder, { code: 'address-silent', proposes: 'holdfast resource move six' });
  await cluster.untilCalm();
  holder = await cluster.activeHost('four');
});

test('where pings are dropped, ARP is still asked', async () => {
  await drop(holder, 'arp', 'arp daddr ip 10.77.1.100');
  await expect.poll(silent, { timeout: 120_000 }).toEqual(['quiet no-neighbour']);
  await follow(holder, {
    code: 'address-silent',
    proposes: 'holdfast resource set quiet health=off',
  });
});
