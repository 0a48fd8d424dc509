import { type Mount, readMounts } from '../mount-table.ts';

export interface HostMount extends Pick<Mount, 'device' | 'path' | 'type'> {
  /** Another host may see its files and locks at the same time. */
  readonly isShared: boolean;
}

/** File systems that only one kernel mounts at a time, and those that hold no data. */
const localTypes =
  /^(?:ext[234]|xfs|btrfs|zfs|f2fs|jfs|bcachefs|vfat|exfat|ntfs3|fuseblk|overlay|squashfs|erofs|iso9660|(?:dev)?tmpfs|ramfs|rootfs)$/;
const kernelPaths = /^\/(?:proc|sys|dev)(?:\/|$)/;
const kernelTypes = ['nsfs', 'autofs', 'rpc_pipefs'];

export function hostMounts(all: readonly Mount[] = readMounts()): readonly HostMount[] {
  const lines = all.filter(
    ({ path, type }) => !kernelPaths.test(path) && !kernelTypes.includes(type),
  );
  // A container that has only a directory of a file system got it from its host, which may give it to other nodes too.
  const whole = lines.filter((it) => it.root === '/' || it.path === '/' || it.type === 'btrfs');
  const own = new Set(whole.map(({ device }) => device));
  return lines.map(({ device, path, type }) => ({
    device,
    path,
    type,
    isShared: !localTypes.test(type) || !own.has(device),
  }));
}
