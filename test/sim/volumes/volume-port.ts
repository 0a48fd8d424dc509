import type { Prng } from '../../../src/base/prng.ts';
import { pathsIn } from '../../../src/features/volumes/host/volume-files.ts';
import { type StepCall, volumeProtocol } from '../../../src/features/volumes/model/protocol.ts';
import { type Layout, layoutOf, type Volume } from '../../../src/features/volumes/model/volume.ts';
import { membersOf } from '../../../src/features/volumes/model/wanted.ts';
import { type LinkId, type NodeId, primitiveOf } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import type { Surroundings } from '../host.ts';
import { between, forkPrng } from '../random-streams.ts';
import type { OperationOutlets, PortHost, SimulatedPort } from '../simulated-feature.ts';
import { Copy, type Script } from './copy.ts';
import { Site } from './site.ts';
import { Steps } from './steps.ts';
import { Writers } from './writers.ts';

/** As on a real host. */
const STEP_MS = 60_000;
const PROMOTION_MS = 60_000;
const DEVICE_WATCH_MS = 200;
const MOUNT_WATCH_MS = 1000;

const sites = new WeakMap<Surroundings, Site>();

interface Program {
  readonly isOpen?: () => boolean;
  readonly timeoutMs?: number;
  readonly ended?: (error: Error | undefined) => void;
}

/** The port and the runner of volumes on one host, with the files and devices of that host. */
export class VolumePort implements SimulatedPort<StepCall> {
  readonly protocol: typeof volumeProtocol = volumeProtocol;
  readonly id: NodeId;
  readonly index: number;
  readonly site: Site;
  readonly prng: Prng;
  readonly writers: Writers;
  copies: Map<string, Copy> = new Map();
  /** The records in each plain directory. */
  directories: Map<string, Set<number>> = new Map();
  /** Faults: a cut of the replication alone, a copy of files that fails, and the usual times of a copy and a full resync. */
  isCut = false;
  hasRoom = true;
  copyMs = 2000;
  resyncMs = 3000;
  readonly #host: PortHost;
  readonly #around: Surroundings;
  /** These end with the agent. */
  #agent: PortHost['agent'];
  readonly #steps = new Map<string, Steps>();
  readonly #watches = new Map<string, Script>();
  readonly #programs = new Map<Script, Program & { readonly endsAtMs: number }>();

  constructor(host: PortHost, around: Surroundings) {
    [this.id, this.index, this.#host, this.#around] = [host.id, host.index, host, around];
    this.prng = forkPrng(around.seed, `volumes ${host.index}`);
    this.site = sites.get(around) ?? new Site(around.queue);
    sites.set(around, this.site);
    this.site.ports.push(this);
    this.writers = new Writers(this, around.world);
  }

  get now(): number {
    return this.#around.queue.now;
  }

  get isAwake(): boolean {
    return this.#around.world.hasPower(this.index) && !this.#host.frozen;
  }

  get notes(): readonly Layout[] {
    return [...this.copies.values()].flatMap(({ note }) => note ?? []);
  }

  /** As this node has applied it. */
  volume(id: string): Volume | undefined {
    return this.#host.agent?.state?.facts().volumes?.find((it) => it.id === id);
  }

  plain(path: string): Set<number> {
    const records = this.directories.get(path) ?? new Set();
    this.directories.set(path, records);
    return records;
  }

  otherOf(node: NodeId | undefined): VolumePort | undefined {
    return this.site.ports.find(({ id }) => id === node);
  }

  numberOf(route: LinkId | undefined): number {
    return route === undefined ? 0 : this.#around.links.indexOf(route);
  }

  reaches(other: VolumePort, route: number): boolean {
    const areUp = [this, other].every(({ isAwake, isCut }) => isAwake && !isCut);
    return areUp && this.#around.network.isWhole(this.index, other.index, route);
  }

  tell(text: string): void {
    this.site.tell(`${this.id}: ${text}`);
  }

  killUsers(copy: Copy): void {
    this.writers.kill(copy);
  }

  *pause(minMs: number, maxMs: number): Script {
    const endsAtMs = this.now + between(this.prng, minMs, maxMs);
    while (this.now < endsAtMs) yield;
  }

  run(script: Script, program: Program = {}): void {
    this.#followAgent();
    this.#programs.set(script, {
      ...program,
      endsAtMs: this.now + (program.timeoutMs ?? Infinity),
    });
  }

  advance(ms: number): void {
    this.#followAgent();
    if (!this.isAwake) return;
    for (const { device } of this.copies.values()) device?.advance(ms, ms / this.resyncMs);
    this.writers.advance();
    for (const [script, { isOpen, ended, endsAtMs }] of [...this.#programs]) {
      const end = isOpen?.() === false ? 'dropped' : advanced(script, this.now > endsAtMs);
      if (end === 'runs') continue;
      this.#programs.delete(script);
      if (end !== 'dropped') ended?.(end);
    }
  }

  perform({ layout, step }: StepCall): void {
    const steps = this.#stepsOf(layout.id);
    if (!['look', 'survey', 'copy', 'grow'].includes(step.kind))
      this.tell(`${layout.name} ${Object.values(step).join(' ')}`);
    this.run(steps.take(layout, step), {
      timeoutMs: STEP_MS,
      ended: () =>
        this.#agent?.deliver(
          volumeProtocol.answer({ volume: layout.id, look: steps.look(layout) }),
        ),
    });
  }

  /** A process that waits for a frozen device cannot end. */
  holdsBack({ action, instance }: Operation): boolean {
    return action === 'stop' && this.writers.isStuck(instance);
  }

  takesOver(operation: Operation, outlets: OperationOutlets): boolean {
    if (operation.agent.kind === 'volume') {
      this.run(this.#operate(operation, outlets), {
        isOpen: outlets.isOpen,
        ended: (error) => error && outlets.done(1, error.message),
      });
      return true;
    }
    const fault = operation.action === 'start' ? this.#whyUnusable(operation) : undefined;
    if (fault !== undefined) this.run(this.pause(1, 1), { ended: () => outlets.done(1, fault) });
    return fault !== undefined;
  }

  poweredOff(): void {
    for (const copy of this.copies.values()) copy.poweredOff();
    this.writers.clear();
  }

  settle(): void {
    Object.assign(this, { isCut: false, hasRoom: true, copyMs: 2000, resyncMs: 3000 });
    for (const { backing } of this.copies.values()) if (backing) backing.isBroken = false;
  }

  #followAgent(): void {
    if (this.#agent === this.#host.agent) return;
    this.#agent = this.#host.agent;
    for (const memory of [this.#steps, this.#watches, this.#programs]) memory.clear();
  }

  #copyOf(id: string): Copy {
    const copy = this.copies.get(id) ?? new Copy();
    this.copies.set(id, copy);
    return copy;
  }

  #stepsOf(id: string): Steps {
    this.#followAgent();
    const known = this.#steps.get(id);
    if (known !== undefined) return known;
    const changed = (): void => this.#agent?.deliver(volumeProtocol.answer({ volume: id }));
    const steps = new Steps(this, this.#copyOf(id), changed);
    this.#steps.set(id, steps);
    this.run(this.#watchDevice(id, changed));
    return steps;
  }

  *#watchDevice(id: string, changed: () => void): Script {
    for (let seen = ''; ; ) {
      yield* this.pause(DEVICE_WATCH_MS, DEVICE_WATCH_MS);
      const view = this.copies.get(id)?.device?.view;
      const text = view === undefined ? 'down' : Object.values({ ...view, percent: '' }).join(' ');
      if (text !== seen) changed();
      seen = text;
    }
  }

  #whyUnusable({ instance }: Operation): string | undefined {
    const { state } = this.#host.agent ?? {};
    const { config } = state ?? {};
    if (config === undefined || this.site.uses.size === 0) return undefined;
    return (state?.facts().volumes ?? []).flatMap(({ id, owner, paths, ordered }) => {
      const used = paths.filter((path) => ordered.includes(path));
      const isUser = used.length > 0 && membersOf(owner, config).includes(primitiveOf(instance));
      return (isUser && this.#copyOf(id).fault(used)) || [];
    })[0];
  }

  *#operate(operation: Operation, { done, ended }: OperationOutlets): Script {
    const { action, instance, parameters } = operation;
    const { volume: id = '' } = parameters;
    const copy = this.#copyOf(id);
    const steps = this.#stepsOf(id);
    const volume = this.volume(id);
    const isKnown = volume?.name === primitiveOf(instance);
    if (action === 'monitor' && isKnown && volume.holder !== this.id)
      return done(7, 'another node has it');
    if (action === 'start' && isKnown) yield* this.#start(operation, id);
    if (action === 'stop') {
      this.#watches.delete(id);
      const endsAtMs = this.now + STEP_MS;
      while (this.#isUserStarting(volume) && this.now < endsAtMs) yield;
      steps.interrupt();
      if (copy.mount !== undefined || copy.device?.isPrimary) yield* steps.unmount();
    }
    if (action !== 'start' && action !== 'monitor') return done(0, 'ok');
    if (copy.mount === undefined) return done(7, 'it is not mounted');
    const fault = (): string | undefined => copy.fault(pathsIn(parameters.paths));
    const reason = copy.started === undefined ? 'its start has not ended' : fault();
    if (reason !== undefined) return done(1, reason);
    const watch = this.#watchMount(fault, ended);
    this.#watches.set(id, watch);
    this.run(watch, { isOpen: () => this.#watches.get(id) === watch });
    done(0, 'it is mounted');
  }

  /** A recovery does not wait for a start, and a service that begins after the unmount would find the plain directories. */
  #isUserStarting(volume: Volume | undefined): boolean {
    return (this.#agent?.state?.facts().orders ?? []).some(
      ({ node, action, instance }) =>
        node === this.id && action === 'start' && volume?.users.includes(primitiveOf(instance)),
    );
  }

  *#watchMount(fault: () => string | undefined, ended: (detail: string) => void): Script {
    do yield* this.pause(MOUNT_WATCH_MS, MOUNT_WATCH_MS);
    while (fault() === undefined);
    ended(fault() ?? '');
  }

  *#start({ parameters }: Operation, id: string): Script {
    for (const endsAtMs = this.now + PROMOTION_MS; this.now < endsAtMs; yield) {
      const volume = this.volume(id);
      const { device } = this.#copyOf(id);
      const isOrdered = this.#agent?.state
        ?.facts()
        .orders.some((it) => it.node === this.id && primitiveOf(it.instance) === volume?.name);
      if (!volume?.current.includes(this.id) || !isOrdered)
        throw new Error('this node does not have its current data');
      if (volume.holder !== this.id || !device?.isPrimary || device.isFrozen) continue;
      const paths = pathsIn(parameters.paths);
      return yield* this.#stepsOf(id).start(layoutOf(volume), paths, volume.pin === this.id);
    }
    throw new Error('it was not promoted');
  }
}

/** Undefined: it has succeeded. */
function advanced(script: Script, isLate: boolean): 'runs' | Error | undefined {
  try {
    return (isLate ? script.throw(new Error('no end in time')) : script.next()).done
      ? undefined
      : 'runs';
  } catch (error) {
    if ((error as Error).constructor !== Error) throw error;
    return error as Error;
  }
}
