import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { archiveSettings } from './archive.ts';
import type { Database } from './database.ts';
import { copyMark, shell, sql, waitFor } from './servers.ts';
import { sharedCluster } from './shared-cluster.ts';

const trial = sharedCluster(archiveSettings);

async function fill(primary: Host, tablespace = 'pg_default'): Promise<void> {
  await sql(
    primary,
    `drop table if exists cache;
    create unlogged table cache (id serial primary key, body text) tablespace ${tablespace};
    insert into cache (body) select string_agg(md5(it::text), '') from generate_series(1, 100000) it group by it % 1000`,
  );
}

/** It reads the index and the TOAST table too. */
function rowsOn(host: Host): Promise<string> {
  return sql(host, 'set enable_seqscan = off; select count(md5(body)) from cache where id > 0');
}

function untilTidy(host: Host): Promise<true> {
  const find = "find /var/lib/postgresql -name '*holdfast-unlogged'";
  return waitFor('no file is kept', async () => (await shell(host, find)) === '');
}

async function expectRowsAfterStart(db: Database, primary: Host): Promise<void> {
  await db.type('resource stop db --wait=3min');
  await db.type('resource start db --wait=3min');
  expect((await db.whole()).primary.name).toBe(primary.name);
  expect(await rowsOn(primary)).toBe('1000');
  await untilTidy(primary);
}

trial('a stop and a start keep unlogged tables, whichever node is the primary', async (scene) => {
  const { db, other, archive } = scene;
  const marks = await db.each(copyMark);
  for (const primary of [scene.primary, other]) {
    await db.moveTo(primary);
    await fill(primary);
    await expectRowsAfterStart(db, primary);
  }
  // The term without a new timeline ends like the others.
  await other.powerOff();
  await db.serving();
  await db.heal();
  await archive.checkRestore((await db.whole()).primary);
  expect(await db.each(copyMark)).toEqual(marks);
});

trial('a previous primary does not return with old rows', async ({ db, primary, replica }) => {
  await fill(primary);
  await db.moveTo(replica);
  await db.whole();
  await untilTidy(primary);
  await db.moveTo(primary);
  expect(await rowsOn((await db.whole()).primary)).toBe('0');
});

trial('unlogged tables in a tablespace outlast the resource', async ({ db, primary }) => {
  await db.each((host) => shell(host, 'install -d -o postgres -m 700 /var/lib/postgresql/space'));
  await sql(primary, "create tablespace space location '/var/lib/postgresql/space'");
  await fill(primary, 'space');
  await expectRowsAfterStart(db, primary);
  await db.type('resource delete db --yes --wait=3min');
  await shell(primary, 'systemctl start postgresql');
  expect(await waitFor('the plain server answers', () => rowsOn(primary))).toBe('1000');
  await db.apply();
});
