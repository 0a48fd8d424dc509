import { unreachable } from '../../base/assert.ts';
import { addMs, type Instant, instant, latest } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import {
  type DiskDuty,
  disksToRead,
  isOwnedBy,
  READ_COUNTS_MS,
  READ_EVERY_MS,
  type SlotAccess,
  type SlotAnswer,
  type SlotOwner,
  type SlotPlace,
  type SlotReading,
} from '../../model/fencing/fence-disk.ts';
import type { Incarnation } from './packet.ts';

/** Time between two reads of a disk with a lease: then they only look for an order. */
const CALM_READ_MS = 1000;
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);

export type DiskGuardInput =
  | { readonly kind: 'wake' }
  | { readonly kind: 'duty'; readonly duty: DiskDuty }
  /** The gate of an incarnation opens: resources may start from now on. */
  | { readonly kind: 'gate'; readonly incarnation: Incarnation }
  | SlotAnswer;

export type DiskGuardEffect =
  | SlotAccess
  /** Saves this for the next heart on this boot, before the following effects. */
  | { readonly kind: 'remember'; readonly memory: DiskMemory }
  /** Repeated for as long as the host lives. */
  | { readonly kind: 'reset-host'; readonly reason: string };

/** What survives a heart within one boot of the host. */
export interface DiskMemory {
  readonly index: number;
  readonly hasResources: boolean;
  readonly watched: { readonly place: SlotPlace; readonly incarnation: Incarnation } | undefined;
  /** D1: a record of this node may be on a disk, so other nodes may rely on it. */
  readonly isBound: boolean;
}

export interface DiskGuardStart {
  readonly memory: DiskMemory | undefined;
  /** The timeout of the watchdog, and the time that other nodes must wait for it. */
  readonly timeoutMs: number;
  readonly waitMs: number;
  /** The end of the lease as the heart knows it at this moment. */
  readonly leaseUntil: () => Instant;
  readonly now: Instant;
}

const unbound: DiskMemory = { index: 0, hasResources: false, watched: undefined, isBound: false };

/**
 * A node's own part of fencing over a shared disk (docs/dev/model/disks.md). It records in its slot that it watches it,
 * resets the host when it finds an order there, and says whether the watchdog may be fed.
 *
 * Guarantee (D2): a bound host is reset at the latest `waitMs` after the later one of these: the end of its
 * lease; `READ_COUNTS_MS` after the start of the last reads that found its record and no order on enough disks.
 */
export class DiskGuard implements Machine<DiskGuardInput, DiskGuardEffect> {
  readonly #start: DiskGuardStart;
  #memory: DiskMemory;
  /** Undefined until the agent has spoken to this heart. */
  #duty: DiskDuty | undefined;
  #gate: Incarnation = 0;
  /** For each disk with an access in progress: when it began, and what was watched then. */
  readonly #busy = new Map<
    string,
    { readonly at: Instant; readonly watched: DiskMemory['watched'] }
  >();
  /** For each disk: the start of the last read that found the own record and no order. */
  readonly #clearAt = new Map<string, Instant>();
  #readAt: Instant = longAgo;
  #tickAt: Instant;
  #leaseUntil: Instant = longAgo;
  #resetReason: string | undefined;
  #effects: DiskGuardEffect[] = [];

  constructor(start: DiskGuardStart) {
    this.#start = start;
    this.#memory = start.memory ?? unbound;
    this.#tickAt = start.now;
  }

  deadline(): Instant | undefined {
    return (this.#memory.watched ?? this.#duty?.place) === undefined ? undefined : this.#tickAt;
  }

  step(input: DiskGuardInput, now: Instant): readonly DiskGuardEffect[] {
    this.#checkTime(now); // Before the input: a read that ends after a stall must not save the host.
    switch (input.kind) {
      case 'wake':
        break;
      case 'duty':
        this.#takeDuty(input.duty);
        break;
      case 'gate':
        this.#gate = input.incarnation;
        break;
      case 'read-done':
        this.#takeReading(input.disk, input.reading, now);
        break;
      case 'write-done':
        this.#busy.delete(input.disk);
        break;
      default:
        unreachable(input);
    }
    this.#follow(now);
    if (now >= this.#tickAt) this.#tick(now);
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  get isBound(): boolean {
    return this.#memory.isBound;
  }

  /** D2. Opening a watchdog needs the permission, too, because its close feeds it. */
  mayFeed(now: Instant): boolean {
    return this.#resetReason === undefined && (!this.isBound || now < this.#permittedUntil());
  }

  /** D6: without a heart nothing reads the slot, and other nodes would take the host for reset. */
  get mayDisarm(): boolean {
    return !this.isBound || !this.#memory.hasResources;
  }

  #permittedUntil(): Instant {
    const disks = this.#memory.watched?.place.disks ?? [];
    const starts = disks.map((disk) => this.#clearAt.get(disk) ?? longAgo);
    const enough = starts.sort((a, b) => (a > b ? -1 : 1))[disksToRead(disks.length) - 1];
    return latest(this.#lease(), addMs(enough ?? longAgo, READ_COUNTS_MS));
  }

  /** The lease of a new incarnation begins from nothing, and that of the former one still lasts to its end. */
  #lease(): Instant {
    this.#leaseUntil = latest(this.#leaseUntil, this.#start.leaseUntil());
    return this.#leaseUntil;
  }

  /** The watchdog does the same, but it may be slow, or a stall between the permission and the write has fed it late. */
  #checkTime(now: Instant): void {
    const { timeoutMs, now: startedAt } = this.#start;
    if (!this.isBound || now < addMs(latest(this.#permittedUntil(), startedAt), timeoutMs)) return;
    const device = this.#memory.watched?.place.device;
    this.#reset(`it has no lease, and cannot read the disks of the fence device ${device} in time`);
  }

  #takeDuty(duty: DiskDuty): void {
    const { index, hasResources, left = 0, ordered } = duty;
    if (index < this.#memory.index) return;
    this.#duty = duty;
    if (hasResources !== this.#memory.hasResources) this.#remember({ hasResources });
    // The storage may be switched off while the cluster is stopped.
    if (this.#gate <= left) this.#gate = 0;
    if (left >= (this.#memory.watched?.incarnation ?? Number.POSITIVE_INFINITY)) {
      this.#remember({ watched: undefined, isBound: false });
    }
    if (this.isBound && ordered === this.#memory.watched?.incarnation) {
      this.#reset('the cluster is fencing this node');
    }
  }

  /**
   * D5: only with a lease does the node turn to another slot, or to none. It is not lost yet then, so every node that
   * learns of its loss has learned of the change before.
   */
  #follow(now: Instant): void {
    if (this.#duty === undefined || this.#gate === 0 || now >= this.#start.leaseUntil()) return;
    const { place } = this.#duty;
    const { watched, isBound } = this.#memory;
    const isSamePlace =
      place?.since === watched?.place.since && place?.slot === watched?.place.slot;
    if (isSamePlace && (watched === undefined || watched.incarnation === this.#gate)) return;
    this.#remember({
      watched: place === undefined ? undefined : { place, incarnation: this.#gate },
      isBound: isBound && isSamePlace,
    });
    this.#clearAt.clear();
    this.#readAt = longAgo;
    this.#tickAt = now;
  }

  #tick(now: Instant): void {
    this.#tickAt = addMs(now, READ_EVERY_MS);
    const reason = this.#resetReason;
    if (reason !== undefined) this.#effects.push({ kind: 'reset-host', reason });
    const { watched } = this.#memory;
    const isCalm = now < this.#lease() && now < addMs(this.#readAt, CALM_READ_MS);
    if (watched === undefined || isCalm) return;
    this.#readAt = now;
    for (const disk of watched.place.disks) {
      if (!this.#busy.has(disk))
        this.#access({ kind: 'read', disk, slot: watched.place.slot }, now);
    }
  }

  #takeReading(disk: string, reading: SlotReading, now: Instant): void {
    const begun = this.#busy.get(disk);
    this.#busy.delete(disk);
    const { watched } = this.#memory;
    if (watched === undefined || begun?.watched !== watched || typeof reading === 'string') return;
    const { node, since, slot, device } = watched.place;
    const owner: SlotOwner = { node, since, incarnation: watched.incarnation };
    if (isOwnedBy(reading.order, owner)) {
      this.#reset(`${reading.order.by} has fenced this node with the device ${device}`);
      return;
    }
    const { timeoutMs, waitMs } = this.#start;
    const own = isOwnedBy(reading.watch, owner) ? reading.watch : undefined;
    if (own !== undefined) this.#clearAt.set(disk, begun.at);
    // The record of an older heart is replaced, so that older nodes wait long enough, too.
    const isEnough = own?.timeoutMs !== undefined && own.watchdogMs >= waitMs;
    if (isEnough || now >= this.#start.leaseUntil()) return;
    if (!this.isBound) this.#remember({ isBound: true }); // D1: before the record can be on a disk.
    const watch = { ...owner, watchdogMs: waitMs, timeoutMs };
    this.#access({ kind: 'write-watch', disk, slot, watch }, now);
  }

  #access(access: SlotAccess, now: Instant): void {
    this.#busy.set(access.disk, { at: now, watched: this.#memory.watched });
    this.#effects.push(access);
  }

  #reset(reason: string): void {
    if (this.#resetReason !== undefined) return;
    this.#resetReason = reason;
    this.#effects.push({ kind: 'reset-host', reason });
  }

  #remember(change: Partial<DiskMemory>): void {
    this.#memory = { ...this.#memory, index: this.#duty?.index ?? this.#memory.index, ...change };
    this.#effects.push({ kind: 'remember', memory: this.#memory });
  }
}
