import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { installScripts, makeDatabases } from '../../e2e/services/database-cluster.ts';
import { exampleFile, exampleHosts } from '../../e2e/services/example.ts';
import { downloadRepository } from '../../lab/debian-package.ts';
import type { Host } from '../../lab/host.ts';
import { sshKeyFile } from '../../lab/ssh.ts';
import { install } from '../machine-cluster.ts';
import { nowMs } from './answers.ts';
import { address, currentDeb, type Database, withDatabase } from './database.ts';
import {
  bootLab,
  copyMark,
  dataDirectory,
  freshServer,
  release,
  shell,
  sql,
  startTime,
  version,
  waitFor,
} from './servers.ts';

/** A test with machines of its own. */
function trial(
  name: string,
  work: (db: Database, hosts: Record<'alpha' | 'beta' | 'gamma', Host>) => Promise<void>,
  system: Parameters<typeof bootLab>[0] = {},
): void {
  test(name, { timeout: 900_000 }, async () => {
    const lab = await bootLab(system);
    const hosts = { alpha: lab.host('alpha'), beta: lab.host('beta'), gamma: lab.host('gamma') };
    await withDatabase(lab, (db) => work(db, hosts));
  });
}

const addData = (host: Host) => sql(host, `create table earlier as select 'data of ${host.name}'`);
const dataOn = (host: Host) => waitFor(`${host.name} has data`, () => sql(host, 'table earlier'));
const usedMb = async (host: Host) =>
  Number(await shell(host, 'du -sm /var/lib/postgresql | cut -f 1'));

async function expectDataOf(db: Database, { name }: Host): Promise<void> {
  expect(await db.each(dataOn)).toEqual(db.nodes.map(() => `data of ${name}`));
}

async function allowSsh(db: Database, from: Host): Promise<void> {
  await from.copyIn(sshKeyFile(db.lab.directory), '/srv/ssh-key');
  await shell(from, 'install -m 600 /srv/ssh-key ~root/.ssh/id_ed25519');
}

async function pair(db: Database, parameters: object = {}) {
  await db.form({ witness: db.lab.host('gamma') });
  await db.apply(parameters);
  return db.open();
}

trial('existing data on one node is kept and copied', async (db, { beta }) => {
  await db.form();
  await addData(beta);
  const mark = await copyMark(beta);
  await db.apply();
  expect((await db.open()).primary.name).toBe('beta');
  await expectDataOf(db, beta);
  expect(await copyMark(beta)).toBe(mark);
});

trial(
  'with data on two nodes, only a person replaces either',
  async (db, { alpha, beta, gamma }) => {
    await db.form();
    for (const host of [alpha, gamma]) await addData(host);
    await db.apply();
    await db.untilProblem(/force-promote db/);
    expect((await db.report()).impasse).toEqual({ kind: 'rivals', nodes: ['alpha', 'gamma'] });
    expect([await dataOn(alpha), await dataOn(gamma)]).toEqual(['data of alpha', 'data of gamma']);
    await sql(alpha, 'checkpoint');
    await db.type('resource force-promote db gamma --yes');
    expect(await dataOn(beta)).toBe('data of gamma');
    await db.untilCopy(alpha, 'is blocked', ({ state }) => state === 'blocked');
    await db.untilProblem(/reinit db alpha/);
    await shell(alpha, `grep -rq 'data of alpha' ${dataDirectory}/base`);
    await db.type('resource reinit db alpha --yes');
    expect((await db.open()).primary.name).toBe('gamma');
    await expectDataOf(db, gamma);
    await shell(alpha, "grep -rq 'data of alpha' /var/lib/postgresql");
  },
);

trial('a pair with a witness fails over, and continues alone', async (db) => {
  const { primary: first, replica: second } = await pair(db);
  // The first one is lost as the primary, and then as the replica.
  for (const role of ['primary', 'replica']) {
    console.log(
      `${role} lost: ${await db.writer.gapMs(() => first.powerOff())} ms without a commit`,
    );
    expect(await db.writer.next()).toMatchObject({ node: second.name, standbys: '' });
    await db.untilProblem(/(?:no|without (?:a|any)) (?:\w+ )?replica/);
    await db.heal();
    await db.whole();
    expect((await db.writer.next()).standbys).not.toBe('');
  }
});

trial('a pair with without-replica: wait confirms nothing alone', async (db) => {
  const { primary, replica } = await pair(db, { 'without-replica': 'wait' });
  for (const [lost, left] of [
    [replica, primary],
    [primary, replica],
  ] as const) {
    await lost.powerOff();
    const sinceMs = nowMs();
    const waiting =
      "select count(*) from pg_stat_activity where wait_event = 'SyncRep' and now() - query_start > '15 s'";
    await waitFor('a commit has waited for 15 s', async () => (await sql(left, waiting)) !== '0');
    await db.untilProblem(/commits.*wait|wait.*replica/i);
    expect(db.writer.since(sinceMs)).toEqual([]);
    await db.heal();
    await db.whole();
  }
  expect(db.writer.commits.filter(({ standbys }) => standbys === '')).toEqual([]);
});

trial('a pair in an impasse waits for the node with the data, or for a command', async (db) => {
  const { primary, replica } = await pair(db);
  async function impasse(): Promise<void> {
    await replica.powerOff();
    await db.writer.next(20);
    await primary.powerOff();
    await replica.powerOn();
    expect(await db.untilProblem(/force-promote db/)).toContain(primary.name);
    expect((await db.report()).impasse).toEqual({ kind: 'away', nodes: [primary.name] });
    expect(
      await waitFor('the replica answers', () => sql(replica, 'select pg_is_in_recovery()')),
    ).toBe('t');
  }
  await impasse();
  await db.heal();
  expect((await db.whole()).primary.name).toBe(primary.name);

  await impasse();
  await db.type('resource force-promote db --yes');
  await db.writer.next();
  const lost = await db.writer.lackingOn(replica);
  // The first one was waiting for the replica when the primary began to continue alone.
  expect(new Set(lost.slice(1).map(({ standbys }) => standbys))).toEqual(new Set(['']));
  db.writer.forget(lost);
  await db.heal();
  await db.untilCopy(primary, 'keeps its data', ({ state }) => state === 'blocked');
  await db.type(`resource reinit db ${primary.name} --yes`);
  expect((await db.whole()).primary.name).toBe(replica.name);
});

trial(
  'an added and a replaced node get copies',
  async (db, { alpha, beta, gamma }) => {
    const delta = db.lab.host('delta');
    db.nodes = [alpha, beta, gamma];
    await db.form();
    await db.apply();
    const { other: replaced } = await db.open();
    const before = await db.each(startTime);
    await allowSsh(db, alpha);
    await freshServer(delta);
    await install(delta, await currentDeb());
    await db.type(`node add root@${delta.address()} --accept-new-host-keys --yes`);
    db.nodes = db.lab.hosts;
    await db.whole();
    expect((await db.each(startTime)).slice(0, 3)).toEqual(before);

    await shell(
      replaced,
      'systemctl stop holdfast; dpkg --purge holdfast; systemctl stop postgresql "postgresql@*"',
    );
    await freshServer(replaced);
    await install(replaced, await currentDeb());
    await db.type(
      `node replace ${replaced.name} root@${replaced.address()} --accept-new-host-keys --typed ${replaced.name}`,
    );
    await db.whole();
    for (const { name } of [delta, replaced]) {
      await db.type(`resource move db ${name} --wait`);
      expect((await db.whole()).primary.name).toBe(name);
    }
  },
  { hosts: 4 },
);

trial('a previous primary with 1 GB returns by a rewind', async (db) => {
  await db.form();
  await db.apply();
  const { primary } = await db.open();
  // One row in each page gives a large table from little WAL.
  const rows = "select repeat('x', 420) from generate_series(1, 1024 * 128)";
  await sql(
    primary,
    `create table big with (fillfactor = 10, autovacuum_enabled = off) as ${rows}; checkpoint`,
    400_000,
  );
  await db.whole();
  const mark = await copyMark(primary);
  const beforeMb = await usedMb(primary);
  expect(beforeMb).toBeGreaterThan(1024);
  await shell(
    primary,
    `kill -STOP ${await sql(primary, "select string_agg(pid::text, ' ') from pg_stat_replication")}`,
  );
  // Of two such records, at most one is split by the header of a page.
  await sql(
    primary,
    "set synchronous_commit = local; create table unsent as values ('never replicated'), ('never replicated')",
  );
  await primary.powerOff();
  await db.serving();
  await db.heal();
  let peakMb = 0;
  await waitFor('the previous primary streams', async () => {
    peakMb = Math.max(peakMb, await usedMb(primary));
    return (await sql(primary, 'select status from pg_stat_wal_receiver')) === 'streaming';
  });
  await db.whole();
  const counters = await shell(primary, 'cat /sys/class/net/net*/statistics/rx_bytes');
  const receivedMb = counters.split('\n').reduce((sum, bytes) => sum + Number(bytes), 0) / 2 ** 20;
  console.log(
    `received ${Math.round(receivedMb)} MB; disk ${beforeMb} MB before, at most ${peakMb} MB`,
  );
  expect(receivedMb).toBeLessThan(400);
  expect(peakMb - beforeMb).toBeLessThan(400);
  expect(await copyMark(primary)).toBe(mark);
  expect(await sql(primary, "select to_regclass('unsent')")).toBe('');
  expect(
    await shell(
      primary,
      `find ${dataDirectory}.diverged -type f -exec zgrep -l 'never replicated' {} ';'`,
    ),
  ).not.toBe('');
});

trial('a replica beyond max_slot_wal_keep_size gets a full copy', async (db) => {
  await db.form();
  await db.apply({ settings: { max_slot_wal_keep_size: '128MB', wal_keep_size: 0 } });
  const { primary, other } = await db.open();
  async function markAfterMissing(segments: number): Promise<string> {
    await other.powerOff();
    await db.untilCopy(other, 'is given up', (it) => !it.isSynchronous);
    await sql(
      primary,
      `${'select txid_current(); select pg_switch_wal();'.repeat(segments)} checkpoint; checkpoint`,
      120_000,
    );
    await db.heal();
    await db.whole();
    return copyMark(other);
  }
  const mark = await copyMark(other);
  expect(await markAfterMissing(3)).toBe(mark);
  expect(await markAfterMissing(14)).not.toBe(mark);
});

trial(
  'three fresh hosts need one command and three lines',
  async (db, { alpha }) => {
    // The machines have no mirror.
    const directory = join(db.lab.directory, 'shared/apt');
    mkdirSync(directory);
    writeFileSync(join(directory, 'status'), await alpha.readFile('/var/lib/dpkg/status'));
    await downloadRepository(release, 'postgresql', directory, join(directory, 'status'));
    await db.each((host) =>
      host.writeFile(
        '/etc/apt/sources.list',
        'deb [trusted=yes] file:/run/lab/shared/apt/archives ./\n',
      ),
    );
    await allowSsh(db, alpha);
    await install(alpha, await currentDeb());
    await alpha.writeFile(
      '/srv/cluster.yaml',
      `cluster: shop
resources:
  db: { agent: postgresql, with: { address: ${address}/24 } }
`,
    );
    const begunMs = nowMs();
    await db.type(
      'cluster create -f /srv/cluster.yaml --nodes root@alpha,root@beta,root@gamma --install --package /srv/holdfast.deb --accept-new-host-keys',
    );
    await db.open();
    console.log(`three copies and a commit after ${Math.round(nowMs() - begunMs)} ms`);
  },
  { packages: [] },
);

trial('the way over from ocf:heartbeat:pgsql needs no new copy', async (db) => {
  const data = '/var/lib/postgresql/shop';
  await db.form();
  await db.each(async (host) => {
    await shell(host, `systemctl disable --now postgresql; pg_dropcluster --stop ${version} main`);
    await installScripts(host);
    await shell(host, `sed -i s,/15/,/${version}/, /etc/database/*.sh`);
  });
  await makeDatabases(db.lab);
  await db.applyText(
    exampleFile('postgresql-ocf', 'cluster.yaml')
      .replace('cluster: database', 'cluster: machines')
      .replace('/15/', `/${version}/`)
      .replace(exampleHosts.join(' '), 'alpha beta gamma'),
  );
  const primary = await waitFor(
    'the agent has a synchronous replica',
    async () => {
      const states =
        "select string_agg(sync_state, ' ' order by sync_state) from pg_stat_replication";
      return db.nodes[(await db.each((host) => sql(host, states))).indexOf('async sync')];
    },
    400_000,
  );
  await sql(primary, 'drop table entries; drop role shop');
  await addData(primary);
  const marks = await db.each(copyMark);

  await db.type('resource stop database --yes --wait=3min');
  await db.each((host) =>
    shell(
      host,
      `sed -i '/# added by pgsql RA/d' ${data}/postgresql.conf; pg_createcluster ${version} shop -d ${data}`,
    ),
  );
  await db.apply({ cluster: `${version}/shop` });
  const roles = await db.open();
  expect(roles.primary.name).toBe(primary.name);
  await expectDataOf(db, primary);
  await db.type(`resource move db ${roles.other.name} --wait`);
  expect((await db.whole()).primary.name).toBe(roles.other.name);
  expect(await db.each(copyMark)).toEqual(marks);
});

trial('after a restore, replicas with newer data wait for a reinit', async (db) => {
  await db.form();
  await db.apply({ settings: { max_connections: 150 } });
  const { primary, replica, other } = await db.open();
  await shell(
    primary,
    `runuser -u postgres -- pg_basebackup -c fast -N -D ${dataDirectory}.backup`,
  );
  await sql(primary, 'create table newer as select 1');
  await db.whole();
  await db.applyText('cluster: machines\nresources: {}\n');
  await db.each((host) =>
    waitFor('the server is given back', () =>
      shell(host, '[ -z "$(ls /var/lib/holdfast/postgresql)" ]'),
    ),
  );
  await shell(
    primary,
    `rm -r ${dataDirectory}; mv ${dataDirectory}.backup ${dataDirectory}; systemctl start postgresql`,
  );
  // The restored server is now further on the same timeline than the replicas.
  await sql(primary, 'create table filler as select generate_series(1, 200000)');
  db.writer.forget(await db.writer.lackingOn(primary));
  await db.apply();
  for (const host of [replica, other]) {
    await db.untilCopy(host, 'keeps its data', ({ state }) => state === 'blocked');
    expect(await sql(host, 'table newer')).toBe('1');
    await db.type(`resource reinit db ${host.name}`);
  }
  expect((await db.whole()).primary.name).toBe(primary.name);
});

trial(
  'a named server is created only as a copy, so a typo gives no empty database',
  async (db, { beta }) => {
    await db.form();
    await db.each((host) => shell(host, `pg_dropcluster --stop ${version} main`));
    await db.apply({ cluster: `${version}/shop` });
    await db.untilProblem(/no node has its data directory/);
    expect(await db.each((host) => shell(host, 'pg_lsclusters -h'))).toEqual(['', '', '']);
    await shell(beta, `pg_createcluster ${version} shop -- --no-sync`);
    expect((await db.open()).primary.name).toBe(beta.name);
  },
);

trial('a plain unit is replaced by its part, and that by a database', async (db, { beta }) => {
  await db.form();
  await addData(beta);
  await db.each((host) => shell(host, `systemctl stop postgresql postgresql@${version}-main`));
  for (const unit of ['postgresql', `postgresql@${version}-main`]) {
    await db.applyText(`cluster: machines
resources: { plain: { agent: "systemd:${unit}" } }
rules: [prefer: { resource: plain, node: beta }]`);
    await db.type('wait --timeout 2min');
    expect(await dataOn(beta)).toBe('data of beta');
  }
  await db.apply({ cluster: `${version}/main` });
  await db.open();
  await expectDataOf(db, beta);
  expect(await db.type('events --lines 500')).not.toMatch(/failed|died/);
});
