import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { TestCluster } from '../cluster.ts';
import { exampleConfig, exampleFile, exampleHosts, installFile } from '../services/example.ts';
import { DataTrial } from './data-trial.ts';
import {
  addressHost,
  createShop,
  entriesOn,
  patience,
  shopClients,
  sql,
} from './mariadb-clients.ts';

let cluster: TestCluster;
let trial: DataTrial;

async function install(host: Host): Promise<void> {
  await installFile(host, 'galera', '70-cluster.cnf', '/etc/mysql/mariadb.conf.d/70-cluster.cnf');
}

/** Waits until the cluster has promoted a host, and its server is one of three that take writes. */
async function untilJoined(host: Host): Promise<void> {
  const state = `select group_concat(variable_value order by variable_name) from information_schema.global_status
    where variable_name in ('wsrep_cluster_size', 'wsrep_local_state_comment')`;
  await vi.waitFor(async () => expect(await sql(host, state)).toBe('3,Synced'), patience);
  await cluster.untilCalm(patience.timeout);
}

async function untilMember(host: Host): Promise<void> {
  const options = { host, timeoutMs: patience.timeout };
  await cluster.until(`${host.name} is a member`, ({ lease }) => lease.standing, options);
}

/** Runs the commands of the README that follow a sentence. */
async function followReadme(host: Host, sentenceEnd: string): Promise<void> {
  const [, rest = ''] = exampleFile('galera', 'README.md').split(`${sentenceEnd}:\n\n`);
  const [commands = ''] = rest.split('\n\n');
  expect(commands).toContain('holdfast');
  await host.execOrThrow(['sh', '-ec', commands], { timeoutMs: patience.timeout });
}

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `galera-${process.pid % 100_000}`,
    hosts: exampleHosts,
    // Hosts are lost again and again here, and must take part all the same.
    config: `options: { loss-limit: 0 }\n${exampleConfig('galera')}`,
    prepare: install,
    startMaxMs: 400_000,
  });
  for (const host of cluster.hosts) await untilJoined(host);
  await createShop(await addressHost(cluster));
  trial = new DataTrial(cluster, {
    clients: shopClients(cluster.lab),
    hasSeveralPrimaries: true,
    serving: (except) => addressHost(cluster, except),
    rejoin: untilJoined,
    read: async () => {
      const host = await addressHost(cluster);
      // Commits of other nodes may not be applied here yet.
      await sql(host, 'set wsrep_sync_wait = 1; select count(*) from shop.entries');
      return await entriesOn(host);
    },
  });
}, 900_000);
afterAll(async () => {
  await trial?.stop();
  await cluster?.down();
});

describe('examples/galera', { timeout: 600_000 }, () => {
  it.each([
    ['a power-off', () => trial.powerOff()],
    ['a partition', () => trial.partition()],
    ['a planned move', () => trial.plannedMove()],
  ])('loses no confirmed write in %s, and the node joins again', async (_name, fault) => {
    expect((await fault()).late).toEqual([]);
    expect(await trial.lost()).toEqual([]);
  });

  it('waits for the node with the last commits after all nodes were off, and begins there', async () => {
    // The agent prefers the last node of its list if all have the same data, so that one is made to lack commits.
    const first = cluster.host('alpha');
    const second = cluster.host('bravo');
    const behind = cluster.host('charlie');
    await behind.powerOff();
    await addressHost(cluster, behind);
    await trial.untilWrites();
    await Promise.all([first.powerOff(), second.powerOff()]);

    await Promise.all([behind.powerOn(), second.powerOn()]);
    await cluster.until(
      'two nodes have reported their last commit',
      ({ facts, lease, settled }) =>
        lease.standing &&
        settled &&
        facts.members.filter(({ attributes = {} }) => 'galera-last-committed' in attributes)
          .length === 2,
      { timeoutMs: patience.timeout },
    );
    for (const host of [behind, second]) await expect(sql(host, 'select 1')).rejects.toThrow();

    await first.powerOn();
    for (const host of cluster.hosts) await untilJoined(host);
    await trial.untilWrites();
    expect(await trial.lost()).toEqual([]);
  });

  it('continues without a node that does not return, and takes it back, as the README says', async () => {
    const missing = cluster.host('alpha');
    const other = cluster.host('bravo');
    await missing.powerOff();
    await addressHost(cluster, missing);
    await trial.untilWrites();
    const left = cluster.running;
    await Promise.all(left.map((host) => host.powerOff()));
    await Promise.all(left.map((host) => host.powerOn()));
    await untilMember(other);
    await followReadme(other, 'only it has');
    await trial.untilWrites();

    await missing.powerOn();
    await untilMember(missing);
    await followReadme(missing, 'restarts all servers');
    for (const host of cluster.hosts) await untilJoined(host);
    await trial.untilWrites();
    expect(await trial.lost()).toEqual([]);
  });
});
