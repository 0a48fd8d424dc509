/**
 * One simulated machine: power, clock, disk and processes. It connects the machines of the product (heart and agent) to
 * the simulated network, disks and resources, as `src/heart` and `src/daemon` do on a real host, and it has the faults
 * that a host can have. `World` knows what really runs on it.
 *
 *   off --powerOn()--> on --20 to 200 ms--> heart runs --`start-agent`, 80 to 350 ms--> agent runs
 *
 * From every state `powerOff()`, a reset or leaving the cluster leads back to off. While the power is on, `freeze()`
 * stops everything until `thaw()`, and each process may stall, crash and restart alone.
 *
 * What survives:
 *  - the end of a process: running resources, the memory of the heart (`/run` on a real host), synced writes
 *  - a power-off: synced writes
 *
 * Invariants:
 *  - Nothing that was scheduled on the host (`#later`) happens after a power-off. While it is frozen, it is deferred.
 *  - Messages between heart and agent arrive in order, and only if the receiver is still the same process.
 *  - All random numbers come from streams of the seed, so equal seeds give equal runs.
 *
 * While the heart is dead or stalls, its guard stops what needs the lease. Nothing can do that on a frozen host. Then, and for up to
 * `AFTERMATH_MS` afterwards, a second owner of a resource is a known limit and not a fault.
 */

import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import { assert, unreachable } from '../../src/base/assert.ts';
import type { Prng } from '../../src/base/prng.ts';
import type { HeartInput, HeartMemory } from '../../src/core/membership/heart-machine.ts';
import type { AgentToHeart, HeartToAgent } from '../../src/core/membership/heart-protocol.ts';
import { withLease } from '../../src/core/membership/memory-lease.ts';
import type { Packet } from '../../src/core/membership/packet.ts';
import type { VoterNote } from '../../src/core/membership/voter.ts';
import type { DiskWrite, NodeStart, PeerAddress } from '../../src/core/node/node-io.ts';
import type { PeerMessage } from '../../src/core/node/peer-message.ts';
import type { FenceRun } from '../../src/model/fencing/fencing.ts';
import { watchdogWaitMs } from '../../src/model/fencing/watchdog.ts';
import { type InstanceId, type LinkId, linkId, type NodeId } from '../../src/model/ids.ts';
import type { MemberAddress } from '../../src/model/status.ts';
import { FEATURE_LEVEL, VERSION } from '../../src/model/version.ts';
import { AgentProcess } from './agent-process.ts';
import { applyWrite, type DiskImage, readImage } from './disk-image.ts';
import type { EventQueue } from './event-queue.ts';
import type { AlertSink } from './features/alerts.ts';
import type { FenceDevices } from './fence-devices.ts';
import { SimulatedGuard } from './guard.ts';
import { HeartProcess, type HostEffect } from './heart-process.ts';
import { HostClock } from './host-clock.ts';
import { LogFiles } from './log-files.ts';
import type { Machines } from './machines.ts';
import type { Network } from './network.ts';
import type { Observer } from './observer.ts';
import { type AgentQuality, goodAgents } from './operation-script.ts';
import { between, forkPrng } from './random-streams.ts';
import { ResourceRunner } from './resource-runner.ts';
import { SimulatedDisk } from './simulated-disk.ts';
import { HostPorts } from './simulated-feature.ts';
import type { Streams } from './streams.ts';
import { traceText } from './trace-text.ts';
import type { Activation, World } from './world.ts';

/** The parts of a simulation that all hosts share. */
export interface Surroundings {
  readonly seed: number;
  readonly queue: EventQueue;
  readonly world: World;
  readonly devices: FenceDevices;
  readonly alertSink: AlertSink;
  /** Time from the last feed of each host's watchdog to its reset; undefined: hosts have no watchdog. */
  readonly watchdogMs: number | undefined;
  readonly network: Network<Packet>;
  readonly streams: Streams<PeerMessage>;
  readonly machines: Machines;
  readonly names: readonly NodeId[];
  readonly links: readonly LinkId[];
  readonly observers: readonly Observer[];
  /** Clock rates stay within 1 ± this (R16). */
  readonly driftMax: number;
  /** What the wall clocks show at the start. */
  readonly wallMs: number;
  /** After each boot the wall clock of a host is wrong by up to this, in ms. */
  readonly clockErrorMs: number;
  indexOf(node: NodeId): number | undefined;
  respond(host: number, id: number, response: ApiResponse): void;
  trace(host: number, text: () => string | undefined): void;
}

/** The next heart works this long after one has exited, in ms. */
const RESTART_MS = 100;
/** The heart is held up for this time while its agent ends: the longest seen, at a load average of 20. */
const REAP_MS = 950;
/** After a freeze of the host, resources are stopped within S and a small margin, in ms. */
const AFTERMATH_MS = 800;

export class Host {
  readonly index: number;
  readonly id: NodeId;
  readonly disk: SimulatedDisk<DiskImage, DiskWrite>;
  readonly logFiles: LogFiles = new LogFiles();
  /** As in the node file: the members that its agent last knew of. */
  seeds: readonly PeerAddress[];
  readonly #world: Surroundings;
  readonly #prng: Prng;
  readonly #addresses: readonly MemberAddress[];
  clock: HostClock;
  quality: AgentQuality = goodAgents;
  /** While set, each agent ends with an error after this time from its greeting, in ms. */
  #agentLifeMs: (() => number) | undefined;
  heart: HeartProcess | undefined;
  agent: AgentProcess | undefined;
  powered = false;
  frozen = false;
  /** It has left the cluster; only a power-on starts it again. */
  left = false;
  /** A person makes sure that it gets no power. */
  isKeptOff = false;
  /** The id of the value that it has of a secret. */
  secret: (name: string) => string | undefined = () => undefined;
  /** The first names of the resources that cannot start with their files on this host. */
  readonly badFiles: Set<string> = new Set();
  memory: HeartMemory | undefined;
  /** What its next agent finds out about the host. */
  examined: Pick<NodeStart, 'formerBoots' | 'weaknesses'> = {};
  #note: VoterNote | undefined;
  /** False: its user switches it off when the whole cluster has stopped. */
  staysOnInHalt = false;
  #sawHalt = false;
  #isShuttingDown = false;
  #heartRun = 0;
  #agentRuns = 0;
  #agentBrokenUntil = 0;
  #boots = 0;
  #fedAtMs = 0;
  #isWatchdogClosed = false;
  #firstOperation = 1;
  #toAgentAt = 0;
  #toHeartAt = 0;
  /** Set while the heart is dead or stalls. */
  #guard: SimulatedGuard | undefined;
  /** The heart that ends in a restart, and the time until the next one begins. */
  #restart: { readonly heart: HeartProcess; readonly downMs: number } | undefined;
  readonly #fenceRuns = new Set<number>();
  readonly ports: HostPorts;

  constructor(
    index: number,
    id: NodeId,
    image: DiskImage,
    seeds: readonly PeerAddress[],
    surroundings: Surroundings,
  ) {
    this.index = index;
    this.id = id;
    this.seeds = seeds;
    this.#world = surroundings;
    this.#prng = forkPrng(surroundings.seed, `host ${index}`);
    this.#addresses = addressesOf(index, surroundings.links);
    const diskPrng = forkPrng(surroundings.seed, `disk ${index}`);
    this.disk = new SimulatedDisk(surroundings.queue, diskPrng, image, (at, write) => {
      applyWrite(at, write);
      for (const observer of surroundings.observers) observer.onDurable(index, write, at);
      return at;
    });
    this.ports = new HostPorts(this, surroundings);
    this.clock = this.#newClock();
    surroundings.network.onChange(() => this.agent?.runner.carrierChanged());
  }

  powerOn(): void {
    if (this.powered || this.isKeptOff) return;
    this.powered = true;
    this.left = false;
    this.#boots += 1;
    this.clock = this.#newClock();
    this.#world.world.powerOn(this.index);
    this.#trace(() => 'power on');
    this.#later(between(this.#prng, 20, 200), () => this.startHeart());
  }

  /** Ends everything on it in the same moment; writes that were not synced are lost. */
  powerOff(): void {
    if (!this.powered) return;
    this.#trace(() => 'power off');
    this.#endAgent('silent');
    this.#endHeart();
    this.powered = false;
    this.frozen = false;
    this.#goDark();
  }

  #goDark(): void {
    this.#sawHalt = false;
    this.#isShuttingDown = false;
    this.memory = undefined;
    this.#note = undefined;
    this.ports.poweredOff();
    this.#world.world.powerOff(this.index);
    this.#world.devices.poweredOff(this.index);
    for (const observer of this.#world.observers) observer.onPowerOff(this.index);
  }

  /** All processes stop; the kernel still answers for its addresses until they expire. */
  freeze(): void {
    if (!this.powered || this.frozen) return;
    this.#trace(() => 'frozen');
    this.frozen = true;
    this.#world.world.freeze(this.index);
    this.heart?.stall();
    this.agent?.stall();
  }

  thaw(): void {
    if (!this.frozen) return;
    this.#trace(() => 'thawed');
    this.frozen = false;
    this.#world.world.thaw(this.index, AFTERMATH_MS);
    this.#resumeHeart();
    this.agent?.resume();
  }

  killHeart(downMs: number): void {
    if (this.heart === undefined) return;
    this.#trace(() => `heart killed, down for ${Math.round(downMs)} ms`);
    this.#endHeart();
    this.#endAgent('closed');
    this.#startGuard();
    this.#later(downMs, () => this.startHeart());
  }

  /**
   * Restarts the systemd unit: the heart gets a long lease, the agent ends, the heart hands over its lease and ends, and
   * the next one begins `downMs` later. Unlike after a crash, no service may stop.
   */
  restart(downMs: number): void {
    const { heart } = this;
    if (heart === undefined || this.#restart?.heart === heart) return;
    this.#trace(() => `restart, down for ${Math.round(downMs)} ms`);
    this.#restart = { heart, downMs };
    heart.deliver({ kind: 'hand-over' });
  }

  /** If the lease is too short for the restart, the restart continues like a crash. */
  #mayEnd(leaseMs: number): void {
    const { heart } = this;
    if (heart === undefined || this.#restart?.heart !== heart) return;
    const { downMs } = this.#restart;
    if (this.agent !== undefined) {
      this.#endAgent('closed');
      heart.stall();
      this.#startGuard();
      this.#later(REAP_MS, () => {
        if (!heart.alive) return;
        this.#resumeHeart();
        heart.deliver({ kind: 'hand-over' });
      });
      return;
    }
    if (leaseMs > 0 && leaseMs < downMs) return this.killHeart(downMs);
    this.#endHeart();
    this.#startGuard();
    this.#feedWatchdog(leaseMs);
    this.#later(downMs, () => this.startHeart());
  }

  killAgent(hasFailed = false): void {
    if (this.agent === undefined) return;
    this.#trace(() => (hasFailed ? 'agent fails' : 'agent killed'));
    this.#endAgent('closed');
    this.#reportAgentDown(hasFailed);
  }

  /** The agent fails, and each further one greets and fails after `lifeMs`. Returns the repair. */
  loopAgent(lifeMs: () => number): () => void {
    this.#agentLifeMs = lifeMs;
    this.killAgent(true);
    return () => {
      this.#agentLifeMs = undefined;
    };
  }

  /** The agent dies, and no new one comes up for this time. */
  breakAgent(ms: number): void {
    this.#agentBrokenUntil = this.#world.queue.now + ms;
    this.killAgent();
  }

  /** A process stops for a while (SIGSTOP, swapping, a long garbage collection). */
  stallHeart(ms: number): void {
    const { heart } = this;
    if (heart === undefined) return;
    this.#trace(() => `heart stalls for ${Math.round(ms)} ms`);
    heart.stall();
    this.#startGuard();
    this.#world.queue.after(ms, () => {
      if (heart.alive) this.#resumeHeart();
    });
  }

  #resumeHeart(): void {
    const { heart } = this;
    if (heart?.stalls === 1) {
      if (this.#guard?.hasActed) return this.killHeart(RESTART_MS);
      this.#endGuard();
    }
    heart?.resume();
  }

  #startGuard(): void {
    const { memory, clock, index: host } = this;
    const { world, seed, queue } = this.#world;
    if (memory === undefined) return;
    this.#guard ??= new SimulatedGuard({
      host,
      world,
      clock,
      memory,
      prng: forkPrng(seed, `guard ${host} ${queue.now}`),
      isStuck: this.heart !== undefined,
      reset: (reason) => this.#reset(reason),
      trace: (text) => this.#trace(() => text),
    });
  }

  /** For scenarios: with a heart that is dead or stalls, this is a gap that docs/concepts/protection.md states. */
  killGuard(forMs: number): void {
    this.#endGuard();
    this.#world.world.impair(this.index, forMs + AFTERMATH_MS);
  }

  #endGuard(): void {
    this.#guard?.end();
    this.#guard = undefined;
  }

  stallAgent(ms: number): void {
    const { agent } = this;
    if (agent === undefined) return;
    this.#trace(() => `agent stalls for ${Math.round(ms)} ms`);
    agent.stall();
    this.#world.queue.after(ms, () => {
      if (agent.alive) agent.resume();
    });
  }

  /** The agent gets no processor for that long. Unlike a stall, the heart can see that. */
  starveAgent(ms: number): void {
    this.stallAgent(ms);
    for (let atMs = 250; atMs <= ms; atMs += 250)
      this.#world.queue.after(atMs, () => {
        this.heart?.deliver({ kind: 'agent-waited', forMs: 250 });
        this.heart?.deliver({ kind: 'agent-busy' });
      });
  }

  /** Sets the wall clock. That may change only what is displayed. */
  stepWallClock(byMs: number): void {
    this.clock.wallOffsetMs += byMs;
    const offsetMs = this.clock.wallOffsetMs;
    this.#trace(() => `wall clock steps by ${Math.round(byMs / 1000)} s`);
    this.agent?.deliver({ kind: 'wall-clock', offsetMs });
  }

  setClockRate(rate: number): void {
    this.clock.setRate(rate);
    this.heart?.arm();
    this.agent?.arm();
  }

  /** Ends all faults of resource agents. */
  healAgents(): void {
    this.quality = goodAgents;
  }

  request(id: number, request: ApiRequest): boolean {
    const { agent } = this;
    if (agent === undefined || agent.stalled) return false;
    if (request.kind === 'leave') this.#isShuttingDown = true;
    agent.deliver({ kind: 'request', id, request });
    return true;
  }

  startHeart(): void {
    if (!this.powered || this.heart !== undefined) return;
    this.#endGuard();
    this.#heartRun += 1;
    const run = this.#heartRun;
    const machine = this.#world.machines.heart({
      self: this.id,
      run,
      memory: this.memory,
      note: this.#note,
      now: this.clock.now(),
      prng: forkPrng(this.#world.seed, `heart ${this.index} ${run}`),
    });
    this.#trace(() => `heart starts (run ${run})`);
    const surroundings = { queue: this.#world.queue, clock: this.clock, prng: this.#prng };
    this.heart = new HeartProcess(machine, surroundings, {
      send: (to, link, packet) => this.#send(to, link, packet),
      toAgent: (message) => this.#toAgent(message),
      carryOut: (effect) => this.#carryOut(effect),
      trace: (input) => this.#traceItem('heart <', input),
    });
    if (this.frozen) this.heart.stall();
    this.#isWatchdogClosed = this.memory?.isDisarmed === true;
    this.#feedWatchdog();
    this.heart.deliver({ kind: 'wake' });
  }

  /** The watchdog runs independently of the processes, and resets the host if it is not fed in time. */
  #feedWatchdog(moreMs = 0): void {
    const { watchdogMs, queue } = this.#world;
    if (watchdogMs === undefined) return;
    const fedAtMs = queue.now;
    this.#fedAtMs = fedAtMs;
    const boots = this.#boots;
    queue.after(watchdogMs + moreMs, () => {
      const isHungry = this.powered && this.#boots === boots && this.#fedAtMs === fedAtMs;
      if (isHungry && !this.#isWatchdogClosed) this.#reset('its watchdog was not fed');
    });
  }

  #send(to: NodeId, link: LinkId, packet: Packet): void {
    const target = this.#world.indexOf(to);
    const number = this.#world.links.indexOf(link);
    if (target === undefined || number < 0) return;
    this.#world.network.send(this.index, target, number, packet);
  }

  /** The local channel keeps the order; a message is lost if the receiver has ended. */
  #toAgent(message: HeartToAgent): void {
    const { agent } = this;
    if (agent === undefined) return;
    this.#traceItem('heart > agent', message);
    this.#toAgentAt = this.#channelTime(this.#toAgentAt);
    this.#world.queue.call(this.#toAgentAt, () => {
      if (this.agent === agent) agent.deliver({ kind: 'heart', message });
    });
  }

  #toHeart(message: AgentToHeart): void {
    const { heart, agent } = this;
    if (heart === undefined) return;
    this.#toHeartAt = this.#channelTime(this.#toHeartAt);
    this.#world.queue.call(this.#toHeartAt, () => {
      // The heart still reads what an agent wrote before it died.
      if (this.heart === heart && (this.agent === agent || this.agent === undefined)) {
        heart.deliver({ kind: 'agent', message });
      }
    });
  }

  #channelTime(last: number): number {
    return Math.max(last, this.#world.queue.now + between(this.#prng, 0.05, 0.4));
  }

  #carryOut(effect: HostEffect): void {
    for (const observer of this.#world.observers) observer.onHeartEffect(this.index, effect);
    if (effect.kind !== 'renew-addresses' && effect.kind !== 'feed-watchdog') {
      this.#traceItem('heart >', effect);
    }
    const { world } = this.#world;
    switch (effect.kind) {
      case 'start-agent':
        this.#later(between(this.#prng, 80, 350), () => this.#startAgent());
        break;
      case 'kill-agent':
        this.killAgent();
        break;
      case 'open-gate':
        world.openGate(this.index, effect.gate);
        break;
      case 'thaw-gate':
        world.thawGate(this.index, effect.gate, effect.controlGroups);
        break;
      case 'put-down':
        this.#putDown(effect);
        break;
      case 'set-address': {
        const { request, held } = effect;
        world.setAddress(this.index, held, (error) => this.#addressDone(request, error));
        break;
      }
      case 'remove-address': {
        const { request, held } = effect;
        world.removeAddress(this.index, world.addressName(this.index, held), () =>
          this.#addressDone(request, undefined),
        );
        break;
      }
      case 'renew-addresses':
        world.renewAddresses(this.index, effect.held, effect.forMs);
        break;
      case 'release-addresses': {
        const instances = effect.held.map((held) => world.addressName(this.index, held));
        const answer = (): HeartInput => ({ kind: 'addresses-released', error: undefined });
        world.releaseAddresses(this.index, instances, () => this.#feedHeart(0.1, answer));
        break;
      }
      case 'use-watchdog':
        this.#isWatchdogClosed = !effect.on;
        this.#feedWatchdog();
        break;
      case 'remember':
        this.memory = effect.memory;
        break;
      case 'remember-voter':
        this.#note = effect.note;
        break;
      case 'remember-lease':
        this.memory = withLease(this.memory, effect.incarnation, effect.until);
        break;
      case 'reset-host':
        this.#later(0, () => this.#reset(effect.reason));
        break;
      case 'feed-watchdog':
        this.#feedWatchdog();
        break;
      case 'may-end':
        this.#later(0, () => this.#mayEnd(effect.leaseMs));
        break;
      case 'note':
      case 'outrun': // Simulated hosts are never cloned.
      case 'outage-announced': // They also never take down their own network.
        break;
      default:
        unreachable(effect);
    }
  }

  #putDown(effect: Extract<HostEffect, { kind: 'put-down' }>): void {
    const { world } = this.#world;
    const { gate, controlGroups, spared, pause } = effect;
    const addresses = effect.addresses.map((held) => world.addressName(this.index, held));
    if (pause !== undefined) world.pause(this.index, { ...effect, pause }, addresses);
    else world.putDown(this.index, gate, effect.signal, controlGroups, addresses);
    const groups = [...controlGroups, ...spared, ...(pause?.controlGroups ?? [])];
    const isPause = pause !== undefined;
    this.#feedHeart(between(this.#prng, 1, 6), () => ({
      kind: 'put-down-progress',
      gate,
      left: this.#left(gate, groups, addresses, isPause),
      isPause,
    }));
  }

  /** What still runs, as far as the real gate can see it: its own group, the named groups, and the addresses. */
  #left(
    gate: number,
    controlGroups: readonly string[],
    addresses: readonly InstanceId[],
    isPause: boolean,
  ): string[] {
    const kernel = this.#world.world.kernel(this.index);
    const things = kernel
      .reached(gate, controlGroups)
      .flatMap((it) => (isPause && it.isPaused && !it.isKilled ? [] : it.instance));
    const held = addresses.filter((address) => kernel.holds(address, this.#world.queue.now));
    return [...things, ...held];
  }

  #addressDone(request: number, error: string | undefined): void {
    this.#feedHeart(0.1, () => ({ kind: 'address-done', request, error }));
  }

  #feedHeart(delayMs: number, input: () => HeartInput): void {
    const { heart } = this;
    this.#later(delayMs, () => {
      if (this.heart === heart) heart?.deliver(input());
    });
  }

  #reportAgentDown(hasFailed = false): void {
    this.#feedHeart(between(this.#prng, 0.5, 3), () => ({ kind: 'agent-down', hasFailed }));
  }

  #reset(reason: string): void {
    this.#trace(() => `resets itself: ${reason}`);
    this.powerOff();
    this.#world.queue.after(between(this.#prng, 3000, 8000), () => this.powerOn());
  }

  #startAgent(): void {
    const { heart } = this;
    if (!this.powered || heart === undefined || this.agent !== undefined || this.left) return;
    if (this.#world.queue.now < this.#agentBrokenUntil) return this.#reportAgentDown();
    this.#agentRuns += 1;
    const run = this.#agentRuns;
    this.#trace(() => `agent starts (run ${run})`);
    this.disk.image = this.logFiles.open(this.disk.image);
    for (const observer of this.#world.observers) {
      observer.onAgentStart(this.index, this.disk.image);
    }
    const machine = this.#world.machines.node({
      self: this.id,
      version: VERSION,
      level: FEATURE_LEVEL,
      addresses: this.#addresses,
      disk: readImage(this.disk.image),
      seeds: this.seeds,
      secrets: { datagramKeys: [] },
      prng: forkPrng(this.#world.seed, `agent ${this.index} ${run}`),
      now: this.clock.now(),
      wallOffsetMs: this.clock.wallOffsetMs,
      firstOperation: this.#firstOperation,
      hasTurns: true,
      // The timeout for which the others wait just that long.
      watchdogMs: this.#world.watchdogMs && this.#world.watchdogMs / watchdogWaitMs(1),
      sawHalt: this.#sawHalt,
      ...this.examined,
    });
    this.#firstOperation += 100_000;
    const surroundings = { queue: this.#world.queue, clock: this.clock, prng: this.#prng };
    const agent: AgentProcess = new AgentProcess(machine, surroundings, {
      self: this.id,
      runner: this.#makeRunner(() => agent),
      ports: this.ports,
      send: (to, message) => {
        const target = this.#world.indexOf(to);
        if (target !== undefined) this.#world.streams.send(this.index, target, message);
      },
      persist: (ticket, write) => this.disk.write(ticket, write),
      checkDisk: () => this.disk.check((error) => agent.deliver({ kind: 'disk-checked', error })),
      toHeart: (message) => this.#toHeart(message),
      soon: (action) => this.#later(50, action),
      peers: (peers) => this.#setPeers(peers),
      respond: (id, response) => this.#world.respond(this.index, id, response),
      end: (reason) => this.#later(0, () => this.#leave(reason)),
      fence: (run) => this.#fence(run, agent),
      cancelFence: (run) => {
        this.#fenceRuns.delete(run);
      },
      onInput: (input) => {
        for (const observer of this.#world.observers) observer.onNodeInput(this.index, input);
        this.#traceItem('agent <', input);
      },
      onEffect: (effect) => {
        if (effect.kind === 'note' && effect.note.kind === 'halted')
          this.#sawHalt = this.staysOnInHalt;
        if (effect.kind === 'note' && effect.note.kind === 'member') this.#sawHalt = false;
        for (const observer of this.#world.observers) observer.onNodeEffect(this.index, effect);
        this.#traceItem('agent >', effect);
      },
    });
    this.agent = agent;
    this.#openPorts(agent);
    if (this.frozen) agent.stall();
    heart.deliver({ kind: 'agent-up' });
    agent.deliver({ kind: 'wake' });
    if (this.#agentLifeMs === undefined) return;
    this.#later(this.#agentLifeMs(), () => {
      if (this.agent === agent) this.killAgent(true);
    });
  }

  #openPorts(agent: AgentProcess): void {
    this.disk.open({
      persisted: (ticket) => agent.deliver({ kind: 'persisted', ticket }),
      trouble: (reason) => agent.deliver({ kind: 'disk-trouble', reason }),
      failed: (reason) => {
        agent.deliver({ kind: 'disk-trouble', reason });
        this.killAgent(true);
      },
    });
    const name = (peer: number): NodeId => this.#nameOf(peer);
    this.#world.streams.open(this.index, {
      streamUp: (peer) => agent.deliver({ kind: 'stream', peer: name(peer), up: true }),
      hasRemoved: (peer) => agent.state?.removed?.some(({ node }) => node === name(peer)) ?? false,
      removedBy: (peer) => agent.deliver({ kind: 'removed', by: name(peer) }),
      streamDown: (peer) => agent.deliver({ kind: 'stream', peer: name(peer), up: false }),
      message: (peer, message) => agent.deliver({ kind: 'message', from: name(peer), message }),
    });
  }

  #makeRunner(agent: () => AgentProcess): ResourceRunner {
    return new ResourceRunner({
      host: this.index,
      world: this.#world.world,
      prng: this.#prng,
      now: () => this.#world.queue.now,
      quality: () => this.quality,
      outlets: {
        ports: this.ports,
        done: (operation, result) => agent().deliver({ kind: 'operation-done', operation, result }),
        ended: (instance, detail, certain = this.#prng.chance(0.7)) =>
          agent().deliver({ kind: 'ended', instance, detail, certain }),
        restored: (instance) =>
          agent().deliver({
            kind: 'restored',
            instance,
            detail: 'it was removed and has been restored',
          }),
        toHeart: (message) => this.#toHeart(message),
        connections: (facts) => agent().deliver({ kind: 'connections', facts }),
        secret: (name) => this.secret(name),
        hasBadFiles: (family) => this.badFiles.has(family),
        hasCarrier: () => this.#world.network.hasCarrier(this.index, 0),
        reaches: (other) =>
          this.#world.network.reaches(this.index, other) &&
          this.#world.network.reaches(other, this.index),
      },
    });
  }

  /** A fence device completes its command even if the agent that sent it dies. */
  #fence(run: FenceRun, agent: AgentProcess): void {
    this.#fenceRuns.add(run.id);
    this.#world.devices.run(run, (result) => {
      if (!this.#fenceRuns.delete(run.id) || this.agent !== agent) return;
      agent.deliver({ kind: 'fence-done', run: run.id, result });
    });
  }

  #setPeers(peers: readonly PeerAddress[]): void {
    this.seeds = peers;
    const numbersOf = (some: readonly PeerAddress[]): number[] =>
      some.flatMap(({ node }) => (node === this.id ? [] : (this.#world.indexOf(node) ?? [])));
    const isWorker = peers.some((peer) => peer.node === this.id && peer.isWorker === true);
    const called = isWorker ? peers.filter((peer) => peer.isWorker !== true) : peers;
    this.#world.streams.setPeers(this.index, numbersOf(peers), numbersOf(called));
  }

  #leave(reason: string): void {
    if (this.#sawHalt && !this.#isShuttingDown) return;
    this.#trace(() => `agent ends: ${reason}`);
    this.left = true;
    this.#endAgent('closed');
    this.#endHeart();
    this.powered = false;
    this.#goDark();
  }

  #endAgent(how: 'closed' | 'silent'): void {
    const { agent } = this;
    if (agent === undefined) return;
    this.agent = undefined;
    agent.end();
    agent.runner.end();
    this.disk.crash();
    this.#world.streams.close(this.index, how);
  }

  #endHeart(): void {
    if (!this.#guard?.hasActed) this.#endGuard();
    this.heart?.end();
    this.heart = undefined;
  }

  #newClock(): HostClock {
    const own = between(this.#prng, 1_000, 1_000_000);
    const drift = this.#world.driftMax * (2 * this.#prng.fraction() - 1);
    const { wallMs, clockErrorMs } = this.#world;
    const wall = wallMs + between(this.#prng, -clockErrorMs, clockErrorMs) - own;
    return new HostClock(this.#world.queue, own, 1 + drift, wall + this.#world.queue.now);
  }

  #later(ms: number, action: () => void): void {
    this.#world.world.onHost(this.index, ms, action);
  }

  #nameOf(peer: number): NodeId {
    const name = this.#world.names[peer];
    assert(name !== undefined, `no host ${peer}`);
    return name;
  }

  #traceItem(prefix: string, item: { readonly kind: string }): void {
    this.#world.trace(this.index, () => traceText(prefix, item));
  }

  #trace(text: () => string): void {
    this.#world.trace(this.index, text);
  }
}

/** The addresses on which a host listens: one on each link. */
export function addressesOf(index: number, links: readonly LinkId[]): MemberAddress[] {
  return links.map((link, number) => ({
    link: linkId(link),
    host: `10.${Math.floor(index / 250)}.${number}.${(index % 250) + 1}`,
    port: 7000,
  }));
}

export function describeActivation(change: Activation): string {
  return `${change.active ? '+' : '-'} ${change.instance} (${change.why})`;
}
