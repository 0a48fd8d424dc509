/* The database together with package upgrades, a disarmed cluster, a second database and a lower feature level. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { downloadPackage } from '../../lab/debian-package.ts';
import type { Host } from '../../lab/host.ts';
import { schema } from './answers.ts';
import { address, Database, type Roles } from './database.ts';
import { SecondWriter, secondPort, secondSql } from './second-server.ts';
import { bootLab, copyMark, release, shell, sql, startTime, version, waitFor } from './servers.ts';

let db: Database;

beforeAll(async () => {
  db = new Database(await bootLab());
  await db.explained(async () => {
    await db.form();
    await db.apply();
    await db.open();
  });
});
afterAll(() => db?.down());

/** A test that begins with three copies that have all confirmed commits. */
function trial(name: string, work: (roles: Roles) => Promise<void>): void {
  test(name, () =>
    db.explained(async () => {
      await db.heal();
      await work(await db.whole());
    }),
  );
}

const reinstall = (file: string) =>
  `DEBIAN_FRONTEND=noninteractive apt-get install -y -q --reinstall ${file}`;

/** One server confirms each insert meanwhile, and never without a replica. */
async function withoutFailedCommit(work: () => Promise<unknown>): Promise<void> {
  const { sentMs, reign, id = 0 } = await db.writer.next();
  console.log(`at most ${await db.writer.gapMs(work)} ms without a commit`);
  const odd = db.writer
    .since(sentMs)
    .find((it, index) => it.id !== id + index || it.reign !== reign || it.standbys === '');
  expect(odd).toBeUndefined();
}

async function undisturbed(work: () => Promise<unknown>): Promise<void> {
  const before = await db.each(startTime);
  await withoutFailedCommit(work);
  expect(await db.each(startTime)).toEqual(before);
}

async function untilNoWarning(): Promise<void> {
  await waitFor('status has no warning', async () => {
    expect(
      (await db.status()).problems
        .flatMap((it) => (it.severity === 'note' ? [] : JSON.stringify(it)))
        .join(),
    ).toBe('');
    return true;
  });
}

trial(
  'a minor upgrade with apt needs no command of holdfast',
  async ({ primary, replica, other }) => {
    const deb = await downloadPackage(
      release,
      `postgresql-${version}`,
      join(db.lab.directory, 'apt'),
    );
    const marks = await db.each(copyMark);
    async function upgrade(host: Host): Promise<void> {
      const before = await startTime(host);
      await host.copyIn(deb, '/srv/postgresql.deb');
      await shell(host, reinstall('/srv/postgresql.deb'));
      await db.whole();
      expect(await startTime(host)).not.toBe(before);
    }
    for (const host of [replica, other]) await withoutFailedCommit(() => upgrade(host));
    console.log(`primary: ${await db.writer.gapMs(() => upgrade(primary))} ms without a commit`);
    expect(await db.each(copyMark)).toEqual(marks);
    await untilNoWarning();
  },
);

for (const [name, command] of [
  ['restart', 'systemctl restart holdfast'],
  ['reinstallation', reinstall('/srv/holdfast.deb')],
] as const) {
  trial(`a ${name} of holdfast on each node leaves the servers alone`, () =>
    undisturbed(async () => {
      for (const host of db.nodes) {
        const pid = () => shell(host, 'systemctl show -P MainPID holdfast');
        const before = await pid();
        await shell(host, command);
        await db.whole();
        expect(await pid()).not.toBe(before);
      }
    }),
  );
}

async function whileDisarmed(work: () => Promise<unknown>): Promise<void> {
  await undisturbed(async () => {
    await db.type('maintenance on --disarm --for 1h --yes');
    expect((await db.status()).status.facts.disarmed).toBeDefined();
    await work();
    await waitFor('the cluster takes commands', () => db.type('maintenance off --yes'));
    await waitFor('the cluster is armed', async () => !(await db.status()).status.facts.disarmed);
    await db.whole();
  });
}

trial(
  'replicas stay synchronous while holdfast is stopped in a disarmed cluster',
  async ({ primary, replica, other }) => {
    const { sentMs, standbys } = await db.writer.next();
    await whileDisarmed(async () => {
      for (const host of [replica, other, primary]) {
        await shell(host, 'systemctl stop holdfast');
        await db.writer.next(100);
      }
      await db.each((host) => shell(host, 'systemctl start holdfast'));
    });
    expect(db.writer.since(sentMs).find((it) => it.standbys !== standbys)).toBeUndefined();
  },
);

trial(
  'a disarmed cluster keeps the servers, and fails over when armed again',
  async ({ primary }) => {
    await whileDisarmed(() => db.writer.next(100));
    await primary.powerOff();
    expect((await db.serving()).name).not.toBe(primary.name);
    await db.heal();
    await db.whole();
  },
);

trial(
  'a second server is reported until the stopped resource gets the name of its own',
  async ({ replica }) => {
    await shell(replica, `pg_createcluster --locale C.UTF-8 ${version} blog -- --no-sync`);
    await db.untilProblem(/blog would be stopped and paused with it/);
    const { last } = JSON.parse(await db.type('events --lines 1 --json'));
    const change = `resource set db with.cluster=${version}/main --yes --wait=3min`;
    await expect(db.type(change)).rejects.toThrow('first: holdfast resource stop db --wait');
    await db.type('resource stop db --yes --wait');
    await db.type(change);
    await db.type('resource start db --wait=3min');
    await db.whole();
    expect(await db.type('status')).not.toContain('blog');
    await shell(replica, `pg_dropcluster --stop ${version} blog`);
    expect(await db.type(`events --after ${last}`)).not.toMatch(/failed|died/);
  },
);

trial('two databases switch over apart, and fail over together', async () => {
  const address6 = 'fd77::151';
  const untilShopWhole = () =>
    waitFor('three copies of shop work', async () => {
      const report = (await db.status()).status.databases?.find(({ name }) => name === 'shop');
      const replicas = report?.copies.filter((it) => it.state === 'streaming' && it.isSynchronous);
      return replicas?.length === 2 && report?.primary !== undefined && db.lab.host(report.primary);
    });
  const shopStarts = () => db.each((host) => secondSql(host, 'select pg_postmaster_start_time()'));
  const resource = (name: string, ip: string) => ({
    agent: 'postgresql',
    with: { cluster: `${version}/${name}`, address: ip },
  });

  await db.apply({ cluster: `${version}/main` });
  const { primary, replica, other } = await db.whole();
  await undisturbed(async () => {
    await shell(primary, `pg_createcluster -p ${secondPort} ${version} shop -- --no-sync`);
    const resources = {
      db: resource('main', `${address}/24`),
      shop: resource('shop', `${address6}/64`),
    };
    await db.applyText(
      JSON.stringify({ cluster: 'machines', options: { 'loss-limit': 0 }, resources }),
    );
    await secondSql(await untilShopWhole(), schema);
  });
  const shop = new SecondWriter(db.lab, address6);
  onTestFinished(() => shop.stop());
  await shop.next();

  await undisturbed(async () => {
    await db.type(`resource move shop ${replica.name} --wait`);
    await untilShopWhole();
    expect((await shop.next()).node).toBe(replica.name);
  });

  const starts = await shopStarts();
  const { id = 0, sentMs } = await shop.next();
  for (const { name } of [other, replica]) {
    await db.type(`resource move db ${name} --wait`);
    expect((await db.whole()).primary.name).toBe(name);
  }
  await shop.next();
  expect(shop.since(sentMs).find((it, index) => it.id !== id + index)).toBeUndefined();
  expect(await shopStarts()).toEqual(starts);

  await replica.powerOff();
  await db.serving();
  await shop.check(db.lab.host((await shop.next()).node));
  await db.heal();
  await db.whole();
  await shop.check(await untilShopWhole());

  await undisturbed(async () => {
    await db.type('resource delete shop --yes --wait');
    await db.each((host) =>
      waitFor('shop is given back', () =>
        shell(host, `[ -z "$(ls /etc/postgresql/${version}/shop/conf.d)" ]`),
      ),
    );
    await db.whole();
  });
});

// This one ends the database, so it is the last.
trial('level 27 is refused until the database is deleted', async ({ primary }) => {
  const lower = 'cluster upgrade --level 27 --yes';
  await undisturbed(async () => {
    const { exitCode, stderr } = await primary.exec(['holdfast', ...lower.split(' ')]);
    console.log(stderr);
    expect({ exitCode, stderr }).toEqual({
      exitCode: 107,
      stderr: expect.stringContaining('resources.db'),
    });
  });
  await db.applyText('cluster: machines\nresources: {}\n');
  await db.type(lower);
  expect((await db.status()).status.facts.level).toBe(27);
  await db.each((host) =>
    waitFor('the server is given back', () =>
      shell(host, '[ -z "$(ls /var/lib/holdfast/postgresql)" ]'),
    ),
  );
  await shell(primary, 'systemctl start postgresql');
  await sql(primary, 'create table afterwards ()');
  await db.writer.check(primary);
});
