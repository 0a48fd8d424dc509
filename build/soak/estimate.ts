import type { Piece } from './pieces.ts';
import type { SoakRecord } from './record.ts';

/** How long a piece will take: as long as its last passed run, or else as long as it declares. */
export function expectedMinutes(piece: Piece, record: SoakRecord): number {
  const { last } = record.read(piece);
  return last?.result === 'passed' && !piece.isTimed ? last.seconds / 60 : piece.minutes;
}

/** How long a call needs for these pieces. It fills the lanes in the same way as SoakRun. */
export function estimateMinutes(
  pieces: readonly Piece[],
  record: SoakRecord,
  lanes: number,
): number {
  const ends: number[] = Array(Math.min(lanes, pieces.length)).fill(0);
  for (const piece of record.inTurn(pieces)) {
    const minutes = expectedMinutes(piece, record);
    const earliest = Math.min(...ends);
    if (piece.isAlone) ends.fill(Math.max(...ends) + minutes);
    else ends[ends.indexOf(earliest)] = earliest + minutes;
  }
  return Math.max(0, ...ends);
}

/** Such as `7 h 05 min`. */
export function hoursText(minutes: number): string {
  const whole = Math.ceil(minutes);
  if (whole < 60) return `${whole} min`;
  return `${Math.floor(whole / 60)} h ${String(whole % 60).padStart(2, '0')} min`;
}
