import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Installation } from '../../../src/features/postgresql/host/server/installation.ts';
import { measureDisks } from '../../../src/features/postgresql/host/server/room.ts';
import { removeScratch } from '../../remove-scratch.ts';

const MIB = 1 << 20;

/** The measured size of a data directory in which each of these files has 1 MiB. */
async function usedMib(...files: readonly string[]): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-room-'));
  onTestFinished(() => removeScratch(directory));
  for (const file of files) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), randomBytes(MIB), { flush: true });
  }
  const env = { PATH: process.env.PATH, LC_ALL: 'C', PGDATA: directory };
  const sh: Installation['sh'] = async (script, words = []) =>
    execFileSync('sh', ['-ec', script, 'sh', ...words], { env, encoding: 'utf8', stdio: 'pipe' });
  const [disk] = await measureDisks({ sh } as Installation);
  return Math.round((disk?.usedBytes ?? Number.NaN) / MIB);
}

test('the size of the data leaves out the WAL and temporary copies', async () => {
  expect(await usedMib('base/1', 'pg_wal/1', 'pgsql_tmp.holdfast/1', 'pg_wal.old/1')).toBe(2);
});

test.each(["admin's notes", 'base copy', '-old'])(
  'the size of the data is right with a file named %s',
  async (name) => {
    expect(await usedMib('base/1', 'base/2', name)).toBe(3);
  },
);
