import type { InstanceId } from '../../model/ids.ts';
import { type GateNumber, gateNumber } from '../../model/lease/gate-number.ts';

/** How the processes in a gate are stopped: by a signal that they can handle, or killed. */
export type PutDownSignal = 'term' | 'kill';

/**
 * The gates of incarnations (rule R11): all that an operation can do, it does inside an object
 * that can be shut immediately, so that a late step fails. The heart opens and shuts it; the agent
 * starts its operations in cells of it. Everything here is synchronous, short, and touches no disk,
 * so that the heart may call it.
 */
export interface Gate {
  readonly kind: 'control-groups' | 'marked-processes';
  /** The control group of the scope in which each gate has a second part, for containers; undefined without systemd. */
  readonly containerScope: string | undefined;
  /** The control group of an instance outside any gate; undefined without control groups. */
  sharedGroup(instance: InstanceId): string | undefined;
  /** Makes a gate, or opens it again. */
  open(gate: GateNumber): void;
  /**
   * One pass of stopping: closes the gate, then signals the processes inside and those of other control groups
   * (absolute directories, of systemd units). Call it again until nothing is left.
   * @returns a description of each remaining process
   */
  putDown(
    gate: GateNumber,
    signal: PutDownSignal,
    controlGroups: readonly string[],
  ): readonly string[];
  /** The remaining parts of a gate. None, after it was stopped, means that it can never act again. */
  left(gate: GateNumber, controlGroups: readonly string[]): readonly string[];
  /** After a pass that has killed them: whether the remaining processes can write nothing that another node may see. */
  areHarmless(gate: GateNumber, controlGroups: readonly string[]): boolean;
  /** All that are there, open or not: what an earlier run of the heart left behind. */
  gates(): readonly number[];
  /**
   * A new place for one operation, inside a gate, or outside of all gates
   * (`undefined`) for resources that may run on many nodes. Undefined where the gate is shut.
   * @param isInScope in `containerScope`, which must exist
   */
  makeCell(
    gate: GateNumber | undefined,
    instance: InstanceId,
    name: string,
    isInScope?: boolean,
  ): Cell | undefined;
  /** The cells of an instance that are still there, also those of an earlier run of the agent. */
  cellsOf(instance: InstanceId): readonly Cell[];
  /**
   * The living processes that descend from operations of an instance and have left its cells, as a separate cell;
   * undefined: there are none. Reads every process of the host. Call it only while the instance has no operation.
   */
  escaped(instance: InstanceId): Cell | undefined;
  /** Whether an operation of the instance has started a systemd unit; one that ends is known until the next search. */
  hasUnits(instance: InstanceId): boolean;
  /**
   * After a good stop: forgets the systemd units that operations of the instance have started and its agent has left
   * running, because others use them too (rpcbind of `ocf:heartbeat:nfsserver`).
   * @returns those that no other instance has started
   */
  releaseUnits(instance: InstanceId): readonly string[];
  /** Removes the places of an instance that is no longer configured. False: processes of it are left. */
  forget(instance: InstanceId): boolean;
  /** Everything that has cells. */
  instances(): readonly InstanceId[];
  /**
   * A path that exists exactly while the gate is open: a condition for what others start (systemd).
   */
  pathWhileOpen(gate: GateNumber): string | undefined;
}

/**
 * Where the processes of one operation live: the operation's own, and the service that it leaves
 * running.
 */
export interface Cell {
  /** Name of the operation that made it. */
  readonly name: string;
  readonly instance: InstanceId;
  /** The gate that it lies in; undefined outside of all gates. */
  readonly gate: GateNumber | undefined;
  /** A unique file name for files that belong to the cell. */
  readonly fileName: string;
  /**
   * The command that enters the cell and then becomes `argv`, or ends with `gateShutCode` where the
   * gate is shut.
   * @param isMarked whether its descendants are to be found outside the cell too (docs/dev/adr/0040)
   */
  enter(argv: readonly string[], isMarked?: boolean): readonly [string, ...string[]];
  processes(): readonly number[];
  /** Ends all processes inside, again and again if need be. */
  kill(): void;
  /** Removes the cell if nothing is inside. */
  remove(): boolean;
  /**
   * A file whose content changes when the last process ends; undefined where there is no such
   * thing.
   */
  readonly eventsFile: string | undefined;
}

/** Exit code of a command that was not let in. */
export const gateShutCode = 97;
/** The launcher's output then, because an agent might use the same code. */
export const gateShutText = 'holdfast: the gate is shut';

/**
 * A shell line before each command: Node raises its own soft limit of open files, and its children would inherit that
 * instead of the limit that systemd sets for services (systemd.exec(5), LimitNOFILE).
 */
export const ordinaryLimits = 'ulimit -S -n 1024 2>/dev/null';

/** The directory name of a gate: `e5`, and `k5` for what the same incarnation keeps without a lease. */
export function gateName(gate: GateNumber): string {
  return gate < 0 ? `k${-gate}` : `e${gate}`;
}

export function gateNumberOf(name: string): GateNumber | undefined {
  const [, kind, digits] = /^([ek])(\d+)$/.exec(name) ?? [];
  return digits === undefined ? undefined : gateNumber(Number(digits), kind === 'k');
}
