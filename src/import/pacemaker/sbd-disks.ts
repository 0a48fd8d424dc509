import { DISK_AGENT, DISKS_MAX } from '../../model/fencing/fence-disk.ts';
import type { FenceDevice } from '../../model/fencing/fencing.ts';
import type { Source } from './source.ts';
import { messageAgent } from './two-nodes.ts';

/** On SUSE the configuration of Pacemaker does not name the disks. */
const unknownDisk = '/dev/disk/by-id/SBD_DEVICE';

/**
 * Makes a device of shared disks of `fence_sbd`, whose daemon does not run without corosync. A node watches only one such
 * device, so any further one stays as it is.
 */
export function withSbdDisks(
  devices: readonly FenceDevice[],
  { notes, index }: Source,
): readonly FenceDevice[] {
  const first = devices.find(({ agent }) => agent === messageAgent);
  return devices.map((device) => {
    if (device.agent !== messageAgent) return device;
    const { id, parameters, targets, runners, timeoutMs, checkEveryMs } = device;
    const place = notes.at(index.get(id), 'fencing', 'devices', id);
    if (device !== first) {
      place.adapted(
        'fence_sbd needs the sbd daemon, which does not run without corosync: name its disks and nodes in one device with `disk:`',
      );
      return device;
    }
    const { devices: list = '', ...others } = parameters;
    const paths = [...new Set(list.split(/[\s,;]+/).filter((path) => path.startsWith('/')))];
    place.adapted(
      `holdfast replaces sbd: give each node its watchdog (HOLDFAST_WATCHDOG), and when sbd has stopped on all of them, run "holdfast fence init ${id} --overwrite"`,
    );
    if (paths.length === 0) {
      place.adapted(
        'the disks are not named here: copy them from SBD_DEVICE in /etc/sysconfig/sbd',
      );
    }
    for (const path of paths.slice(DISKS_MAX)) {
      place.leftOut(`${path}: at most ${DISKS_MAX} disks can be used`);
    }
    for (const [name, value] of Object.entries(others)) {
      place.leftOut(`${name}=${value} has no counterpart`);
    }
    return {
      id,
      agent: DISK_AGENT,
      disks: paths.length === 0 ? [unknownDisk] : paths.slice(0, DISKS_MAX),
      parameters: {},
      secrets: {},
      targets: targets.map(({ node }) => ({ node, plug: undefined })),
      runners,
      timeoutMs,
      checkEveryMs,
    };
  });
}
