/*
 * The files that a restore reads from the archive have numbers: a segment has its place in the WAL, and the history file of the
 * timeline T has -T.
 */

export interface Timeline {
  readonly id: number;
  /** The position at which it begins. */
  readonly start: number;
}

export interface WalLayout {
  readonly segmentBytes: number;
  /** The timeline of the primary and its ancestors, oldest first. */
  readonly timelines: readonly Timeline[];
}

export function segmentAt(
  { segmentBytes }: Pick<WalLayout, 'segmentBytes'>,
  position: number,
): number {
  return Math.floor(position / segmentBytes);
}

/** A segment in which a timeline begins is complete only in the file of that timeline. */
export function nameOf(layout: WalLayout, file: number): string {
  if (file < 0) return `${hex(-file)}.history`;
  const { id = 0 } = layout.timelines.findLast((it) => segmentAt(layout, it.start) <= file) ?? {};
  const perGroup = 2 ** 32 / layout.segmentBytes;
  return `${hex(id)}${hex(Math.floor(file / perGroup))}${hex(file % perGroup)}`;
}

/** It ignores the timeline of a segment. Undefined: a restore does not read this file. */
export function numberOf(
  { segmentBytes }: Pick<WalLayout, 'segmentBytes'>,
  name: string,
): number | undefined {
  const part = (at: number): number => Number.parseInt(name.slice(8 * at, 8 * at + 8), 16);
  if (/^[\dA-F]{8}\.history$/.test(name)) return -part(0);
  return /^[\dA-F]{24}$/.test(name) ? (part(1) * 2 ** 32) / segmentBytes + part(2) : undefined;
}

/** The first timeline has no history file. */
export function historyFiles(timelines: readonly Timeline[]): readonly number[] {
  return timelines.filter(({ id }) => id > 1).map(({ id }) => -id);
}

function hex(value: number): string {
  return value.toString(16).toUpperCase().padStart(8, '0');
}
