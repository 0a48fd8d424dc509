/** Which file systems stay behind on this node. The class reads only /proc and /sys, which never hang on a mount. */

import { readdirSync, readlinkSync, statSync } from 'node:fs';
import { isWithin, isWithinAny } from '../../../model/local-data/directories.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { type Mount, mountOf, readMounts } from '../../../runtime/mount-table.ts';
import { UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import { mayHoldData } from '../model/data-paths.ts';

/** All others are in memory, on a server, shared by a cluster, or read-only. */
const diskTypes =
  /^(?:ext[234]|xfs|btrfs|zfs|f2fs|jfs|bcachefs|reiserfs|vfat|exfat|ntfs3|fuseblk|overlay)$/;
const DRBD_MAJOR = '147';

/** The mounts of this host at one moment. */
export class Storage {
  readonly mounts: readonly Mount[];
  readonly #clusterMounts: readonly string[];
  readonly #blockDirectory: string;
  readonly #local = new Map<Mount, boolean>();

  /** @param clusterMounts the mount points that resources make, which move with them */
  constructor(
    clusterMounts: readonly string[],
    mounts: readonly Mount[] = readMounts(),
    blockDirectory: string = '/sys/dev/block',
  ) {
    this.mounts = mounts;
    this.#clusterMounts = clusterMounts;
    this.#blockDirectory = blockDirectory;
  }

  /** The mount points that a search for data leaves out. */
  get otherMounts(): readonly string[] {
    return this.mounts.map(({ path }) => path).filter((it) => !this.isLocal(it) && mayHoldData(it));
  }

  mountOf(path: string): Mount | undefined {
    return mountOf(path, this.mounts);
  }

  /** Whether no other node gets what is written to a path. */
  isLocal(path: string): boolean {
    const mount = this.mountOf(path);
    if (mount === undefined) return false;
    const isLocal = this.#local.get(mount) ?? this.#isLocal(mount);
    this.#local.set(mount, isLocal);
    return isLocal;
  }

  /** The path on this host of a file that a process sees on one of its own mounts; undefined: the host has not mounted it. */
  hostPath(file: string, seen: Mount): string | undefined {
    if (!isWithin(file, seen.path)) return file;
    const inner = joined(seen.root, file.slice(seen.path.replace(/\/$/, '').length));
    const paths = this.mounts
      .filter(({ device, root }) => device === seen.device && isWithin(inner, root))
      .map(({ root, path }) => joined(path, inner.slice(root.replace(/\/$/, '').length)));
    return paths.includes(file) ? file : paths[0];
  }

  #isLocal({ type, device, source, path }: Mount): boolean {
    if (!diskTypes.test(type) || isWithinAny(path, this.#clusterMounts)) return false;
    // A bind mount of a directory on such a file system moves with it.
    const moves = (it: Mount): boolean =>
      it.device === device && it.root === '/' && isWithinAny(it.path, this.#clusterMounts);
    const isMoving = this.mounts.some(moves);
    return !isMoving && !this.#isReplicated(type === 'btrfs' ? deviceOf(source) : device);
  }

  /** DRBD and Ceph's block devices, also below LVM or encryption. */
  #isReplicated(device: string): boolean {
    if (device.startsWith(`${DRBD_MAJOR}:`)) return true;
    const directory = `${this.#blockDirectory}/${device}`;
    try {
      if (/\/rbd\d+(?:p\d+)?$/.test(readlinkSync(directory))) return true;
      const below = readdirSync(`${directory}/slaves`).map(
        (name) => readText(`${directory}/slaves/${name}/dev`)?.trim() ?? '',
      );
      return below.length > 0 && below.every((it) => this.#isReplicated(it));
    } catch {
      return false; // It is a partition, or no block device.
    }
  }
}

function joined(directory: string, rest: string): string {
  return `${directory.replace(/\/$/, '')}${rest}` || '/';
}

/** btrfs reports a number of its own instead of that of its disk. The bits are those of makedev(3). */
function deviceOf(source: string): string {
  const facts = source.startsWith('/dev/')
    ? statSync(source, { throwIfNoEntry: false })
    : undefined;
  const number = facts?.rdev ?? 0;
  return `${(number >>> 8) & 0xfff}:${(number & 0xff) | ((number >>> 12) & 0xfff00)}`;
}

/** The real paths of those that exist. A path on other storage is not touched, and stays as it is. */
export async function existing(
  paths: readonly string[],
  storage: Storage,
): Promise<readonly string[]> {
  const real: string[] = [];
  for (const path of paths) {
    const found = storage.isLocal(path)
      ? await new UserPaths().realPath(path).catch(() => undefined)
      : path;
    if (found !== undefined) real.push(found);
  }
  return real;
}
