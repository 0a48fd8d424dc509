import { expect, test } from 'vitest';
import { lastRelease } from '../former-release.ts';
import { install, TestPackages } from '../machine-cluster.ts';
import { encryptedSenders, logsIn, turnTlsOff } from './access.ts';
import { reload } from './administrator.ts';
import { login } from './answers.ts';
import { address, currentDeb, type Database, network, withDatabase } from './database.ts';
import { powerOffDiverged } from './machine-faults.ts';
import { bootLab, configDirectory, copyMark, shell, sql, startTime, waitFor } from './servers.ts';

async function untilLevel(db: Database, words: string): Promise<void> {
  await waitFor(`cluster upgrade ${words} succeeds`, () =>
    db.type(`cluster upgrade ${words} --yes`),
  );
}

test('a database works through an upgrade from the last release, and on the way back', {
  timeout: 1_500_000,
}, async () => {
  const [former, current] = await Promise.all([
    new TestPackages().former(lastRelease),
    currentDeb(),
  ]);
  await withDatabase(await bootLab(), async (db) => {
    await db.form({ deb: former });
    await db.apply({ clients: undefined });
    const { primary, replica, other } = await db.open();
    await turnTlsOff(replica);
    const marks = await db.each(copyMark);
    const times = await db.each(startTime);
    await install(replica, current);
    await db.whole();
    expect(await db.each(startTime)).toEqual(times);
    // A new primary serves replicas of the last release, and then returns as the replica of one.
    await db.moveTo(replica);
    // pg_rewind can fail until the first checkpoint after a promotion has ended.
    await sql(replica, 'checkpoint');
    await powerOffDiverged(await db.whole());
    await db.serving();
    await db.heal();
    await db.whole();
    for (const host of [primary, other]) {
      await install(host, current);
      await db.whole();
    }
    const before = await db.each(startTime);
    const last = (await db.whole()).primary;
    await sql(last, `create role old login password '${login.password}'`);
    expect(await logsIn(db.lab, address, 'user=shop sslmode=disable')).toBe(true);
    // This is the remedy for a client without TLS.
    await shell(
      last,
      `echo 'host postgres old ${network} scram-sha-256' >>${configDirectory}/pg_hba.conf`,
    );
    await reload(last);
    const gapMs = await db.writer.gapMs(async () => {
      await untilLevel(db, '--finish');
      await waitFor('both replicas use TLS', async () => (await encryptedSenders(last)) === 2);
      for (const host of db.nodes) {
        await waitFor(
          `${host.name} admits only the listed client without TLS`,
          async () =>
            (await logsIn(db.lab, host.address(), 'user=old sslmode=disable')) &&
            !(await logsIn(db.lab, host.address(), 'user=shop sslmode=disable')),
        );
      }
    });
    console.log(`the raise of the level: ${gapMs} ms without a commit`);
    expect(await db.each(startTime)).toEqual(before);
    await db.moveTo((await db.whole()).replica);
    await db.whole();
    await untilLevel(db, '--level 29');
    for (const host of db.nodes) {
      await host.copyIn(former, '/srv/former.deb');
      await shell(host, 'dpkg -i /srv/former.deb');
      await db.whole();
    }
    await db.moveTo((await db.whole()).replica);
    await db.whole();
    expect(await db.each(copyMark)).toEqual(marks);
  });
});
