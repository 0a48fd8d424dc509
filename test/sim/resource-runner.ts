import type { Prng } from '../../src/base/prng.ts';
import type { AgentToHeart, HeldAddress } from '../../src/core/membership/heart-protocol.ts';
import type { ConnectionFacts, ConnectionNeeds } from '../../src/core/node/node-io.ts';
import { type InstanceId, primitiveOf } from '../../src/model/ids.ts';
import { gateNumber, gateOf } from '../../src/model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../src/model/operation.ts';
import { fileLack } from '../../src/model/readiness/file-readiness.ts';
import type { Lack } from '../../src/model/readiness/lacks.ts';
import type { PreparationAttempt } from '../../src/model/updates/preparation.ts';
import { type AddressAnswered, SimulatedAddressWatch } from './address-watch.ts';
import { familyOf, handleOf, serviceOf } from './definitions.ts';
import type { Marks } from './kernel.ts';
import { type AgentQuality, drawOperation, type OperationScript } from './operation-script.ts';
import { between } from './random-streams.ts';
import type { HostPorts, OperationOutlets } from './simulated-feature.ts';
import {
  DIES_AFTER_MS,
  FOREIGN_NETWORK,
  flawOf,
  versionOf,
  WRONG_SECRET,
} from './updates/versions.ts';
import { controlGroupOf, type HostListener, type World } from './world.ts';

/** An address that still answers elsewhere is waited for this long when its owner was lost. */
const DUPLICATE_WAIT_MS = 2200;
const DUPLICATE_ASK_MS = 100;
/** How long an answer counts that was asked for in advance. */
const PREPARED_MS = 3000;
/** The agent collects restored addresses for this time before it reports them. */
const RESTORE_REPORT_MS = 250;

/** Longer than a decision of the leader, so that an update which does not wait for it is noticed. */
const PREPARATION_MS = 150;

/** An operation that waits for a port asks again after this time. */
const HELD_MS = 20;

const brokenVersion = { exitCode: 1, reason: 'this version is broken' };

/** On the first link. */
const FLOATING_DEVICE = 'net0';

export interface RunnerOutlets {
  readonly ports?: Pick<HostPorts, 'holdsBack' | 'takesOver' | 'operates'>;
  done(operation: number, result: OperationResult): void;
  /** `isCertain`: false asks for a monitor; undefined: the host draws. */
  ended(instance: InstanceId, detail: string, isCertain?: boolean): void;
  restored(instance: InstanceId): void;
  toHeart(message: AgentToHeart): void;
  connections(facts: ConnectionFacts): void;
  /** The id of the value that the host has of a secret. */
  secret(name: string): string | undefined;
  /** Whether the files of the resource with this first name fail its test and its start. */
  hasBadFiles(family: string): boolean;
  /** Whether the device of floating addresses has a carrier. */
  hasCarrier(): boolean;
  /** Whether the other host could answer a question from this one. */
  reaches(other: number): boolean;
}

type AddressRequest =
  | { readonly kind: 'set-address'; readonly gate: number; readonly held: HeldAddress }
  | { readonly kind: 'remove-address'; readonly held: HeldAddress };

interface Running {
  readonly operation: Operation;
  readonly startedMs: number;
}

function heldBy({ instance, parameters }: Operation): HeldAddress {
  return { instance, address: parameters.ip ?? instance, prefix: 24, device: FLOATING_DEVICE };
}

function addressGate({ incarnation, keeps }: Operation): number {
  return gateNumber(incarnation, keeps === true);
}

/**
 * The part of an agent that touches the host: carries out operations in the simulated world. A command that was
 * begun goes on when the agent process dies, and its answer is lost; the next agent process kills what is left over
 * before it begins anything of its own.
 */
export class ResourceRunner {
  readonly addressWatch: SimulatedAddressWatch;
  readonly #host: number;
  readonly #world: World;
  readonly #prng: Prng;
  readonly #quality: () => AgentQuality;
  readonly #outlets: RunnerOutlets;
  readonly #now: () => number;
  readonly #listener: HostListener;
  readonly #running = new Map<number, Running>();
  /** A start gets its secret when it begins, and may outlive the agent. */
  readonly #secrets = new WeakMap<Operation, Marks['secret']>();
  readonly #watched = new Set<InstanceId>();
  readonly #asked = new Map<number, AddressAnswered>();
  /** When no other host answered for an address, asked in advance. */
  readonly #foundFree = new Map<InstanceId, number>();
  #nextRequest = 1_000_000;
  #addresses: ConnectionNeeds['addresses'] = [];
  #hadCarrier: boolean | undefined;
  #alive = true;

  constructor(parts: {
    readonly host: number;
    readonly world: World;
    readonly prng: Prng;
    readonly now: () => number;
    readonly quality: () => AgentQuality;
    readonly outlets: RunnerOutlets;
  }) {
    this.#host = parts.host;
    this.#world = parts.world;
    this.#prng = parts.prng;
    this.#now = parts.now;
    this.#quality = parts.quality;
    this.#outlets = parts.outlets;
    this.addressWatch = new SimulatedAddressWatch({
      now: parts.now,
      isSet: (held) => this.#isThere(this.#world.addressName(this.#host, held)),
      set: (held, gate, answered) => this.#askHeart({ kind: 'set-address', gate, held }, answered),
      remove: (held, answered) => this.#askHeart({ kind: 'remove-address', held }, answered),
      restored: (instance) =>
        this.#later(RESTORE_REPORT_MS, () => this.#outlets.restored(instance)),
      gone: (instance, detail) => this.#outlets.ended(instance, detail, true),
    });
    this.#listener = {
      addressGone: () => {
        if (this.#alive) this.addressWatch.restoreAll();
      },
      changedByHand: (instance) => {
        if (this.#alive) this.#outlets.ended(instance, 'changed by hand', false);
      },
      ended: (instance, detail) => {
        if (this.#alive && this.#watched.has(instance)) this.#outlets.ended(instance, detail);
      },
      gateShut: (gate, except) => this.#gateShut(gate, except),
    };
    this.#world.listen(this.#host, this.#listener);
  }

  /** The agent process is gone. */
  end(): void {
    this.#alive = false;
  }

  get watched(): readonly InstanceId[] {
    return [...this.#watched];
  }

  operate(operation: Operation): void {
    const handle = this.#handle(operation);
    if (handle !== undefined)
      this.#world.kernel(this.#host).handles.set(operation.instance, handle);
    if (handle !== undefined && operation.action === 'stop')
      this.#watched.delete(operation.instance);
    this.#running.set(operation.id, { operation, startedMs: this.#now() });
    const script = drawOperation(this.#prng, this.#quality(), operation);
    this.#later(operation.timeoutMs, () => {
      this.#finish(operation.id, 'timed-out', 1, 'no answer within its timeout');
    });
    if (this.#isForPort(operation)) return;
    const fails = operation.action === 'start' && this.#cannotStart(operation);
    const broken = fails ? brokenVersion : this.#quality().broken?.(operation);
    const flaw = operation.action === 'start' && flawOf(versionOf(operation.parameters));
    if (flaw === 'absent' || flaw === 'invalid') {
      this.#later(script.durationMs, () =>
        this.#finish(operation.id, 'not-installed', 5, `this version is ${flaw}`),
      );
    } else if (broken !== undefined) {
      const { exitCode, reason } = broken;
      this.#later(script.durationMs, () => {
        this.#finish(operation.id, 'done', exitCode, reason);
      });
    } else if (operation.agent.kind === 'address') this.#address(operation, script);
    else this.#command(operation, script);
  }

  #isForPort(operation: Operation): boolean {
    const { id, instance } = operation;
    const outlets: OperationOutlets = {
      isOpen: () => this.#alive && this.#running.has(id),
      done: (exitCode, reason) => this.#finish(id, 'done', exitCode, reason),
      ended: (detail) => {
        if (this.#alive && this.#watched.has(instance)) this.#outlets.ended(instance, detail, true);
      },
    };
    return this.#outlets.ports?.takesOver(operation, outlets) ?? false;
  }

  /** The network is asked now whether another host has the address; the answer may be old when the start follows. */
  prepare(operation: Operation): void {
    const { instance, agent } = operation;
    if (agent.kind !== 'address') return;
    this.#later(DUPLICATE_ASK_MS, () => {
      if (this.#holderOf(operation) === undefined) this.#foundFree.set(instance, this.#now());
    });
  }

  prepareUpdate({ definitions }: PreparationAttempt, done: (lack: Lack | undefined) => void): void {
    this.#later(PREPARATION_MS, () => {
      const [lack] = definitions.flatMap(({ id, parameters, meta }): readonly Lack[] => {
        if (flawOf(versionOf(parameters)) === 'absent')
          return [{ resources: [id], text: 'this version is absent', fix: 'install it' }];
        if (parameters.ip?.startsWith(FOREIGN_NETWORK))
          return [{ resources: [id], text: 'it is in none of its networks', fix: 'correct it' }];
        const fails = meta.files?.test !== undefined && this.#outlets.hasBadFiles(familyOf(id));
        return fails ? [fileLack(id, 'its test fails: bad file')] : [];
      });
      done(lack);
    });
  }

  cancel(operation: number): void {
    if (!this.#running.has(operation)) return;
    this.#later(between(this.#prng, 0.5, 5), () => {
      this.#finish(operation, 'cancelled', 1, 'cancelled');
    });
  }

  /** `isOfPort`: the world does not know it, and a port reports its end. */
  watch(instance: InstanceId, on: boolean, isOfPort = false): void {
    if (!on) {
      this.#watched.delete(instance);
      return;
    }
    this.#watched.add(instance);
    if (isOfPort) return;
    this.#later(between(this.#prng, 2, 50), () => {
      const kernel = this.#world.kernel(this.#host);
      const name = kernel.nameOf(instance, kernel.handles.get(instance));
      if (!this.#watched.has(instance) || this.#isThere(name)) return;
      if (!this.addressWatch.isFollowing(instance)) this.#outlets.ended(instance, 'not running');
    });
  }

  followConnections({ addresses }: ConnectionNeeds): void {
    // As on a real host, a device is no longer reported when its last address is removed.
    if (addresses.length === 0 && this.#addresses.length > 0)
      this.#later(1, () => this.#outlets.connections({ devices: [], reaches: undefined }));
    this.#addresses = addresses;
    this.#hadCarrier = undefined;
    this.carrierChanged();
  }

  /** A cable of this host may have been unplugged, or plugged in. */
  carrierChanged(): void {
    const hasCarrier = this.#outlets.hasCarrier();
    if (this.#addresses.length === 0 || hasCarrier === this.#hadCarrier) return;
    this.#hadCarrier = hasCarrier;
    const resources = this.#addresses.map(({ resource }) => resource);
    const devices = [{ device: FLOATING_DEVICE, hasCarrier, resources }];
    this.#later(1, () => this.#outlets.connections({ devices, reaches: undefined }));
  }

  addressDone(request: number, error: string | undefined): void {
    this.#asked.get(request)?.(error);
    this.#asked.delete(request);
  }

  #handle(operation: Operation): string | undefined {
    return this.#world.findsByDefinition ? handleOf(operation.instance, operation) : undefined;
  }

  /** The name of the service that the agent of an operation finds on a host. */
  #found(operation: Operation, host = this.#host): InstanceId {
    return this.#world.kernel(host).nameOf(operation.instance, this.#handle(operation));
  }

  /** The services in the control group of an instance or of its unit, whatever its parameters are now. */
  #inGroup(operation: Operation): readonly InstanceId[] {
    const { instance, agent, seeks } = operation;
    if (!this.#world.findsByDefinition || agent.kind === 'systemd') return [this.#found(operation)];
    return [...this.#world.kernel(this.#host).things.values()]
      .filter((it) => it.owner === instance && !it.controlGroup && (!it.isOutside || seeks))
      .map((it) => it.instance);
  }

  #marks(operation: Operation): Marks {
    if (!this.#world.findsByDefinition) return {};
    const { instance: owner, parameters } = operation;
    const name = parameters.key?.replace('secret://', '');
    if (name !== undefined && !this.#secrets.has(operation))
      this.#secrets.set(operation, { name, id: this.#outlets.secret(name) });
    const secret = this.#secrets.get(operation);
    return {
      service: serviceOf(operation),
      handle: this.#handle(operation),
      owner,
      parameters,
      secret,
    };
  }

  #cannotStart(operation: Operation): boolean {
    const { secret } = this.#marks(operation);
    const lacksSecret = secret !== undefined && (secret.id?.startsWith(WRONG_SECRET) ?? true);
    if (this.#outlets.hasBadFiles(familyOf(operation.instance))) return true;
    return lacksSecret || flawOf(versionOf(operation.parameters)) === 'fails';
  }

  #adopt(operation: Operation, gate: number | undefined): void {
    const { instance } = operation;
    const kernel = this.#world.kernel(this.#host);
    this.#world.claim(this.#host, instance, this.#handle(operation));
    for (const name of [instance, ...this.#inGroup(operation)]) kernel.move(name, gate);
    const thing = kernel.things.get(instance);
    if (thing?.handle === undefined) return;
    // The probe alone decides whether the service of another resource runs as configured.
    const unknown = primitiveOf(thing.owner ?? instance) !== primitiveOf(instance) && {
      parameters: undefined,
      secret: undefined,
    };
    Object.assign(thing, { owner: instance, byHand: undefined }, unknown);
  }

  #isSucceeded(): boolean {
    return this.#world.listener(this.#host) !== this.#listener;
  }

  #later(ms: number, action: () => void): void {
    this.#world.onHost(this.#host, ms, () => {
      if (this.#alive) action();
    });
  }

  #inGate(operation: Operation, ms: number, run: () => void): void {
    const killed = (): void => this.#finish(operation.id, 'done', 1, 'killed with its gate');
    this.#world.inGate(this.#host, gateOf(operation), ms, {
      instance: operation.instance,
      run,
      killed,
    });
  }

  /** An OCF script, a unit's job, a command line: processes of their own inside the gate. */
  #command(operation: Operation, script: OperationScript): void {
    if (script.outcome === 'hang') return;
    this.#inGate(operation, script.effectAtMs, () => {
      // Killed before it did anything.
      if (this.#alive ? !this.#running.has(operation.id) : this.#isSucceeded()) return;
      if (this.#outlets.ports?.holdsBack(operation))
        return this.#command(operation, { ...script, effectAtMs: HELD_MS, durationMs: HELD_MS });
      const exitCode = this.#effect(operation, script);
      if (exitCode === undefined) {
        this.#finish(operation.id, 'refused', 1, 'the gate is shut');
        return;
      }
      if (script.outcome === 'hang-late') return;
      this.#inGate(operation, script.durationMs - script.effectAtMs, () => {
        this.#finish(operation.id, 'done', exitCode, exitCode === 0 ? '' : 'error by script');
      });
    });
  }

  /** What the operation does to the world, and its exit code; undefined: the gate was shut. */
  #effect(operation: Operation, script: OperationScript): number | undefined {
    const { action } = operation;
    const instance = this.#found(operation);
    const { outcome } = script;
    const gate = gateOf(operation);
    if (gate !== undefined && !this.#world.kernel(this.#host).isOpen(gate)) return undefined;
    const acts = outcome !== 'fail' && outcome !== 'lie';
    const error = outcome === 'fail' || outcome === 'fail-late';
    if (acts) this.#outlets.ports?.operates(operation);
    if (!error) this.#tie(operation, instance);
    switch (action) {
      case 'start':
        if (acts) this.#start(operation, gate);
        return error ? 1 : 0;
      case 'stop':
      case 'kill':
        if (acts && action === 'stop') this.#world.stop(this.#host, instance);
        for (const name of acts ? this.#inGroup(operation) : []) this.#world.stop(this.#host, name);
        return error ? 1 : 0;
      case 'promote':
      case 'demote': {
        const runs = !acts || this.#world.setPromoted(this.#host, instance, action === 'promote');
        return error ? 1 : runs ? 0 : 7;
      }
      case 'adopt':
        if (!error) this.#adopt(operation, gate);
        return error ? 1 : 0;
      case 'release':
        for (const name of error ? [] : this.#inGroup(operation)) {
          this.#world.kernel(this.#host).move(name, 'outside');
        }
        return error ? 1 : 0;
      case 'monitor':
        if (error) return 1;
        if (this.#world.kernel(this.#host).things.get(instance)?.isPromoted) return 8;
        return outcome === 'lie' || this.#isThere(instance) ? 0 : 7;
      default:
        return 0;
    }
  }

  /** What an operation does to the drop-in of a unit. */
  #tie({ agent, action, seeks, isForMaintenance }: Operation, name: InstanceId): void {
    if (agent.kind !== 'systemd') return;
    const { releasedUnits } = this.#world.kernel(this.#host);
    if (isForMaintenance) releasedUnits.add(agent.unit);
    else if (action !== 'monitor' || !(seeks?.keepsUnit || this.#isThere(name)))
      releasedUnits.delete(agent.unit);
  }

  #start(operation: Operation, gate: number | undefined): void {
    const { instance, agent, parameters } = operation;
    const version = versionOf(parameters);
    const running = () => this.#world.kernel(this.#host).things.get(instance);
    const isNew = !this.#isThere(this.#found(operation));
    this.#world.start(this.#host, instance, gate, controlGroupOf(agent), this.#marks(operation));
    const thing = running();
    if (thing === undefined || !isNew) return;
    thing.version = version;
    if (flawOf(version) !== 'dies') return;
    this.#world.onHost(this.#host, DIES_AFTER_MS, () => {
      if (running() === thing) this.#world.kill(this.#host, instance, true);
    });
  }

  #address(operation: Operation, script: OperationScript): void {
    const { action } = operation;
    const instance = this.#found(operation);
    // An address without a lifetime is the host's own, unless the operation looks for such.
    const isOfHost = this.#world.kernel(this.#host).isOutside(instance) && !operation.seeks;
    if (action === 'stop' || action === 'release') this.addressWatch.forget(operation.instance);
    if (action === 'monitor') {
      this.#later(1, () => this.#monitorAddress(operation));
    } else if (action === 'kill' || action === 'release' || (action === 'stop' && isOfHost)) {
      this.#later(1, () => this.#finish(operation.id, 'done', 0, ''));
    } else if (action === 'stop') {
      this.#later(1, () => this.#ask(operation, 'remove-address'));
    } else if (isOfHost && this.#world.findsByDefinition) {
      this.#later(1, () => this.#finish(operation.id, 'done', 1, 'it is a static address'));
    } else if (this.#isFoundFree(operation.instance)) {
      this.#later(1, () => this.#ask(operation, 'set-address'));
    } else {
      this.#later(20 + Math.min(script.durationMs, 60), () => {
        this.#setUnlessDouble(operation, this.#now() + DUPLICATE_WAIT_MS);
      });
    }
  }

  /** A missing address is restored first, and one that an earlier agent has set is followed from now on. */
  #monitorAddress(operation: Operation): void {
    const { id, instance, seeks } = operation;
    const answer = (): void => {
      const name = this.#found(operation);
      const isOutside = this.#world.kernel(this.#host).isOutside(name);
      const isSet = this.#isThere(name) && (!isOutside || seeks !== undefined);
      if (isSet && !isOutside && !seeks?.isDisarmed && this.#running.has(id))
        this.addressWatch.follow(heldBy(operation), addressGate(operation));
      this.#finish(id, 'done', isSet ? 0 : 7, '');
    };
    if (seeks?.isDisarmed) answer();
    else this.addressWatch.restore(instance, answer);
  }

  /** An answer counts for one start. */
  #isFoundFree(instance: InstanceId): boolean {
    const atMs = this.#foundFree.get(instance);
    this.#foundFree.delete(instance);
    return atMs !== undefined && this.#now() - atMs < PREPARED_MS;
  }

  #setUnlessDouble(operation: Operation, untilMs: number): void {
    if (!this.#running.has(operation.id)) return;
    const holder = this.#holderOf(operation);
    if (holder === undefined) {
      this.#ask(operation, 'set-address');
    } else if (operation.meta.takeover === 'yes' && this.#now() < untilMs) {
      this.#later(DUPLICATE_ASK_MS, () => this.#setUnlessDouble(operation, untilMs));
    } else {
      this.#finish(operation.id, 'done', 1, `host ${holder} answers for the address`);
    }
  }

  #holderOf(operation: Operation): number | undefined {
    for (let other = 0; other < this.#world.hosts; other += 1) {
      if (other === this.#host || !this.#outlets.reaches(other)) continue;
      if (this.#world.isActive(other, this.#found(operation, other))) return other;
    }
    return undefined;
  }

  #ask(operation: Operation, kind: 'set-address' | 'remove-address'): void {
    if (!this.#running.has(operation.id)) return;
    const held = heldBy(operation);
    const gate = addressGate(operation);
    this.#askHeart(kind === 'set-address' ? { kind, gate, held } : { kind, held }, (error) => {
      if (kind === 'set-address' && error === undefined && this.#running.has(operation.id))
        this.addressWatch.follow(held, gate);
      this.#finish(operation.id, 'done', error === undefined ? 0 : 1, error ?? '');
    });
  }

  #askHeart(message: AddressRequest, answered: AddressAnswered): void {
    const request = this.#nextRequest;
    this.#nextRequest += 1;
    this.#asked.set(request, answered);
    this.#outlets.toHeart({ ...message, request });
  }

  #gateShut(gate: number, except?: readonly InstanceId[]): void {
    for (const { operation } of [...this.#running.values()]) {
      if (gateOf(operation) !== gate || except?.includes(operation.instance)) continue;
      if (operation.agent.kind === 'address' || operation.agent.kind === 'volume') continue;
      this.#later(except ? 0 : between(this.#prng, 1, 200), () => {
        this.#finish(operation.id, 'done', 1, 'killed with its gate');
      });
    }
  }

  #isThere(instance: InstanceId): boolean {
    const kernel = this.#world.kernel(this.#host);
    return kernel.things.has(instance) || kernel.holds(instance, this.#now());
  }

  #finish(id: number, status: OperationResult['status'], exitCode: number, reason: string): void {
    const running = this.#running.get(id);
    if (running === undefined || !this.#alive) return;
    this.#running.delete(id);
    const { action, instance } = running.operation;
    // Like the real runtime, which does not wait for the log.
    const works = status === 'done' && (exitCode === 0 || exitCode === 8);
    if ((action === 'start' || action === 'adopt') && works) this.#watched.add(instance);
    if (action === 'release') this.#watched.delete(instance);
    const { seeks } = running.operation;
    const kernel = this.#world.kernel(this.#host);
    const name = this.#found(running.operation);
    const isOfOther = (kernel.item(name)?.owner ?? instance) !== instance;
    const isOutside = seeks?.isDisarmed || (seeks && (isOfOther || kernel.isOutside(name)));
    const { agent } = running.operation;
    const mayStart =
      exitCode === 7 && agent.kind === 'systemd' && kernel.releasedUnits.has(agent.unit);
    const found =
      action === 'monitor' && ((works && isOutside) || mayStart)
        ? {
            outside: kernel.things.get(name)?.isStoppedByHand
              ? { isStoppedByHand: true as const }
              : {},
          }
        : {};
    const durationMs = Math.round(this.#now() - running.startedMs);
    this.#outlets.done(id, {
      status,
      exitCode,
      reason,
      stdout: '',
      stderr: '',
      durationMs,
      ...found,
      ...(action === 'monitor' &&
        works &&
        kernel.things.get(name)?.isStoppedByHand && { exitCode: 190, isStoppedByHand: true }),
    });
  }
}
