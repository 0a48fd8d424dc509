import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterState } from '../core/store/cluster-state.ts';
import {
  disksToWrite,
  isOwnedBy,
  READ_EVERY_MS,
  type ResetOrder,
  type Slot,
  WILL_RESET,
} from '../model/fencing/fence-disk.ts';
import { listText } from '../model/reason-text.ts';
import type { MemberStatus } from '../model/status.ts';
import { durationText } from '../model/text/duration.ts';
import { notInitialized } from '../runtime/fence/disk-blocks.ts';
import type { AbandonedOrders } from './abandoned-orders.ts';

const ANSWER_MS = 2000;
/** A node that has just joined writes its record within about a second. */
const RETRY_MS = 700;
const RETRIES = 3;

export interface DiskVerdict {
  readonly isGood: boolean;
  readonly reason: string;
}

/** What a read of all slots of one disk has shown. */
interface DiskSight {
  readonly path: string;
  /** A text says why they cannot be read. */
  readonly slots: readonly Slot[] | string;
  /** The orders on it, which may be known from earlier. */
  readonly orders: readonly ResetOrder[];
  readonly tookMs: number;
}

/**
 * Checks from this node that each disk can be read in time, and that each working node has its record there, which
 * shows that it reaches the same disk. A problem counts only if it lasts.
 */
export async function checkDisks(
  id: string,
  present: () => Pick<ClusterState, 'config' | 'fencing' | 'member'>,
  disks: AbandonedOrders,
  signal: AbortSignal,
): Promise<DiskVerdict> {
  for (let retries = 0; ; retries += 1) {
    const state = present();
    const device = state.config?.fencing?.devices.find((item) => item.id === id);
    if (device?.disks === undefined || signal.aborted) {
      return { isGood: false, reason: `${id} is no longer a disk` };
    }
    const since = state.fencing.disksSince?.[id] ?? 0;
    const members = device.targets.map(({ node }) => state.member(node));
    const sights = await Promise.all(device.disks.map((path) => look(path, members.length, disks)));
    const verdict = diskVerdict(id, sights, members, since);
    const hangs = sights.some(({ tookMs }) => tookMs >= ANSWER_MS);
    if (verdict.isGood || hangs || retries === RETRIES) return verdict;
    await pause(RETRY_MS, undefined, { ref: false });
  }
}

async function look(path: string, count: number, disks: AbandonedOrders): Promise<DiskSight> {
  const began = performance.now();
  const late = pause(ANSWER_MS, undefined, { ref: false });
  const slots = await Promise.race([disks.sweep(path, count), late]);
  const orders = disks.on(path);
  return slots === undefined
    ? { path, orders, slots: `no answer within ${durationText(ANSWER_MS)}`, tookMs: ANSWER_MS }
    : { path, orders, slots, tookMs: performance.now() - began };
}

/** `members`: by slot. The text stays the same while the state does, because only a new one goes into the log. */
export function diskVerdict(
  id: string,
  sights: readonly DiskSight[],
  members: readonly (MemberStatus | undefined)[],
  since: number,
): DiskVerdict {
  const working = members.filter((member) => member?.presence === 'joined') as MemberStatus[];
  const watched = working.filter(({ watchdogMs }) => watchdogMs !== undefined);
  const names = (list: readonly MemberStatus[]): string => listText(list.map(({ node }) => node));
  const ofDisks = sights.flatMap(({ path, slots, tookMs }) => {
    if (slots === notInitialized) return `${path}: ${slots} (holdfast fence init ${id})`;
    if (typeof slots === 'string') return `${path}: ${slots}`;
    const missing = watched.filter(
      (member) => !isOwnedBy(slots[members.indexOf(member)]?.watch, { ...member, since }),
    );
    if (missing.length > 0) return `${path}: not written by ${names(missing)}`;
    return tookMs > READ_EVERY_MS
      ? `${path}: a read takes more than ${durationText(READ_EVERY_MS)}`
      : [];
  });
  // The order of an attempt that was given up, and that this node could not remove.
  const orders = sights.flatMap((sight) => sight.orders);
  const ordered = watched.filter((member) =>
    orders.some((order) => isOwnedBy(order, { ...member, since })),
  );
  if (ordered.length > 0) {
    const warning = `${names(ordered)} ${WILL_RESET} (to prevent that, stop and start holdfast there)`;
    return { isGood: false, reason: [warning, ...ofDisks].join('; ') };
  }
  const unwatched = working.filter((member) => !watched.includes(member));
  if (unwatched.length > 0) {
    return { isGood: false, reason: [`no watchdog on ${names(unwatched)}`, ...ofDisks].join('; ') };
  }
  if (ofDisks.length === 0) return { isGood: true, reason: `watched by ${names(watched)}` };
  const isEnough = sights.length - ofDisks.length >= disksToWrite(sights.length);
  const rest = isEnough ? ['the other disks are enough'] : [];
  return { isGood: false, reason: [...ofDisks, ...rest].join('; ') };
}
