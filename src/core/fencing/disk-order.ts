import { unreachable } from '../../base/assert.ts';
import { addMs, earliest, type Instant, instant, latest } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import {
  disksToWrite,
  isOwnedBy,
  READ_COUNTS_MS,
  type ResetOrder,
  type SlotAccess,
  type SlotAnswer,
  type SlotPlace,
  type SlotReading,
  waitOfRecord,
} from '../../model/fencing/fence-disk.ts';
import { RESET_GRAIN_MS } from '../../model/fencing/watchdog.ts';
import { durationText } from '../../model/text/duration.ts';

/** Time between two reads of a disk once the proof is due. */
const READ_AGAIN_MS = 250;
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);

export type DiskOrderInput =
  | { readonly kind: 'wake' }
  /** The node has had no lease between these instants. `until` is infinite if it is lost, which is for good. */
  | { readonly kind: 'no-lease'; readonly since: Instant; readonly until: Instant }
  | SlotAnswer;

export type DiskOrderEffect =
  | SlotAccess
  /** The last effect. */
  | { readonly kind: 'result'; readonly isOff: boolean; readonly reason: string };

export interface DiskOrderStart {
  readonly place: SlotPlace;
  /** Each write gets a number after its `id`. */
  readonly order: ResetOrder;
  /** m of R16 for a wait of this length. */
  readonly marginMs: (waitMs: number) => number;
  readonly timeoutMs: number;
  readonly now: Instant;
}

interface Disk {
  readonly path: string;
  /** When the access in progress began. */
  busyAt: Instant | undefined;
  /** The order that is being written, or is there. */
  id: string | undefined;
  /** The order has been on the disk at least from `placedAt` to `seenAt`. */
  placedAt: Instant | undefined;
  seenAt: Instant;
  error: string | undefined;
}

/**
 * One attempt to fence a node over a shared disk (docs/dev/model/disks.md). On each disk:
 *
 *   read --the node's record is there--> write the order --wait--> read --the same order is still there--> it counts
 *
 * The node is off when, for the wait that its record names, it has had no lease and the order was on a majority of the disks
 * (D3). No answer of the node is needed, and none is believed.
 */
export class DiskOrder implements Machine<DiskOrderInput, DiskOrderEffect> {
  readonly #start: DiskOrderStart;
  readonly #disks: readonly Disk[];
  #noLease: { readonly since: Instant; readonly until: Instant } | undefined;
  #waitMs = 0;
  #writes = 0;
  #isOver = false;

  constructor(start: DiskOrderStart) {
    this.#start = start;
    this.#disks = start.place.disks.map((path) => ({
      path,
      busyAt: undefined,
      id: undefined,
      placedAt: undefined,
      seenAt: longAgo,
      error: undefined,
    }));
  }

  deadline(): Instant | undefined {
    if (this.#isOver) return undefined;
    return earliest(this.#givesUpAt, ...this.#disks.map((disk) => this.#readAt(disk)));
  }

  step(input: DiskOrderInput, now: Instant): readonly DiskOrderEffect[] {
    if (this.#isOver) return [];
    const effects = this.#take(input, now);
    const result = this.#result(now);
    if (result !== undefined) {
      this.#isOver = true;
      return [result];
    }
    for (const disk of this.#disks) {
      const at = this.#readAt(disk);
      if (at === undefined || now < at) continue;
      disk.busyAt = now;
      effects.push({ kind: 'read', disk: disk.path, slot: this.#start.place.slot });
    }
    return effects;
  }

  #take(input: DiskOrderInput, now: Instant): DiskOrderEffect[] {
    if (input.kind === 'wake') return [];
    if (input.kind === 'no-lease') {
      this.#noLease = input;
      return [];
    }
    const disk = this.#disks.find(({ path }) => path === input.disk);
    if (disk?.busyAt === undefined) return [];
    const { busyAt } = disk;
    disk.busyAt = undefined;
    switch (input.kind) {
      case 'read-done':
        return this.#takeReading(disk, input.reading, busyAt, now);
      case 'write-done':
        disk.error = input.error;
        if (input.error === undefined) disk.placedAt = now;
        return [];
      default:
        return unreachable(input);
    }
  }

  #takeReading(disk: Disk, reading: SlotReading, began: Instant, now: Instant): DiskOrderEffect[] {
    const { order: wanted, place } = this.#start;
    if (typeof reading === 'string' || !isOwnedBy(reading.watch, wanted)) {
      disk.error = typeof reading === 'string' ? reading : `${wanted.node} does not watch it`; // D1.
      disk.placedAt = undefined;
      return [];
    }
    this.#waitMs = Math.max(this.#waitMs, waitOfRecord(reading.watch));
    if (isOwnedBy(reading.order, wanted)) {
      // The order of another attempt does as well. D4: the time begins again if it is not the one that was there.
      if (reading.order.id !== disk.id) disk.placedAt = now;
      disk.id = reading.order.id;
      disk.seenAt = began;
      return [];
    }
    this.#writes += 1;
    const order = { ...wanted, id: `${wanted.id}-${this.#writes}` };
    disk.id = order.id;
    disk.placedAt = undefined;
    disk.busyAt = now;
    return [{ kind: 'write-order', disk: disk.path, slot: place.slot, order }];
  }

  get #needed(): number {
    return disksToWrite(this.#disks.length);
  }

  /** The timeout is for the disks and for the loss of the node: the wait for the watchdog is added to it. */
  get #givesUpAt(): Instant {
    return addMs(this.#start.now, this.#start.timeoutMs + this.#waitMs);
  }

  /** When the order was written to each disk that has it, in ascending order. */
  #placed(): readonly Instant[] {
    return this.#disks.flatMap(({ placedAt }) => placedAt ?? []).sort((a, b) => a - b);
  }

  /** D3: when the host has certainly been reset, if enough disks have had the order since `placedAt`. */
  #offAt(placedAt: Instant | undefined): Instant | undefined {
    if (placedAt === undefined || this.#noLease === undefined) return undefined;
    const fedLast = latest(addMs(placedAt, READ_COUNTS_MS), this.#noLease.since);
    const waitMs = this.#waitMs + RESET_GRAIN_MS;
    return addMs(fedLast, waitMs + this.#start.marginMs(waitMs + READ_COUNTS_MS));
  }

  #readAt({ busyAt, error, placedAt, seenAt }: Disk): Instant | undefined {
    if (busyAt !== undefined || error !== undefined) return undefined;
    if (placedAt === undefined) return this.#start.now;
    const offAt = this.#offAt(this.#placed()[this.#needed - 1]);
    return offAt === undefined ? undefined : latest(offAt, addMs(seenAt, READ_AGAIN_MS));
  }

  /** Whether the same majority of the disks has had the order during the whole wait. */
  #provesFrom(from: Instant): boolean {
    const offAt = this.#offAt(from);
    if (offAt === undefined || (this.#noLease?.until ?? longAgo) < offAt) return false;
    const covering = this.#disks.filter(
      ({ placedAt, seenAt }) => placedAt !== undefined && placedAt <= from && seenAt >= offAt,
    );
    return covering.length >= this.#needed;
  }

  #result(now: Instant): DiskOrderEffect | undefined {
    const placed = this.#placed();
    if (placed.some((from) => this.#provesFrom(from))) {
      const where = this.#disks.length === 1 ? 'the disk' : `${placed.length} disks`;
      const reason = `the order is on ${where}, and the ${durationText(this.#waitMs)} for the watchdog have passed`;
      return { kind: 'result', isOff: true, reason };
    }
    const usable = this.#disks.filter(({ error }) => error === undefined);
    const isLate = now >= this.#givesUpAt;
    if (usable.length >= this.#needed && !isLate) return undefined;
    const troubles = this.#disks.flatMap(({ path, error, busyAt }) => {
      const trouble = error ?? (isLate && busyAt !== undefined ? 'no answer in time' : undefined);
      return trouble === undefined ? [] : `${path}: ${trouble}`;
    });
    const isOnDisks = this.#disks.length - troubles.length >= this.#needed;
    const reason = isOnDisks
      ? `the order is written, but ${this.#start.order.node} has not been without its lease for long enough`
      : troubles.join('; ');
    return { kind: 'result', isOff: false, reason };
  }
}
