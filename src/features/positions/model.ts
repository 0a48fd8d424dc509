import type { NodeId, ResourceId } from '../../model/ids.ts';

/** Positions are in the memory of every node, and each save is an entry of the log. */
export const POSITION_MAX_BYTES = 4096;
export const POSITIONS_MAX = 1000;

/** Where the work of a task or resource continues: a text that only its program understands. */
export interface Position {
  readonly name: ResourceId;
  readonly value: string;
  /** Index of the entry that saved it. */
  readonly version: number;
  readonly atMs: number;
  /** The node of the run that saved it; undefined: a user has set it. */
  readonly node?: NodeId | undefined;
}

/** Why a text cannot be a position; undefined: it can. */
export function valueFault(value: string): string | undefined {
  if (value === '') return 'a position must not be empty';
  if (value.includes('\0')) return 'a position must not contain a NUL character';
  const bytes = [...value].reduce((sum, letter) => sum + bytesOf(letter.codePointAt(0) ?? 0), 0);
  if (bytes <= POSITION_MAX_BYTES) return undefined;
  return `a position has at most ${POSITION_MAX_BYTES} bytes, and this one has ${bytes}`;
}

/** In UTF-8. */
function bytesOf(codePoint: number): number {
  return 1 + [0x80, 0x800, 0x10000].filter((first) => codePoint >= first).length;
}
