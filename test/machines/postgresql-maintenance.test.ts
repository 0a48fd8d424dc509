import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { sql } from '../e2e/services/database-cluster.ts';
import { DatabaseMachines } from './database-machines.ts';
import { holdfast, until } from './machine-cluster.ts';

let database: DatabaseMachines;
const type = (...words: string[]) => holdfast(database.cluster.running, ...words, '--yes');

beforeAll(async () => {
  database = await DatabaseMachines.up('pgmaint');
  await type('set', 'loss-limit=0', 'pause-max=10s');
});
afterEach(() => type('maintenance', 'off'));
afterAll(() => database?.down());

async function inMaintenance() {
  const primary = await database.safePrimary();
  const replica = await database.replicaOf(primary, 'sync');
  await type('maintenance', 'on');
  return { primary, replica, lab: database.cluster.lab };
}

const started = (host) => sql(host, 'select pg_postmaster_start_time()');
const untilShown = (host, { name }, wanted) =>
  until(`${name} is ${wanted}`, async () => {
    const { facts, settled } = (await database.status(host)).status;
    return settled && facts.members.find(({ node }) => node === name)?.presence === wanted;
  });

test('no copy restarts for a cut of the primary, or for the end', async () => {
  const { primary, replica, lab } = await inMaintenance();
  const before = await Promise.all(lab.hosts.map(started));
  for (const link of [0, 1]) await lab.cut(primary.name, link);
  await untilShown(replica, primary, 'down');
  expect(await sql(primary, 'select 1')).toBe('1\n');
  await lab.heal();
  await untilShown(replica, primary, 'joined');
  await database.nextCommitMs();
  await type('maintenance', 'off');
  expect(await database.whole()).toBe(primary);
  expect(await Promise.all(lab.hosts.map(started))).toEqual(before);
});

test('commits do not wait for a synchronous replica that a person has stopped', async () => {
  const { primary, replica } = await inMaintenance();
  await replica.execOrThrow(['pkill', '-INT', '--oldest', '-x', 'postgres']);
  await until(
    'the replica has stopped',
    async () => (await replica.exec(['pgrep', '-x', 'postgres'])).exitCode === 1,
  );
  await database.nextCommitMs();
  await type('maintenance', 'off');
  expect(await database.whole()).toBe(primary);
});

test('unmanaged copies return after a network failure that outlasts their pause', async () => {
  const primary = await database.safePrimary();
  const { lab } = database.cluster;
  await type('resource', 'unmanage', 'postgres');
  await lab.partition(lab.hosts.map(({ name }) => [name]));
  for (const host of lab.hosts)
    await until(
      `the pause ends on ${host.name}`,
      async () => (await host.execOrThrow(['sh', '-c', 'pgrep -x postgres; :'])) === '',
    );
  await lab.heal();
  const streaming = "select count(*) from pg_stat_replication where state = 'streaming'";
  await until('both replicas stream', async () => (await sql(primary, streaming)) === '2\n');
  await database.nextCommitMs();
  await type('resource', 'manage', 'postgres');
  expect(await database.whole()).toBe(primary);
});

test('a replica that a person has promoted keeps its commits, and one that was ahead of it gets new data', async () => {
  const { primary, replica } = await inMaintenance();
  const ahead = await database.replicaOf(primary, 'async');
  const sender = await sql(
    primary,
    "select pid from pg_stat_replication where sync_state = 'sync'",
  );
  await primary.execOrThrow(['kill', '-STOP', sender.trim()]);
  await sql(primary, 'set synchronous_commit = local; create table lost ()');
  await until('one replica is ahead', async () => (await sql(ahead, 'table lost')) === '');
  await primary.execOrThrow(['pkill', '-KILL', '-x', 'postgres']);
  await sql(replica, 'select pg_promote()');
  await sql(replica, 'set synchronous_commit = local; create table by_hand ()');
  const since = await started(replica);
  await type('maintenance', 'off');
  await database.nextCommitMs();
  expect(await database.whole()).toBe(replica);
  expect([await sql(replica, 'table by_hand'), await started(replica)]).toEqual(['', since]);
});
