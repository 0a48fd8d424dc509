import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runOrThrow } from '../../lab/command.ts';
import { currentDeb, withDatabase } from './database.ts';
import { machineDeck, runFaults } from './random-faults.ts';
import { bootLab } from './servers.ts';

/** The same package, except that all copies seem to have equal data in an election. */
async function withoutComparison(deb: string, directory: string): Promise<string> {
  const [tree, file] = [join(directory, 'uncompared'), join(directory, 'uncompared.deb')];
  await runOrThrow(['dpkg-deb', '--raw-extract', deb, tree]);
  const head = /function compareTips\([^)]*\)\{/;
  const paths = globSync(`${tree}/usr/lib/holdfast/dist/*.js`).filter((path) =>
    head.test(readFileSync(path, 'utf8')),
  );
  expect(paths).not.toEqual([]);
  for (const path of paths)
    writeFileSync(path, readFileSync(path, 'utf8').replace(head, '$&return 0;'));
  await runOrThrow(['dpkg-deb', '--root-owner-group', '-Znone', '--build', tree, file]);
  return file;
}

test(
  'the random faults lose commits if copies are not compared',
  { timeout: 30 * 60_000 },
  async () =>
    withDatabase(await bootLab(), async (db) => {
      const deb = await withoutComparison(await currentDeb(), db.lab.directory);
      const only = process.env.HOLDFAST_DATABASE_FAULTS?.split(',') ?? machineDeck;
      const result = await runFaults(db, { minutes: 20, deb, only }).then(
        () => 'no violation',
        String,
      );
      console.log(result);
      expect(result).toContain('confirmed commits are lost');
    }),
);
