import { afterAll, beforeAll, expect, test } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { servingNodes } from '../../src/features/coordination/problems.ts';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { agentUnit, floatingIp, holdfast, TestCluster, webConfig } from './cluster.ts';
import { startCoordination } from './coordination-unit.ts';
import { builtPrograms } from './programs.ts';

let cluster: TestCluster;

beforeAll(async () => {
  const config = `${webConfig('default')}coordination: {}\n`;
  cluster = await TestCluster.up({ name: 'e2e-votes', hosts: 5, config });
  const agent = await agentUnit();
  await Promise.all(cluster.lab.hosts.map((host) => startCoordination(host, [agent])));
}, 300_000);

afterAll(async () => {
  await cluster?.down();
});

function votersOf({ raft }: StatusReport): string {
  return raft.voters.toSorted().join(', ');
}

async function untilServed(notFrom: Host): Promise<void> {
  const observer = await cluster.lab.observe({ address: floatingIp });
  try {
    await observer.waitForAnswer({ notFrom: notFrom.name, timeoutMs: 60_000 });
  } finally {
    await observer.stop();
  }
}

/** The output of a command that ends with an exit code other than 0 while there is no quorum. */
async function screenOf(host: Host, argv: readonly string[]): Promise<string> {
  const { stdout } = await host.exec([nodePath, `${await builtPrograms()}/cli.js`, ...argv]);
  return stdout.replace(/\s+/g, ' ');
}

test('of five hosts the last two serve, and after a power cut all wait for the last voters', async () => {
  await cluster.until('five voters', ({ raft }) => raft.voters.length === 5);
  expect(await holdfast(await cluster.leader(), ['quorum', 'status'])).toContain(
    '3 nodes may fail one after the other',
  );
  const failed: Host[] = [];
  while (cluster.running.length > 2) {
    await cluster.until(
      'all voters work',
      ({ raft }) =>
        raft.quorate &&
        raft.voters.length % 2 === 1 &&
        failed.every(({ name }) => !raft.voters.some((voter) => voter === name)),
    );
    await cluster.until('the hosts that are on have the only coordination servers', (status) => {
      const { length } = cluster.running;
      const servers = status.coordination?.servers ?? [];
      // The group began with the first node alone, and new servers serve before they vote.
      const voting = servers.filter(({ votes }) => votes).length;
      const isWhole =
        servers.length === length && voting >= (length % 2 === 1 ? length : length - 1);
      return isWhole && servingNodes(status).length === length;
    });
    await cluster.untilCalm();
    const host = await cluster.activeHost();
    await host.powerOff();
    failed.push(host);
    await untilServed(host);
  }
  const last = votersOf(await cluster.untilCalm());
  const [kept, other] = cluster.running;
  const [first, second, third] = failed;
  if (!kept || !other || !first || !second || !third) throw new Error('there are five hosts');
  expect(last).toBe([kept.name, other.name, third.name].toSorted().join(', '));

  await holdfast(kept, ['tree', 'create', '/last', 'two']);

  await Promise.all([kept.powerOff(), other.powerOff()]);
  await Promise.all([first, second, kept].map((host) => host.powerOn()));
  for (const host of cluster.running) {
    await cluster.until('the last voters are known', (status) => votersOf(status) === last, {
      host,
    });
    expect(await screenOf(host, ['status'])).toContain(`of the last 3 voters (${last})`);
    expect(await screenOf(host, ['quorum', 'status'])).toContain(`${host.name}: ${last} start or`);
  }

  await other.powerOn();
  await untilServed(third);
  await third.powerOn();
  await cluster.until('five voters again', ({ raft }) => raft.voters.length === 5);
  await cluster.until('five servers again', (status) => servingNodes(status).length === 5);
  expect(await holdfast(first, ['tree', 'get', '/last'])).toBe('two');
  await cluster.untilCalm();
}, 600_000);
