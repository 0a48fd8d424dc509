/**
 * The format of a fence disk. Block 0 is the header; slot N has the blocks 2N + 1 (the record of its node) and 2N + 2 (the
 * order). A block is one line of text, followed by zeros. The line fits into a sector, which a disk writes as a whole.
 */

import {
  type ResetOrder,
  SLOTS_MAX,
  type Slot,
  type WatchRecord,
} from '../../model/fencing/fence-disk.ts';

/** A multiple of every sector size, as direct I/O needs. */
export const BLOCK_BYTES = 4096;
/** The part of a disk that is used: 2 MiB. */
export const AREA_BYTES: number = (2 * SLOTS_MAX + 2) * BLOCK_BYTES;

export const notInitialized = 'it is not initialized';

const magic = 'holdfast-fence-disk';
const FORMAT = 1;

type BlockKind = 'header' | 'watch' | 'order';

export function watchBlock(slot: number): number {
  return 2 * slot + 1;
}

export function orderBlock(slot: number): number {
  return 2 * slot + 2;
}

export function blockText(kind: BlockKind, fields: object): string {
  return `${magic} ${FORMAT} ${kind} ${JSON.stringify(fields)}`;
}

/** What the first block of a disk is. */
export type DiskHeader =
  | { readonly kind: 'holdfast'; readonly cluster: string }
  /** `newer`: of holdfast, in a format that this version cannot read. */
  | { readonly kind: 'newer' | 'sbd' | 'empty' | 'other' };

export function readHeader(block: Buffer): DiskHeader {
  const { cluster } = fieldsOf('header', block);
  if (typeof cluster === 'string') return { kind: 'holdfast', cluster };
  const start = block.toString('latin1', 0, 40);
  if (Number(new RegExp(`^${magic} (\\d+) `).exec(start)?.[1]) > FORMAT) return { kind: 'newer' };
  if (start.startsWith('SBD_SBD_')) return { kind: 'sbd' };
  return { kind: block.every((byte) => byte === 0) ? 'empty' : 'other' };
}

/** Why a disk with this header must not be used; undefined: it belongs to the cluster. */
export function headerTrouble(header: DiskHeader, cluster: string): string | undefined {
  if (header.kind === 'holdfast') {
    return header.cluster === cluster ? undefined : 'it belongs to another holdfast cluster';
  }
  return {
    newer: 'a newer version of holdfast has initialized it',
    sbd: 'it has the header of sbd',
    empty: notInitialized,
    other: 'it contains other data',
  }[header.kind];
}

/** `bytes`: the two blocks of a slot. A block that cannot be understood is the same as an empty one. */
export function readSlot(bytes: Buffer): Slot {
  const watch = fieldsOf('watch', bytes.subarray(0, BLOCK_BYTES));
  const order = fieldsOf('order', bytes.subarray(BLOCK_BYTES));
  return { watch: isWatch(watch) ? watch : undefined, order: isOrder(order) ? order : undefined };
}

type Fields = Readonly<Record<string, unknown>>;

function fieldsOf(kind: BlockKind, block: Buffer): Fields {
  const start = `${magic} ${FORMAT} ${kind} `;
  const [line = ''] = block.toString('utf8', 0, BLOCK_BYTES).split('\n', 1);
  if (!line.startsWith(start)) return {};
  try {
    return Object(JSON.parse(line.slice(start.length)));
  } catch {
    return {};
  }
}

function hasOwner({ node, incarnation, since }: Fields): boolean {
  return typeof node === 'string' && Number.isInteger(incarnation) && Number.isInteger(since);
}

function isWatch(fields: Fields): fields is Fields & WatchRecord {
  return hasOwner(fields) && Number.isInteger(fields.watchdogMs) && Number(fields.watchdogMs) > 0;
}

function isOrder(fields: Fields): fields is Fields & ResetOrder {
  return hasOwner(fields) && typeof fields.by === 'string' && typeof fields.id === 'string';
}
