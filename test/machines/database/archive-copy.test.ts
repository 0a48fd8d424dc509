import { expect } from 'vitest';
import { promoteThreeTimes } from './archive-restore.ts';
import {
  archivingCluster,
  backlog,
  copySettings,
  expectRestore,
  setArchive,
  wal,
} from './archive-scene.ts';
import { dataDirectory, shell, sql, waitFor } from './servers.ts';

const trial = archivingCluster();

trial(
  'pg_basebackup restores a point in time after three promotions, although the archive was away and the last primary stays off',
  async ({ db, primary: first }) => {
    await setArchive(first, 'away');
    const primary = await promoteThreeTimes(db);
    // Only the slot keeps the segments now.
    for (const host of db.nodes.filter(({ state }) => state === 'on'))
      await sql(
        host,
        'alter system set wal_keep_size = 0; select pg_reload_conf(); checkpoint; checkpoint',
      );
    expect(await db.untilProblem(/archive-failing/)).toContain(`on ${primary.name}, archiving`);
    expect(await db.type('metrics')).toContain('database_archive_failing{resource="db"} 1');
    await setArchive(primary, 'back');
    await expectRestore(db, primary);
  },
);

trial('an equal file counts as archived, and a different one blocks no other', async (scene) => {
  const { db, primary: first } = scene;
  const [equal, cut, later] = await backlog(scene, 3);
  await shell(
    first,
    `cd ${dataDirectory}/pg_wal; cp -p ${equal} ${wal}; head -c 4096 ${cut} >${wal}/${cut}`,
  );
  await first.powerOff();
  const primary = await db.serving();
  await setArchive(primary, 'back');
  await db.untilProblem(new RegExp(`cannot archive ${cut}: the archive has a different file`));
  await shell(primary, `test -f ${wal}/${later}; rm ${wal}/${cut}`);
  await expectRestore(db, primary);
});

trial('the archiver continues after a file that the archive has already', async (scene) => {
  const [name] = await backlog(scene, 2);
  await shell(scene.primary, `cp -p ${dataDirectory}/pg_wal/${name} ${wal}`);
  await setArchive(scene.primary, 'back');
  await expectRestore(scene.db, scene.primary);
});

trial('the slot ends with archive_mode', async ({ db }) => {
  const slots = "select count(*) from pg_replication_slots where slot_name = 'holdfast_archive'";
  const untilSlots = (count: string) =>
    db.each((host) => waitFor(`${count} slots`, async () => (await sql(host, slots)) === count));
  await untilSlots('1');
  await db.apply({ settings: { archive_mode: 'off' } });
  await untilSlots('0');
  await db.apply({ settings: copySettings });
  await db.whole();
  await untilSlots('1');
  await db.type('cluster upgrade --level 28 --yes');
  await untilSlots('0');
  expect((await db.status()).status.facts.replicaSets?.[0]?.archive).toBeUndefined();
  await db.type('cluster upgrade --finish --yes');
  await untilSlots('1');
  await db.type('resource delete db --yes --wait');
  await db.each((host) => shell(host, 'systemctl start postgresql'));
  await untilSlots('0');
});
