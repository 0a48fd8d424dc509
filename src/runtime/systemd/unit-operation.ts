import { gateOf } from '../../model/lease/gate-number.ts';
import { BY_HAND_LEVEL } from '../../model/levels.ts';
import type { Operation } from '../../model/operation.ts';
import { isPopulated, processesBelow } from '../gate/control-group.ts';
import { describeProcess } from '../gate/proc.ts';
import type { AgentPlaces } from '../resources/find-agents.ts';
import { leaseEnded, ocf } from '../resources/result.ts';
import { type Footprint, type Footprints, hasProcesses } from './footprints.ts';
import type { LeaseEnds } from './lease-ends.ts';
import { type Patience, patienceOf } from './patience.ts';
import type { SystemdBus } from './systemd-bus.ts';
import { NoAnswer, withPatience } from './systemd-connection.ts';
import {
  hasStopCommands,
  isDown,
  isOnItsWayUp,
  isOver,
  isRecovering,
  isWorking,
  type Unit,
} from './unit.ts';
import { type Answer, doubtAbout, whyUnusable } from './unit-doubts.ts';
import { failedStartText, failureText } from './unit-failure.ts';
import { type Family, isWrapper, unitsOf } from './unit-family.ts';
import { complaintOf, serverOfStoppedSocket } from './unit-faults.ts';
import { groupsByName, groupsOfUnit, locatedGroups } from './unit-groups.ts';
import { type JobTime, killGroups, type UnitJobs } from './unit-jobs.ts';
import type { UnitProtection } from './unit-protection.ts';
import type { UnitRuns } from './unit-runs.ts';
import type { UnitTable } from './unit-table.ts';
import type { UnitTies } from './unit-ties.ts';

export interface UnitParts {
  readonly bus: SystemdBus;
  readonly table: UnitTable;
  readonly footprints: Footprints;
  readonly ties: UnitTies;
  readonly protection: UnitProtection;
  readonly runs: UnitRuns;
  readonly jobs: UnitJobs;
  readonly leaseEnds: LeaseEnds;
  readonly places: AgentPlaces;
  /** Resolves when the heart has acknowledged all that is known about the units so far. */
  readonly whenGuarded: () => Promise<void>;
}

/** The steps of a restart use each other's answers. After this time an administrator may have changed the files of the unit. */
const freshMs = 50;
/** How long systemd may take to answer after the end of a job. */
const lastLookMs = 20_000;
const cancelled: Answer = [ocf.error, 'cancelled', 'cancelled'];

/** One operation on the units of a resource. */
export class UnitOperation {
  readonly #parts: UnitParts;
  readonly #operation: Operation;
  readonly #name: string;
  readonly #time: JobTime;

  constructor(parts: UnitParts, operation: Operation, name: string, signal?: AbortSignal) {
    const urgency = operation.action === 'stop' ? 'stop' : 'operation';
    const patience = (): Patience => ({ ...patienceOf(operation.timeoutMs, signal), urgency });
    this.#parts = parts;
    this.#operation = operation;
    this.#name = name;
    this.#time = { patience: patience(), renew: operation.isUnitLimited && patience };
  }

  async answer(): Promise<Answer> {
    try {
      return await this.#perform();
    } catch (error) {
      if (this.#time.patience.signal?.aborted === true) return cancelled;
      const words = error instanceof Error ? error.message : String(error);
      if (!(error instanceof NoAnswer)) return [ocf.error, `systemd: ${words}`];
      const silence = `systemd does not answer (${words})`;
      const isMonitor = this.#operation.action === 'monitor';
      return isMonitor ? this.#withoutSystemd(silence) : [ocf.error, silence, 'timed-out'];
    }
  }

  async #perform(): Promise<Answer> {
    const { table, runs, protection, leaseEnds, ties, footprints } = this.#parts;
    const { action, isServer } = this.#operation;
    const { patience } = this.#time;
    const name = this.#name;
    if (action === 'kill') return await this.#kill();
    if (isServer !== undefined) runs.noteServer(name, isServer);
    if (action === 'stop' || action === 'release' || action === 'adopt') runs.forget(name);
    await withPatience(
      Promise.all([leaseEnds.completed(name), protection.untilLoadable(name)]),
      patience,
    );
    switch (action) {
      case 'start':
        return await table.during(name, () => this.#start());
      case 'stop':
        return await table.during(name, () => this.#stop());
      case 'monitor':
        return await this.#withRelease(await this.#monitor());
      case 'adopt': {
        // Units that are adopted together share one reload only if none of them waits for systemd before it is tied.
        const known = table.last(name);
        if (known !== undefined) await protection.tie(known, gateOf(this.#operation), patience);
        // If the unit has ended meanwhile, the next monitor reports that.
        const family = await this.#underLease(await table.read(name, patience, 0));
        if (ties.holds.of(name)) runs.follow(footprints.of(family), this.#operation.instance);
        return [ocf.ok, `${name} is under the lease`];
      }
      case 'release':
        if (this.#operation.isForMaintenance) await protection.releaseHere(name, patience);
        else await protection.free(name, patience);
        return [ocf.ok, `${name} is released`];
      case 'validate-all':
        return await this.#validate();
      default:
        return [ocf.unimplemented, `class systemd has no operation ${action}`];
    }
  }

  async #validate(): Promise<Answer> {
    const { table, places } = this.#parts;
    const { patience } = this.#time;
    const family = await table.read(this.#name, patience, 0);
    const doubt = await doubtAbout(
      family,
      (id) => table.related(id, family, patience),
      this.#operation.level,
    );
    return whyUnusable(family, places) ?? (doubt ? [ocf.notConfigured, doubt] : [ocf.ok, 'valid']);
  }

  /** Ties the family to its gate, and waits until the heart knows its cgroups. */
  async #underLease(known: Family): Promise<Family> {
    const { protection, footprints, whenGuarded, leaseEnds, ties } = this.#parts;
    const { patience } = this.#time;
    const family = await protection.tie(known, gateOf(this.#operation), patience);
    await footprints.fresh(family);
    if (gateOf(this.#operation) !== undefined) await withPatience(whenGuarded(), patience);
    await withPatience(leaseEnds.completed(this.#name), patience);
    protection.permit(this.#name);
    ties.allowCommands(family);
    return family;
  }

  async #start(): Promise<Answer> {
    const { bus, table, jobs, runs, footprints, places, ties } = this.#parts;
    const name = this.#name;
    const known = await table.read(name, this.#time.patience, freshMs);
    const unusable = whyUnusable(known, places);
    if (unusable !== undefined) return unusable;
    let before = await this.#underLease(known);
    // systemd does nothing for the start of an active unit, even if its server is dead.
    const isDead = isWorking(before.main) && runs.faultOf(footprints.of(before)) !== undefined;
    if (isDead) {
      await jobs.stop(before, this.#time);
      before = await this.#underLease(await table.read(name, this.#time.patience, 0));
    }
    const stray = unitsOf(before).filter((it) =>
      it === before.main ? !isWorking(it) : isDown(it),
    );
    const problem = await killGroups(stray.flatMap(groupsOfUnit));
    if (problem !== undefined) return [ocf.error, problem];
    const startedMs = Date.now();
    let end = await jobs.start(before, this.#time);
    // systemd merges this start with one by hand, which may have been marked to skip just before the permit came.
    if (ties.takeSkip(name)) end = await jobs.start(before, this.#time);
    if (end === 'cancelled') return cancelled;
    const after = await table.read(name, patienceOf(lastLookMs), 0);
    if (end === 'timed-out') return this.#givenUp(after.main);
    if (end === 'assert') return [ocf.error, leaseEnded, 'refused'];
    const footprint = await footprints.fresh(after);
    const isSkipped = end === 'done' && !isWorking(after.main);
    const unmet = isSkipped ? await bus.failedConditions(name, patienceOf(lastLookMs)) : [];
    if (unmet.length > 0)
      return [
        ocf.error,
        `systemd does not start ${name}, because ${unmet.join(' and ')} is not met`,
      ];
    if (!isWorking(after.main))
      return [ocf.error, await failedStartText(name, end, [before.main, after.main], startedMs)];
    const fault = runs.faultOf(footprint);
    const failed = unitsOf(after).find(({ activeState }) => activeState === 'failed');
    if (fault !== undefined && failed !== undefined)
      return [ocf.error, await failedStartText(failed.id, end, [undefined, failed], startedMs)];
    if (fault !== undefined) return [ocf.error, fault];
    runs.follow(footprint, this.#operation.instance);
    return [ocf.ok, `${name} is active`];
  }

  async #stop(): Promise<Answer> {
    const { bus, table, jobs, protection } = this.#parts;
    const name = this.#name;
    protection.revoke(name);
    const before = await table.read(name, this.#time.patience, freshMs);
    if (before.main.loadState === 'not-found' && isDown(before.main))
      return [ocf.ok, `there is no unit ${name}`];
    const end = await jobs.stop(before, this.#time);
    if (end === 'cancelled') return cancelled;
    const last: Patience = { ...patienceOf(lastLookMs), urgency: 'stop' };
    const after = unitsOf(before).every(isOver) ? before : await table.read(name, last, 0);
    if (end === 'timed-out')
      return this.#givenUp(unitsOf(after).find((it) => !isDown(it)) ?? after.main);
    const problem = await jobs.clear(before, this.#operation.timeoutMs / 2);
    if (problem !== undefined) return [ocf.error, problem];
    // systemd takes calls in their order, so a start need not wait for these answers.
    for (const { id, activeState } of unitsOf(after))
      if (activeState === 'failed') bus.resetFailed(id, last).catch(() => {});
    if (!isDown(after.main)) return [ocf.error, failureText(name, end, after.main)];
    await protection.stopped(after, last);
    return [ocf.ok, `${name} is stopped`];
  }

  async #kill(): Promise<Answer> {
    const { table, jobs } = this.#parts;
    const family = table.last(this.#name) ?? (await table.read(this.#name, this.#time.patience));
    const left = await jobs.clear(family, 0);
    return left === undefined ? [ocf.ok, 'killed'] : [ocf.error, left];
  }

  async #monitor(): Promise<Answer> {
    const { table, footprints, runs, ties } = this.#parts;
    const { instance, seeks, level } = this.#operation;
    const name = this.#name;
    const footprint = await footprints.fresh(await table.confirm(name, this.#time.patience));
    const { main } = footprint.family;
    if ((level ?? BY_HAND_LEVEL) < BY_HAND_LEVEL) ties.holds.end(name);
    if (await runs.isStoppedByHand(footprint.family, this.#time.patience)) {
      // A probe does not report the hold to the log, and a new run asks for a monitor that does.
      if (seeks !== undefined && !seeks.isDisarmed) runs.forget(name);
      runs.follow(footprints.of(table.last(name) ?? footprint.family), instance);
      return this.#held;
    }
    // A start that waits without a permit will be skipped.
    const mayComeUp = isOnItsWayUp(main)
      ? !isDown(main) || ties.isPermitted(name)
      : isRecovering(main) && ties.isPermitted(name);
    // The second case is a unit that is restarted together with holdfast.
    if (mayComeUp && (runs.has(name) || ties.hasStarted(name))) {
      runs.follow(footprint, instance);
      return [ocf.ok, `${name} is being restarted`];
    }
    const server = ties.hasStarted(name) && serverOfStoppedSocket(footprint.family);
    if (server) {
      runs.follow(footprint, instance);
      return [ocf.degraded, `${name} is stopped, but ${server.id} still runs`];
    }
    if (isDown(main)) return this.#down(footprint, `${name} is ${main.activeState}`);
    if (!isWorking(main)) return [ocf.error, `${name} is ${main.activeState} (${main.subState})`];
    const fault = await runs.confirmedFault(footprint, this.#time.patience);
    if (fault !== undefined)
      return hasProcesses(footprint) || hasStopCommands(main)
        ? [ocf.error, fault]
        : this.#down(footprint, fault);
    if (!seeks?.isDisarmed)
      runs.follow(footprints.of(table.last(name) ?? footprint.family), instance);
    const complaint = complaintOf(footprint);
    return complaint ? [ocf.degraded, complaint] : [ocf.ok, `${name} is active (${main.subState})`];
  }

  /** M4: a released unit counts as stopped only once it cannot start by itself. */
  async #withRelease(answer: Answer): Promise<Answer> {
    const { ties, table, protection } = this.#parts;
    const [exitCode, reason] = answer;
    if (exitCode !== ocf.notRunning || !ties.isReleased(this.#name)) return answer;
    if (this.#operation.seeks?.keepsUnit) return [exitCode, reason, 'released'];
    const { patience } = this.#time;
    const isTied = await protection.takeBack(await table.read(this.#name, patience), patience);
    return isTied ? answer : [ocf.error, 'it is just starting', 'cancelled'];
  }

  get #held(): Answer {
    return [ocf.degraded, `${this.#name} was stopped by hand`, 'held'];
  }

  /** A resource is stopped only if all that does its work is. An exporter that each node starts at boot does not count. */
  #down({ family, groups }: Footprint, state: string): Answer {
    const companions = family.members.filter(
      ({ role }) => role === 'companion' && !isWrapper(family),
    );
    const ignored = companions.flatMap(({ unit }) => groupsOfUnit(unit));
    const left = locatedGroups(groups.filter((it) => !ignored.includes(it))).flatMap(
      processesBelow,
    );
    const names = left.slice(0, 3).map(describeProcess).join(', ');
    if (left.length > 0) return [ocf.error, `${state}, but its processes are left: ${names}`];
    // A probe, or a check of what may have ended: only an order starts it from here on.
    if (this.#operation.meta.interval === '0') this.#parts.protection.revoke(this.#name);
    return [ocf.notRunning, state];
  }

  /** The kernel still shows what runs. If that is not enough, the answer is `cancelled`: it concludes nothing, and is asked for again. */
  #withoutSystemd(silence: string): Answer {
    const { table, footprints, ties } = this.#parts;
    const name = this.#name;
    if (ties.isReleased(name)) return [ocf.error, silence, 'cancelled'];
    const family = table.last(name);
    const groups = family === undefined ? groupsByName(name) : footprints.of(family).groups;
    const isEmpty = !locatedGroups(groups).some(isPopulated);
    if (isEmpty && ties.holds.of(name) && !ties.hasEndedWithLease(name)) return this.#held;
    const units = family === undefined ? [] : unitsOf(family);
    const hadServer = units.some(
      (it) => it.subState === 'running' && it.mainPid !== 0 && it.triggeredBy.length === 0,
    );
    const staysDown =
      family !== undefined &&
      units.every(isDown) &&
      ties.hasAddition(name) &&
      !ties.isPermitted(name);
    if (isEmpty && (hadServer || staysDown || ties.hasEndedWithLease(name)))
      return [ocf.notRunning, `${silence}; no process of ${name} is left`];
    if (!ties.hasStarted(name) || ties.hasEndedWithLease(name))
      return [ocf.error, silence, 'cancelled'];
    return [ocf.degraded, isEmpty ? silence : `${silence}; the processes of ${name} run`];
  }

  #givenUp({ activeState, subState }: Unit): Answer {
    const seconds = this.#operation.timeoutMs / 1000;
    return [
      ocf.error,
      `no end within ${seconds} s; the unit is ${activeState} (${subState})`,
      'timed-out',
    ];
  }
}
