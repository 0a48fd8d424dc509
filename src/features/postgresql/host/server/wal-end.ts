import { lsnText, positionIn, segmentName } from './disk-state.ts';
import type { Installation } from './installation.ts';
import type { Live } from './queries.ts';

/** The last record usually begins within this distance from the end. */
const WINDOW_BYTES = 256 << 10;

/** Prints the last whole record from `$1` to `$2`, on each timeline that has the segment `$3`. A file that has no such record adds nothing. */
const lastRecordScript = `cd "$PGDATA/pg_wal"
for file in ????????"$3"; do
  [ ! -f "$file" ] || pg_waldump -p . -t "$((0x\${file%"$3"}))" -s "$1" -e "$2" 2>/dev/null | grep '^rmgr' | tail -n 1 || true
done`;

/**
 * D2: a position in or after the last record on the disk of a replica whose receiver has exited. Undefined: it has not been connected
 * since its start, so only its replay finds the end. A position that is too high only delays an election.
 */
export async function endOfWal(
  installation: Installation,
  { position, received, segmentBytes }: Live,
): Promise<number | undefined> {
  if (received === null || received < position) return undefined;
  // The receiver may have stopped within a record, which no other copy could ever complete.
  const segmentStart = received - 1 - ((received - 1) % segmentBytes);
  const from = Math.max(position, segmentStart, received - WINDOW_BYTES);
  const words = [lsnText(from), lsnText(received), segmentName(from, segmentBytes)];
  const lines = (await installation.sh(lastRecordScript, words)).match(/ lsn: \S+/g) ?? [];
  if (lines.length === 0) return received;
  return Math.min(received, Math.max(...lines.map((it) => positionIn(it) ?? received)) + 1);
}
