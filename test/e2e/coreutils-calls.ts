/** Run inside a host: calls the parts that need programs of coreutils, and prints the results as JSON. */
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { distrustCache } from '../../src/runtime/disk/failed-sync.ts';
import { BLOCK_BYTES } from '../../src/runtime/fence/disk-blocks.ts';
import { DiskWorker } from '../../src/runtime/fence/disk-worker.ts';
import { foreignMount } from '../../src/runtime/user-paths/mounts.ts';
import { UserPaths } from '../../src/runtime/user-paths/user-paths.ts';

/** An empty directory on a real disk. */
const [directory = ''] = process.argv.slice(2);

const cachedPages = (path: string): number =>
  Number(execFileSync('fincore', ['-n', '-o', 'PAGES', path], { encoding: 'utf8' }));

async function fenceDisk(): Promise<unknown> {
  const path = join(directory, 'disk');
  execFileSync('fallocate', ['-l', String(8 * BLOCK_BYTES), path]);
  const [disk, missing] = [path, `${path}.none`].map((it) => new DiskWorker(it, (argv) => argv));
  const written = [await disk?.write(3, 'a longer text'), await disk?.write(3, 'order')];
  const bytes = (await disk?.read(2, 2)) ?? '';
  const result = {
    written,
    read: String(bytes).replace(/\0+/g, ({ length }) => `<${length}>`),
    cached: cachedPages(path),
    beyond: await disk?.read(8, 1),
    missing: [await missing?.write(1, 'order'), await missing?.read(1, 1)],
    isCreated: existsSync(`${path}.none`),
  };
  for (const worker of [disk, missing]) worker?.close();
  return result;
}

function droppedCache(): unknown {
  const log = join(directory, 'log');
  const mark = join(directory, 'mark');
  mkdirSync(log);
  writeFileSync(join(log, 'segment'), 'entries');
  writeFileSync(mark, '');
  distrustCache(log, mark);
  return [cachedPages(join(log, 'segment')), readFileSync(join(log, 'segment'), 'utf8')];
}

/** `/var` of a host is a mount of its own. */
async function userPaths(): Promise<unknown> {
  const share = '/var/share';
  mkdirSync(share);
  writeFileSync(`${share}/a file`, 'text', { mode: 0o640 });
  utimesSync(`${share}/a file`, 1, 1_700_000_000.25);
  symlinkSync('a file', `${share}/link`);
  const paths = new UserPaths(60_000);
  const { ino: _, ...facts } = (await paths.stat(`${share}/link`)) ?? { ino: 0 };
  const code = (error: NodeJS.ErrnoException): string | undefined => error.code;
  return {
    isForeign: foreignMount(share) !== undefined,
    facts,
    absent: [await paths.stat(`${share}/none`), await paths.lstat(`${share}/a file/none`)],
    real: [
      await paths.realPath(`${share}/link`),
      await paths.realPath(`${share}/none`).catch(code),
    ],
    list: (await paths.list(share)).toSorted(),
    read: [
      String(await paths.read(`${share}/link`)),
      await paths.read(`${share}/none`).catch(code),
    ],
    hasSpace: (await paths.space(share)).bavail > 0,
  };
}

console.log(
  JSON.stringify({ disk: await fenceDisk(), cache: droppedCache(), paths: await userPaths() }),
);
