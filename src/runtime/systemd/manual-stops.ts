import { constants } from 'node:os';
import { withLoggedStop } from './logged-stops.ts';
import type { Patience } from './patience.ts';
import { isWorking, typeOf, type Unit } from './unit.ts';
import { type Family, isWrapper, unitsOf } from './unit-family.ts';
import { isDaemon, serverOfStoppedSocket } from './unit-faults.ts';
import type { UnitTable } from './unit-table.ts';
import type { UnitTies } from './unit-ties.ts';

/** Without `After=`, a dependency begins its stop just before the units that require it. */
const SAME_STOP_MS = 1000;
/** With `Type=simple` each start succeeds at first, and a bad file shows a moment later. */
const START_MS = 5000;

/**
 * The units that a person has stopped on their owner (docs/dev/adr/0158). Such a unit keeps its permit, and is no failure.
 *
 * Invariant: a hold ends when the server has survived a start, crashes after one, reaches its start limit, or loses its permit. It outlasts a restart of the agent.
 */
export class ManualStops {
  readonly #table: Pick<UnitTable, 'related'>;
  readonly #ties: UnitTies;
  #holdable: ReadonlySet<string> = new Set();

  constructor(table: Pick<UnitTable, 'related'>, ties: UnitTies) {
    this.#table = table;
    this.#ties = ties;
  }

  /** From now on a hold can begin for exactly these units. */
  allow(names: Iterable<string>): void {
    this.#holdable = new Set(names);
  }

  /** A start that fails does not end a hold, because the person is still at work, unless systemd refuses further starts. */
  isHeld(family: Family): boolean {
    const { name, main } = family;
    const hold = this.#ties.holds.of(name);
    if (hold === undefined) return false;
    const isServer = (unit: Unit): boolean =>
      hold.isWrapped
        ? unit !== main &&
          typeOf(unit.id) === 'service' &&
          (unit.type !== 'oneshot' || unit.remains)
        : unit === main;
    const servers = unitsOf(family).filter(isServer);
    const started = servers.filter((it) => it.activeSinceMs > hold.sinceMs);
    const isGivenUp =
      (isWorking(main) || !hold.isWrapped) &&
      servers.some((it) => hasReachedLimit(it, hold.sinceMs));
    const isUp = isWorking(main) && started.some(isWorking);
    const isBack = isWorking(main) || main.activeSinceMs > hold.sinceMs;
    if (
      !(this.#isOwned(name) || this.#ties.isReleased(name)) ||
      isGivenUp ||
      (isBack && started.some((it) => hasSurvivedStart(it) || wasKilled(it)))
    ) {
      this.#ties.holds.end(name);
      return false;
    }
    this.#ties.holds.showEnabled(hold, !isUp);
    return !isUp;
  }

  /** The units that may have been stopped by hand: the main unit, or all `servers` behind a wrapper. */
  suspects(family: Family, servers: ReadonlySet<string>): readonly Unit[] {
    return this.#holdable.has(family.name) ? this.#stopped(family, servers) : [];
  }

  /** Whether a stop by hand has ended the run of a family, even if no hold can begin for it. */
  async hasEnded(
    family: Family,
    servers: ReadonlySet<string>,
    patience: Patience,
  ): Promise<boolean> {
    const stopped = this.#stopped(family, servers);
    return stopped.length > 0 && !(await this.#hasOtherCause(family, stopped, patience, false));
  }

  #stopped(family: Family, servers: ReadonlySet<string>): readonly Unit[] {
    const { name, main } = family;
    if (serverOfStoppedSocket(family)) return [];
    const isOnlyWrapper = isWorking(main) && isWrapper(family);
    const units = isOnlyWrapper ? unitsOf(family).filter(({ id }) => servers.has(id)) : [main];
    const areStopped = units.every((it) => it.wasStopped && !isWorking(it));
    return areStopped && !main.stopsWhenUnneeded && this.#isOwned(name) ? units : [];
  }

  /** Begins a hold unless a dependency has caused the stop. Returns whether it has. */
  async hold(
    family: Family,
    suspects: readonly Unit[],
    patience: Patience,
    isUnseen = false,
  ): Promise<boolean> {
    if (suspects.length === 0 || (await this.#hasOtherCause(family, suspects, patience, isUnseen)))
      return false;
    const { name, main, members } = family;
    const isWrapped =
      !suspects.includes(main) ||
      (isWrapper(family) &&
        members.some(({ role, unit }) => role === 'part' && isDaemon(unit) && unit.wasStopped));
    const sinceMs = Math.max(...suspects.map((it) => it.activeUntilMs));
    this.#ties.holds.begin(name, { id: main.id, sinceMs, isWrapped });
    return this.isHeld(family);
  }

  /** The same for a unit that this agent has never seen running. */
  async holdUnseen(
    family: Family,
    servers: ReadonlySet<string>,
    patience: Patience,
  ): Promise<boolean> {
    if (!this.#holdable.has(family.name) || !this.#isOwned(family.name)) return false;
    const members = await Promise.all(
      family.members.map(async (it) => ({ ...it, unit: await withLoggedStop(it.unit) })),
    );
    const main = members.find(({ role }) => role === 'main')?.unit ?? family.main;
    const logged = { ...family, main, members };
    return await this.hold(logged, this.suspects(logged, servers), patience, true);
  }

  /** A stop by hand of another unit of the cluster is no such cause: a repair would start that unit again. */
  async #hasOtherCause(
    family: Family,
    suspects: readonly Unit[],
    patience: Patience,
    isUnseen: boolean,
  ): Promise<boolean> {
    const stopped = new Map(suspects.map((unit) => [unit.id, unit]));
    for (const unit of stopped.values()) {
      const ids = unit.stopsWith.filter((id) => typeOf(id) !== 'slice' && !stopped.has(id));
      const all = await Promise.all(ids.map((id) => this.#table.related(id, family, patience)));
      // systemd forgets the times of a stopped unit that no agent refers to.
      const causes = all.filter((it) => hasTakenDown(it, unit) || (isUnseen && !isWorking(it)));
      for (const other of isUnseen ? await Promise.all(causes.map(withLoggedStop)) : causes) {
        const name = other.id === family.main.id ? family.name : other.id;
        const isOwned = [name, ...this.#ties.wholesOf(name)].some((it) => this.#isOwned(it));
        if (!isOwned || !other.wasStopped) return true;
        stopped.set(other.id, other);
      }
    }
    return false;
  }

  /** The cluster takes the permit away before each stop of its own. */
  #isOwned(name: string): boolean {
    return this.#ties.hasStarted(name) && !this.#ties.hasEndedWithLease(name);
  }
}

function hasSurvivedStart(unit: Unit): boolean {
  const untilMs = isWorking(unit) ? Number(process.hrtime.bigint()) / 1e6 : unit.activeUntilMs;
  return untilMs - unit.activeSinceMs >= START_MS;
}

/**
 * Whether systemd has given up on a unit since that time. If its own restarts reach the limit, the result stays that of the last run
 * (service.c), so only the lack of another restart shows it.
 */
function hasReachedLimit(unit: Unit, sinceMs: number): boolean {
  const { activeState, subState, job, result, restartsFailed = false, wasStopped } = unit;
  if (activeState !== 'failed' || subState.includes('auto-restart') || job !== undefined)
    return false;
  return result === 'start-limit-hit'
    ? unit.changedAtUs / 1000 > sinceMs
    : restartsFailed && !wasStopped && unit.triedAtMs > sinceMs;
}

/** A server that rejects its files exits by itself. systemd counts a death by SIGTERM as a success. */
function wasKilled(unit: Unit): boolean {
  const { result, exitStatus, job, wasStopped } = unit;
  if (isWorking(unit) || job !== undefined || wasStopped) return false;
  return result === 'success'
    ? exitStatus === constants.signals.SIGTERM
    : ['signal', 'core-dump', 'oom-kill', 'watchdog'].includes(result);
}

/** A required unit that has crashed long ago, or was only needed for this one, has not stopped it. */
function hasTakenDown(dependency: Unit, unit: Unit): boolean {
  const { id, job, activeUntilMs, stopsWhenUnneeded } = dependency;
  const endMs = isWorking(unit) ? Infinity : unit.activeUntilMs;
  const hasEnded = activeUntilMs > unit.activeSinceMs;
  if (unit.bindsTo.includes(id) && hasEnded && activeUntilMs <= endMs) return true;
  return (
    !stopsWhenUnneeded && (job === 'stop' || (hasEnded && activeUntilMs > endMs - SAME_STOP_MS))
  );
}
