import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { untilArchived } from './archive-restore.ts';
import {
  archivingCluster,
  backlog,
  expectRestore,
  setArchive,
  takeBackup,
  untilNoArchiveProblem,
} from './archive-scene.ts';
import { dataDirectory, shell, sql, waitFor } from './servers.ts';

const trial = archivingCluster();

/** As if the server had given up its slot. The checkpoints make sure that no recovery needs the file. */
async function lose(name: string | undefined, hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    await sql(host, 'checkpoint');
    await shell(host, `rm ${dataDirectory}/pg_wal/${name}`);
  }
}

trial('a segment that only the lost primary has survives its repair', async (scene) => {
  const { db, primary: first, replica, other } = scene;
  const [name] = await backlog(scene, 2);
  await sql(first, 'checkpoint');
  await db.whole();
  await lose(name, [replica, other]);
  await first.powerOff();
  const primary = await db.serving();
  expect(await db.untilProblem(/archive-hole/)).toMatch(
    new RegExp(`may lack ${name}, .* Only ${first.name} may have that WAL`),
  );
  await first.powerOn();
  await db.whole();
  await db.type(`resource reinit db ${first.name} --yes`);
  await db.whole();
  await shell(first, `test ! -e ${dataDirectory}/pg_wal/${name}`);
  await setArchive(primary, 'back');
  await expectRestore(db, primary);
  await waitFor(
    'the saved segments are removed',
    async () => (await shell(first, `ls ${dataDirectory}.unarchived`)) === '',
  );
});

trial(
  'a hole that no node can fill ends with a base backup, not with a new replica',
  async (scene) => {
    const { db, primary: first, replica: primary, other } = scene;
    const [name] = await backlog(scene, 2);
    await sql(first, 'checkpoint');
    await db.whole();
    await lose(name, [primary, other]);
    await db.type(`node standby ${first.name} --wait=3min`);
    await shell(first, `rm ${dataDirectory}/pg_wal/${name}`);
    await db.type(`node online ${first.name}`);
    const { primary: next } = await db.whole();
    await setArchive(next, 'back');
    const hole = new RegExp(`may lack ${name}, .* No node has that WAL`);
    await db.untilProblem(hole);
    await db.type(`resource reinit db ${first.name} --yes`);
    await db.whole();
    await expect(untilArchived(db, next, 15_000)).rejects.toThrow();
    await db.untilProblem(hole);
    await takeBackup(next);
    await untilNoArchiveProblem(db);
    await expectRestore(db, next);
  },
);
