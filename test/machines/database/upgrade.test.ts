import { expect, test } from 'vitest';
import { lastRelease } from '../former-release.ts';
import { install, TestPackages } from '../machine-cluster.ts';
import { currentDeb, type Database, withDatabase } from './database.ts';
import { powerOffDiverged } from './machine-faults.ts';
import { bootLab, copyMark, shell, startTime, waitFor } from './servers.ts';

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
    await db.apply();
    const { primary, replica, other } = await db.open();
    const [marks, times] = [await db.each(copyMark), await db.each(startTime)];
    await install(replica, current);
    await db.whole();
    expect(await db.each(startTime)).toEqual(times);
    // A new primary serves replicas of the last release, and then returns as the replica of one.
    await db.moveTo(replica);
    await powerOffDiverged(await db.whole());
    await db.serving();
    await db.heal();
    await db.whole();
    for (const host of [primary, other]) {
      await install(host, current);
      await db.whole();
    }
    await untilLevel(db, '--finish');
    await db.moveTo((await db.whole()).replica);
    await db.whole();
    await untilLevel(db, '--level 28');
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
