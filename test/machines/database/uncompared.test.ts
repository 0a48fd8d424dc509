import { expect, test } from 'vitest';
import { alteredPackage } from '../../lab/altered-package.ts';
import { currentDeb, withDatabase } from './database.ts';
import { machineDeck, runFaults } from './random-faults.ts';
import { bootLab } from './servers.ts';

test(
  'the random faults lose commits if copies are not compared',
  { timeout: 30 * 60_000 },
  async () =>
    withDatabase(await bootLab(), async (db) => {
      // All copies seem to have equal data in an election.
      const head = /function compareTips\([^)]*\)\{/;
      const deb = await alteredPackage(await currentDeb(), db.lab.directory, head, '$&return 0;');
      const only = process.env.HOLDFAST_DATABASE_FAULTS?.split(',') ?? machineDeck;
      const result = await runFaults(db, { minutes: 20, deb, only }).then(
        () => 'no violation',
        String,
      );
      console.log(result);
      expect(result).toContain('confirmed commits are lost');
    }),
);
