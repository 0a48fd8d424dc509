import { addMs, type Instant, msBetween } from '../../src/base/instant.ts';
import type { Prng } from '../../src/base/prng.ts';
import type { HeartMemory } from '../../src/core/membership/heart-machine.ts';
import { type UnattendedStop, unattendedStops } from '../../src/heart/unattended-stops.ts';
import type { InstanceId } from '../../src/model/ids.ts';
import type { HostClock } from './host-clock.ts';
import { between } from './random-streams.ts';
import type { World } from './world.ts';

/** The guard's times are rounded up to the clock of /proc/uptime, by up to this. */
const LATE_MS = 20;
const PASS_MS = 20;

interface GuardParts {
  readonly host: number;
  readonly world: World;
  readonly clock: HostClock;
  readonly prng: Prng;
  /** As the heart has last saved it. */
  readonly memory: HeartMemory;
  /** The heart lives, but does not run. */
  readonly isStuck: boolean;
  reset(reason: string): void;
  trace(text: string): void;
}

/**
 * A model of `src/runtime/gate/guard-script.ts`, for one period in which no heart works. The product's `unattendedStops` says what it
 * stops, and when.
 */
export class SimulatedGuard {
  /** It has shut a gate. A heart that was stuck exits when it finds that out. */
  hasActed = false;
  readonly #parts: GuardParts;
  readonly #halfMs: number;
  #isOver = false;

  constructor(parts: GuardParts) {
    const { memory, clock, prng, isStuck } = parts;
    this.#parts = parts;
    this.#halfMs = memory.selfStopMs / 2;
    for (const stop of unattendedStops(memory, clock.now())) {
      const dueAt = addMs(stop.at, between(prng, 0, LATE_MS));
      const killAt = addMs(dueAt, this.#halfMs - LATE_MS);
      this.#at(dueAt, () =>
        this.#after(isStuck ? this.#halfMs : 0, () => this.#shut(stop, killAt)),
      );
    }
  }

  end(): void {
    this.#isOver = true;
  }

  #shut(stop: UnattendedStop, killAt: Instant): void {
    const { clock, memory, trace } = this.#parts;
    const earlyMs = Math.min(memory.selfStopMs / 10, LATE_MS + PASS_MS);
    this.hasActed = true;
    trace(`guard shuts gate ${stop.gate}`);
    if (clock.now() < killAt) this.#signal(stop, 'term');
    this.#at(killAt, () => this.#kill(stop, addMs(clock.now(), this.#halfMs - earlyMs)));
  }

  #kill(stop: UnattendedStop, resetAt: Instant): void {
    const { world, host, clock, reset } = this.#parts;
    this.#signal(stop, 'kill');
    const [left] = world.kernel(host).reached(stop.gate, stop.controlGroups);
    if (left === undefined) return;
    if (clock.now() >= resetAt) reset(`the guard could not stop ${left.instance}`);
    else this.#after(PASS_MS, () => this.#kill(stop, resetAt));
  }

  #signal({ gate, controlGroups, addresses }: UnattendedStop, signal: 'term' | 'kill'): void {
    const { world, host } = this.#parts;
    const hasLifetime = (name: InstanceId): boolean => !world.kernel(host).isOutside(name);
    const names = addresses.map((held) => world.addressName(host, held));
    world.putDown(host, gate, signal, controlGroups, names.filter(hasLifetime));
  }

  #at(at: Instant, action: () => void): void {
    this.#after(Math.max(0, msBetween(this.#parts.clock.now(), at)), action);
  }

  #after(ms: number, action: () => void): void {
    const { world, host, clock } = this.#parts;
    world.onHost(host, ms / clock.rate, () => {
      if (!this.#isOver) action();
    });
  }
}
