import { instant } from '../../../src/base/instant.ts';
import {
  DiskOrder,
  type DiskOrderEffect,
  type DiskOrderInput,
} from '../../../src/core/fencing/disk-order.ts';
import { marginMs } from '../../../src/core/membership/margin.ts';
import {
  disksToRead,
  disksToWrite,
  type SlotPlace,
} from '../../../src/model/fencing/fence-disk.ts';
import { nodeId } from '../../../src/model/ids.ts';
import {
  type DiskMode,
  DiskWorld,
  emptySlot,
  oldId,
  type PortBug,
  type Side,
  SimProcess,
} from './disk-world.ts';
import { DETECT_MS, INCARNATION, SimTarget } from './sim-target.ts';

/** What happens to the node. With `nothing` and `no-quorum` the cluster does not fence it. */
const faults = [
  ...['power-off', 'cut', 'flapping', 'hang', 'late-feed', 'crashes', 'stop', 'failed-stop'],
  ...['late-kill', 'late-kill', 'late-kill', 'late-stop', 'restart', 'nothing', 'no-quorum'],
] as const;

/** `bearable`: enough disks work for each side. `any`: also changes of the device, and writes that come late. */
const troubles = ['none', 'bearable', 'any', 'any'] as const;

const FAULT_AT = 3000;
const END_AT = 45_000;
const LOOK_MS = 50;
/** From the fault to the proof, beside the wait for the watchdog. The target for a takeover is 2 s. */
const PROOF_MAX_MS = 1750;

const node = nodeId('alpha');

export interface DiskRun {
  readonly failure: string | undefined;
  /** Whether the node was proven to be off. */
  readonly isTakenOver: boolean;
}

/** One failure of one node, which another one fences over shared disks. */
class Episode {
  readonly #world: DiskWorld;
  readonly #target: SimTarget;
  readonly #fault: (typeof faults)[number];
  readonly #trouble: (typeof troubles)[number];
  readonly #watchdogMs: number;
  /** The two-node mode: no log says that the node is lost. */
  readonly #isPair: boolean;
  /** The device as the runner knows it. */
  #place: SlotPlace;
  #isLost = false;
  #attempts = 0;
  #isAtWork = false;
  #provenAt: number | undefined;
  #failure: string | undefined;

  constructor(world: DiskWorld) {
    const { prng } = world;
    this.#world = world;
    this.#fault = prng.pick(faults);
    this.#trouble = prng.pick(troubles);
    this.#watchdogMs = prng.pick([1000, 2000, 5000]);
    this.#isPair = prng.chance(0.3);
    const disks = ['a', 'b', 'c'].slice(0, prng.integer(1, 3));
    const place = { device: 'san', disks, since: 10, node, slot: 0 };
    this.#place = place;
    const pair = this.#isPair ? ', two-node mode' : '';
    world.say(
      `${this.#fault}; disks ${disks}, trouble ${this.#trouble}; ${this.#watchdogMs} ms${pair}`,
    );
    for (const disk of disks) this.#fillWithOld(disk);
    const duty = { index: 30, place, hasResources: true, left: undefined, ordered: undefined };
    this.#target = new SimTarget(world, this.#watchdogMs, duty);
  }

  run(): DiskRun {
    const { queue } = this.#world;
    this.#planTrouble();
    queue.call(FAULT_AT, () => this.#fail());
    queue.runUntil(END_AT, () => this.#provenAt !== undefined);
    return {
      failure: this.#failure ?? this.#needless(),
      isTakenOver: this.#provenAt !== undefined,
    };
  }

  /** What docs/guides/fencing.md promises while enough disks work, and for a node that keeps its lease. */
  #needless(): string | undefined {
    const fault = this.#fault;
    const isCalm = this.#trouble !== 'any';
    if (fault === 'nothing' || (fault === 'no-quorum' && isCalm)) {
      return this.#target.isUp ? undefined : 'a host was reset for no reason';
    }
    if (!isCalm || !['power-off', 'cut', 'stop', 'failed-stop'].includes(fault)) return undefined;
    const tookMs = (this.#provenAt ?? END_AT) - FAULT_AT;
    // A node that works reads its slot once a second, and is lost only after that.
    const limitMs = this.#target.waitMs + PROOF_MAX_MS + (fault === 'failed-stop' ? 1000 : 0);
    return tookMs > limitMs ? `no proof after ${Math.round(tookMs)} ms` : undefined;
  }

  /** Blocks of an earlier incarnation, of an earlier definition of the device, or of a node that had the slot. */
  #fillWithOld(disk: string): void {
    const { prng, slots } = this.#world;
    const own = { node, incarnation: INCARNATION, since: 10 };
    const old = (): typeof own => ({
      ...own,
      ...prng.pick([{ incarnation: 7 }, { since: 3 }, { node: nodeId('former') }]),
    });
    const watch = prng.chance(0.5) ? { ...old(), watchdogMs: 1000 } : undefined;
    const order = prng.chance(0.5) ? { ...old(), by: node, id: oldId } : undefined;
    slots.set(disk, { watch, order });
  }

  #planTrouble(): void {
    const world = this.#world;
    const { prng, queue, slots } = world;
    const { disks } = this.#place;
    if (this.#trouble === 'none') return;
    if (this.#trouble === 'bearable') {
      const breakSome = (side: Side, needed: number): void => {
        for (const disk of prng.shuffle(disks).slice(needed)) {
          world.setMode(side, disk, prng.pick(['slow', 'very-slow', 'fails']));
        }
      };
      queue.call(FAULT_AT / 2, () => {
        breakSome('target', disksToRead(disks.length));
        breakSome('runner', disksToWrite(disks.length));
      });
      return;
    }
    world.hidesOrders = prng.chance(0.7);
    const first = prng.pick<DiskMode>(['works', 'works', 'works', 'slow', 'slow', 'fails']);
    for (const disk of disks) world.setMode('target', disk, first);
    const events: readonly ((disk: string) => void)[] = [
      ...(['target', 'target', 'runner'] as const).map((side) => (disk: string): void => {
        world.setMode(side, disk, prng.pick(['works', 'works', 'slow', 'very-slow', 'fails']));
      }),
      (disk) => {
        for (const side of ['target', 'runner'] as const) world.setMode(side, disk, 'fails');
      },
      (disk) => {
        world.say(`a late write replaces the order on ${disk}, or it is initialized again`);
        const { watch } = slots.get(disk) ?? emptySlot;
        slots.set(disk, { watch: prng.chance(0.8) ? watch : undefined, order: undefined });
      },
      () => this.#changeDevice(),
    ];
    for (let count = prng.integer(0, 6); count > 0; count -= 1) {
      const event = prng.pick(events);
      const disk = prng.pick(disks);
      queue.call(prng.chance(0.15) ? 0 : prng.integer(1, 8000), () => event(disk));
    }
  }

  /** The node may learn of it at any time, or never. The runner does so before it learns of a later loss. */
  #changeDevice(): void {
    const { prng } = this.#world;
    const since = this.#place.since + 1;
    const place = { ...this.#place, since, disks: this.#place.disks.map((disk) => `${disk}+`) };
    this.#world.say('the device gets other disks');
    // A runner that lags behind may know of the loss and not of the change.
    if (!this.#isLost) this.#place = place;
    if (prng.chance(0.7)) this.#target.learn({ place: prng.chance(0.7) ? place : undefined });
  }

  #fail(): void {
    const { prng, queue } = this.#world;
    const target = this.#target;
    const fault = this.#fault;
    const span = (): number => prng.integer(100, this.#watchdogMs + 500);
    const again = (action: () => void, everyMs: () => number): void => {
      action();
      queue.after(everyMs(), () => again(action, everyMs));
    };
    if (fault === 'nothing') return;
    target.isRenewed = fault === 'failed-stop' || (fault === 'hang' && prng.chance(0.5));
    if (fault === 'no-quorum') return;
    if (fault === 'power-off') target.end('power-off');
    else if (fault === 'stop') target.endHeart('stop');
    else if (fault === 'restart') target.endHeart('restart');
    else if (fault === 'late-kill' || fault === 'late-stop') this.#endLate(fault === 'late-stop');
    else if (fault === 'hang') again(() => target.stall(span()), span);
    else if (fault === 'late-feed') target.lateFeedMs = span();
    else if (fault === 'failed-stop' && this.#trouble === 'any') {
      if (prng.chance(0.5)) queue.after(span(), () => this.#changeDevice());
      queue.after(span() + 1000, () => {
        target.isRenewed = false;
      });
    } else if (fault === 'flapping') {
      again(() => {
        target.isRenewed = !this.#isLost && prng.chance(0.3);
      }, span);
    } else if (fault === 'crashes') {
      const crash = (): void => {
        target.endHeart('crash');
        queue.after(prng.integer(10, 200), () => target.startHeart());
      };
      again(crash, () => prng.integer(200, 900));
    }
    again(
      () => this.#look(),
      () => LOOK_MS,
    );
  }

  /** The heart hangs after its last feed, and ends just before the reset. Further hearts may crash, too. */
  #endLate(isStop: boolean): void {
    const { prng, queue } = this.#world;
    const target = this.#target;
    const crash = (): void => {
      target.endHeart('crash');
      queue.after(prng.integer(10, 200), () => target.startHeart());
      queue.after(prng.integer(200, 900), crash);
    };
    this.#world.hidesOrders ||= prng.chance(0.7);
    target.onForbidden = () => {
      target.stall(END_AT);
      queue.after(Math.max(0, target.leftMs + prng.integer(-100, 150)), () => {
        if (isStop) target.endHeart('stop');
        else crash();
      });
    };
    // Its lease may come back for a while, if no log says that it is lost.
    if (this.#isPair && prng.chance(0.5)) {
      const { onForbidden } = target;
      target.onForbidden = undefined;
      queue.after(DETECT_MS + LOOK_MS, () => {
        target.isRenewed = true;
      });
      queue.after(DETECT_MS + prng.integer(500, target.waitMs), () => {
        target.isRenewed = false;
        target.onForbidden = onForbidden;
      });
    }
  }

  /** The voters and the leader. */
  #look(): void {
    const { queue } = this.#world;
    const isSilent = queue.now >= this.#target.grantedUntil;
    if (isSilent && !this.#isPair && !this.#isLost) {
      this.#world.say('the node is lost');
      this.#isLost = true;
      this.#target.isRenewed = false;
    }
    if (!this.#isAtWork && (isSilent || this.#fault === 'failed-stop')) this.#attempt();
  }

  #attempt(): void {
    const world = this.#world;
    const { queue, prng, bug } = world;
    const place = this.#place;
    const rate = 1 + prng.integer(-10, 10) / 10_000;
    this.#isAtWork = true;
    this.#attempts += 1;
    const order = { node, incarnation: INCARNATION, since: place.since, by: nodeId('bravo') };
    const machine = new DiskOrder({
      place,
      order: { ...order, id: String(this.#attempts) },
      marginMs: (waitMs) => marginMs(DETECT_MS, waitMs),
      timeoutMs: 8000,
      now: instant(queue.now * rate),
    });
    const runner = new SimProcess<DiskOrderInput, DiskOrderEffect>(
      queue,
      rate,
      machine,
      (effect) => {
        if (effect.kind !== 'result') {
          return world.access('runner', effect, (answer) => runner.feed(answer));
        }
        world.say(effect.reason);
        runner.end();
        if (effect.isOff && (place === this.#place || bug === 'ignores-changes')) this.#takeOver();
        queue.after(1000, () => {
          this.#isAtWork = false;
        });
      },
    );
    const began = runner.now;
    const follow = (): void => {
      const { now } = runner;
      if (this.#isLost) {
        return runner.feed({
          kind: 'no-lease',
          since: now,
          until: instant(Number.POSITIVE_INFINITY),
        });
      }
      const since = bug === 'ignores-grants' ? began : instant(this.#target.grantedUntil * rate);
      if (this.#isPair) runner.feed({ kind: 'no-lease', since, until: now });
      queue.after(LOOK_MS, () => runner.soon(follow));
    };
    runner.feed({ kind: 'wake' });
    follow();
  }

  #takeOver(): void {
    this.#provenAt = this.#world.queue.now;
    if (this.#target.isUp) this.#failure = 'two owners: the node is proven off, and runs';
  }
}

export function runDisks(seed: number, bug?: PortBug, trace?: (line: string) => void): DiskRun {
  return new Episode(new DiskWorld(seed, bug, trace)).run();
}
