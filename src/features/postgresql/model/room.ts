import { bytesText } from '../../../model/text/amount.ts';

/** One disk that holds data of a server. */
export interface Disk {
  readonly place: string;
  readonly usedBytes: number;
  readonly freeBytes: number;
}

/** The WAL that is written during a copy needs room too. */
const SPARE_BYTES = 64 << 20;

/** Why a copy of this size does not fit beside the present data. What the source has more is expected on the first disk. */
export function lackOfRoom(disks: readonly Disk[], sourceBytes: number): string | undefined {
  const growth = Math.max(0, sourceBytes - disks.reduce((sum, it) => sum + it.usedBytes, 0));
  return disks.flatMap(({ place, usedBytes, freeBytes }, at) => {
    const needed = usedBytes + (at === 0 ? growth + SPARE_BYTES : 0);
    return needed < freeBytes
      ? []
      : `that needs ${bytesText(needed)} in ${place}, and ${bytesText(freeBytes)} are free`;
  })[0];
}
