/* A database that archives with `test ! -f … && cp`, which refuses each file for the second time. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../../lab/host.ts';
import {
  asOwner,
  expectRestored,
  momentBeforeMistake,
  restored,
  untilArchived,
} from './archive-restore.ts';
import { Database, type Roles } from './database.ts';
import { bootLab, shell, switchWal, waitFor } from './servers.ts';

const shared = '/run/lab/shared';
export const wal = `${shared}/wal`;
export const copySettings = {
  archive_mode: 'on',
  // The variable is in the file `environment` of each server.
  archive_command: `test ! -f ${wal}/%f && cp %p "$ARCHIVE"/%f`,
} as const;

export interface Scene extends Roles {
  readonly db: Database;
}

/** Returns a function for tests that begin with three copies, a base backup and a whole archive. */
export function archivingCluster(): (name: string, work: (scene: Scene) => Promise<void>) => void {
  let db: Database;
  beforeAll(async () => {
    db = new Database(await bootLab());
    await db.explained(async () => {
      await db.form();
      await db.each((host) =>
        shell(
          host,
          `install -d -o postgres ${wal} ${shared}/base
          echo "ARCHIVE = '${wal}'" | tee -a /etc/postgresql/*/main/environment; systemctl restart postgresql`,
        ),
      );
      await db.apply({ settings: copySettings });
      await takeBackup((await db.open()).primary);
    });
  });
  afterAll(() => db?.down());
  return (name, work) =>
    test(name, () =>
      db.explained(async () => {
        await db.heal();
        await waitFor('the cluster takes commands', () => db.type('resource cleanup db'));
        const roles = await db.whole();
        await setArchive(roles.primary, 'back');
        await untilArchived(db, roles.primary);
        await work({ db, ...roles });
      }),
    );
}

export async function takeBackup(primary: Host): Promise<void> {
  await shell(
    primary,
    `find ${shared}/base -mindepth 1 -delete; ${asOwner} pg_basebackup -D ${shared}/base -c fast`,
  );
}

export async function setArchive(host: Host, state: 'away' | 'back'): Promise<void> {
  await shell(host, `chmod ${state === 'away' ? 0 : 700} ${wal}`);
}

/** The archive goes away, and these segments reach all copies. */
export async function backlog({ db, primary }: Scene, count: number): Promise<readonly string[]> {
  await setArchive(primary, 'away');
  const names: string[] = [];
  while (names.length < count) names.push(await switchWal(primary));
  await db.whole();
  return names;
}

export async function untilNoArchiveProblem(db: Database): Promise<void> {
  await waitFor('status reports nothing about the archive', async () => {
    expect(JSON.stringify((await db.status()).problems)).not.toContain('archive-');
    return true;
  });
}

/** The base backup and the archive give the state of the present moment. */
export async function expectRestore(db: Database, primary: Host): Promise<void> {
  const moment = await momentBeforeMistake(db, primary);
  await untilArchived(db, primary);
  await untilNoArchiveProblem(db);
  await shell(
    primary,
    `cp -a ${shared}/base ${restored}; cd ${restored}; chmod 700 .; touch recovery.signal
    printf '%s\\n' "restore_command = 'cp ${wal}/%f %p'" "recovery_target_time = '${moment.time}'" \\
      'recovery_target_action = promote' >>postgresql.auto.conf`,
  );
  await expectRestored(primary, moment);
}
