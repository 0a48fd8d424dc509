import { type Instant, instant } from '../../../src/base/instant.ts';
import type { Machine } from '../../../src/base/machine.ts';
import { Prng } from '../../../src/base/prng.ts';
import type { Slot, SlotAccess, SlotAnswer } from '../../../src/model/fencing/fence-disk.ts';
import { EventQueue } from '../event-queue.ts';

/** Deliberate bugs of the code around the machines. */
export type PortBug =
  | 'reads-from-cache'
  | 'opens-watchdog-at-start'
  | 'sets-timeout-at-start'
  | 'extends-for-restart'
  | 'stop-leaves-reset-to-device'
  | 'accepts-any-driver'
  | 'forgets-its-note'
  | 'ignores-grants'
  | 'ignores-changes';

/** How one host reaches one disk. */
export type DiskMode = 'works' | 'slow' | 'very-slow' | 'fails';
/** The node that is fenced, and the one that writes the order. */
export type Side = 'target' | 'runner';

/** Of the orders that are on the disks at the start. */
export const oldId = 'old';
export const emptySlot: Slot = { watch: undefined, order: undefined };

const accessMs: Readonly<Record<DiskMode, readonly [number, number]>> = {
  works: [1, 10],
  slow: [100, 900],
  'very-slow': [1000, 12_000],
  fails: [1, 2000],
};

/** Virtual time, and the slot of one node on each shared disk. */
export class DiskWorld {
  readonly queue: EventQueue = new EventQueue();
  readonly prng: Prng;
  readonly bug: PortBug | undefined;
  readonly slots: Map<string, Slot> = new Map();
  /** The worst case: each read of the target fails that would show it an order. */
  hidesOrders = false;
  readonly #modes = new Map<string, DiskMode>();
  readonly #cache = new Map<string, Slot>();
  readonly #trace: ((line: string) => void) | undefined;

  constructor(seed: number, bug?: PortBug, trace?: (line: string) => void) {
    this.prng = new Prng(seed);
    this.bug = bug;
    this.#trace = trace;
  }

  say(text: string): void {
    this.#trace?.(`${(this.queue.now / 1000).toFixed(3).padStart(8)}  ${text}`);
  }

  setMode(side: Side, disk: string, mode: DiskMode): void {
    this.say(`${disk} ${mode} for the ${side}`);
    this.#modes.set(`${side} ${disk}`, mode);
  }

  /** The access has its effect at any moment before its end, also if its host is gone by then. */
  access(side: Side, access: SlotAccess, done: (answer: SlotAnswer) => void): void {
    const { disk } = access;
    const mode = this.#modes.get(`${side} ${disk}`) ?? 'works';
    const tookMs = this.prng.integer(...accessMs[mode]);
    const error = mode === 'fails' ? 'Input/output error' : undefined;
    let slot = emptySlot;
    this.queue.after(this.prng.integer(0, tookMs), () => {
      slot = this.slots.get(disk) ?? emptySlot;
      if (access.kind === 'read' || (error !== undefined && this.prng.chance(0.8))) return;
      this.say(`${access.kind} on ${disk}`);
      const block =
        access.kind === 'write-watch' ? { watch: access.watch } : { order: access.order };
      this.slots.set(disk, { ...slot, ...block });
    });
    this.queue.after(tookMs, () => {
      if (access.kind !== 'read') return done({ kind: 'write-done', disk, error });
      if (this.bug === 'reads-from-cache' && side === 'target' && slot.watch !== undefined) {
        if (!this.#cache.has(disk) && slot.order === undefined) this.#cache.set(disk, slot);
        slot = this.#cache.get(disk) ?? slot;
      }
      const isHidden = this.hidesOrders && side === 'target' && (slot.order?.id ?? oldId) !== oldId;
      done({ kind: 'read-done', disk, reading: error ?? (isHidden ? 'no path' : slot) });
    });
  }
}

/** A machine in a process that can stall and end, on a clock that runs at its own rate. */
export class SimProcess<Input, Effect> {
  readonly #queue: EventQueue;
  readonly #rate: number;
  readonly #machine: Machine<Input | { readonly kind: 'wake' }, Effect>;
  readonly #perform: (effect: Effect) => void;
  #wakeAt: Instant | undefined;
  #stalledUntil = 0;
  #hasEnded = false;

  constructor(
    queue: EventQueue,
    rate: number,
    machine: Machine<Input | { readonly kind: 'wake' }, Effect>,
    perform: (effect: Effect) => void,
  ) {
    this.#queue = queue;
    this.#rate = rate;
    this.#machine = machine;
    this.#perform = perform;
  }

  get now(): Instant {
    return instant(this.#queue.now * this.#rate);
  }

  /** Runs as soon as the process does. */
  soon(action: () => void): void {
    if (this.#hasEnded) return;
    if (this.#queue.now >= this.#stalledUntil) action();
    else this.#queue.call(this.#stalledUntil, () => this.soon(action));
  }

  feed(input: Input | { readonly kind: 'wake' }): void {
    this.soon(() => {
      for (const effect of this.#machine.step(input, this.now)) this.#perform(effect);
      const at = this.#machine.deadline();
      if (at === undefined || at === this.#wakeAt) return;
      this.#wakeAt = at;
      this.#queue.call(Math.max(this.#queue.now, at / this.#rate) + 0.01, () => {
        if (this.#wakeAt !== at) return;
        this.#wakeAt = undefined;
        this.feed({ kind: 'wake' });
      });
    });
  }

  stall(ms: number): void {
    this.#stalledUntil = Math.max(this.#stalledUntil, this.#queue.now + ms);
  }

  end(): void {
    this.#hasEnded = true;
  }
}
