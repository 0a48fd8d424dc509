import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import type { Database } from './database.ts';
import { powerOffDiverged } from './machine-faults.ts';
import { configDirectory, copyMark, dataDirectory, shell, sql, waitFor } from './servers.ts';
import { sharedCluster } from './shared-cluster.ts';

const trial = sharedCluster();

async function untilWarning(db: Database, word: string): Promise<string> {
  const problem = await db.untilProblem(new RegExp(word));
  expect(problem).toMatch(/"severity":"(warning|critical)"/);
  return problem;
}

function untilNoWord(db: Database, word: string): Promise<unknown> {
  return waitFor(
    `status no longer names ${word}`,
    async () => !(await db.type('status')).includes(word),
  );
}

async function stopByHand(host: Host): Promise<void> {
  await shell(host, 'systemctl stop postgresql');
  await waitFor(
    'the server has stopped',
    async () => (await host.exec(['pgrep', '-x', 'postgres'])).exitCode !== 0,
  );
}

// This test is the first, because an earlier rewind would have made a directory beside the data.
trial(
  'a previous primary returns, and reinit works, although root owns the parent of the data',
  async (scene) => {
    const { db, primary } = scene;
    await db.each((host) => shell(host, `chown root: ${dataDirectory}/..`));
    await powerOffDiverged(scene);
    await db.serving();
    await db.heal();
    await db.whole();
    const mark = await copyMark(primary);
    await db.type(`resource reinit db ${primary.name}`);
    await db.whole();
    expect(await copyMark(primary)).not.toBe(mark);
    await db.each((host) => shell(host, `chown postgres: ${dataDirectory}/..`));
  },
);

for (const name of ['fsync', 'full_page_writes']) {
  trial(`resource set, apply and status warn of ${name}=off`, async ({ db }) => {
    const warning = new RegExp(`^warning: .*\\b${name}\\b`, 'm');
    expect(await db.type(`resource set db settings.${name}=off --wait 2>&1`)).toMatch(warning);
    await untilWarning(db, name);
    await db.type(`resource set db settings.${name}=`);
    await untilNoWord(db, name);
    expect(await db.apply({ settings: { [name]: 'off' } })).toMatch(warning);
    await untilWarning(db, name);
    await db.apply();
    await untilNoWord(db, name);
  });
}

for (const [file, line] of [
  ['postgresql.conf', 'work_mme = 8MB'],
  ['pg_hba.conf', 'host all all 10.0.0.0/8 scram-sha256'],
]) {
  trial(`status warns of a typo in ${file}`, async ({ db, primary, replica }) => {
    // A replica would get the pg_hba.conf of its primary back.
    const host = file === 'pg_hba.conf' ? primary : replica;
    const path = `${configDirectory}/${file}`;
    await shell(host, `echo '${line}' >>${path}; systemctl reload postgresql`);
    expect(await untilWarning(db, 'would not start again')).toContain(file);
    await shell(host, `sed -i '\\|${line}|d' ${path}; systemctl reload postgresql`);
    await untilNoWord(db, 'would not start again');
  });
}

for (const owner of ['database postgres', 'role shop']) {
  trial(
    `status warns of synchronous_commit=off for a ${owner.split(' ')[0]}`,
    async ({ db, primary }) => {
      await sql(primary, `alter ${owner} set synchronous_commit = off`);
      await untilWarning(db, 'synchronous_commit');
      await sql(primary, `alter ${owner} reset synchronous_commit`);
      await untilNoWord(db, 'synchronous_commit');
    },
  );
}

trial(
  'status and doctor name a locale that a replica lacks',
  async ({ db, primary, replica, other }) => {
    const addLocale = (host: Host) =>
      shell(host, 'localedef --no-archive -i de_DE -f UTF-8 de_DE.UTF-8');
    await Promise.all([primary, other].map(addLocale));
    await sql(primary, "create database german template template0 locale 'de_DE.UTF-8'");
    expect(await untilWarning(db, 'de_DE')).toContain(replica.name);
    const { stdout, stderr } = await replica.exec(['holdfast', 'doctor'], { timeoutMs: 120_000 });
    expect(`${stdout}${stderr}`).toContain('de_DE');
    await addLocale(replica);
    await untilNoWord(db, 'de_DE');
    await sql(primary, 'drop database german');
  },
);

trial('reinit repairs a replica that has lost the disk behind pg_wal', async ({ db, replica }) => {
  await stopByHand(replica);
  await shell(
    replica,
    `mkdir /srv/wal-disk; mv ${dataDirectory}/pg_wal /srv/wal-disk; ln -s /srv/wal-disk/pg_wal ${dataDirectory}/pg_wal
    systemctl start postgresql`,
  );
  await db.whole();
  await stopByHand(replica);
  await shell(replica, 'rm -r /srv/wal-disk/pg_wal');
  await db.type(`resource reinit db ${replica.name}`);
});
