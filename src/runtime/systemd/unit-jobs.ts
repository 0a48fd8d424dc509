import { isPopulated, processesBelow, writeControl } from '../gate/control-group.ts';
import { killUnit } from '../gate/freezer.ts';
import { describeProcess } from '../gate/proc.ts';
import { pause } from '../resources/command.ts';
import type { Footprints } from './footprints.ts';
import type { Patience } from './patience.ts';
import type { JobResult, SystemdBus } from './systemd-bus.ts';
import { NoAnswer } from './systemd-connection.ts';
import { isDown, isOver, isWorking, typeOf, type Unit } from './unit.ts';
import { type Family, isServiceOrTrigger, unitsOf } from './unit-family.ts';
import { locatedGroups } from './unit-groups.ts';
import type { UnitTable } from './unit-table.ts';

/** How long the jobs of an operation may take. `renew`: as in `SystemdBus.runJob`. */
export interface JobTime {
  readonly patience: Patience;
  readonly renew?: (() => Patience) | undefined;
}

/** A start within this time after the stop is a restart. */
const RESTART_MS = 600_000;
const leftoverMs = 2_000;
const pollMs = 20;

/** Starts and stops all units of a family. */
export class UnitJobs {
  readonly #bus: SystemdBus;
  readonly #table: UnitTable;
  readonly #footprints: Footprints;
  /** For each family: the units that ran beside it, and that systemd stops with it but does not start with it. */
  readonly #beside = new Map<string, { readonly ids: readonly string[]; readonly atMs: number }>();

  constructor(bus: SystemdBus, table: UnitTable, footprints: Footprints) {
    this.#bus = bus;
    this.#table = table;
    this.#footprints = footprints;
  }

  /** Call it while the family works: after a crash, systemd has already stopped what is bound to it. */
  noteRunning({ name, members, sockets }: Family): void {
    const companions = members.flatMap(({ unit, role }) => (role === 'companion' ? unit : []));
    const ids = [...companions, ...sockets].filter(isWorking).map(({ id }) => id);
    this.#beside.set(name, { ids, atMs: Infinity });
  }

  forget(name: string): void {
    this.#beside.delete(name);
  }

  /** Sockets come first, because systemd refuses a socket whose service is already running. */
  async start(family: Family, time: JobTime): Promise<JobResult> {
    const { name, main } = family;
    const { ids = [], atMs = -Infinity } = this.#beside.get(name) ?? {};
    const isRestart = performance.now() - atMs < RESTART_MS;
    const beside = isRestart ? ids : [];
    const sockets = [...family.sockets, ...unitsOf(family)]
      .filter((unit) => unit !== main && typeOf(unit.id) === 'socket' && !isWorking(unit))
      .filter(({ id, fileState }) => fileState === 'enabled' || beside.includes(id));
    await Promise.all(sockets.map(({ id }) => this.#optional('StartUnit', id, time)));
    const end = await this.#bus.runJob('StartUnit', name, time.patience, time.renew);
    if (end !== 'done') return end;
    // As with `systemctl restart`, nothing waits for these.
    const later = { patience: time.renew?.() ?? time.patience };
    for (const id of beside) this.#optional('StartUnit', id, later).catch(() => {});
    // The repair of a crash brings back only what was running.
    if (!isRestart || main.wasStopped) this.#startEnabled(family, later).catch(() => {});
    return end;
  }

  /** The enabled units that need this one were held back with it at the boot. */
  async #startEnabled(family: Family, time: JobTime): Promise<void> {
    const isEnabled = ({ fileState }: Unit): boolean => fileState === 'enabled';
    const own = family.members.flatMap(({ unit, role }) =>
      role === 'companion' && isEnabled(unit) ? unit : [],
    );
    const ids = [
      ...own.map(({ id }) => id),
      ...(await this.#dependants(family, time.patience, isEnabled)),
    ];
    await Promise.all(ids.map((id) => this.#optional('StartUnit', id, time)));
  }

  /** The job of a unit does not wait for those of its parts, which need their own time to stop. */
  async stop(family: Family, time: JobTime): Promise<JobResult> {
    const { name, main } = family;
    const dependants = isOver(main) ? [] : await this.#dependants(family, time.patience, isWorking);
    this.#noteStopped(name, dependants);
    // A unit that has died is started faster without a stop job that does nothing.
    const end = isOver(main)
      ? 'done'
      : await this.#bus.runJob('StopUnit', name, time.patience, time.renew);
    if (end === 'cancelled' || end === 'timed-out') return end;
    const units = [...unitsOf(family).slice(1), ...family.sockets];
    // A timer may have started its service since the family was read.
    const others = units
      .filter((unit) => !isOver(unit) || unit.triggeredBy.length > 0)
      .map(({ id }) => id);
    const later = { ...time, patience: time.renew?.() ?? time.patience };
    const ends = await Promise.all(
      [...others, ...this.#footprints.of(family).strays].map((id) =>
        this.#optional('StopUnit', id, later),
      ),
    );
    return ends.find((it) => it === 'cancelled' || it === 'timed-out') ?? end;
  }

  /**
   * Stops all units of a family at the same time, because the lease has ended.
   * @param sparesStarts a start that has not begun is left to be skipped, because it has no permit. Its cancellation would fail systemctl.
   */
  async abort(family: Family, patience: Patience, sparesStarts: boolean): Promise<void> {
    this.#noteStopped(family.name, []);
    const members = unitsOf(family).filter((unit) => !(sparesStarts && isDown(unit)));
    const units = [...members, ...family.sockets].filter((unit) => !isOver(unit));
    const ids = [...units.map(({ id }) => id), ...this.#footprints.of(family).strays];
    await Promise.all(ids.map((id) => this.#bus.stopAlone(id, patience)));
  }

  #noteStopped(name: string, dependants: readonly string[]): void {
    const { ids = [], atMs = Infinity } = this.#beside.get(name) ?? {};
    const all = [...new Set([...ids, ...dependants])];
    this.#beside.set(name, { ids: all, atMs: Math.min(atMs, performance.now()) });
  }

  /**
   * Ends the containers and processes that are left of a family. It needs no answer of systemd.
   * @param timeoutMs the time for containers to stop by themselves
   * @returns a description of processes that cannot be killed
   */
  async clear(family: Family, timeoutMs: number): Promise<string | undefined> {
    const footprint = await this.#footprints.fresh(family);
    await this.#footprints.stopContainers(footprint, timeoutMs);
    return await killGroups(locatedGroups(footprint.groups));
  }

  /** The units outside the family that require it, directly or through others. */
  async #dependants(
    family: Family,
    patience: Patience,
    isMeant: (unit: Unit) => boolean,
  ): Promise<readonly string[]> {
    const own = new Set(unitsOf(family).map(({ id }) => id));
    const asked = new Set(unitsOf(family).flatMap(({ requiredBy }) => requiredBy));
    const found: Unit[] = [];
    for (const id of asked) {
      if (own.has(id) || !isServiceOrTrigger(id) || this.#table.isResource(id)) continue;
      if (family.templates.includes(id.replace(/@.*\./, '@.'))) continue;
      const unit = await this.#table.related(id, family, patience);
      if (!isMeant(unit)) continue;
      found.push(unit);
      for (const next of [...unit.requiredBy, ...unit.parts]) asked.add(next);
    }
    return found.map(({ id }) => id);
  }

  /** systemd refuses a job for a unit that is gone, or has `RefuseManualStop=`. Its processes are killed then. */
  async #optional(method: 'StartUnit' | 'StopUnit', id: string, time: JobTime): Promise<JobResult> {
    try {
      return await this.#bus.runJob(method, id, time.patience, time.renew);
    } catch (error) {
      if (error instanceof NoAnswer) throw error;
      return 'refused';
    }
  }
}

/** Returns a description of processes that cannot be killed. */
export async function killGroups(groups: readonly string[]): Promise<string | undefined> {
  const until = performance.now() + leftoverMs;
  // Most processes end within a millisecond of their signal.
  for (let waitMs = 1; groups.some(isPopulated); waitMs = Math.min(2 * waitMs, pollMs)) {
    if (performance.now() > until)
      return `cannot be killed: ${groups.flatMap(processesBelow).map(describeProcess).join(', ')}`;
    for (const group of groups) killUnit(group);
    await pause(waitMs);
  }
  // A heart of an earlier release leaves the group of a killed unit frozen.
  for (const group of groups) writeControl(group, 'cgroup.freeze', '0');
  return undefined;
}
