import { readMounts } from '../../../runtime/mount-table.ts';
import { volumeDirectory } from '../model/storage.ts';
import { deviceIn, readDevices } from './drbd-state.ts';

const DRBD_MAJOR = 147;

export interface Mount {
  readonly target: string;
  /** The file system has made itself read-only, after an error. */
  readonly isBroken: boolean;
}

export function mountsOf(minor: number): readonly Mount[] {
  return readMounts()
    .filter(({ device }) => device === `${DRBD_MAJOR}:${minor}`)
    .map(({ path, fileSystemOptions }) => ({
      target: path,
      isBroken: /(?:^|,)(?:emergency_)?ro(?:,|$)|shutdown/.test(fileSystemOptions),
    }));
}

/** Why a service cannot use these directories of a volume; undefined: it can. */
export function mountFault(
  id: string,
  minor: number,
  paths: readonly string[],
): string | undefined {
  const mounts = mountsOf(minor);
  const device = deviceIn(readDevices(), minor);
  const missing = [...paths, `${volumeDirectory}/${id}`].find(
    (path) => !mounts.some(({ target }) => target === path),
  );
  if (missing !== undefined) return `${missing} is not mounted`;
  if (device?.disk === 'none' && device.peerDisk !== 'current') return 'its disk has failed';
  return mounts.some(({ isBroken }) => isBroken)
    ? 'its file system has had an error, and is read-only'
    : undefined;
}
