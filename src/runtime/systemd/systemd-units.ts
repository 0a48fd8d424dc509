import { existsSync } from 'node:fs';
import { isSameData } from '../../base/same-data.ts';
import type { GuardEntry } from '../../core/membership/heart-protocol.ts';
import {
  badUnitName,
  isVitalUnit,
  storedUnitRefusal,
  unitRefusal,
} from '../../model/agents/refused-units.ts';
import { unitName } from '../../model/agents/unit-name.ts';
import type { InstanceId, ResourceId } from '../../model/ids.ts';
import { type GateNumber, gateOf } from '../../model/lease/gate-number.ts';
import type { Hazards } from '../../model/lease/hazards.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { processesBelow } from '../gate/control-group.ts';
import type { Gate } from '../gate/gate.ts';
import type { HostMount } from '../hazards/mounts.ts';
import { type AgentPlaces, agentPlaces } from '../resources/find-agents.ts';
import { ocf, result } from '../resources/result.ts';
import { type Footprint, Footprints } from './footprints.ts';
import { LeaseEnds } from './lease-ends.ts';
import { ManualStops } from './manual-stops.ts';
import { SystemdBus } from './systemd-bus.ts';
import { hasStopCommands, isOver, isReloading, isWorking, type Unit } from './unit.ts';
import { answerOfRefused } from './unit-doubts.ts';
import { type Family, otherNames, unitsOf } from './unit-family.ts';
import { groupsByName, groupsOfUnit } from './unit-groups.ts';
import { bareUnits, isOutOfReach, unitHazards } from './unit-hazards.ts';
import { UnitJobs } from './unit-jobs.ts';
import { UnitOperation, type UnitParts } from './unit-operation.ts';
import { UnitProtection } from './unit-protection.ts';
import { UnitRuns } from './unit-runs.ts';
import { UnitTable } from './unit-table.ts';
import { UnitTies } from './unit-ties.ts';

export interface SystemdOptions {
  readonly gate: Gate;
  readonly onExited: (instance: InstanceId, detail: string, isByHand: boolean) => void;
  /** An instance was stopped by hand, or started again after that. A monitor says which. */
  readonly onHold: (instance: InstanceId) => void;
  /** A unit of the configuration runs, and this node has not started it. */
  readonly onAppeared: (unit: string) => void;
  readonly guard?: UnitGuard | undefined;
  /** A directory in memory, cleared at boot: for the permits of units. */
  readonly permitDirectory: string;
  readonly places?: AgentPlaces;
}

/** The way of `reachOf` to the heart. */
export interface UnitGuard {
  /** The reach of a unit has changed. */
  changed(): void;
  /** Resolves when the heart has acknowledged all changes so far. */
  settled(): Promise<void>;
}

/** What the heart needs to pause or stop the units of one resource. */
export type Reach = Pick<
  GuardEntry,
  'controlGroups' | 'commandPermits' | 'cleansUp' | 'isIncomplete'
>;

/** A unit of the configuration, and the gate that has to be open when it starts; undefined: none. */
export interface GatedUnit {
  readonly unit: string;
  readonly gate: GateNumber | undefined;
}

/** What was last derived from the family of a unit. */
interface Seen {
  readonly reach: Reach;
  /** Its `bareUnits`, which stay so while their stop or reload commands run. */
  readonly bare: readonly Unit[];
  /** When systemd or Docker has last reported a change. */
  readonly newsMs: number;
}

/** Where units of this boot get their drop-ins. */
const unitDirectory = '/run/systemd/system';

/** The class `systemd`: units that systemd runs and holdfast decides about. Other folders know units only through this object. */
export class SystemdUnits {
  readonly #options: SystemdOptions;
  readonly #parts: UnitParts;
  readonly #stops: ManualStops;
  readonly #reaches = new Map<string, Seen>();

  constructor(options: SystemdOptions) {
    const { gate, permitDirectory, onExited, onHold, guard, places = agentPlaces } = options;
    const ties = new UnitTies({ gate, permitDirectory, unitDirectory });
    const bus: SystemdBus = new SystemdBus({
      onUnit: (path) => table.changed(path),
      onReloaded: () => table.reloaded(),
      onJob(unit, end) {
        if (end === 'assert') protection.explainRefusal(unit);
        if (end === 'done') void table.hadJob(unit);
      },
    });
    const table = new UnitTable({
      bus,
      onRead: (family, isAsked) => this.#changed(family, isAsked),
    });
    const footprints = new Footprints({
      isResource: (id) => table.isResource(id),
      onChange: (name) => this.#containersChanged(name),
    });
    this.#stops = new ManualStops(table, ties);
    const runs = new UnitRuns({ table, footprints, ties, stops: this.#stops, onExited, onHold });
    const jobs = new UnitJobs(bus, table, footprints);
    const protection = new UnitProtection({
      table,
      ties,
      loadedUnits: (patience) => bus.loadedUnits(patience),
      reload: (patience) => bus.reload(patience),
      isFollowed: (name) => runs.has(name),
      onReleased: (name) => this.#forget(name),
    });
    const parts = { bus, table, footprints, ties, protection, runs, jobs, places };
    const whenGuarded = async (): Promise<void> => await guard?.settled();
    this.#options = options;
    this.#parts = { ...parts, leaseEnds: new LeaseEnds(parts), whenGuarded };
  }

  async perform(
    operation: Operation,
    unit: string,
    signal?: AbortSignal,
  ): Promise<OperationResult> {
    if (!existsSync(unitDirectory))
      return result('refused', ocf.notInstalled, 'systemd does not run on this host');
    const refusal = storedUnitRefusal(unit, gateOf(operation) !== undefined);
    if (refusal !== undefined) {
      const [exitCode, reason] = answerOfRefused(operation, refusal);
      return result('done', exitCode, reason);
    }
    const begun = performance.now();
    const work = new UnitOperation(this.#parts, operation, unitName(unit), signal);
    const [exitCode, reason, status = 'done'] = await work.answer();
    const { table, ties } = this.#parts;
    const isTrial = operation.action === 'validate-all' && !table.isResource(unitName(unit));
    if (isTrial && !ties.hasAddition(unitName(unit))) this.#forget(unitName(unit));
    const family = table.last(unitName(unit));
    if (family !== undefined) this.#changed(family, true);
    const tookMs = performance.now() - begun;
    if (status === 'released') return { ...result('done', exitCode, reason, tookMs), outside: {} };
    if (status !== 'held') return result(status, exitCode, reason, tookMs);
    return { ...result('done', exitCode, reason, tookMs), isStoppedByHand: true };
  }

  /**
   * Ties units to their gates before they are started, so that only the cluster starts them, and no start has to wait until
   * systemd has read its files again (0.1 s and more). To be called when the gates of an incarnation have opened, and when
   * the configuration changes.
   * @param units all of the configuration: others are the administrator's again
   */
  async prepare(units: readonly GatedUnit[]): Promise<void> {
    const { protection, table } = this.#parts;
    const usable = units.filter(({ unit, gate }) => !storedUnitRefusal(unit, gate !== undefined));
    const gates = new Map(usable.map(({ unit, gate }) => [unitName(unit), gate]));
    const fresh = [...gates.keys()].filter((name) => !protection.isProtected(name));
    await protection.prepare(gates);
    for (const family of fresh.flatMap((name) => table.last(name) ?? []))
      this.#reportIfUnordered(family);
  }

  /** From now on exactly these units may be started by others, which is reported. */
  invite(units: readonly string[]): void {
    const { protection, table } = this.#parts;
    protection.invite(units.filter((unit) => !unitRefusal(unit)));
    for (const family of units.flatMap((name) => table.last(name) ?? []))
      this.#reportIfUnordered(family);
  }

  /** From now on a stop by hand holds for exactly these units. */
  allowHolds(units: readonly string[]): void {
    this.#stops.allow(units);
  }

  /** While a resource is stopped by hand on this node: its unit, and the servers behind it if it is a wrapper. */
  heldUnitsOf(resource: ResourceId): readonly string[] {
    return this.#parts.runs.heldUnitsOf(resource);
  }

  /** The units that need the permit of a unit of the configuration at the next boot; undefined until systemd has answered. */
  namesAtBoot(unit: string): readonly string[] | undefined {
    const family = this.#parts.table.last(unit);
    // The unit may be an alias of a vital one.
    const isRefused = unitRefusal(unit) !== undefined || isVitalUnit(family?.main.id ?? unit);
    if (isRefused || this.#parts.protection.isForeign(unit)) return [];
    return family && [unit, ...otherNames(family), ...family.sockets.map(({ id }) => id)];
  }

  whyUnprotected(unit: string): ReturnType<UnitProtection['whyUnprotected']> {
    const name = unitName(unit);
    return this.#parts.protection.whyUnprotected(name, this.#parts.table.last(name));
  }

  /** Units that resource agents have started and left running for others. */
  abandon(units: readonly string[]): void {
    this.#parts.protection.abandon(units);
  }

  /** The unit may no longer start on this node. */
  revoke(unit: string): void {
    if (!badUnitName(unit)) this.#parts.ties.revoke(unitName(unit));
  }

  /** Answers immediately, with the last that systemd has said. No unit is started while its reach is incomplete. */
  reachOf(unit: string): Reach {
    if (unitRefusal(unit)) return { controlGroups: [] };
    const name = unitName(unit);
    const known = this.#reaches.get(name);
    if (known !== undefined || !existsSync(unitDirectory))
      return known?.reach ?? { controlGroups: [] };
    this.#parts.table.track(name);
    return { controlGroups: groupsByName(name), isIncomplete: true };
  }

  /** The heart is stopping the unit, because the lease has ended. */
  endWithLease(unit: string): void {
    if (!unitRefusal(unit)) this.#parts.leaseEnds.begin(unitName(unit));
  }

  /** Undefined: the instance does not work at present or is being reloaded, so the host says nothing about what it consists of. */
  hazardsOf(instance: InstanceId, mounts: readonly HostMount[]): Hazards | undefined {
    const family = this.#familyOf(instance);
    if (family === undefined) return undefined;
    const footprint = this.#changed(family, true);
    this.#parts.runs.look(footprint);
    const isAtRest = this.#works(footprint) && !unitsOf(family).some(isReloading);
    return isAtRest ? unitHazards(footprint, mounts) : undefined;
  }

  /** When systemd or Docker has last reported a change of an instance, by `performance.now()`. */
  changedAtMs(instance: InstanceId): number {
    return this.#reaches.get(this.#parts.runs.nameOf(instance) ?? '')?.newsMs ?? 0;
  }

  /** The real names of all units that make up a unit of the configuration. */
  unitsIn(unit: string): readonly string[] {
    const family = this.#parts.table.last(unitName(unit));
    return family === undefined ? [] : [...unitsOf(family), ...family.sockets].map(({ id }) => id);
  }

  /** The units that make up a unit of the configuration, as systemd has last described them. */
  unitsOf(unit: string): readonly Unit[] {
    const family = this.#parts.table.last(unitName(unit));
    return family === undefined ? [] : unitsOf(family);
  }

  processesOf(instance: InstanceId): readonly number[] {
    const known = this.#reaches.get(this.#parts.runs.nameOf(instance) ?? '');
    return known?.reach.controlGroups.flatMap(processesBelow) ?? [];
  }

  /** The processes that have outlasted the stop of their unit, as `KillMode=process` allows for an init script. */
  leftoversOf(instance: InstanceId): readonly number[] {
    const family = this.#familyOf(instance);
    const stopped = family === undefined ? [] : unitsOf(family).filter(isOver);
    return stopped.flatMap(groupsOfUnit).flatMap(processesBelow);
  }

  restartedAtMs(instance: InstanceId): number | undefined {
    return this.#parts.runs.restartedAtMs(instance);
  }

  close(): void {
    const { protection, table, footprints, bus } = this.#parts;
    for (const part of [protection, table, footprints, bus]) part.close();
  }

  #forget(name: string): void {
    const { table, footprints, jobs } = this.#parts;
    for (const part of [table, footprints, jobs]) part.forget(name);
    this.#reaches.delete(name);
  }

  #familyOf(instance: InstanceId): Family | undefined {
    return this.#parts.table.last(this.#parts.runs.nameOf(instance) ?? '');
  }

  #works(footprint: Footprint): boolean {
    const { runs, ties } = this.#parts;
    const { name, main } = footprint.family;
    const isCalm =
      isWorking(main) &&
      unitsOf(footprint.family).every(({ job }) => job !== 'stop' && job !== 'restart');
    return isCalm && !ties.hasEndedWithLease(name) && runs.faultOf(footprint) === undefined;
  }

  /** `isAsked`: the caller draws its own conclusions. */
  #changed(family: Family, isAsked: boolean): Footprint {
    const { footprints, protection, runs, jobs } = this.#parts;
    const { name } = family;
    const footprint = footprints.of(family);
    const before = this.#reaches.get(name);
    const exited = bareUnits(footprint);
    const bare = unitsOf(family).filter((unit) =>
      unit.activeState === 'deactivating' || isReloading(unit)
        ? before?.bare.some((it) => it.id === unit.id)
        : exited.includes(unit.id),
    );
    const reach = this.#reach(footprint, bare);
    this.#reaches.set(name, {
      reach,
      bare,
      newsMs: isAsked ? (before?.newsMs ?? 0) : performance.now(),
    });
    if (!isSameData(before?.reach, reach)) this.#options.guard?.changed();
    if (runs.has(name) && this.#works(footprint)) jobs.noteRunning(family);
    if (isAsked) return footprint;
    protection.follow(family);
    runs.look(footprint);
    this.#reportIfUnordered(family);
    return footprint;
  }

  #reportIfUnordered(family: Family): void {
    const { protection, runs, ties, table, footprints } = this.#parts;
    const { name, main } = family;
    if (!isWorking(main) || main.job === 'stop' || !protection.isProtected(name)) return;
    if (runs.has(name) || table.hasOperation(name)) return;
    const isInvited = ties.invited.includes(name);
    if (isInvited ? !this.#works(footprints.of(family)) : ties.isPermitted(name)) return;
    // The unit must keep its permit when the invitation ends.
    if (isInvited) ties.noteStarted(name);
    this.#options.onAppeared(name);
  }

  /** The heart leaves `bare` members alone, because it would cut off the commands that end their work. */
  #reach(footprint: Footprint, bare: readonly Unit[]): Reach {
    const { family, groups } = footprint;
    if (isOutOfReach(footprint) && this.#works(footprint)) return { controlGroups: [] };
    const spared = bare.flatMap(groupsOfUnit);
    const names = bare.map((unit) => (unit === family.main ? family.name : unit.id));
    const cleansUp = unitsOf(family).some(hasStopCommands);
    return {
      controlGroups: groups.filter((group) => !spared.includes(group)),
      commandPermits: this.#parts.ties.commandPermits(family, names),
      ...(cleansUp && { cleansUp }),
    };
  }

  #containersChanged(name: string): void {
    const { table, ties, footprints } = this.#parts;
    const family = table.last(name);
    if (family === undefined) return;
    const footprint = this.#changed(family, false);
    // Docker can complete a start that a client had asked for just before it was killed.
    const isLate = ties.hasEndedWithLease(name) && footprint.containers.some((it) => it.isRunning);
    if (isLate) void footprints.stopContainers(footprint, 0);
  }
}
