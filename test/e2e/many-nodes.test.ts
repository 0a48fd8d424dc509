import { afterAll, beforeAll, expect, test } from 'vitest';
import { VOTERS_MAX } from '../../src/model/quorum/survival.ts';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast, TestCluster, webConfig } from './cluster.ts';

const HOSTS = Number(process.env.HOLDFAST_TEST_NODES ?? 50);

let cluster: TestCluster;
let workers: readonly Host[];

/** The hosts with which a host has a TCP connection. */
async function peersOf(host: Host): Promise<ReadonlySet<string>> {
  const lines = await host.execOrThrow([
    'ss',
    '--tcp',
    '--numeric',
    '--no-header',
    'state',
    'established',
  ]);
  const isPeer = (other: Host): boolean =>
    other !== host && [0, 1].some((link) => lines.includes(`${other.address(link)}:`));
  return new Set(cluster.lab.hosts.filter(isPeer).map(({ name }) => name));
}

function worker(at: number): Host {
  const host = workers.at(at);
  if (host === undefined) throw new Error('there are too few workers');
  return host;
}

beforeAll(async () => {
  // All hosts share the processors of one machine, and with the default times their hearts alone take more than one.
  const config = webConfig('default').replace('options: {', 'options: { detect: { min: 3s },');
  cluster = await TestCluster.up({ name: 'e2e-many', config, hosts: HOSTS, joinAtOnce: 5 });
  const { raft } = await cluster.until(
    'all votes are given',
    (status) => status.raft.voters.length === VOTERS_MAX,
  );
  workers = cluster.lab.hosts.filter(({ name }) => !raft.voters.some((voter) => voter === name));
}, 900_000);

afterAll(async () => {
  await cluster?.down();
});

test('a worker is connected to the voters, and to another worker when a command asks that one', async () => {
  const asking = worker(-1);
  const asked = worker(-2);
  expect((await peersOf(asking)).size).toBe(VOTERS_MAX);
  await holdfast(asking, ['run', `--nodes=${asked.name}`, '--', 'true']);
  expect(await peersOf(asking)).toContain(asked.name);
  const links = await cluster.get('/v1/links', asking);
  const answered = links?.kind === 'links' ? links.nodes.filter(({ silent }) => !silent) : [];
  expect(answered).toHaveLength(HOSTS);
}, 120_000);

test('the status fits on one screen', async () => {
  const screen = await holdfast(worker(0), ['status']);
  expect(screen).toContain(`${HOSTS} of ${HOSTS} nodes`);
  expect(screen.split('\n').length).toBeLessThanOrEqual(24);
}, 60_000);

test('the service moves when its worker fails together with the leader', async () => {
  const owner = worker(-1);
  await holdfast(worker(0), ['resource', 'move', 'site', owner.name]);
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: owner.name, timeoutMs: 60_000 });
  const leader = await cluster.leader();
  await Promise.all([owner.powerOff(), leader.powerOff()]);
  await observer.waitForAnswer({ notFrom: owner.name, timeoutMs: 60_000 });
  expect((await observer.stop()).overlaps).toEqual([]);
  await cluster.until(
    'a worker has the vote of the leader',
    ({ raft }) =>
      raft.voters.length === VOTERS_MAX && raft.voters.every((voter) => voter !== leader.name),
  );
  const { facts } = await cluster.untilCalm();
  const lost = facts.members.filter(({ presence }) => presence !== 'joined');
  expect(lost.map(({ node }) => node).toSorted()).toEqual([owner.name, leader.name].toSorted());
}, 300_000);
