/* The major upgrade of docs/guides/postgresql.md, from the PostgreSQL 15 of Debian 12 on hosts with Debian 13. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { downloadPackage, downloadRepository } from '../../lab/debian-package.ts';
import { type Database, withDatabase } from './database.ts';
import { bootLab, shell, sql, waitFor } from './servers.ts';

vi.hoisted(() => {
  process.env.HOLDFAST_DATABASE_RELEASE = 'trixie';
});

const apt =
  'DEBIAN_FRONTEND=noninteractive apt-get -y -q --no-install-recommends -o Dpkg::Options::=--force-unsafe-io';

async function goBackTo15(db: Database): Promise<void> {
  const directory = join(db.lab.directory, 'shared/apt');
  const status = join(directory, 'status');
  mkdirSync(directory);
  writeFileSync(status, await db.lab.host('alpha').readFile('/var/lib/dpkg/status'));
  await downloadRepository('bookworm', 'postgresql-15', directory, status);
  await db.each((host) =>
    shell(
      host,
      `pg_dropcluster --stop 17 main; ${apt} purge postgresql postgresql-17
      ${apt} install /run/lab/shared/apt/archives/*.deb`,
    ),
  );
}

test('a major upgrade by the guide keeps all commits', { timeout: 900_000 }, async () => {
  await withDatabase(await bootLab(), async (db) => {
    const majors = () =>
      db.each((host) => sql(host, "select current_setting('server_version_num')::int / 10000"));
    await db.form({ witness: db.lab.host('gamma') });
    await goBackTo15(db);
    await db.apply();
    await db.type(`resource move db ${(await db.open()).other.name} --wait`);
    const deb = await downloadPackage('trixie', 'postgresql-17', join(db.lab.directory, 'apt'));
    await db.each(async (host) => {
      await host.copyIn(deb, '/srv/postgresql.deb');
      await shell(host, `${apt} install /srv/postgresql.deb`);
    });
    const { primary, replica } = await db.whole();
    expect(await majors()).toEqual(['15', '15']);

    await db.type('resource delete db --yes --wait');
    // pg_upgradecluster fails on a server in recovery. The soft check lets the other steps run in any case.
    const state = () => shell(primary, "pg_lsclusters -h 15 main | awk '{ print $4 }'");
    expect.soft(await state(), 'the last primary after --wait').toBe('down');
    await waitFor('the server is given back', async () => (await state()) === 'down');
    await shell(primary, 'pg_upgradecluster 15 main');
    await db.each((host) => shell(host, 'pg_dropcluster 15 main'));
    await db.apply();

    expect((await db.whole()).primary.name).toBe(primary.name);
    expect(await majors()).toEqual(['17', '17']);
    await db.type(`resource move db ${replica.name} --wait`);
    expect((await db.whole()).primary.name).toBe(replica.name);
  });
});
