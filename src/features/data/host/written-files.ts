/** Finds files that a service has written and closed. Child processes do the work, because any of these reads may hang. */

import type { DataSize } from '../../../model/local-data/data-status.ts';
import { UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import { isDataFile, passingDirectories, passingNames } from '../model/data-paths.ts';
import type { Storage } from './storage.ts';

const SEARCH_SECONDS = 3;
const SEARCH_DEPTH = 8;
const LINES_MAX = 2000;
const SIZE_MS = 5000;
/** A directory that cannot be listed completely may hold anything, so it counts as larger than any empty database. */
const vast: DataSize = { files: 2 ** 31, bytes: 2 ** 50 };

export interface Search {
  readonly directories: readonly string[];
  /** Directories and mounts that are left out. */
  readonly skipped: readonly string[];
  /** The owners of the files; undefined: any user but root. */
  readonly users: readonly (number | string)[] | undefined;
  readonly sinceMs: number;
}

/** Data files that were changed since a time. The search of a large tree ends early, with what it has found. */
export async function changedFiles(search: Search): Promise<readonly string[]> {
  const { directories, skipped, users, sinceMs } = search;
  if (directories.length === 0) return [];
  const pruned = anyOf([
    ...passingNames.map((name) => ['-iname', name]),
    ...skipped.map((path) => ['-path', path]),
  ]);
  const owned = users === undefined ? ['!', '-uid', '0'] : ownedBy(users);
  const changed = ['-type', 'f', '-newermt', `@${(sinceMs / 1000).toFixed(3)}`, ...owned];
  const limits = ['-xdev', '-maxdepth', String(SEARCH_DEPTH)];
  const lines = await linesOf([
    'find',
    ...directories,
    ...limits,
    ...pruned,
    '-prune',
    '-o',
    ...changed,
    '-print',
  ]);
  return lines.filter(isDataFile);
}

/**
 * The directories near the top of `tops` that belong to one of the users, or match a pattern. A package creates one for the data
 * of its service, and so does an administrator.
 */
export function ownedDirectories(
  { directories: tops, skipped, users = [] }: Omit<Search, 'sinceMs'>,
  patterns: readonly string[],
): Promise<readonly string[]> {
  const tests = [
    ...users.map((user) => ['-user', String(user)]),
    ...patterns.map((it) => ['-path', it]),
  ];
  if (tests.length === 0 || tops.length === 0) return Promise.resolve([]);
  const pruned = anyOf([...passingDirectories, ...skipped].map((path) => ['-path', path]));
  const wanted = ['-type', 'd', ...anyOf(tests), '-print', '-prune'];
  return linesOf(['find', ...tops, '-maxdepth', '2', ...pruned, '-prune', '-o', ...wanted]);
}

/** One file of each directory that contains files, however old it is. */
export async function oneFileOfEach(directories: readonly string[]): Promise<readonly string[]> {
  if (directories.length === 0) return [];
  const script = 'for top; do find "$top" -xdev -type f -print -quit; done';
  return (await linesOf(['sh', '-c', script, 'sh', ...directories])).filter(isDataFile);
}

/** The data files that processes have mapped for writing. Reading `maps` waits for a process that hangs in a page fault. */
export async function mappedFiles(pids: readonly number[]): Promise<readonly string[]> {
  if (pids.length === 0) return [];
  const lines = await linesOf(['grep', '-h', ' rw.s ', ...pids.map((pid) => `/proc/${pid}/maps`)]);
  return lines.flatMap((line) => / (\/.*)$/.exec(line)?.[1] ?? []).filter(isDataFile);
}

/** Of those on local disks. Undefined: none of them exists. */
export async function totalOf(
  directories: readonly string[],
  storage: Storage,
): Promise<DataSize | undefined> {
  const local = directories.filter((it) => it.startsWith('/') && storage.isLocal(it));
  const sizes = (await Promise.all(local.map(sizeOf))).filter((it) => it !== undefined);
  const sum = (key: keyof DataSize): number => sizes.reduce((all, it) => all + it[key], 0);
  return sizes.length === 0 ? undefined : { files: sum('files'), bytes: sum('bytes') };
}

/** The content of a data directory, without the files that only a running server has. Undefined: it does not exist. */
export async function sizeOf(directory: string): Promise<DataSize | undefined> {
  const passing = [
    'ibtmp*',
    '*.pid',
    '*.sock',
    'ddl_recovery*',
    'pg_internal.init',
    'postmaster.opts',
    'lost+found',
  ];
  const counted = [
    ...anyOf(passing.map((name) => ['-name', name])),
    '-prune',
    '-o',
    ...['-exec', 'stat', '-c', '%s', '{}', '+'],
  ];
  const limits = ['-ignore_readdir_race', '-xdev', '-mindepth', '1', '-maxdepth', '6'];
  const paths = new UserPaths(SIZE_MS);
  try {
    if ((await paths.stat(directory)) === undefined) return undefined;
    const text = await paths.run(directory, ['find', `${directory}/`, ...limits, ...counted]);
    const sizes = String(text).split('\n').slice(0, -1).map(Number);
    return { files: sizes.length, bytes: sizes.reduce((sum, bytes) => sum + bytes, 0) };
  } catch {
    return vast;
  }
}

function ownedBy(users: readonly (number | string)[]): readonly string[] {
  return anyOf(users.map((user) => ['-user', String(user)]));
}

function anyOf(tests: readonly (readonly string[])[]): readonly string[] {
  return ['(', ...tests.flatMap((test) => [...test, '-o']), '-false', ')'];
}

/** The first lines of a program, whatever its exit code. No second one starts while one hangs in the kernel. */
async function linesOf(argv: readonly string[]): Promise<readonly string[]> {
  const script = `timeout -s KILL ${SEARCH_SECONDS} nice stdbuf -oL "$@" | head -n ${LINES_MAX}`;
  const output = await new UserPaths(2000 * SEARCH_SECONDS)
    .run('/proc', ['sh', '-c', script, 'sh', ...argv])
    .catch(() => '');
  return String(output).split('\n').slice(0, -1);
}
