import { expect, test } from 'vitest';
import {
  asOwner,
  expectRestored,
  momentBeforeMistake,
  promoteThreeTimes,
  restored,
  untilArchived,
} from './archive-restore.ts';
import { withDatabase } from './database.ts';
import { bootLab, dataDirectory, shell } from './servers.ts';

const repository = '/run/lab/shared/pgbackrest';
const pgbackrest = `${asOwner} pgbackrest --stanza=db`;
const config = `[global]
repo1-path=${repository}
repo1-retention-full=2
start-fast=y
archive-async=y

[db]
pg1-path=${dataDirectory}
`;

test('pgBackRest restores a point in time after three promotions during which its repository was away', async () => {
  await withDatabase(await bootLab({ packages: ['postgresql', 'pgbackrest'] }), async (db) => {
    await db.form();
    await db.each(async (host) => {
      await host.writeFile('/etc/pgbackrest.conf', config);
      await shell(host, `chmod 644 /etc/pgbackrest.conf; install -d -o postgres ${repository}`);
    });
    const command = 'pgbackrest --stanza=db archive-push %p';
    await db.apply({ settings: { archive_mode: 'on', archive_command: command } });
    const { primary: first } = await db.open();
    await shell(first, `${pgbackrest} stanza-create; ${pgbackrest} backup`);

    await shell(first, `chmod 0 ${repository}`);
    const primary = await promoteThreeTimes(db);
    const moment = await momentBeforeMistake(db, primary);
    await db.untilProblem(/archive-failing/);
    await shell(primary, `chmod 750 ${repository}`);
    await untilArchived(db, primary);
    expect(JSON.stringify((await db.status()).problems)).not.toContain('archive-');

    await shell(
      primary,
      `${pgbackrest} restore --pg1-path=${restored} --type=time --target='${moment.time}' --target-action=promote --archive-mode=off`,
    );
    await expectRestored(primary, moment);
  });
});
