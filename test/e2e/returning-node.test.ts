import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { placeSite } from '../bench/bench-cluster.ts';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast, TestCluster, webConfig } from './cluster.ts';

const floatingIp6 = 'fd77::64';
const addresses = [floatingIp, floatingIp6];
const config = webConfig('default').replace(
  `${floatingIp}/24`,
  `"${floatingIp}/24,${floatingIp6}/64"`,
);

/** The announcements of a start end after this time. They would hide that later ones are missing. */
const START_ANNOUNCEMENTS_MS = 11_000;
/** A woken node may keep its addresses for `detect.max`. */
const WOKEN_MS = 5_000;
/** With room for a busy machine, and far below the 30 s after which the client asks by itself. */
const repair = { timeout: 8_000, interval: 50 } as const;

let cluster: TestCluster;

/** The hardware addresses to which the client sends its packets for the floating addresses. */
async function clientUses(): Promise<readonly (string | undefined)[]> {
  const { stdout } = await cluster.lab.execOutside(['ip', '-json', 'neighbour', 'show']);
  const entries = JSON.parse(stdout) as readonly { dst: string; lladdr?: string }[];
  return addresses.map((address) => entries.find(({ dst }) => dst === address)?.lladdr);
}

/** As the replies of that host would. The kernel of a frozen host removes its addresses, that of a paused one does not. */
async function leadClientTo(host: Host): Promise<void> {
  const input = addresses
    .map((address) => `neigh replace ${address} lladdr ${host.mac()} dev net0 nud reachable\n`)
    .join('');
  expect(await cluster.lab.execOutside(['ip', '-batch', '-'], { input })).toMatchObject({
    exitCode: 0,
  });
}

async function untilClientUses(host: Host): Promise<void> {
  await expect.poll(clientUses, repair).toEqual([host.mac(), host.mac()]);
}

describe('an owner that wakes up after its addresses have moved', () => {
  beforeAll(async () => {
    cluster = await TestCluster.up({ name: `woken-${process.pid % 100_000}`, config });
  });
  afterAll(() => cluster?.down());

  it.each([
    { what: 'the new owner hears it', isApart: false },
    { what: 'only another node hears it', isApart: true },
  ])('does not keep a client if $what', async ({ isApart }) => {
    await cluster.untilCalm();
    const former = await cluster.activeHost('ip');
    await former.freeze();
    await expect.poll(() => cluster.activeHost('ip'), { timeout: 60_000 }).not.toBe(former);
    const owner = await cluster.activeHost('ip');
    await pause(START_ANNOUNCEMENTS_MS);
    if (isApart) await cluster.lab.partition([[owner.name], [former.name]]);

    await former.thaw();
    const thawedAt = performance.now();
    do {
      await leadClientTo(former);
      await untilClientUses(owner);
    } while (performance.now() < thawedAt + WOKEN_MS - 500);
    await cluster.lab.heal();
  });
});

describe('a pair whose nodes have both had addresses that may overlap', () => {
  beforeAll(async () => {
    cluster = await TestCluster.up({
      name: `twice-${process.pid % 100_000}`,
      hosts: 2,
      config: config.replace('[ip, web] }', '[ip, web], overlap: allowed }'),
    });
  });
  afterAll(() => cluster?.down());

  it('leads a client to the node that keeps them after the partition', async () => {
    const voter = await cluster.leader();
    const other = cluster.hosts.find((host) => host !== voter) ?? expect.fail('one host');
    await placeSite(cluster, true);
    await cluster.untilCalm();
    await pause(START_ANNOUNCEMENTS_MS);
    await leadClientTo(voter);
    await cluster.lab.partition([[voter.name], [other.name]]);
    await untilClientUses(other);

    await cluster.lab.heal();
    await cluster.untilCalm();
    expect((await cluster.activeHost('ip')).name).toBe(voter.name);
    await untilClientUses(voter);
  });

  it('does that also if a maintenance has begun during the partition', async () => {
    const voter = await cluster.leader();
    const other = cluster.hosts.find((host) => host !== voter) ?? expect.fail('one host');
    await cluster.lab.partition([[voter.name], [other.name]]);
    await untilClientUses(other);
    await holdfast(voter, ['maintenance', 'on', '--yes']);
    await leadClientTo(other);

    await cluster.lab.heal();
    await untilClientUses(voter);
  });
});
