import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { archiveSettings } from './archive.ts';
import { outrun } from './machine-faults.ts';
import { copyMark, dataDirectory, shell, sql, throttle, waitFor } from './servers.ts';
import { sharedCluster } from './shared-cluster.ts';

const settings = {
  ...archiveSettings,
  max_wal_size: '128MB',
  wal_keep_size: '96MB',
  max_slot_wal_keep_size: '128MB',
};
const trial = sharedCluster(settings);

const leftovers = (host: Host): Promise<string> =>
  shell(host, `find ${dataDirectory} /srv -name 'pgsql_tmp.holdfast*'`);

trial('a replica fetches from the archive what the primary has removed', async (scene) => {
  const { db, primary, replica } = scene;
  const mark = await copyMark(replica);
  const restore_command = 'gzip -dc /run/lab/shared/archive/%f.gz >%p';
  await db.apply({ settings: { ...settings, restore_command } });
  await db.whole();
  await outrun({ ...scene, primary }, [replica]);
  await db.whole();
  expect(await copyMark(replica)).toBe(mark);
  expect(await sql(replica, 'show restore_command')).toBe('');
  await db.apply({ settings });
});

trial(
  'a copy whose source fails halfway leaves the old data, which starts again',
  async (scene) => {
    const { db, primary, replica, judge } = scene;
    const mark = await copyMark(replica);
    await outrun(scene, [replica]);
    await throttle(primary, replica, '8mbit');
    await waitFor('a copy begins', async () => judge.copies.isReplacing(replica));
    await throttle(scene.other, replica, '8mbit');
    await primary.powerOff();
    expect(await waitFor('the old data answers', () => copyMark(replica))).toBe(mark);
    await db.heal();
    await db.whole();
    expect(await copyMark(replica)).not.toBe(mark);
  },
);

trial(
  'a copy replaces a tablespace and a linked pg_wal, and leaves nothing behind',
  async (scene) => {
    const { db, primary, replica } = scene;
    await db.each((host) => shell(host, "install -d -o postgres '/srv/a=b space' /srv/wal"));
    await sql(
      primary,
      "create tablespace far location '/srv/a=b space'; create table far tablespace far as select 7 seven",
    );
    await shell(replica, 'systemctl stop postgresql');
    await waitFor(
      'the server has stopped',
      async () => (await replica.exec(['pgrep', '-x', 'postgres'])).exitCode !== 0,
    );
    await shell(
      replica,
      `mv -T ${dataDirectory}/pg_wal /srv/wal; ln -s /srv/wal ${dataDirectory}/pg_wal; systemctl start postgresql`,
    );
    await db.whole();
    const mark = await copyMark(replica);
    await outrun(scene, [replica]);
    await db.whole();
    expect(await copyMark(replica)).not.toBe(mark);
    expect(await sql(replica, 'table far')).toBe('7');
    const links = await shell(replica, `cd ${dataDirectory}; readlink pg_wal pg_tblspc/*`);
    expect(links).toBe('/srv/wal\n/srv/a=b space');
    await waitFor('the old data is removed', async () => (await leftovers(replica)) === '');
  },
);
