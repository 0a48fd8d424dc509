import { afterAll, beforeAll, expect, test } from 'vitest';
import { sql } from '../e2e/services/database-cluster.ts';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { DatabaseMachines } from './database-machines.ts';
import { holdfast, until } from './machine-cluster.ts';

let database: DatabaseMachines;
const shell = (host: Host, script: string) => host.execOrThrow(['sh', '-ec', script]);
const unthrottle = (host: Host) => host.exec(['tc', 'qdisc', 'del', 'dev', 'net0', 'root']);

beforeAll(async () => {
  database = await DatabaseMachines.up('pglag');
  await holdfast(database.cluster.running, 'set', 'loss-limit=0', '--yes');
});
afterAll(() => database?.down());

/** A replica with a slow connection becomes the synchronous one while it lacks confirmed commits. The other has them all. */
async function lagging(): Promise<Record<'primary' | 'slow' | 'fast', Host>> {
  const primary = await database.safePrimary();
  const fast = await database.replicaOf(primary, 'sync');
  const slow = await database.replicaOf(primary, 'async');
  // A replica that times out and connects again is not made synchronous before it has nearly caught up.
  await sql(primary, 'alter system set wal_sender_timeout = 0');
  await sql(primary, 'select pg_reload_conf()');
  await shell(
    primary,
    `tc qdisc add dev net0 root handle 1: htb; tc class add dev net0 parent 1: classid 1:1 htb rate 500kbit
    tc filter add dev net0 parent 1: protocol ip u32 match ip dst ${slow.address(0)} match ip sport 5432 0xffff flowid 1:1`,
  );
  await sql(primary, "select pg_logical_emit_message(true, 'test', repeat('x', 14 << 20))");
  for (let count = 0; count < 20; count += 1) await database.nextCommitMs();
  await holdfast(primary, 'node', 'standby', fast.name);
  await until('the agent would promote the slow replica', async () => {
    const { members } = (await database.status()).status.facts;
    return (
      members.find(({ node }) => node === slow.name)?.attributes?.['promotion-postgres'] === '100'
    );
  });
  await holdfast(primary, 'node', 'online', fast.name);
  await until(
    'the other is back',
    async () => (await database.replicaOf(primary, 'async')) === fast,
  );
  return { primary, slow, fast };
}

/** Waits until the slow replica has won the agent's election, which a promotion also counts as. */
async function expectNoPromotion(slow: Host): Promise<void> {
  await until('the agent has chosen the slow replica', async () => {
    const { members } = (await database.status(slow)).status.facts;
    return (
      members.find(({ node }) => node === slow.name)?.attributes?.['promotion-postgres'] === '1000'
    );
  });
  const lacking = await database.lackingOn(slow);
  expect(lacking).toBeGreaterThan(0);
  expect(await sql(slow, 'select pg_is_in_recovery()'), `${lacking} commits are lost`).toBe('t\n');
}

async function problems(): Promise<string> {
  return (await database.status()).problems.map(({ text }) => text).join('\n');
}

async function restartAgent(host: Host): Promise<void> {
  const agent = 'pgrep -P "$(systemctl show -P MainPID holdfast)" -f agent';
  const before = await shell(host, agent);
  await shell(host, `kill -KILL ${before}`);
  await until(
    'the next agent answers',
    async () =>
      (await shell(host, agent)) !== before && (await database.status(host)).status.settled,
  );
}

test('a lagging replica is not promoted after a power-off, and the primary returns with all commits', async () => {
  const { primary, slow } = await lagging();
  await restartAgent(primary);
  const warning = await problems();
  await primary.powerOff();
  await expectNoPromotion(slow);
  expect(warning).toContain(`replica on ${slow.name} has not caught up`);
  console.log(await holdfast(slow, 'status'));
  await primary.powerOn();
  await unthrottle(primary);
  expect(await database.whole()).toBe(primary);
});

test('nor after a standby of the primary, which --safe refuses', async () => {
  const { primary, slow } = await lagging();
  await expect(holdfast(slow, 'node', 'standby', primary.name, '--safe')).rejects.toThrow(
    'not safe',
  );
  await holdfast(slow, 'node', 'standby', primary.name);
  await expectNoPromotion(slow);
  await unthrottle(primary);
  await follow(slow, { code: 'commits-missing', proposes: `holdfast node online ${primary.name}` });
  expect(await database.whole()).toBe(primary);
});

test('it is promoted once it has caught up, and the crashed primary returns without a command', async () => {
  const { primary, slow } = await lagging();
  await restartAgent(primary);
  await unthrottle(primary);
  await expect(holdfast(slow, 'resource', 'force-promote', 'database', '--yes')).rejects.toThrow(
    'needs no force',
  );
  await database.powerCycle();
  expect(await database.whole()).toBe(slow);
});

test('a forced promotion takes the best replica, and only a person replaces the previous primary', async () => {
  const { primary, slow, fast } = await lagging();
  await primary.powerOff();
  await follow(slow, {
    code: 'commits-missing',
    proposes: `start ${primary.name}; or, to accept their loss: holdfast resource force-promote postgres`,
    answer: 'postgres',
  });
  await primary.powerOn();
  await until('its data is kept', async () => (await problems()).includes('may be the only copy'));
  console.log(await holdfast(slow, 'status'));
  expect(await holdfast(primary, 'resource', 'reinit', 'postgres')).toContain('former data is in');
  expect(await database.whole()).toBe(fast);
});
