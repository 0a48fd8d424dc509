import type { Disk } from '../../model/room.ts';
import type { Installation } from './installation.ts';

const MEASURE_MS = 3_600_000;

/** Prints the device, the KiB of data and the free KiB of each place. `$1`: all data is to be kept beside the data directory. */
const measureScript = `free() { df -kP "$1" | awk 'END { print $4 }'; }
used() {
  find "$1" -mindepth 1 -maxdepth 1 ! -name '.*' ! -name pg_wal ! -name 'pgsql_tmp*' -exec du -sk {} + 2>/dev/null |
    awk '{ sum += $1 } END { printf "%.0f", sum }'
}
cd "$PGDATA" 2>/dev/null || exit 0
if [ -n "$1" ]; then echo "0 $(du -skL . 2>/dev/null | cut -f1) $(free "\${PGDATA%/*}/") \${PGDATA%/*}/"; exit; fi
for place in . pg_tblspc/*; do
  place=$(readlink -e "$place") || continue
  echo "$(stat -c %d "$place") $(used "$place") $(free "$place") $place"
done`;

/** The disk of the data directory is the first. `isKept`: the present data is to be moved aside for good. */
export async function measureDisks(
  installation: Installation,
  isKept = false,
): Promise<readonly Disk[]> {
  const text = await installation.sh(measureScript, [isKept ? 'yes' : ''], {
    timeoutMs: MEASURE_MS,
  });
  const disks = new Map<string, Disk>();
  for (const [, device = '', used, free, place = ''] of text.matchAll(
    /^(\d+) (\d+) (\d+) (.*)$/gm,
  )) {
    const known = disks.get(device) ?? { place, usedBytes: 0, freeBytes: Number(free) * 1024 };
    disks.set(device, { ...known, usedBytes: known.usedBytes + Number(used) * 1024 });
  }
  return [...disks.values()];
}
