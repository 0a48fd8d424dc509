import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeTemplate } from './administrator.ts';
import { address, type Database, withDatabase } from './database.ts';
import { bootLab, shell, sql, throttle, waitFor } from './servers.ts';

const readme = readFileSync(join(import.meta.dirname, '../../../README.md'), 'utf8');

/** A test with fresh machines of its own. */
function trial(name: string, work: (db: Database) => Promise<void>): void {
  test(name, { timeout: 900_000 }, async () =>
    withDatabase(await bootLab(), async (db) => {
      await db.form();
      await work(db);
    }),
  );
}

/** Throws unless the command exits with 0. */
async function typeReadmeLine(db: Database, hasData = false): Promise<void> {
  const line = /^ {4}holdfast (resource create db postgresql .*)$/m.exec(readme)?.[1] ?? '';
  expect(line).toContain('--wait');
  await db.type(line.replace('192.0.2.150', address));
  await db.heal();
  if (hasData) {
    const problem = await db.untilProblem(/admits no client/);
    await db.type(/holdfast (resource set [^"]*)/.exec(problem)?.[1] ?? '');
  }
  await db.open();
}

trial("README's line exits with 0 on fresh hosts", typeReadmeLine);

trial("README's line exits with 0 if the first copies are slow", async (db) => {
  // The two copies of an empty server then take about half a minute.
  await db.each((host) => throttle(host, db.nodes, '16mbit'));
  await typeReadmeLine(db);
});

trial("README's line exits with 0 with 1 GB of data", async (db) => {
  await shell(db.lab.host('beta'), 'runuser -u postgres -- pgbench -q -i -I dtG -s 80');
  await typeReadmeLine(db, true);
  const size = "select pg_database_size('postgres') > 1e9";
  expect(await db.each((host) => sql(host, size))).toEqual(['t', 't', 't']);
});

trial('resource delete leaves replicas that start with their raised limits', async (db) => {
  // Without an include_dir of the administrator, holdfast adds its own.
  await db.each((host) => writeTemplate(host, 'postgresql.conf'));
  await db.apply();
  const { primary, replica, other } = await db.open();
  await sql(primary, 'alter system set max_connections = 150');
  await shell(primary, 'systemctl restart postgresql');
  await db.each((host) =>
    waitFor(
      `${host.name} has the raised limit`,
      async () => (await sql(host, 'show max_connections')) === '150',
    ),
  );
  await db.whole();
  await db.type('resource delete db --yes --wait=3min');
  for (const host of [replica, other]) {
    await waitFor(`the replica on ${host.name} starts`, async () => {
      await shell(host, 'systemctl start postgresql');
      return (await sql(host, 'select pg_is_in_recovery()')) === 't';
    });
  }
});

trial(
  'a server with a logical slot starts after resource delete, and becomes a database again',
  async (db) => {
    const parameters = { settings: { wal_level: 'logical' } };
    await db.apply(parameters);
    const { primary } = await db.open();
    await sql(primary, "select pg_create_logical_replication_slot('feed', 'test_decoding')");
    await db.type('resource delete db --yes --wait=3min');
    await shell(primary, 'systemctl start postgresql');
    expect(await sql(primary, 'select slot_name from pg_replication_slots')).toBe('feed');
    await db.apply(parameters);
    await db.whole();
  },
);

trial('replicas do not inherit the recovery target of a restored server', async (db) => {
  const beta = db.lab.host('beta');
  await sql(
    beta,
    `create table restored (); alter system set recovery_target_time = '2020-01-01';
    alter system set recovery_target_action = promote`,
  );
  await db.apply();
  const { replica } = await db.open();
  await db.moveTo(replica);
  await db.whole();
  expect(await db.each((host) => sql(host, 'show recovery_target_time'))).toEqual(['', '', '']);
});
