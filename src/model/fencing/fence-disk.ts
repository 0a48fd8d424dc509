/**
 * Fencing over a shared disk: what the nodes agree on. The rules D1 to D8 are in docs/dev/model/disks.md.
 *
 * Each node has a slot of two blocks on every disk of the device. In the first one the node itself records that it
 * watches the slot. In the second one another node can order it to reset its host.
 */

import type { NodeId } from '../ids.ts';
import type { FenceDevice, FencingConfig, FencingStatus } from './fencing.ts';
import { watchdogWaitMs } from './watchdog.ts';

/** In place of the name of a program, for a device that consists of disks. */
export const DISK_AGENT = 'disk';
export const DISKS_MAX = 3;
export const SLOTS_MAX = 255;
/** D2: a read lets a node without a lease feed its watchdog for this time, counted from the start of the read. */
export const READ_COUNTS_MS = 500;
/** Time between two reads of a node without a lease. With slower reads, its permission to feed has gaps. */
export const READ_EVERY_MS = 250;

/** In the result of a check, after a list of nodes. `status` looks for it, also in the results of older nodes. */
export const WILL_RESET = 'will reset itself when it reads the order in its slot';

/** Where the slot of one node is. */
export interface SlotPlace {
  readonly device: string;
  readonly disks: readonly string[];
  /** The log index since which the device has these disks and slots. */
  readonly since: number;
  readonly node: NodeId;
  readonly slot: number;
}

/** D5: a block counts only for the incarnation and the definition of the device that it names. */
export interface SlotOwner {
  readonly node: NodeId;
  readonly incarnation: number;
  readonly since: number;
}

/** D1: "I feed my watchdog only with a lease, or while I read this slot and find no order in it." */
export interface WatchRecord extends SlotOwner {
  /** The time that another node must wait. Readers below feature level 15 wait exactly this long, too. */
  readonly watchdogMs: number;
  /** Absent in the record of a heart below feature level 15, whose `watchdogMs` is only the timeout. */
  readonly timeoutMs?: number | undefined;
}

/** D3: the longest time from the last permission to feed until the reset. */
export function waitOfRecord({ watchdogMs, timeoutMs }: WatchRecord): number {
  return timeoutMs === undefined ? watchdogWaitMs(watchdogMs) : watchdogMs;
}

export interface ResetOrder extends SlotOwner {
  readonly by: NodeId;
  /** Differs for each write, so that an order that was overwritten and written again is recognized (D4). */
  readonly id: string;
}

export interface Slot {
  readonly watch: WatchRecord | undefined;
  readonly order: ResetOrder | undefined;
}

/** The result of a read. A text says why it failed, which includes a disk without the header of this cluster. */
export type SlotReading = Slot | string;

/** One access to a slot. */
export type SlotAccess = { readonly disk: string; readonly slot: number } & (
  | { readonly kind: 'read' }
  | { readonly kind: 'write-watch'; readonly watch: WatchRecord }
  | { readonly kind: 'write-order'; readonly order: ResetOrder }
);

/** The end of an access; a machine has at most one in progress on each disk. */
export type SlotAnswer = { readonly disk: string } & (
  | { readonly kind: 'read-done'; readonly reading: SlotReading }
  | { readonly kind: 'write-done'; readonly error: string | undefined }
);

/** What the applied log says to the heart of a node. */
export interface DiskDuty {
  /** The index of the log: an agent that has just started may know less than the heart. */
  readonly index: number;
  /** Undefined: no disk fences this node. */
  readonly place: SlotPlace | undefined;
  /** A resource may be running here, so the watchdog must outlive the heart (D6). */
  readonly hasResources: boolean;
  /** The incarnation that has left the cluster, so that no node fences it. */
  readonly left: number | undefined;
  /** The incarnation that is being fenced by the disks: the order also arrives this way. */
  readonly ordered: number | undefined;
}

/** D3: the number of disks that must have an order. */
export function disksToWrite(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** D2: the number of disks that a node must read, so that one of them is among those that have an order. */
export function disksToRead(count: number): number {
  return count - disksToWrite(count) + 1;
}

export function isOwnedBy<Block extends SlotOwner>(
  block: Block | undefined,
  { node, incarnation, since }: SlotOwner,
): block is Block {
  return block?.node === node && block.incarnation === incarnation && block.since === since;
}

/** Undefined: no disk fences the node. A configuration has at most one such device for each node. */
export function slotPlace(
  fencing: FencingConfig | undefined,
  { disksSince }: Pick<FencingStatus, 'disksSince'>,
  node: NodeId,
): SlotPlace | undefined {
  for (const { id: device, disks, targets } of fencing?.devices ?? []) {
    if (disks === undefined) continue;
    const slot = targets.findIndex((target) => target.node === node);
    const since = disksSince?.[device];
    if (slot >= 0 && since !== undefined) return { device, disks, since, node, slot };
  }
  return undefined;
}

/** Whether the records on the disks are still valid after a change of the device: every node keeps its slot. */
export function keepsSlots(before: FenceDevice | undefined, after: FenceDevice): boolean {
  return (
    before?.disks !== undefined &&
    before.disks.join('\n') === after.disks?.join('\n') &&
    before.targets.every(({ node }, slot) => after.targets[slot]?.node === node)
  );
}
