import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import type { HeartEffect } from '../../src/core/membership/heart-machine.ts';
import type { Packet } from '../../src/core/membership/packet.ts';
import type { NodeEffect } from '../../src/core/node/node-io.ts';
import type { PeerMessage } from '../../src/core/node/peer-message.ts';
import type { InstanceId, NodeId } from '../../src/model/ids.ts';
import { familyOf } from './definitions.ts';
import type { DiskImage } from './disk-image.ts';
import { EventQueue } from './event-queue.ts';
import { AlertSink } from './features/alerts.ts';
import { FenceDevices } from './fence-devices.ts';
import { describeActivation, Host, type Surroundings } from './host.ts';
import type { Machines } from './machines.ts';
import { Network } from './network.ts';
import { type Failure, Observer, Violation } from './observer.ts';
import { forkPrng } from './random-streams.ts';
import { hostNames, linkNames } from './sample-cluster.ts';
import { oneWayMs, type Sites } from './sites.ts';
import { Streams } from './streams.ts';
import { World } from './world.ts';

export interface SimulationOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly machines: Machines;
  /** The disk contents of each host before its first start. */
  readonly image: (host: number) => DiskImage;
  readonly observers: readonly Observer[];
  /** Clock rates stay within 1 ± this; R16 allows 0.001. */
  readonly driftMax: number;
  readonly trace: ((line: string) => void) | undefined;
  /** Makes every message immutable, so that a machine that changes one is caught. Slow. */
  readonly freeze: boolean;
  /** The condition for a takeover, and the effect of a lost lease. */
  readonly protection: Protection;
  /** What the wall clocks show at the start, within some seconds; undefined: 2023-11-14. */
  readonly wallMs?: number;
  /** Whether the wall clocks agree within milliseconds, as with NTP; otherwise they differ by seconds. */
  readonly hasNtp?: boolean;
  /** Undefined: all hosts are in one room. */
  readonly sites?: Sites | undefined;
  /** Whether the run continues after a finding that leaves the machines intact. */
  readonly continues?: boolean;
  /** Takes the short story: faults, commands, and what starts and ends on the hosts. */
  readonly story?: ((line: string) => void) | undefined;
  /** For a further site: its name, and the simulation whose time and findings it shares. */
  readonly beside?: { readonly site: string; readonly first: Simulation };
}

const WALL_MS = 1_700_000_000_000;

/**
 * The protection against a split brain.
 * - none: the lease alone.
 * - lease: fence devices exist, and a takeover waits for the lease.
 * - fencing: a takeover waits for the confirmation of the device.
 * - keep: as fencing, and resources need no lease.
 * - pair: as keep, with two voters that fence each other. Devices may fail, but never report a false success.
 * - watchdog: no devices, and a watchdog resets each host.
 */
export type Protection = 'none' | 'lease' | 'fencing' | 'keep' | 'watchdog' | 'pair';

/** The longest time from the last feed to the reset. test/sim/disks has the device in detail. */
const WATCHDOG_WAIT_MS = 2000;

type Answered = (response: ApiResponse) => void;

/** A fault that waits for the worst moment. It happens once. */
interface Ambush {
  readonly isMoment: (effect: NodeEffect | HeartEffect) => boolean;
  readonly spring: (host: number) => void;
}

/** A whole cluster with its network, disks, processes and what they run, in one process under one seed. */
export class Simulation {
  readonly seed: number;
  readonly queue: EventQueue;
  /** The first finding of each rule after which the run has continued. */
  readonly findings: Failure[] = [];
  readonly world: World;
  readonly devices: FenceDevices;
  readonly protection: Protection;
  readonly alertSink: AlertSink = new AlertSink();
  readonly network: Network<Packet>;
  readonly streams: Streams<PeerMessage>;
  readonly names: readonly NodeId[];
  readonly hosts: readonly Host[];
  readonly driftMax: number;
  readonly ambushes: Ambushes = new Ambushes();
  readonly #options: SimulationOptions;
  readonly #retired = new Set<Host>();
  #judged = 0;
  readonly #observers: Observer[];
  readonly #trace: ((line: string) => void) | undefined;
  readonly #requests = new Map<number, Answered>();
  #nextRequest = 1;
  #failure: Failure | undefined;

  constructor(options: SimulationOptions) {
    this.seed = options.seed;
    this.#options = options;
    this.queue = options.beside?.first.queue ?? new EventQueue();
    this.driftMax = options.driftMax;
    this.#observers = [...options.observers, this.ambushes];
    this.#trace = options.trace;
    this.names = hostNames.slice(0, options.nodes);
    const size = { hosts: options.nodes, links: linkNames.length };
    this.world = new World(this.queue, forkPrng(options.seed, 'world'), size.hosts, (change) => {
      this.trace(change.host, () => describeActivation(change));
      options.story?.(
        `${stamp(this.now)} ${this.names[change.host]}: ${describeActivation(change)}`,
      );
      for (const observer of this.#observers) observer.onActivation(change);
    });
    this.devices = new FenceDevices(this.queue, forkPrng(options.seed, 'devices'), this.names, {
      isOn: (host) => this.hosts[host]?.powered ?? false,
      off: (host) => this.hosts[host]?.powerOff(),
      on: (host) => this.hosts[host]?.powerOn(),
    });
    this.protection = options.protection;
    this.devices.isHonest = options.protection === 'pair';
    this.world.excuse = excuseOf(options, this.world, this.devices);
    const receive = (to: number, from: number, link: number, packet: Packet): void => {
      const sender = this.names[from];
      const name = linkNames[link];
      if (sender === undefined || name === undefined) return;
      if (options.freeze) deepFreeze(packet);
      this.hosts[to]?.heart?.deliver({ kind: 'packet', from: sender, link: name, packet });
    };
    const { sites } = options;
    const distanceMs = sites && ((from: number, to: number): number => oneWayMs(sites, from, to));
    const prng = forkPrng(options.seed, 'network');
    this.network = new Network(this.queue, prng, size, receive, distanceMs);
    this.streams = new Streams<PeerMessage>(
      this.queue,
      this.network,
      forkPrng(options.seed, 'streams'),
      options.freeze ? deepFreeze : undefined,
    );
    const numbers = new Map(this.names.map((name, index) => [name, index]));
    const surroundings: Surroundings = {
      seed: options.seed,
      queue: this.queue,
      world: this.world,
      devices: this.devices,
      alertSink: this.alertSink,
      network: this.network,
      streams: this.streams,
      machines: options.machines,
      watchdogMs: options.protection === 'watchdog' ? WATCHDOG_WAIT_MS : undefined,
      names: this.names,
      links: linkNames,
      observers: this.#observers,
      driftMax: options.driftMax,
      wallMs: options.wallMs ?? WALL_MS,
      clockErrorMs: options.hasNtp ? 10 : 5000,
      indexOf: (node) => numbers.get(node),
      respond: (host, id, response) => this.#respond(host, id, response),
      trace: (host, text) => this.trace(host, text),
    };
    this.hosts = this.names.map(
      (name, index) => new Host(index, name, options.image(index), [], surroundings),
    );
  }

  get failure(): Failure | undefined {
    return this.#options.beside?.first.failure ?? this.#failure;
  }

  /** The hosts whose nodes were not removed from the cluster. */
  get members(): readonly Host[] {
    return this.hosts.filter((host) => !this.#retired.has(host));
  }

  /** Switches the host of a removed node off for good. */
  retire(host: Host): void {
    this.#retired.add(host);
    host.isKeptOff = true;
    host.powerOff();
  }

  /** Switches a retired host on, because it has become a node. */
  enlist(host: Host): void {
    this.#retired.delete(host);
    host.isKeptOff = false;
    host.powerOn();
  }

  observe(observer: Observer): void {
    this.#observers.push(observer);
  }

  /** Makes the cluster of a further site, without fence devices. */
  beside(site: string, own: Pick<SimulationOptions, 'nodes' | 'image' | 'observers'>): Simulation {
    const { trace, story } = this.#options;
    const other = new Simulation({
      ...this.#options,
      ...own,
      seed: forkPrng(this.seed, site).uint32(),
      protection: 'none',
      sites: undefined,
      trace: trace && ((line) => trace(`${line} [${site}]`)),
      story: story && ((line) => story(`${line} [${site}]`)),
      beside: { site, first: this },
    });
    other.world.findsByDefinition = this.world.findsByDefinition;
    return other;
  }

  /** True time in ms. */
  get now(): number {
    return this.queue.now;
  }

  /** Continues for this time, or until a violation. Returns whether there was none. */
  runFor(ms: number): boolean {
    return this.runUntil(this.now + ms, () => false);
  }

  /** Runs on until the condition holds (looked at after each event) or the time has come. */
  runUntil(endMs: number, done: () => boolean): boolean {
    const { beside } = this.#options;
    if (beside !== undefined) return beside.first.runUntil(endMs, done);
    if (this.#failure !== undefined) return false;
    try {
      this.queue.runUntil(endMs, () => this.#failure !== undefined || done());
    } catch (error) {
      if (error instanceof Violation) this.fail(error.kind, error.rule, error.message);
      else this.fail('crash', 'assert', error instanceof Error ? (error.stack ?? '') : `${error}`);
    }
    this.#judge();
    return this.#failure === undefined;
  }

  /** Runs on and looks at the condition every so often. Whether it came true in time. */
  waitFor(withinMs: number, condition: () => boolean, everyMs = 20): boolean {
    const end = this.now + withinMs;
    while (this.now < end) {
      if (condition()) return true;
      if (!this.runFor(everyMs)) return false;
    }
    return condition();
  }

  fail(kind: Failure['kind'], rule: string, text: string): void {
    this.#options.beside?.first.fail(kind, rule, text);
    this.#failure ??= { kind, rule, text, atMs: Math.round(this.now * 1000) / 1000 };
  }

  /** Reports a finding after which the run can continue, so that it does not hide others. */
  found(kind: Failure['kind'], rule: string, text: string): void {
    const { beside, continues } = this.#options;
    if (beside !== undefined) return beside.first.found(kind, rule, `${beside.site}: ${text}`);
    if (!continues) return this.fail(kind, rule, text);
    if (this.findings.some((it) => it.rule === rule)) return;
    this.tell(`FOUND ${rule}: ${text}`);
    this.findings.push({ kind, rule, text, atMs: Math.round(this.now * 1000) / 1000 });
  }

  powerOnAll(): void {
    for (const host of this.hosts) host.powerOn();
  }

  /** Asks the agent of a host; no answer comes if that dies. Whether it could be asked. */
  request(host: number, request: ApiRequest, answered: Answered): boolean {
    const id = this.#nextRequest;
    this.#nextRequest += 1;
    this.#requests.set(id, answered);
    return this.hosts[host]?.request(id, request) ?? false;
  }

  host(index: number): Host {
    const host = this.hosts[index];
    if (host === undefined) throw new RangeError(`no host ${index}`);
    return host;
  }

  note(text: string): void {
    this.queue.mix(text.length);
    for (const observer of this.#observers) observer.onFault(text);
    this.tell(text);
  }

  /** Adds a line to the story, without any effect on the run. */
  tell(text: string): void {
    (this.#trace ?? this.#options.story)?.(`${stamp(this.now)} -- ${text}`);
  }

  trace(host: number, text: () => string | undefined): void {
    if (this.#trace === undefined) return;
    const line = text();
    if (line !== undefined) this.#trace(`${stamp(this.now)} ${this.names[host] ?? host}: ${line}`);
  }

  get traced(): boolean {
    return this.#trace !== undefined;
  }

  #respond(_host: number, id: number, response: ApiResponse): void {
    const answered = this.#requests.get(id);
    this.#requests.delete(id);
    answered?.(response);
  }

  #judge(): void {
    const { doubles } = this.world.judge;
    for (const { kind, instance, twin, hosts, atMs } of doubles.slice(this.#judged)) {
      if (kind === 'limit') continue;
      const names = hosts.map((host) => this.names[host]).join(' and ');
      const text = `${instance} was active on ${names} at ${stamp(atMs)}`;
      if (twin === undefined) this.found('safety', 'two-owners', text);
      else this.found('safety', 'two-names', `${text}, on the first as ${twin}`);
    }
    this.#judged = doubles.length;
  }
}

/**
 * Two owners at the same time are outside the guarantees if the host of the older one was frozen and only
 * the time decided, or if a device reported a false success and there is no other protection.
 */

function excuseOf(
  { protection, nodes }: SimulationOptions,
  world: World,
  devices: FenceDevices,
): (host: number, instance: InstanceId) => boolean {
  if (protection === 'watchdog') return () => false;
  if (protection === 'keep' || protection === 'pair') return (host) => devices.wasLiedAbout(host);
  return (host, instance) => {
    const isKept = familyOf(instance) === dataResource && keepsData(protection, nodes);
    const isUnproven = !waitsForProof(protection, instance) || devices.wasLiedAbout(host);
    return (isKept || world.wasImpaired(host)) && isUnproven;
  };
}

/** Every other cluster with devices and leases keeps its data resource without a lease: only the device protects that. */
export function keepsData(protection: Protection, nodes: number): boolean {
  return protection === 'lease' && nodes % 2 === 1;
}

/**
 * Whether a resource of the sample cluster may be taken over only after a proof that its former node is off, instead of
 * after a time.
 */
export function waitsForProof(protection: Protection, instance: InstanceId): boolean {
  switch (protection) {
    case 'none':
    case 'watchdog':
      return false;
    case 'lease':
      return familyOf(instance) === dataResource;
    case 'fencing':
      return familyOf(instance) !== harmlessResource;
    case 'keep':
    case 'pair':
      return true;
  }
}

/** With a protection these two say for themselves what they need. */
export const dataResource = 'db';
export const harmlessResource = 'backup';

function stamp(ms: number): string {
  return (ms / 1000).toFixed(4).padStart(9);
}

function deepFreeze(value: unknown): void {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
}

/** Faults triggered by the effects of a machine, because random faults would hardly ever hit such moments. */
class Ambushes extends Observer {
  #waiting: Ambush[] = [];

  add(ambush: Ambush): void {
    this.#waiting.push(ambush);
  }

  clear(): void {
    this.#waiting = [];
  }

  override onNodeEffect(host: number, effect: NodeEffect): void {
    if (this.#waiting.length > 0) this.#look(host, effect);
  }

  override onHeartEffect(host: number, effect: HeartEffect): void {
    if (this.#waiting.length > 0) this.#look(host, effect);
  }

  #look(host: number, effect: NodeEffect | HeartEffect): void {
    const sprung = this.#waiting.find((ambush) => ambush.isMoment(effect));
    if (sprung === undefined) return;
    this.#waiting = this.#waiting.filter((ambush) => ambush !== sprung);
    sprung.spring(host);
  }
}
