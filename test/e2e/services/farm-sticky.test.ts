import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { holdfast, type TestCluster } from '../cluster.ts';
import { farmAddresses, farmCluster, farmConfig, holderOf } from '../farm-cluster.ts';

const soon = { timeout: 60_000, interval: 500 };
const [address] = farmAddresses;
const clients = Array.from({ length: 12 }, (_, i) => `10.77.0.${200 + i}`);

/** Without the table, `roundrobin` gives each new connection the next back end. */
const config = (more = ''): string =>
  farmConfig(more).replace('sticky: cookie', 'sticky: address\n    algorithm: roundrobin');

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await farmCluster('farm-sticky');
  await cluster.configure(config());
  const add = clients.map((client) => `ip address add ${client}/24 dev net0`).join(' && ');
  await cluster.host('gamma').execOrThrow(['/bin/sh', '-c', add]);
}, 300_000);
afterAll(() => cluster?.down());

/** The back end of each client. They ask in this order, so another order shows whether a balancer has remembered them. */
async function backEnds(
  order: readonly string[],
  at: string = address,
): Promise<Record<string, string>> {
  const lines = order.map((client) => `echo $(curl -s -m 5 --interface ${client} http://${at}/)`);
  const answers = await cluster.host('gamma').execOrThrow(['/bin/sh', '-c', lines.join(';')]);
  return Object.fromEntries(order.map((client, i) => [client, answers.split('\n')[i] ?? '']));
}

async function askHaproxy(host: Host, command: string): Promise<string> {
  const script = '$s = IO::Socket::UNIX->new(shift) or exit; print $s shift, "\\n"; print <$s>';
  const socket = '/run/holdfast/farms/shop/admin.sock';
  return (await host.exec(['perl', '-MIO::Socket::UNIX', '-e', script, socket, command])).stdout;
}

const untilShared = (host: Host): Promise<void> =>
  expect
    .poll(() => askHaproxy(host, 'show peers'), soon)
    .toMatch(/remote,active.*last_status=ESTA/);

const untilKnown = (host: Host): Promise<void> =>
  expect.poll(() => askHaproxy(host, 'show table shop'), soon).toContain(`used:${clients.length}`);

describe('a farm with `sticky: address`', { timeout: 180_000 }, () => {
  const balancers = (): readonly Host[] => ['alpha', 'beta'].map((name) => cluster.host(name));
  let first: Record<string, string>;

  it('gives a client the same back end at both addresses', async () => {
    for (const host of balancers()) await untilShared(host);
    first = await backEnds(clients);
    expect(new Set(Object.values(first))).toEqual(
      new Set(['alpha:8080', 'beta:8080', 'gamma:8080']),
    );
    for (const host of balancers()) await untilKnown(host);
    expect(await backEnds(clients.toReversed(), farmAddresses[1])).toEqual(first);
  });

  it('refuses a peer without the key of a balancer', async () => {
    const hello = 'HAProxyS 2.1\\nalpha\\nbeta 1 1\\n';
    const target = `${cluster.host('alpha').address()}:7410`;
    const script = `printf '${hello}' | openssl s_client -quiet -connect ${target}`;
    const { stdout, stderr } = await cluster.host('gamma').exec(['/bin/sh', '-c', script]);
    expect(stderr).toMatch(/certificate required/);
    expect(stdout).toBe('');
  });

  it('warns while a firewall keeps the balancers apart, and keeps its clients at a reload', async () => {
    const alpha = cluster.host('alpha');
    const gamma = cluster.host('gamma');
    const chain = 'add table inet t; add chain inet t i { type filter hook input priority 0; }';
    const rules = ['dport', 'sport'].map(
      (end) => `add rule inet t i iifname net0 tcp ${end} 7410 drop`,
    );
    await alpha.execOrThrow(['nft', [chain, ...rules].join(';')]);
    const status = (): Promise<string> => holdfast(gamma, ['status', '--all']);
    await expect.poll(status, soon).toMatch(/takeover by\s+beta: no connection to TCP port 7410/);
    const version = await askHaproxy(alpha, 'show info');
    await cluster.configure(config('    connections: 999\n'));
    expect(version).not.toContain('Maxconn: 999\n');
    await expect.poll(() => askHaproxy(alpha, 'show info'), soon).toContain('Maxconn: 999\n');
    await untilKnown(alpha);
    await alpha.execOrThrow(['nft', 'delete table inet t']);
    await expect.poll(status, soon).not.toContain('7410');
    expect(await backEnds(clients.toReversed())).toEqual(first);
  });

  it('keeps them when their balancer loses its power, and when it returns', async () => {
    const lost = await holderOf(cluster, address);
    const staying = clients.filter((client) => !first[client]?.startsWith(lost.name)).toReversed();
    await lost.powerOff();
    await expect
      .poll(() => backEnds(staying.slice(0, 1)), soon)
      .not.toEqual({ [staying[0] ?? '']: '' });
    expect(first).toMatchObject(await backEnds(staying));
    await lost.powerOn();
    await untilKnown(lost);
    await cluster.untilCalm();
    for (const at of farmAddresses) expect(first).toMatchObject(await backEnds(staying, at));
  });
});
