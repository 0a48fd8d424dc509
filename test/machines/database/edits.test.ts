import { expect } from 'vitest';
import { emptyConfD, reload, writeTemplate } from './administrator.ts';
import { nowMs } from './answers.ts';
import {
  configDirectory,
  copyMark,
  cutPort,
  dataDirectory,
  mendPort,
  shell,
  sql,
  waitFor,
} from './servers.ts';
import { type Scene, sharedCluster } from './shared-cluster.ts';

const trial = sharedCluster();

/** Each commit that the primary confirms during the cut is lost. */
async function cutAndPowerOff({ db, primary, replica, other }: Scene): Promise<void> {
  await Promise.all([replica, other].map(cutPort));
  const cutAtMs = nowMs();
  await waitFor(
    'a commit waits for a replica, or has not waited',
    async () =>
      db.writer.since(cutAtMs).length > 0 ||
      (await sql(primary, "select 1 from pg_stat_activity where wait_event = 'SyncRep'")) !== '',
  );
  await primary.powerOff();
  await Promise.all([replica, other].map(mendPort));
  await db.serving();
}

trial('a template for postgresql.conf loses no commit in the next failover', async (scene) => {
  await writeTemplate(scene.primary, 'postgresql.conf');
  await reload(scene.primary);
  await cutAndPowerOff(scene);
});

trial(
  'a template with an empty list of standbys and an empty conf.d loses no commit',
  async (scene) => {
    await scene.db.each(async (host) => {
      await writeTemplate(host, 'postgresql.conf', "synchronous_standby_names = ''\n");
      await emptyConfD(host);
      await reload(host);
    });
    await cutAndPowerOff(scene);
  },
);

trial(
  'commits still wait for a replica after a template, as status says',
  async ({ db, primary }) => {
    const begunMs = nowMs();
    await writeTemplate(primary, 'postgresql.conf');
    await reload(primary);
    await db.writer.next(100);
    await db.whole();
    expect(db.writer.since(begunMs).filter(({ standbys }) => standbys === '').length).toBe(0);
  },
);

trial('ALTER SYSTEM keeps the list of replicas, and a lapse of it is an event', async (scene) => {
  const { db, primary } = scene;
  const autoFile = (): Promise<string> =>
    shell(primary, `cat ${dataDirectory}/postgresql.auto.conf`);
  const begunMs = nowMs();
  await sql(primary, "alter system set work_mem = '9MB'; select pg_reload_conf()");
  await waitFor('the line of holdfast is back', async () =>
    (await autoFile()).includes('pgsql_tmp'),
  );
  expect(await autoFile()).toMatch(/^work_mem = '9MB'$/m);
  expect(await autoFile()).not.toContain('synchronous_standby_names');
  await sql(primary, 'alter system reset all; select pg_reload_conf()');
  await db.writer.next(50);
  expect(db.writer.since(begunMs).filter(({ standbys }) => standbys === '').length).toBe(0);
  await sql(primary, "alter system set synchronous_standby_names = ''; select pg_reload_conf()");
  await waitFor('the lapse is an event', async () =>
    (await db.type('events')).includes('was not waiting for its replicas'),
  );
});

trial(
  'a typo on the replicas does not block a failover',
  async ({ db, primary, replica, other }) => {
    const lines = 'work_mme = 8MB\\nthis is no setting';
    for (const host of [replica, other])
      await shell(
        host,
        `printf '${lines}\\n' >>${configDirectory}/postgresql.conf; systemctl reload postgresql`,
      );
    await primary.powerOff();
    const text = await shell(await db.serving(), `cat ${configDirectory}/postgresql.conf`);
    expect(text).toContain('disabled by holdfast: work_mme');
  },
);

trial('a typo on the primary does not keep commits waiting for lost replicas', async (scene) => {
  const { db, primary, replica, other } = scene;
  await shell(
    primary,
    `echo 'work_mme = 8MB' >>${configDirectory}/postgresql.conf; systemctl reload postgresql`,
  );
  await Promise.all([replica, other].map(cutPort));
  expect((await db.writer.next(20)).node).toBe(primary.name);
  await Promise.all([replica, other].map(mendPort));
  expect(await shell(primary, `cat ${configDirectory}/postgresql.conf`)).toContain(
    'disabled by holdfast: work_mme',
  );
});

trial('a replica restarts as a replica without its standby.signal', async ({ db, replica }) => {
  const mark = await copyMark(replica);
  await shell(replica, `rm ${dataDirectory}/standby.signal; systemctl stop postgresql`);
  await db.untilCopy(replica, 'has been seen stopped', ({ state }) => state !== 'streaming');
  await shell(replica, 'systemctl start postgresql');
  await db.whole();
  expect(await copyMark(replica)).toBe(mark);
});

trial(
  'a changed password of holdfast_replica does not break a switchover to an earlier primary',
  async ({ db, primary, replica }) => {
    await db.type(`resource move db ${replica.name} --wait`);
    await db.whole();
    await sql(replica, "alter role holdfast_replica password 'of another cluster'");
    await db.type(`resource move db ${primary.name} --wait`);
    expect((await db.whole()).primary.name).toBe(primary.name);
  },
);

trial(
  'each commit has a replica in a switchover after pg_hba.conf was replaced',
  async ({ db, replica, judge }) => {
    const begunMs = nowMs();
    await db.each(async (host) => {
      await writeTemplate(host, 'pg_hba.conf');
      await reload(host);
    });
    const gapMs = await db.writer.gapMs(async () => {
      await db.type(`resource move db ${replica.name} --wait`);
      await db.whole();
    });
    judge.note(`${gapMs} ms without a commit`);
    expect(db.writer.since(begunMs).filter(({ standbys }) => standbys === '').length).toBe(0);
  },
);

trial('a mistyped setting names the command that lets later changes through', async ({ db }) => {
  const advice = 'holdfast resource set db settings.work_mme=';
  const correct = 'resource set db settings.work_mem=8MB --wait=2min';
  for (const change of ['resource set db settings.work_mme=8MB --wait=2min', correct])
    await expect(db.type(change)).rejects.toThrow(`hint: ${advice}`);
  await db.type(advice.replace('holdfast ', ''));
  await db.type(correct);
  expect(await sql((await db.whole()).primary, 'show work_mem')).toBe('8MB');
  await db.type('resource set db settings.work_mem= --wait=2min');
});
