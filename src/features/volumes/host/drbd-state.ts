/* The state of a device of DRBD 8.4. Reading it starts no program, and does not wait for a frozen device. */

import { readText } from '../../../runtime/gate/proc.ts';
import type { Device, Disk } from '../model/protocol.ts';

const disks: Readonly<Record<string, Disk>> = {
  Diskless: 'none',
  Inconsistent: 'partial',
  Outdated: 'outdated',
  Consistent: 'unproven',
  UpToDate: 'current',
};
const links: readonly (readonly [RegExp, Device['link']])[] = [
  [/^StandAlone$/, 'none'],
  [/^(?:Connected|Verify[ST])$/, 'connected'],
  [/Sync|BitMap/, 'syncing'],
];

export function readDevices(): string {
  return readText('/proc/drbd') ?? '';
}

/** Undefined: there is no such device. */
export function deviceIn(text: string, minor: number): Device | undefined {
  const pattern = `^ *${minor}: cs:(\\w+) ro:(\\w+)/(\\w+) ds:(\\w+)/(\\w+) . (.).*((?:\\n(?! *\\d+: ).*)*)`;
  const [, cs, role, peer, disk = '', peerDisk = '', flag, rest = ''] =
    new RegExp(pattern, 'm').exec(text) ?? [];
  if (cs === undefined) return undefined;
  const link = links.find(([words]) => words.test(cs))?.[1] ?? 'seeking';
  const percent = /sync'ed: *(\d+)/.exec(rest)?.[1];
  return {
    link,
    isPrimary: role === 'Primary',
    isPeerPrimary: peer === 'Primary',
    disk: disks[disk] ?? 'unknown',
    peerDisk: disks[peerDisk] ?? 'unknown',
    isFrozen: flag === 's',
    ...(percent !== undefined && { percent: Number(percent) }),
  };
}

export function deviceSizeMb(minor: number): number | undefined {
  const sectors = Number(readText(`/sys/block/drbd${minor}/size`));
  return sectors > 0 ? Math.round(sectors / 2048) : undefined;
}
