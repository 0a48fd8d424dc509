import { instant } from '../../../src/base/instant.ts';
import {
  DiskGuard,
  type DiskGuardEffect,
  type DiskGuardInput,
  type DiskMemory,
} from '../../../src/core/membership/disk-guard.ts';
import type { DiskDuty } from '../../../src/model/fencing/fence-disk.ts';
import { watchdogWaitMs } from '../../../src/model/fencing/watchdog.ts';
import { WatchdogDevice, watchdogKinds } from '../../lab/watchdog-device.ts';
import { type DiskWorld, SimProcess } from './disk-world.ts';

export const INCARNATION = 20;
export const DETECT_MS = 500;
const BEAT_MS = 125;
/** A real device takes up to this long after its timeout: a part of `RESET_GRAIN_MS`. */
const RESET_MS = 200;

/**
 * The node that is fenced: the real `DiskGuard`, a watchdog, and a lease as the lease protocol guarantees it. It runs a
 * resource that only a reset of the host can stop.
 */
export class SimTarget {
  isUp = true;
  /** Whether the voters hear it and still answer. */
  isRenewed = true;
  /** The end of the last grant, in true time. */
  grantedUntil = 0;
  /** The next feed is delayed by this time after its permission. */
  lateFeedMs = 0;
  /** Called once, when the heart finds that it may not feed. */
  onForbidden: (() => void) | undefined;
  /** The time that other nodes must wait for the watchdog. */
  readonly waitMs: number;
  readonly #world: DiskWorld;
  readonly #watchdogMs: number;
  readonly #device: WatchdogDevice;
  readonly #rate: number;
  #duty: DiskDuty;
  #note: DiskMemory | undefined;
  #leaseUntil = instant(Number.NEGATIVE_INFINITY);
  #heart: SimProcess<DiskGuardInput, DiskGuardEffect> | undefined;
  #guard: DiskGuard | undefined;
  #isCounting = false;

  constructor(world: DiskWorld, watchdogMs: number, duty: DiskDuty) {
    this.#world = world;
    this.#watchdogMs = watchdogMs;
    this.#duty = duty;
    this.#rate = 1 + world.prng.integer(-10, 10) / 10_000;
    const name = world.prng.pick(['tco', 'tco', 'tco', 'exact', 'nowayout'] as const);
    const kind = watchdogKinds[name];
    const isUnstoppable = kind.isUnstoppable && world.bug !== 'accepts-any-driver';
    this.#device = new WatchdogDevice(
      { ...kind, isUnstoppable },
      watchdogMs,
      () => world.queue.now,
    );
    this.waitMs = watchdogWaitMs(watchdogMs);
    world.say(`the watchdog is ${name}`);
    this.startHeart();
  }

  /** The time until the watchdog runs out. */
  get leftMs(): number {
    return (this.#device.resetAt ?? this.#world.queue.now) - this.#world.queue.now;
  }

  startHeart(): void {
    if (!this.isUp || this.#heart !== undefined) return;
    const { queue, bug } = this.#world;
    const guard = new DiskGuard({
      memory: bug === 'forgets-its-note' ? undefined : this.#note,
      timeoutMs: this.#watchdogMs,
      waitMs: this.waitMs,
      leaseUntil: () => this.#leaseUntil,
      now: instant(queue.now * this.#rate),
    });
    const heart = new SimProcess<DiskGuardInput, DiskGuardEffect>(
      queue,
      this.#rate,
      guard,
      (effect) => {
        if (effect.kind === 'remember') this.#note = effect.memory;
        else if (effect.kind === 'reset-host') this.end(effect.reason);
        else this.#world.access('target', effect, (answer) => heart.feed(answer));
      },
    );
    this.#heart = heart;
    this.#guard = guard;
    if (bug === 'opens-watchdog-at-start') this.#device.open();
    if (bug === 'sets-timeout-at-start') this.#device.wdctl(this.#watchdogMs);
    heart.feed({ kind: 'gate', incarnation: INCARNATION });
    heart.feed({ kind: 'duty', duty: this.#duty });
    this.#beat(heart, guard);
  }

  /** As `NodeWatchdog` and the unit do it. After a stop the host reboots, and that hangs. */
  endHeart(how: 'crash' | 'restart' | 'stop'): void {
    const { bug } = this.#world;
    this.#world.say(`the heart ends: ${how}`);
    const isReliedOn = this.#guard?.mayDisarm === false;
    this.#heart?.end();
    this.#heart = undefined;
    if (how === 'stop' && !isReliedOn && this.#device.isOpen) this.#device.write('V');
    this.#device.close();
    // The heart is killed before it has opened the device again.
    if (how === 'restart' && bug === 'extends-for-restart') this.#device.wdctl(this.#watchdogMs);
    if (how !== 'stop') return;
    if (isReliedOn && bug !== 'stop-leaves-reset-to-device') this.end('holdfast stops');
    else this.#device.reboot();
  }

  stall(ms: number): void {
    this.#world.say(`the heart stalls for ${ms} ms`);
    this.#heart?.stall(ms);
  }

  learn(change: Partial<DiskDuty>): void {
    this.#duty = { ...this.#duty, ...change, index: this.#duty.index + 1 };
    this.#heart?.feed({ kind: 'duty', duty: this.#duty });
  }

  end(reason: string): void {
    if (!this.isUp) return;
    this.#world.say(`the host is off: ${reason}`);
    this.isUp = false;
    this.#heart?.end();
  }

  #beat(heart: SimProcess<DiskGuardInput, DiskGuardEffect>, guard: DiskGuard): void {
    const { queue } = this.#world;
    heart.soon(() => {
      if (this.isRenewed) {
        this.#leaseUntil = instant(heart.now + DETECT_MS);
        this.grantedUntil = queue.now + DETECT_MS + 1;
      }
      if (guard.mayFeed(heart.now)) {
        if (this.lateFeedMs > 0) this.stall(this.lateFeedMs);
        this.lateFeedMs = 0;
        heart.soon(() => this.#feed());
      } else {
        const { onForbidden } = this;
        this.onForbidden = undefined;
        onForbidden?.();
      }
      queue.after(BEAT_MS, () => this.#beat(heart, guard));
    });
  }

  #feed(): void {
    this.#device.open();
    this.#device.write('\0');
    if (!this.#isCounting) this.#count();
  }

  #count(): void {
    const { queue } = this.#world;
    const { resetAt } = this.#device;
    this.#isCounting = resetAt !== undefined && this.isUp;
    if (resetAt === undefined || !this.isUp) return;
    if (queue.now >= resetAt + RESET_MS) this.end('the watchdog');
    else queue.call(resetAt + RESET_MS, () => this.#count());
  }
}
