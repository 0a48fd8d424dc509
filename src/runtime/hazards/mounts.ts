import { readText } from '../gate/proc.ts';

/** A line of /proc/self/mountinfo (proc(5)). */
export interface Mount {
  /** `major:minor` */
  readonly device: string;
  readonly path: string;
  readonly type: string;
  /** Another host may see its files and locks at the same time. */
  readonly isShared: boolean;
}

/** File systems that only one kernel mounts at a time, and those that hold no data. */
const localTypes =
  /^(?:ext[234]|xfs|btrfs|zfs|f2fs|jfs|bcachefs|vfat|exfat|ntfs3|fuseblk|overlay|squashfs|erofs|iso9660|(?:dev)?tmpfs|ramfs|rootfs)$/;
const kernelPaths = /^\/(?:proc|sys|dev)(?:\/|$)/;
const kernelTypes = ['nsfs', 'autofs', 'rpc_pipefs'];

export function hostMounts(
  text: string = readText('/proc/self/mountinfo') ?? '',
): readonly Mount[] {
  const lines = text.split('\n').flatMap((line) => {
    const [, , device = '', root, path = ''] = line.split(' ');
    const type = / - (\S+)/.exec(line)?.[1];
    if (type === undefined || kernelPaths.test(path) || kernelTypes.includes(type)) return [];
    return { device, root, type, path: path.replaceAll('\\040', ' ') };
  });
  // A container that has only a directory of a file system got it from its host, which may give it to other nodes too.
  const whole = lines.filter((it) => it.root === '/' || it.path === '/' || it.type === 'btrfs');
  const own = new Set(whole.map(({ device }) => device));
  return lines.map(({ root: _, ...mount }) => ({
    ...mount,
    isShared: !localTypes.test(mount.type) || !own.has(mount.device),
  }));
}

/** The mount that has a path. Links are not followed, because that could hang. */
export function mountOf(path: string, mounts: readonly Mount[]): Mount | undefined {
  return mounts
    .filter((mount) => `${path}/`.startsWith(mount.path.replace(/\/?$/, '/')))
    .toSorted((a, b) => a.path.length - b.path.length)
    .at(-1);
}
