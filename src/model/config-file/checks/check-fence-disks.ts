import { DISKS_MAX, SLOTS_MAX } from '../../fencing/fence-disk.ts';
import type { FenceDevice } from '../../fencing/fencing.ts';
import type { Place } from '../findings.ts';
import { shown } from '../shown.ts';

type Device = Pick<FenceDevice, 'id' | 'disks' | 'targets' | 'asksNodes'>;

/** Keys of a device that only a program can use. */
const ofPrograms: readonly string[] = ['agent', 'with', 'secrets', 'unfence'];

/** `fields`: the keys of the device as they are written. */
export function checkDiskDevice(
  { disks = [], targets, asksNodes }: Device,
  fields: Readonly<Record<string, unknown>>,
  place: Place,
): void {
  for (const key of ofPrograms.filter((item) => fields[item] !== undefined)) {
    place.in(key).addKey('is for a fence agent, and this device is a disk', 'remove it, or `disk`');
  }
  if (disks.length > DISKS_MAX) place.in('disk').add(`at most ${DISKS_MAX} disks can be used`);
  for (const [at, path] of disks.entries()) {
    if (/^\/[^\p{Cc}]{1,300}$/u.test(path)) continue;
    const hint = 'use a name that is the same on all nodes: /dev/disk/by-id/…';
    place.in('disk', at).add(`'${shown(path)}' is not an absolute path`, hint);
  }
  if (asksNodes === true || targets.some(({ plug }) => plug !== undefined)) {
    place.in('nodes').add('must be a list of nodes for a disk', 'nodes: [alpha, bravo]');
  }
  if (targets.length > SLOTS_MAX) place.in('nodes').add(`a disk has ${SLOTS_MAX} slots`);
}

/** A node watches one slot, and a disk has the slots of one device. */
export function checkDisksApart(devices: readonly Device[], place: Place): void {
  const users = new Map<string, string>();
  const use = (what: string, id: string, at: Place, hint: string): void => {
    const user = users.get(what);
    if (user === id) at.add(`${what} is named twice`);
    else if (user !== undefined) at.add(`${what} belongs to the device ${user} already`, hint);
    users.set(what, id);
  };
  for (const { id, disks, targets } of devices) {
    if (disks === undefined) continue;
    for (const path of disks) {
      use(`the disk ${shown(path)}`, id, place.in(id, 'disk'), 'name all nodes in one device');
    }
    for (const { node } of targets) {
      use(`the node ${shown(node)}`, id, place.in(id, 'nodes'), 'name all disks in one device');
    }
  }
}
