import { lstatSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type Mount, readMounts } from '../mount-table.ts';

/** A node cannot work without the file systems of these paths anyway. */
const vitalPaths: readonly string[] = ['/', '/etc', '/usr', '/run', process.execPath];
/** These have no server and no disk. */
const memoryTypes: readonly string[] = ['tmpfs', 'devtmpfs', 'ramfs', 'proc', 'sysfs', 'cgroup2'];
/** The kernel follows no more symbolic links in one path. */
const LINKS_MAX = 40;
/** One operation makes several calls, and a host may have thousands of mounts. */
const FRESH_MS = 20;

let known: { readonly atMs: number; readonly foreign: ReadonlyMap<string, Mount> } | undefined;

/**
 * The mount that may hang on the way to a path, also through symbolic links; undefined: there is none. Touches no such mount
 * itself, so links inside it are not followed.
 */
export function foreignMount(path: string): Mount | undefined {
  const foreign = foreignMounts();
  if (foreign.size === 0) return undefined;
  const names = (path.startsWith('/') ? path : `${process.cwd()}/${path}`).split('/');
  let place = '/';
  for (let links = 0; names.length > 0 && links <= LINKS_MAX; ) {
    const next = join(place, names.shift() ?? '');
    if (next === place) continue;
    const mount = foreign.get(next);
    if (mount !== undefined)
      return foreign.get(deepest(foreign.keys(), join(next, ...names))) ?? mount;
    let target: string | undefined;
    try {
      target = lstatSync(next).isSymbolicLink() ? readlinkSync(next) : undefined;
    } catch {
      return undefined; // Every other call ends here too.
    }
    if (target === undefined) place = next;
    else {
      links += 1;
      names.unshift(...target.split('/'));
      if (target.startsWith('/')) place = '/';
    }
  }
  return undefined;
}

/** The mounts of a table that may hang while the node works, by their directories. */
export function foreignMountsIn(table: readonly Mount[]): ReadonlyMap<string, Mount> {
  const mounts = new Map(table.map((it) => [it.path, it]));
  const vital = vitalPaths.map((path) => mounts.get(deepest(mounts.keys(), path))?.device);
  const isForeign = ({ device, type }: Mount): boolean =>
    !memoryTypes.includes(type) && !vital.includes(device);
  return new Map([...mounts].filter(([, mount]) => isForeign(mount)));
}

function foreignMounts(): ReadonlyMap<string, Mount> {
  const atMs = performance.now();
  if (known === undefined || atMs - known.atMs > FRESH_MS) {
    known = { atMs, foreign: foreignMountsIn(readMounts()) };
  }
  return known.foreign;
}

/** The longest of the directories that contains the path. */
function deepest(directories: Iterable<string>, path: string): string {
  let found = '/';
  for (const directory of directories) {
    if (directory.length > found.length && `${path}/`.startsWith(`${directory}/`))
      found = directory;
  }
  return found;
}
