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

test('a primary returns from a cut although a replica is ready for its promotion', async () => {
  const { primary, replica, lab } = await inMaintenance();
  for (const link of [0, 1]) await lab.cut(primary.name, link);
  await until('the replica has the score of a successor', async () => {
    const { members } = (await database.status(replica)).status.facts;
    const score = members.find(({ node }) => node === replica.name)?.attributes?.[
      'promotion-postgres'
    ];
    return members.some(({ presence }) => presence === 'down') && score === '1000';
  });
  await lab.heal();
  await database.nextCommitMs();
  await type('maintenance', 'off');
  expect(await database.whole()).toBe(primary);
});

test('all copies return after a network failure that outlasts their pause', async () => {
  const { primary, replica, lab } = await inMaintenance();
  for (const { name } of [primary, replica]) for (const link of [0, 1]) await lab.cut(name, link);
  for (const host of lab.hosts)
    await until(
      `the pause ends on ${host.name}`,
      async () => (await host.execOrThrow(['sh', '-c', 'pgrep -x postgres; :'])) === '',
    );
  await lab.heal();
  const streaming = "select count(*) from pg_stat_replication where state = 'streaming'";
  await until('both replicas stream', async () => (await sql(primary, streaming)) === '2\n');
  await database.nextCommitMs();
  await type('maintenance', 'off');
  expect(await database.whole()).toBe(primary);
});

test('a replica that a person has promoted keeps its commits, and one that was ahead of it gets new data', async () => {
  const { primary, replica, lab } = await inMaintenance();
  const presence = async () =>
    (await database.status(replica)).status.facts.members.find(({ node }) => node === primary.name)
      ?.presence;
  const ahead = await database.replicaOf(primary, 'async');
  const sender = await sql(
    primary,
    "select pid from pg_stat_replication where sync_state = 'sync'",
  );
  await primary.execOrThrow(['kill', '-STOP', sender.trim()]);
  await sql(primary, 'set synchronous_commit = local; create table lost ()');
  await until('one replica is ahead', async () => (await sql(ahead, 'table lost')) === '');
  for (const link of [0, 1]) await lab.cut(primary.name, link);
  await until('the primary is down', async () => (await presence()) === 'down');
  await sql(replica, 'select pg_promote()');
  await sql(replica, 'set synchronous_commit = local; create table by_hand ()');
  await lab.heal();
  await until(
    'it is back',
    async () => (await presence()) === 'joined' && (await database.status(replica)).status.settled,
  );
  await type('maintenance', 'off');
  expect(await sql(await database.whole(), 'table by_hand')).toBe('');
});
