import { expect, test, vi } from 'vitest';
import type { Host } from '../../lab/host.ts';
import type { Database } from './database.ts';

vi.stubEnv('HOLDFAST_DATABASE_RELEASE', 'trixie');
const { address, withDatabase } = await import('./database.ts');
const { Judge } = await import('./judge.ts');
const { bootLab, freshServer, sql, waitFor } = await import('./servers.ts');

/** PostgreSQL keeps a slot through a promotion only once the replica has made its copy permanent. */
async function untilSlotIsOnReplicas(db: Database): Promise<void> {
  const { replica, other } = await db.whole();
  const query = `select synced and not temporary and invalidation_reason is null
    from pg_replication_slots where slot_name = 'orders'`;
  for (const host of [replica, other])
    await waitFor(`${host.name} has the slot`, async () => (await sql(host, query)) === 't');
}

async function untilAllRows(db: Database, subscriber: Host): Promise<void> {
  await db.writer.next(20);
  const count = db.writer.commits.length;
  await waitFor('the subscriber has all confirmed commits', async () => {
    expect((await db.writer.lackingOn(subscriber, count)).length).toBe(0);
    return true;
  });
}

test(
  'a subscriber gets every row through a switchover and a power-off',
  { timeout: 900_000 },
  async () =>
    withDatabase(await bootLab({ hosts: ['alpha', 'beta', 'gamma', 'reports'] }), async (db) => {
      const subscriber = db.lab.host('reports');
      db.nodes = db.nodes.filter((host) => host !== subscriber);
      await Promise.all([db.form(), freshServer(subscriber)]);
      await db.apply({ settings: { wal_level: 'logical' } });
      const { primary, replica } = await db.open();
      await sql(
        primary,
        `create role reader login replication password 'not-so-secret'; grant select on entries to reader;
      create publication orders for table entries`,
      );
      await new Judge(db).watch(async () => {
        await sql(
          subscriber,
          `create table entries (id integer primary key);
        create subscription orders connection 'host=${address} user=reader password=not-so-secret dbname=postgres'
          publication orders with (failover = true)`,
          120_000,
        );
        await untilAllRows(db, subscriber);
        await untilSlotIsOnReplicas(db);
        await db.type(`resource move db ${replica.name} --wait`);
        await untilAllRows(db, subscriber);
        await untilSlotIsOnReplicas(db);
        await replica.powerOff();
        await db.serving();
        await untilAllRows(db, subscriber);
        await db.heal();
        await untilSlotIsOnReplicas(db);
        await untilAllRows(db, subscriber);
      });
    }),
);
