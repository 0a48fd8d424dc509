import { afterAll, beforeAll, expect, test } from 'vitest';
import { sql } from '../e2e/services/database-cluster.ts';
import type { Host } from '../lab/host.ts';
import { DatabaseMachines } from './database-machines.ts';
import { until } from './machine-cluster.ts';

let database: DatabaseMachines;
beforeAll(async () => {
  database = await DatabaseMachines.up('pgreturn');
});
afterAll(() => database?.down());

/** Sends a signal to the server of a host and to its children. */
function signal(host: Host, name: string): Promise<string> {
  const script = `pid=$(head -n 1 /var/lib/postgresql/shop/postmaster.pid); kill -${name} $pid $(pgrep -P $pid); :`;
  return host.execOrThrow(['sh', '-c', script]);
}

async function untilWaiting(host: Host): Promise<void> {
  await until(`${host.name} waits for a primary`, async () => {
    const { status } = await database.status(host);
    return status.facts.failures.some(
      ({ node, reason }) => node === host.name && reason.includes('no copy is promoted'),
    );
  });
}

test('all three servers are killed, and return without waiting for a notification', async () => {
  const { cluster } = database;
  await database.safePrimary();
  const after = await cluster.lastEvent();
  const kill = () => Promise.all(cluster.lab.hosts.map((host) => signal(host, 'KILL')));
  console.log(`all killed: ${await database.downtimeMs(kill)} ms without a commit`);
  await database.whole();
  expect((await cluster.events(after)).filter(({ what }) => what.kind === 'notice-late')).toEqual(
    [],
  );
});

test('a replica that was ahead of the promoted one gets new data too', async () => {
  const primary = await database.safePrimary();
  const ahead = await database.replicaOf(primary, 'async');
  const sender = await sql(
    primary,
    "select pid from pg_stat_replication where sync_state = 'sync'",
  );
  await primary.execOrThrow(['kill', '-STOP', sender.trim()]);
  await sql(primary, 'set synchronous_commit = local; create table unconfirmed ()');
  await until('one replica has it', async () => (await sql(ahead, 'table unconfirmed')) === '');
  await signal(primary, 'KILL');
  await database.whole();
  expect(await sql(ahead, "select to_regclass('unconfirmed') is null")).toBe('t\n');
});

test('after a power cut of all, only the last primary is unlocked, although an earlier one is back first', async () => {
  const earlier = await database.safePrimary();
  const last = await database.replicaOf(earlier, 'sync');
  const third = await database.replicaOf(earlier, 'async');
  // Without a replica, the next commits are on the last primary only.
  await sql(third, "alter system set primary_conninfo = ''");
  await sql(third, 'select pg_reload_conf()');
  await database.downtimeMs(() => earlier.powerOff());
  await sql(third, 'alter system reset primary_conninfo');
  await Promise.all([last.powerOff(), third.powerOff()]);
  await Promise.all([earlier.powerOn(), third.powerOn()]);
  await untilWaiting(earlier);
  expect(JSON.stringify((await database.status()).problems)).not.toContain('reinit');
  await last.powerOn();
  expect(await database.whole()).toBe(last);
});
