import { expect } from 'vitest';
import {
  archivingCluster,
  backlog,
  copySettings,
  expectRestore,
  type Scene,
  setArchive,
  wal,
} from './archive-scene.ts';
import { dataDirectory, shell, sql, switchWal, waitFor } from './servers.ts';

const trial = archivingCluster();

async function applySettings(
  { db }: Scene,
  settings: Readonly<Record<string, string>>,
): Promise<void> {
  await db.apply({ settings });
  await db.whole();
}

async function loseThePrimary({ db, primary }: Scene): Promise<void> {
  await primary.powerOff();
  const next = await db.serving();
  await setArchive(next, 'back');
  await expectRestore(db, next);
}

trial('a slot that the server has given up is made again', async (scene) => {
  const { db, primary, replica } = scene;
  const slot = "select restart_lsn from pg_replication_slots where slot_name = 'holdfast_archive'";
  await applySettings(scene, {
    ...copySettings,
    max_slot_wal_keep_size: '16MB',
    wal_keep_size: '0',
  });
  const [first] = await backlog(scene, 1);
  const before = await sql(replica, slot);
  for (let round = 0; round < 4; round += 1) {
    await switchWal(primary);
    await sql(primary, 'checkpoint');
    await db.whole();
  }
  await sql(replica, 'checkpoint');
  await shell(replica, `test ! -e ${dataDirectory}/pg_wal/${first}`);
  await waitFor('the slot is new', async () => !['', before].includes(await sql(replica, slot)));
  await applySettings(scene, copySettings);
});

trial('restore_command shows that the archive has a file which it refuses', async (scene) => {
  const refusing = `umask 077 && ${copySettings.archive_command}`;
  const restore = { archive_command: refusing, restore_command: `cp ${wal}/%f %p` };
  await applySettings(scene, { ...copySettings, ...restore });
  const [name] = await backlog(scene, 2);
  await shell(scene.primary, `cp -p ${dataDirectory}/pg_wal/${name} ${wal}`);
  await loseThePrimary(scene);
});

trial('with archive_mode=always, a failover leaves no hole', async (scene) => {
  const put = `cp %p ${wal}/.$(hostname)$$ && mv ${wal}/.$(hostname)$$ ${wal}/%f`;
  await applySettings(scene, { archive_mode: 'always', archive_command: put });
  expect(await sql(scene.replica, 'show archive_mode')).toBe('always');
  await backlog(scene, 3);
  await loseThePrimary(scene);
});

trial(
  'with archive_library, the new primary archives what the lost one has left',
  async (scene) => {
    const library = { archive_library: 'basic_archive', 'basic_archive.archive_directory': wal };
    await applySettings(scene, { archive_mode: 'on', ...library });
    expect(await sql(scene.replica, 'show archive_library')).toBe('basic_archive');
    await backlog(scene, 3);
    await loseThePrimary(scene);
  },
);
