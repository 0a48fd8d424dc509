import { afterAll, test } from 'vitest';
import { Archive } from './archive.ts';
import { Database, type Roles } from './database.ts';
import { Judge } from './judge.ts';
import { bootLab } from './servers.ts';

export interface Scene extends Roles {
  readonly db: Database;
  readonly archive: Archive;
  readonly judge: Judge;
}

export type Trial = (name: string, work: (scene: Scene) => Promise<void>) => void;

/**
 * Returns what declares tests that share one cluster. Each begins and ends with three copies that have all confirmed commits,
 * and is watched by the judge. The test after a failure gets a new cluster. With `archive_mode`, the archive has a backup.
 */
export function sharedCluster(settings: Readonly<Record<string, string>> = {}): Trial {
  let present: Pick<Scene, 'db' | 'archive'> | undefined;
  let isSound = false;
  afterAll(() => present?.db.down());

  async function renew(): Promise<Pick<Scene, 'db' | 'archive'>> {
    await present?.db.down();
    const db = new Database(await bootLab());
    const archive = new Archive(db);
    present = { db, archive };
    await db.explained(async () => {
      await db.form();
      await archive.install();
      await db.apply({ settings });
      const { primary } = await db.open();
      if (settings.archive_mode === 'on') await archive.takeBackup(primary);
    });
    return present;
  }

  return (name, work) =>
    test(name, { timeout: 900_000 }, async () => {
      const { db, archive } = isSound && present ? present : await renew();
      isSound = false;
      const judge = new Judge(db);
      await db.explained(() =>
        judge.watch(async () => {
          await work({ ...(await db.whole()), db, archive, judge });
          await db.heal();
          await db.whole();
        }),
      );
      isSound = true;
    });
}
