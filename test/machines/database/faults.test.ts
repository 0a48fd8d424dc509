import { test } from 'vitest';
import { currentDeb, withDatabase } from './database.ts';
import { runFaults } from './random-faults.ts';
import { bootLab } from './servers.ts';

const minutes = Number(process.env.HOLDFAST_DATABASE_MINUTES ?? 60);
const only = process.env.HOLDFAST_DATABASE_FAULTS?.split(',');

test('random faults lose no commit, never leave two primaries, and need no command', {
  timeout: (minutes + 20) * 60_000,
}, async () => {
  const deb = await currentDeb();
  await withDatabase(await bootLab(), (db) => runFaults(db, { minutes, deb, only }));
});
