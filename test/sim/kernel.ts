import { type InstanceId, instanceId } from '../../src/model/ids.ts';

/**
 * How long the kernel may keep an address after a renewal for `seconds`, in ms. It checks lifetimes at most once a
 * second, so an address can live nearly a second too long.
 */
export function addressLifetimeMs(seconds: number = 1): number {
  return (seconds + 1) * 1000;
}

/** What a host knows of a service beside its name. Only services that are found by their definitions have these. */
export interface Marks {
  /** As `serviceOf` and `handleOf` give them. */
  service?: string | undefined;
  handle?: string | undefined;
  /** The instance that has started or adopted it, and in whose control group its processes are. */
  owner?: InstanceId | undefined;
  /** The parameters, and the value of the secret, with which the cluster has started it. */
  parameters?: Readonly<Record<string, string>> | undefined;
  secret?: { readonly name: string; readonly id: string | undefined } | undefined;
  /** A person has started it, and the cluster has not taken it over yet. `unprotected`: the manual allows a second copy. */
  byHand?: 'added' | 'moved' | 'unprotected' | undefined;
}

/** Something that runs on a host, other than an address: a daemon with its processes. */
export interface RunningThing extends Marks {
  readonly instance: InstanceId;
  /** It runs inside the gate of this incarnation; undefined: in no gate, because it may run many times. */
  readonly gate: number | undefined;
  /** Its own control group outside the gate's, such as a systemd unit's; undefined: inside the gate's. */
  readonly controlGroup: string | undefined;
  /** It ignores SIGTERM. */
  readonly stubborn: boolean;
  /** A session manager has moved it out of the gate's control group, though it was started inside. */
  readonly escaped: boolean;
  isPromoted: boolean;
  /** Its processes stand still in the freezer. */
  isPaused?: boolean;
  /** Only its permit is left. It still counts as an owner, because a person can start it at any moment. */
  isStoppedByHand?: boolean;
  /** It has got SIGKILL, so no thaw lets it run. */
  isKilled?: boolean;
  /** The cluster has not started it, or has released it. */
  readonly isOutside?: true | undefined;
  /** The parameter `version` with which it was started. */
  version?: string | undefined;
}

/** A step of an operation or of a task. */
export interface PausedStep {
  readonly instance: InstanceId;
  readonly run: () => void;
  /** Called in its place if it is killed in a pause. */
  readonly killed: () => void;
}

export interface KernelAddress extends Marks {
  readonly instance: InstanceId;
  /** It stays when the lease ends. */
  readonly keeps: boolean;
  /** Infinite: it has no lifetime. */
  expiresAtMs: number;
}

/** What the kernel of one host holds in one boot: gates, running things, addresses. True times. */
export class HostKernel {
  readonly gates: Map<number, boolean> = new Map();
  /** The paused gates, each with the steps of operations that stand still in it. */
  readonly paused: Map<number, PausedStep[]> = new Map();
  readonly things: Map<InstanceId, RunningThing> = new Map();
  readonly addresses: Map<InstanceId, KernelAddress> = new Map();
  /** The units that maintenance has released here, so that a person can start them without asking. */
  readonly releasedUnits: Set<string> = new Set();
  /** Address commands are carried out one after the other. */
  commandsUntilMs = 0;

  /** The handle of the last operation on each instance. */
  readonly handles: Map<InstanceId, string> = new Map();

  item(name: InstanceId): RunningThing | KernelAddress | undefined {
    return this.things.get(name) ?? this.addresses.get(name);
  }

  /** The name of the service that an operation finds by this handle; if it finds none, a name that nothing has. */
  nameOf(instance: InstanceId, handle: string | undefined): InstanceId {
    if (handle === undefined || this.item(instance)?.handle === handle) return instance;
    const all = [...this.things.values(), ...this.addresses.values()];
    return all.find((it) => it.handle === handle)?.instance ?? this.freeName(instance);
  }

  freeName(name: InstanceId): InstanceId {
    return this.item(name) === undefined ? name : this.freeName(instanceId(`${name}~`));
  }

  isOpen(gate: number | undefined): boolean {
    return gate === undefined || (this.gates.get(gate) === true && !this.paused.has(gate));
  }

  /** The remaining processes of an incarnation. */
  left(gate: number, nowMs: number): string[] {
    const left: string[] = [];
    for (const thing of this.things.values())
      if (thing.gate === gate && !thing.isPaused) left.push(thing.instance);
    for (const address of this.addresses.values()) {
      if (this.isOutside(address.instance)) continue;
      if (address.keeps === gate < 0 && address.expiresAtMs > nowMs) left.push(address.instance);
    }
    return left;
  }

  /** The processes that are stopped with the gate, together with the given control groups. */
  reached(gate: number, controlGroups: readonly string[]): RunningThing[] {
    const inGroups = [...this.things.values()].filter(({ gate: own, controlGroup, escaped }) =>
      controlGroup === undefined ? own === gate && !escaped : controlGroups.includes(controlGroup),
    );
    return [...inGroups, ...this.escapedFrom(gate)];
  }

  /**
   * Processes that were started inside the gate and are in none of the known control groups. They are found among all
   * processes.
   */
  escapedFrom(gate: number): RunningThing[] {
    return [...this.things.values()].filter((thing) => thing.gate === gate && thing.escaped);
  }

  isOutside(instance: InstanceId): boolean {
    const isPermanent = this.addresses.get(instance)?.expiresAtMs === Number.POSITIVE_INFINITY;
    return isPermanent || this.things.get(instance)?.isOutside === true;
  }

  /** Moves something that runs into a gate, or out of all. */
  move(instance: InstanceId, gate: number | undefined | 'outside'): void {
    const thing = this.things.get(instance);
    if (thing === undefined) return;
    const place =
      gate === 'outside'
        ? ({ gate: undefined, isOutside: true } as const)
        : { gate, isOutside: undefined };
    // It stays the same process, so a hang or a pending signal moves with it.
    Object.assign(thing, place, { escaped: false });
  }

  runs(instance: InstanceId): boolean {
    return this.things.has(instance) && !this.things.get(instance)?.isPaused;
  }

  holds(instance: InstanceId, nowMs: number): boolean {
    const address = this.addresses.get(instance);
    return address !== undefined && address.expiresAtMs > nowMs;
  }
}
