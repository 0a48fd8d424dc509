import type { Prng } from '../../src/base/prng.ts';
import type { HeartEffect } from '../../src/core/membership/heart-machine.ts';
import type { AgentSpec } from '../../src/model/agents/agent-spec.ts';
import { type InstanceId, isExclusive } from '../../src/model/ids.ts';
import { addressService, type Definition, handleOf, serviceOf } from './definitions.ts';
import type { EventQueue } from './event-queue.ts';
import {
  addressLifetimeMs,
  HostKernel,
  type Marks,
  type PausedStep,
  type RunningThing,
} from './kernel.ts';
import { OwnershipJudge, type WorldView } from './ownership-judge.ts';
import { between } from './random-streams.ts';

/** Receives the events of a host. */
export interface HostListener {
  /** Something ended there without a request. */
  ended(instance: InstanceId, detail: string): void;
  /** An address with a lifetime was deleted, or has expired. */
  addressGone(): void;
  /** A person has stopped or started its unit. */
  changedByHand(instance: InstanceId): void;
  /** Everything in the gate gets a signal: operations under way too. */
  gateShut(gate: number, except?: readonly InstanceId[]): void;
}

type PausePass = Required<Omit<Extract<HeartEffect, { kind: 'put-down' }>, 'permits'>>;

interface HostWorld {
  kernel: HostKernel;
  /** Grows with every power-off: what was scheduled before is void. */
  boot: number;
  powered: boolean;
  frozen: boolean;
  /** Actions that were due while the host was frozen. */
  deferred: (() => void)[];
  /** Until when a double owner is attributed to a frozen host. True time. */
  impairedUntilMs: number;
  /** The kernel cannot kill for a while: processes hang in uninterruptible sleep. */
  unkillable: boolean;
  listener: HostListener | undefined;
}

interface Held {
  readonly instance: InstanceId;
  readonly address?: string;
  /** It stays when the lease ends. */
  readonly keeps?: boolean | undefined;
}

/** One change of what is active, for the checkers and the trace. */
export interface Activation {
  readonly atMs: number;
  readonly host: number;
  readonly instance: InstanceId;
  readonly active: boolean;
  readonly why: string;
}

/** The real state of all hosts, independent of what the nodes believe. */
export class World implements WorldView {
  readonly judge: OwnershipJudge;
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #hosts: HostWorld[] = [];
  readonly #report: (change: Activation) => void;
  /** Whether two owners at the same time are outside the guarantees. */
  excuse: (host: number, instance: InstanceId) => boolean = (host) => this.wasImpaired(host);
  /** Instances that others may start while a host may still run them. */
  overlaps: (host: number, instance: InstanceId) => boolean = () => false;

  /** Whether operations find services as on a real host. Otherwise by their instances: sample resources define nothing. */
  findsByDefinition = false;

  constructor(queue: EventQueue, prng: Prng, hosts: number, report: (change: Activation) => void) {
    this.#queue = queue;
    this.#prng = prng;
    this.#report = report;
    this.judge = new OwnershipJudge(this, hosts);
    for (let i = 0; i < hosts; i += 1) {
      this.#hosts.push({
        kernel: new HostKernel(),
        boot: 0,
        powered: false,
        frozen: false,
        deferred: [],
        impairedUntilMs: 0,
        unkillable: false,
        listener: undefined,
      });
    }
  }

  get hosts(): number {
    return this.#hosts.length;
  }

  isActive(host: number, instance: InstanceId): boolean {
    const { powered, frozen, kernel } = this.#host(host);
    if (!powered) return false;
    return kernel.holds(instance, this.#queue.now) || (!frozen && kernel.runs(instance));
  }

  /** Whether the host is frozen, or has not had the time to stop its resources since. */
  wasImpaired(host: number): boolean {
    const { frozen, impairedUntilMs } = this.#host(host);
    return frozen || this.#queue.now < impairedUntilMs;
  }

  isExcused(host: number, instance: InstanceId): boolean {
    return (
      this.kernel(host).item(instance)?.byHand === 'unprotected' || this.excuse(host, instance)
    );
  }

  twinOn(other: number, host: number, instance: InstanceId): InstanceId | undefined {
    const service = this.kernel(host).item(instance)?.service;
    if (service === undefined) return undefined;
    return this.running(other).find(
      (it) => isExclusive(it) && this.kernel(other).item(it)?.service === service,
    );
  }

  /** The name on a host of an address that its heart holds. */
  addressName(host: number, { instance, address }: Held): InstanceId {
    return this.kernel(host).nameOf(instance, this.#addressMarks(address).handle);
  }

  #addressMarks(address: string | undefined): Marks {
    if (!this.findsByDefinition || address === undefined) return {};
    return { service: addressService(address), handle: addressService(address) };
  }

  /** From now on the service with this handle has the name of the instance. Another one with that name keeps running. */
  claim(host: number, instance: InstanceId, handle: string | undefined): void {
    const kernel = this.kernel(host);
    const name = kernel.nameOf(instance, handle);
    if (name === instance) return;
    const isThere = kernel.item(name) !== undefined;
    this.#rename(host, instance, kernel.freeName(instance));
    if (isThere) this.#rename(host, name, instance);
  }

  #rename(host: number, from: InstanceId, to: InstanceId): void {
    const { things, addresses } = this.kernel(host);
    const thing = things.get(from);
    const address = addresses.get(from);
    if (!things.delete(from) && !addresses.delete(from)) return;
    if (thing !== undefined) things.set(to, Object.assign(thing, { instance: to }));
    if (address !== undefined) {
      addresses.set(to, { ...address, instance: to });
      this.#watchExpiry(host, to, this.#queue.now);
    }
    this.#note(host, from, false, `is now called ${to}`);
    this.#note(host, to, true, `was called ${from}`);
  }

  mayOverlap(host: number, instance: InstanceId): boolean {
    return this.overlaps(host, instance);
  }

  activeOn(instance: InstanceId): number[] {
    const active: number[] = [];
    for (let host = 0; host < this.#hosts.length; host += 1) {
      if (this.isActive(host, instance)) active.push(host);
    }
    return active;
  }

  hasPower(host: number): boolean {
    return this.#host(host).powered;
  }

  running(host: number): readonly InstanceId[] {
    const { things, addresses } = this.kernel(host);
    return [...things.keys(), ...addresses.keys()].filter((id) => this.isActive(host, id));
  }

  /** The newest agent process of a host receives its events. */
  listen(host: number, listener: HostListener): void {
    this.#host(host).listener = listener;
  }

  listener(host: number): HostListener | undefined {
    return this.#host(host).listener;
  }

  /** Does something on a host after a while: later if it is frozen, never if it was powered off. */
  onHost(host: number, delayMs: number, action: () => void): void {
    const state = this.#host(host);
    const boot = state.boot;
    const due = (): void => {
      if (state.boot !== boot || !state.powered) return;
      if (state.frozen) state.deferred.push(due);
      else action();
    };
    this.#queue.after(delayMs, due);
  }

  powerOn(host: number): void {
    this.#host(host).powered = true;
  }

  /** All that runs there is gone in the same moment. */
  powerOff(host: number): void {
    const state = this.#host(host);
    const { kernel } = state;
    state.powered = false;
    state.frozen = false;
    state.boot += 1;
    state.deferred = [];
    state.unkillable = false;
    state.kernel = new HostKernel();
    for (const instance of kernel.things.keys()) this.#note(host, instance, false, 'power-off');
    for (const { instance, expiresAtMs } of kernel.addresses.values()) {
      if (expiresAtMs > this.#queue.now) this.#note(host, instance, false, 'power-off');
    }
  }

  freeze(host: number): void {
    this.#host(host).frozen = true;
  }

  thaw(host: number, aftermathMs: number): void {
    const state = this.#host(host);
    if (!state.frozen) return;
    state.frozen = false;
    this.impair(host, aftermathMs);
    for (const instance of state.kernel.things.keys()) {
      if (state.kernel.runs(instance)) this.judge.activated(host, instance, this.#queue.now);
    }
    const { deferred } = state;
    state.deferred = [];
    for (const action of deferred) this.#queue.after(0, action);
  }

  /** For this time the host may be unable to stop its resources. */
  impair(host: number, forMs: number): void {
    const state = this.#host(host);
    state.impairedUntilMs = Math.max(state.impairedUntilMs, this.#queue.now + forMs);
  }

  setUnkillable(host: number, on: boolean): void {
    this.#host(host).unkillable = on;
  }

  kernel(host: number): HostKernel {
    return this.#host(host).kernel;
  }

  openGate(host: number, gate: number): void {
    this.#host(host).kernel.gates.set(gate, true);
  }

  /** R11: from now on no process can enter. Processes inside get the signal, and addresses are deleted. */
  putDown(
    host: number,
    gate: number,
    signal: 'term' | 'kill',
    controlGroups: readonly string[],
    addresses: readonly InstanceId[],
  ): void {
    const { kernel } = this.#host(host);
    if (kernel.gates.get(gate) !== false) this.#host(host).listener?.gateShut(gate);
    kernel.gates.set(gate, false);
    for (const { killed } of kernel.paused.get(gate) ?? []) this.onHost(host, 1, killed);
    kernel.paused.delete(gate);
    // The agent's watch sees this removal too, and the heart refuses to restore the address.
    for (const instance of addresses) {
      this.#command(host, () => {
        if (!this.deleteAddress(host, instance)) this.#dropAddress(host, instance);
      });
    }
    this.#signal(host, kernel.reached(gate, controlGroups), signal);
  }

  /** One pass of a pause. Processes that hang in the kernel cannot be frozen. */
  pause(host: number, pass: PausePass, addresses: readonly InstanceId[]): void {
    const { kernel, unkillable } = this.#host(host);
    const { gate, signal, pause } = pass;
    const steps = kernel.paused.get(gate) ?? [];
    const isKilled = ({ instance }: PausedStep): boolean =>
      pause.only?.includes(instance) === false;
    kernel.paused.set(
      gate,
      steps.filter((it) => !isKilled(it)),
    );
    for (const { killed } of steps.filter(isKilled)) this.onHost(host, 1, killed);
    if (pause.only !== undefined) this.#host(host).listener?.gateShut(gate, pause.only);
    for (const name of addresses) this.#command(host, () => this.#dropAddress(host, name));
    for (const thing of kernel.reached(gate, [...pass.controlGroups, ...pause.controlGroups])) {
      const id = thing.owner ?? thing.instance;
      if (pause.except.includes(id) || pause.only?.includes(id) === false)
        this.#signal(host, [thing], signal);
      // SIGKILL stays pending, and ends a process before it could freeze.
      else if (thing.isKilled) this.#signal(host, [thing], 'kill');
      else if (!thing.isPaused && !unkillable) {
        thing.isPaused = true;
        this.judge.paused(host, thing.instance);
        this.#note(host, thing.instance, false, 'paused');
      } else if (!thing.isPaused && pause.kills) this.#signal(host, [thing], 'kill');
    }
  }

  thawGate(host: number, gate: number, controlGroups: readonly string[]): void {
    const { kernel } = this.#host(host);
    kernel.gates.set(gate, true);
    for (const thing of kernel
      .reached(gate, controlGroups)
      .filter((it) => it.isPaused && !it.isKilled)) {
      thing.isPaused = false;
      this.#note(host, thing.instance, true, 'thawed');
      if (thing.isPromoted) this.#note(host, thing.instance, true, 'promoted');
      this.judge.thawed(host, thing.instance, this.#queue.now);
    }
    for (const { run } of kernel.paused.get(gate) ?? []) this.onHost(host, 0, run);
    kernel.paused.delete(gate);
  }

  /** As `onHost` for a step of an operation, which stands still with its gate. */
  inGate(host: number, gate: number | undefined, delayMs: number, step: PausedStep): void {
    const due = (): void => {
      const waiting = gate === undefined ? undefined : this.kernel(host).paused.get(gate);
      if (waiting === undefined) step.run();
      else waiting.push({ ...step, run: due });
    };
    this.onHost(host, delayMs, due);
  }

  #signal(host: number, things: readonly RunningThing[], signal: 'term' | 'kill'): void {
    for (const thing of things) {
      if (signal === 'term' && (thing.stubborn || thing.isPaused)) continue;
      thing.isKilled ||= signal === 'kill';
      const delayMs = signal === 'kill' ? between(this.#prng, 1, 15) : between(this.#prng, 2, 150);
      this.onHost(host, delayMs, () => this.#die(host, thing, signal));
    }
  }

  /** The thing starts, if its gate is open at this very moment. Whether it runs now. */
  start(
    host: number,
    instance: InstanceId,
    gate: number | undefined,
    controlGroup: string | undefined,
    marks: Marks = {},
  ): boolean {
    const { kernel } = this.#host(host);
    if (!kernel.isOpen(gate)) return false;
    this.claim(host, instance, marks.handle);
    if (kernel.things.has(instance) && !kernel.things.get(instance)?.isStoppedByHand) return true;
    kernel.things.set(instance, {
      ...marks,
      instance,
      gate,
      controlGroup,
      stubborn: this.#prng.chance(0.15),
      escaped: controlGroup === undefined && gate !== undefined && this.#prng.chance(0.2),
      isPromoted: false,
    });
    this.#note(host, instance, true, 'start');
    this.judge.activated(host, instance, this.#queue.now);
    return true;
  }

  stop(host: number, instance: InstanceId): void {
    if (this.#host(host).kernel.things.delete(instance)) this.#note(host, instance, false, 'stop');
  }

  /** Changes the role of a copy. Returns whether it runs. */
  setPromoted(host: number, instance: InstanceId, isPromoted: boolean): boolean {
    const thing = this.#host(host).kernel.things.get(instance);
    if (thing === undefined) return false;
    thing.isPromoted = isPromoted;
    this.#note(host, instance, true, isPromoted ? 'promoted' : 'demoted');
    return true;
  }

  /** It dies by itself; the agent is notified unless the event is lost. */
  kill(host: number, instance: InstanceId, isReported: boolean): boolean {
    const state = this.#host(host);
    if (!state.kernel.things.delete(instance)) return false;
    this.#note(host, instance, false, isReported ? 'died' : 'died unnoticed');
    if (isReported)
      this.onHost(host, between(this.#prng, 1, 50), () => this.#ended(host, instance));
    return true;
  }

  /** A person stops or starts a unit that the cluster runs. Without a permit the start is skipped. */
  systemctl(host: number, verb: 'stop' | 'start', instance: InstanceId): void {
    const kernel = this.kernel(host);
    const thing = kernel.things.get(instance);
    const stops = verb === 'stop';
    if (thing === undefined || !this.isActive(host, instance) || !kernel.isOpen(thing.gate)) return;
    if ((thing.isStoppedByHand ?? false) === stops) return;
    thing.isStoppedByHand = stops;
    this.#note(host, instance, !stops, `${verb} by hand`);
    this.onHost(host, 1, () => this.listener(host)?.changedByHand(instance));
  }

  /** It stays deleted only if the heart does not hold it. */
  deleteAddress(host: number, instance: InstanceId): boolean {
    const state = this.#host(host);
    if (!state.kernel.holds(instance, this.#queue.now)) return false;
    const isOutside = state.kernel.isOutside(instance);
    this.#dropAddress(host, instance);
    this.onHost(host, between(this.#prng, 1, 10), () =>
      isOutside ? this.#ended(host, instance) : state.listener?.addressGone(),
    );
    return true;
  }

  setAddress(host: number, held: Held, done: (error: string | undefined) => void): void {
    this.#command(host, () => {
      this.#putAddress(host, held, this.#queue.now + addressLifetimeMs());
      done(undefined);
    });
  }

  #putAddress(host: number, { instance, address, keeps = false }: Held, expiresAtMs: number): void {
    const { kernel } = this.#host(host);
    const marks = this.#addressMarks(address);
    this.claim(host, instance, marks.handle);
    const fresh = !kernel.holds(instance, this.#queue.now);
    if (kernel.isOutside(instance)) this.#watchExpiry(host, instance, expiresAtMs);
    kernel.addresses.set(instance, { ...marks, instance, expiresAtMs, keeps });
    if (!fresh) return;
    this.#note(host, instance, true, 'address set');
    this.judge.activated(host, instance, this.#queue.now);
    this.#watchExpiry(host, instance, expiresAtMs);
  }

  removeAddress(host: number, instance: InstanceId, done: () => void): void {
    this.#command(host, () => {
      this.#dropAddress(host, instance);
      done();
    });
  }

  /** Takes the lifetime from those that are set. */
  releaseAddresses(host: number, instances: readonly InstanceId[], done: () => void): void {
    this.#command(host, () => {
      const { kernel } = this.#host(host);
      for (const address of kernel.addresses.values()) {
        const isMeant =
          instances.includes(address.instance) && address.expiresAtMs > this.#queue.now;
        if (isMeant) address.expiresAtMs = Number.POSITIVE_INFINITY;
      }
      done();
    });
  }

  startByHand(
    host: number,
    instance: InstanceId,
    definition: Definition,
    byHand: Marks['byHand'],
  ): void {
    const marks = {
      service: serviceOf(definition),
      handle: handleOf(instance, definition),
      byHand,
    };
    this.claim(host, instance, marks.handle);
    this.startOutside(host, instance, definition.agent, marks);
  }

  endByHand(host: number, instance: InstanceId): void {
    if (!this.deleteAddress(host, instance)) this.kill(host, instance, true);
  }

  /** A person or another manager starts something. */
  startOutside(host: number, instance: InstanceId, agent: AgentSpec, marks: Marks = {}): void {
    const { kernel } = this.#host(host);
    if (agent.kind !== 'address') {
      this.start(host, instance, undefined, controlGroupOf(agent), marks);
      kernel.move(instance, 'outside');
      return;
    }
    kernel.addresses.set(instance, {
      ...marks,
      instance,
      keeps: false,
      expiresAtMs: Number.POSITIVE_INFINITY,
    });
    this.#note(host, instance, true, 'address set');
    this.judge.activated(host, instance, this.#queue.now);
  }

  /** Like `ip address replace`, this also sets an address that was deleted or has expired. */
  renewAddresses(host: number, all: readonly Held[], forMs = 0): void {
    // The kernel counts in whole seconds.
    const lifetimeMs = addressLifetimeMs(Math.max(1, Math.ceil(forMs / 1000)));
    this.#command(host, () => {
      const { kernel } = this.#host(host);
      const expiresAtMs = this.#queue.now + lifetimeMs;
      for (const held of all) {
        const instance = this.addressName(host, held);
        const address = kernel.addresses.get(instance);
        if (address === undefined || address.expiresAtMs <= this.#queue.now) {
          this.#putAddress(host, held, expiresAtMs);
          continue;
        }
        if (expiresAtMs < address.expiresAtMs) this.#watchExpiry(host, instance, expiresAtMs);
        address.expiresAtMs = expiresAtMs;
      }
    });
  }

  #command(host: number, action: () => void): void {
    const { kernel } = this.#host(host);
    const earliest = this.#queue.now + between(this.#prng, 0.2, 1.5);
    kernel.commandsUntilMs = Math.max(kernel.commandsUntilMs, earliest);
    this.onHost(host, kernel.commandsUntilMs - this.#queue.now, action);
  }

  /** The kernel lets an address end by itself, on a frozen host too. */
  #watchExpiry(host: number, instance: InstanceId, expiresAtMs: number): void {
    const boot = this.#host(host).boot;
    this.#queue.call(expiresAtMs, () => {
      const { kernel, boot: present } = this.#host(host);
      const address = kernel.addresses.get(instance);
      if (present !== boot || address === undefined || kernel.isOutside(instance)) return;
      if (address.expiresAtMs > this.#queue.now) {
        this.#watchExpiry(host, instance, address.expiresAtMs);
        return;
      }
      kernel.addresses.delete(instance);
      this.#note(host, instance, false, 'address expired');
      this.onHost(host, 1, () => this.listener(host)?.addressGone());
    });
  }

  #dropAddress(host: number, instance: InstanceId): void {
    const { kernel } = this.#host(host);
    const held = kernel.holds(instance, this.#queue.now);
    kernel.addresses.delete(instance);
    if (held) this.#note(host, instance, false, 'address removed');
  }

  #die(host: number, thing: RunningThing, signal: string): void {
    const { kernel, unkillable } = this.#host(host);
    if (unkillable || kernel.things.get(thing.instance) !== thing) return;
    kernel.things.delete(thing.instance);
    this.#note(host, thing.instance, false, signal);
    this.#ended(host, thing.instance);
  }

  #ended(host: number, instance: InstanceId): void {
    this.#host(host).listener?.ended(instance, 'exited');
  }

  #note(host: number, instance: InstanceId, active: boolean, why: string): void {
    this.#report({ atMs: this.#queue.now, host, instance, active, why });
  }

  #host(host: number): HostWorld {
    const state = this.#hosts[host];
    if (state === undefined) throw new RangeError(`no host ${host}`);
    return state;
  }
}

/** The control group of a resource that runs as its own unit, outside the group of the gate. */
export function controlGroupOf(agent: AgentSpec): string | undefined {
  if (agent.kind === 'postgresql') return 'unit:postgresql.service';
  return agent.kind === 'systemd' ? `unit:${agent.unit}` : undefined;
}
