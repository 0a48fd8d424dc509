/* Values that earlier releases have accepted. A stored configuration with one must still load, so `readConfig` does not refuse them. */

import type { ClusterConfig, ResourceConfig } from '../../config.ts';
import { kindOf } from '../../kinds/kinds.ts';
import { isWithin, plainPath } from '../../readiness/file-paths.ts';
import { partsOf } from '../../resources/resource-settings.ts';
import { allPrimitives } from '../../resources/resources.ts';
import type { LateProblem } from '../problem-at.ts';
import { sectionOf } from './check-lease-lost.ts';

/** A volume names a directory by its encoded path, with an ending of up to six bytes, and a file name has at most 255. */
const ENCODED_MAX = 249;

/** A reboot or systemd-tmpfiles empties these. */
const passingDirectories: readonly string[] = [
  ...['/tmp', '/var/tmp', '/run', '/var/run', '/var/lock'],
  ...['/dev/shm', '/dev/mqueue', '/dev/hugepages', '/proc', '/sys'],
];

const below = (parent: string, names: string): readonly string[] =>
  names.split(' ').map((name) => `${parent}/${name}`);
const programs = 'bin sbin lib lib32 lib64 libx32 libexec';

/** The host needs these, and all below them, to boot, to let an administrator log in, or to install packages. */
const hostDirectories: readonly string[] = [
  ...below('', programs),
  ...below('/usr', programs),
  ...below('/usr/share', 'ca-certificates dbus-1 keyrings pam pam-configs polkit-1 zoneinfo'),
  ...below('/etc', 'pam.d security sudoers.d polkit-1 dbus-1 selinux apparmor.d ssl/certs'),
  ...below('/etc', 'alternatives default sysconfig init.d ld.so.conf.d profile.d tmpfiles.d'),
  ...below('/etc', 'modprobe.d modules-load.d sysctl.d udev lvm drbd.d grub.d kernel'),
  ...below('/etc', 'initramfs-tools dracut.conf.d apt dpkg dnf yum.repos.d zypp pki/ca-trust'),
  ...below('/var/lib', 'apt dnf zypp pam dbus ucf NetworkManager'),
  ...below('/root', '.ssh'),
];

export function unsafeValues(config: ClusterConfig): readonly LateProblem[] {
  return [...config.resources.flatMap(ofReplicate), ...optionLikeUnits(config)];
}

function ofReplicate(resource: ResourceConfig): readonly LateProblem[] {
  const { paths = [], storage = '' } = resource.meta.replicate ?? {};
  const path = [sectionOf[resource.kind], resource.id, 'replicate'];
  const faults = [...paths.map(plainPath).map(pathFault), storageFault(plainPath(storage))];
  return [
    ...faults.flatMap((fault) => (fault === undefined ? [] : { path, ...fault })),
    ...partsOf(resource).flatMap(ofReplicate),
  ];
}

function pathFault(path: string): Omit<LateProblem, 'path'> | undefined {
  const needed = hostDirectories.find((it) => isWithin(path, it) || isWithin(it, path));
  if (needed !== undefined) {
    const what = isWithin(path, needed) ? path : `${path} contains ${needed}, which`;
    return {
      message: `${what} is needed by the host itself`,
      hint: 'name only the directories with the data of the service',
    };
  }
  const length = encodeURIComponent(path.toWellFormed()).length;
  if (length <= ENCODED_MAX) return undefined;
  return {
    message: `${path} is too long for a volume: it counts as ${length} characters, and ${ENCODED_MAX} are possible`,
    hint: 'name a directory above it, or shorten it; a slash or space counts as 3, a letter with an accent as 6',
  };
}

function storageFault(storage: string): Omit<LateProblem, 'path'> | undefined {
  const passing = passingDirectories.find((it) => isWithin(storage, it));
  if (passing === undefined) return undefined;
  return {
    message: `the storage ${storage} would lose the data, because the system empties ${passing}`,
    hint: 'name a directory on a disk, such as /srv/volumes, or leave `storage` out',
  };
}

/** `systemctl` would take such a name for an option. */
function optionLikeUnits(config: ClusterConfig): readonly LateProblem[] {
  return allPrimitives(config).flatMap(({ id, agent }) => {
    const unit = kindOf(agent).unit?.(agent);
    if (!unit?.startsWith('-')) return [];
    const message = `'${unit}' is no name of a unit, because it begins with a dash`;
    return { path: ['resources', id, 'agent'], message, hint: 'such as systemd:nginx' };
  });
}
