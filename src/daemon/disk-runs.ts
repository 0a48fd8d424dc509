import { randomUUID } from 'node:crypto';
import { instant } from '../base/instant.ts';
import {
  DiskOrder,
  type DiskOrderEffect,
  type DiskOrderInput,
} from '../core/fencing/disk-order.ts';
import { marginMs } from '../core/membership/margin.ts';
import { Driver } from '../driver/driver.ts';
import type { NoGrant } from '../heart/channel-messages.ts';
import type { Command } from '../model/command.ts';
import { defaultOptions } from '../model/config.ts';
import { type SlotPlace, slotPlace } from '../model/fencing/fence-disk.ts';
import type { FenceRun, FenceRunResult } from '../model/fencing/fencing.ts';
import { FenceDisks } from '../runtime/fence/fence-disks.ts';
import { AlarmClock } from '../runtime/time/alarm-clock.ts';
import { AbandonedOrders } from './abandoned-orders.ts';
import { checkDisks } from './disk-check.ts';
import type { FenceDevicesOptions } from './fence-devices.ts';

/** How often an attempt asks whether its node may still have a lease. */
const LOOK_MS = 50;

interface Attempt {
  readonly place: SlotPlace;
  readonly incarnation: number;
  readonly isWithoutLog: boolean;
  readonly clock: AlarmClock;
  readonly driver: Driver<DiskOrderInput, DiskOrderEffect>;
  readonly timer: NodeJS.Timeout;
  isLost: boolean;
}

/** The runs of fence devices that are shared disks: `DiskOrder` with its real ports, and checks. */
export class DiskRuns {
  readonly #options: FenceDevicesOptions;
  readonly #disks: FenceDisks;
  readonly #orders: AbandonedOrders;
  readonly #done = new Map<number, (result: FenceRunResult) => void>();
  readonly #attempts = new Map<number, Attempt>();
  readonly #closed = new AbortController();

  constructor(options: FenceDevicesOptions) {
    this.#options = options;
    this.#disks = new FenceDisks(options.clusterId);
    this.#orders = new AbandonedOrders({
      ...options,
      disks: this.#disks,
      isAttempted: (node) => [...this.#attempts.values()].some(({ place }) => place.node === node),
    });
  }

  run(run: FenceRun, done: (result: FenceRunResult) => void): void {
    this.#done.set(run.id, done);
    if (run.action === 'off') return this.#begin(run);
    const state = (): ReturnType<FenceDevicesOptions['node']>['state'] =>
      this.#options.node().state;
    void checkDisks(run.device, state, this.#orders, this.#closed.signal).then(
      ({ isGood, reason }) => this.#end(run.id, isGood, reason),
    );
  }

  /** The disks of the other node may return at any moment, so its order does not wait for the next check. */
  cancel(run: number): void {
    const { place } = this.#attempts.get(run) ?? {};
    this.#forget(run);
    const { devices = [] } = this.#options.node().state.config?.fencing ?? {};
    const { disks = [], targets = [] } = devices.find(({ id }) => id === place?.device) ?? {};
    for (const disk of disks) void this.#orders.sweep(disk, targets.length);
  }

  #forget(run: number): void {
    const attempt = this.#attempts.get(run);
    attempt?.driver.stop();
    clearInterval(attempt?.timer);
    this.#attempts.delete(run);
    this.#done.delete(run);
  }

  /** After a change of the applied state. */
  look(): void {
    const { config } = this.#options.node().state;
    this.#disks.keepOnly(config?.fencing?.devices.flatMap(({ disks }) => disks ?? []) ?? []);
  }

  heartSays({ node, since, until }: NoGrant): void {
    for (const { place, isWithoutLog, isLost, driver } of this.#attempts.values()) {
      if (place.node !== node || !isWithoutLog || isLost) continue;
      driver.feed({ kind: 'no-lease', since, until });
    }
  }

  close(): void {
    this.#closed.abort();
    for (const run of [...this.#done.keys()]) this.#forget(run);
    this.#disks.keepOnly([]);
  }

  #begin({ id, device, target, disk, timeoutMs }: FenceRun): void {
    const { self, node } = this.#options;
    const { state } = node();
    const member = target === undefined ? undefined : state.member(target);
    const place = member && slotPlace(state.config?.fencing, state.fencing, member.node);
    if (member === undefined || place?.device !== device || disk === undefined) {
      return this.#end(id, false, `${device} is no longer a device for ${target}`);
    }
    if (member.presence === 'left' || member.presence === 'absent') {
      return this.#end(id, false, `holdfast does not run on ${target}, so it reads no disk`);
    }
    if (member.watchdogMs === undefined) return this.#end(id, false, `${target} has no watchdog`);
    const incarnation = disk.incarnation === 0 ? member.incarnation : disk.incarnation;
    const clock = new AlarmClock();
    const machine = new DiskOrder({
      place,
      order: { node: member.node, incarnation, since: place.since, by: self, id: randomUUID() },
      marginMs: (waitMs) => marginMs(this.#detectMaxMs, waitMs),
      timeoutMs,
      now: clock.now(),
    });
    const perform = (effect: DiskOrderEffect): void => {
      if (effect.kind !== 'result') {
        if (effect.kind === 'write-order') this.#orders.wrote(effect.disk, effect.order);
        void this.#disks.access(effect).then((answer) => driver.feed(answer));
        return;
      }
      const doubt = effect.isOff ? this.#doubt(attempt) : undefined;
      this.#end(id, effect.isOff && doubt === undefined, doubt ?? effect.reason);
    };
    const driver = new Driver<DiskOrderInput, DiskOrderEffect>(
      machine,
      { kind: 'wake' },
      perform,
      clock,
    );
    const timer = setInterval(() => this.#followLease(attempt), LOOK_MS);
    const { isWithoutLog } = disk;
    const attempt = { place, incarnation, isWithoutLog, clock, driver, timer, isLost: false };
    this.#attempts.set(id, attempt);
    driver.feed({ kind: 'wake' });
    this.#followLease(attempt);
  }

  get #detectMaxMs(): number {
    return (this.#options.node().state.config?.options ?? defaultOptions).detectMaxMs;
  }

  /** D3: the lease has ended if the log says that the node is lost. D7: without a log the heart knows what it granted. */
  #followLease(attempt: Attempt): void {
    const { place, incarnation, isWithoutLog, isLost, driver, clock } = attempt;
    if (isLost) return;
    const member = this.#options.node().state.member(place.node);
    const isOut = member?.presence === 'lost' || member?.presence === 'down';
    if (isOut && member.incarnation === incarnation) {
      attempt.isLost = true;
      driver.feed({
        kind: 'no-lease',
        since: clock.now(),
        until: instant(Number.POSITIVE_INFINITY),
      });
    } else if (isWithoutLog) {
      const detectMaxMs = this.#detectMaxMs;
      this.#options.toHeart({ kind: 'grant-query', node: place.node, detectMaxMs });
    }
  }

  /** D5: why the node may have turned to other disks, so that the proof does not count. */
  #doubt({ place, isLost }: Attempt): string | undefined {
    const { state, raft } = this.#options.node();
    if (slotPlace(state.config?.fencing, state.fencing, place.node)?.since !== place.since) {
      return `${place.device} was changed meanwhile`;
    }
    const isChanging = raft
      .entriesAfter(state.index)
      .some((entry) => entry.kind === 'command' && (entry.command as Command).kind === 'configure');
    return isChanging && !isLost
      ? `${place.node} may have applied a configuration that this node has not`
      : undefined;
  }

  #end(run: number, isGood: boolean, reason: string): void {
    const done = this.#done.get(run);
    this.#forget(run);
    done?.({ status: 'done', exitCode: isGood ? 0 : 1, reason, hasNoStatus: true });
  }
}
