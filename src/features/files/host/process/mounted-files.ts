import { lstatSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { readMounts } from '../../../../runtime/mount-table.ts';

/**
 * The inodes of those of these files that are the source of a mount in any namespace, as in a container. Such a mount keeps its inode, and
 * would never show a file that is renamed into its place.
 */
export function mountedFiles(places: readonly string[]): ReadonlyMap<string, string> {
  const names = new Set(places.map((place) => basename(place)));
  const mounted = new Set<string | undefined>();
  for (const pid of places.length === 0 ? [] : onePerNamespace()) {
    for (const { root, path } of readMounts(Number(pid))) {
      if (names.has(basename(root))) mounted.add(identityAt(`/proc/${pid}/root${path}`));
    }
  }
  mounted.delete(undefined);
  const found = places.filter((place) => mounted.has(identityAt(place)));
  return new Map(found.map((place) => [place, String(lstatSync(place, { bigint: true }).ino)]));
}

function onePerNamespace(): Iterable<string> {
  const pids = new Map<string, string>();
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      pids.set(readlinkSync(`/proc/${pid}/ns/mnt`), pid);
    } catch {
      // The process has ended.
    }
  }
  return pids.values();
}

function identityAt(path: string): string | undefined {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev} ${ino}`;
  } catch {
    return undefined;
  }
}
