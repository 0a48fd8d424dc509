import { lstatSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../gate/proc.ts';

/** A line of `/proc/self/mountinfo` (proc_pid_mountinfo(5)). */
export interface Mount {
  readonly id: string;
  readonly device: string;
  readonly directory: string;
  readonly type: string;
}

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
export function foreignMountsIn(table: string): ReadonlyMap<string, Mount> {
  const mounts = new Map(
    table
      .split('\n')
      .flatMap(readMount)
      .map((it) => [it.directory, it]),
  );
  const vital = vitalPaths.map((path) => mounts.get(deepest(mounts.keys(), path))?.device);
  const isForeign = ({ device, type }: Mount): boolean =>
    !memoryTypes.includes(type) && !vital.includes(device);
  return new Map([...mounts].filter(([, mount]) => isForeign(mount)));
}

function foreignMounts(): ReadonlyMap<string, Mount> {
  const atMs = performance.now();
  if (known === undefined || atMs - known.atMs > FRESH_MS) {
    const table = Buffer.from(readText('/proc/self/mountinfo') ?? '', 'latin1').toString();
    known = { atMs, foreign: foreignMountsIn(table) };
  }
  return known.foreign;
}

function readMount(line: string): readonly Mount[] {
  const fields = line.split(' ');
  const [id = '', , device = '', , escaped] = fields;
  if (escaped === undefined) return [];
  const directory = escaped.replace(/\\([0-7]{3})/g, (_, code: string) =>
    String.fromCharCode(Number.parseInt(code, 8)),
  );
  return [{ id, device, directory, type: fields[fields.indexOf('-') + 1] ?? '' }];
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
