/**
 * The work of one instance on this node, one operation at a time. When nothing runs, the first item of this list that
 * exists begins:
 *
 *   1. the next step of a stop that failed (`forced-stop.ts`)
 *   2. a demotion without an order, because the lease of the node has ended
 *   3. a notification about other copies of the clone
 *   4. an order, after its delay
 *   5. a step of a local restart (`local-restart.ts`)
 *   6. a monitor that is due, or one because the instance may have ended unnoticed
 *
 * So an order that may not begin yet holds back the monitors. Items 2, 4 and 5 cancel a running monitor; nothing else is
 * cancelled. An operation without a result `ANSWER_GRACE_MS` after its timeout counts as timed out.
 *
 * After the result of an order the queue waits until the log has no order for the instance (`#awaitsLog`). Until then
 * the owner and the role in the duties may be outdated: no monitor begins, and if the runtime reports the end of the
 * instance, a monitor checks that afterwards.
 *
 * While the instance is paused, nothing begins and nothing is concluded. Afterwards a monitor checks it, and an operation
 * of an order that has failed meanwhile, for example by its timeout, begins again.
 *
 * Invariants:
 *  - An order that was begun or answered here does not begin again (`knows`).
 *  - After a failure is reported, no monitor begins under that assignment, and no other failure is reported, unless the log
 *    takes the failure back.
 */

import { assert } from '../../base/assert.ts';
import { addMs, type Instant } from '../../base/instant.ts';
import type { MonitorConfig } from '../../model/config.ts';
import type { InstanceId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { monitorsOf } from '../../model/resources/monitors.ts';
import { beginnings, type Order } from '../../model/status.ts';
import type {
  ExecutorEffect,
  ExecutorInput,
  OrderedWork,
  OwnedInstance,
  Work,
} from './executor-io.ts';
import { afterStop, lacksTools, type StopStep } from './forced-stop.ts';
import { LocalRestart } from './local-restart.ts';
import type { Notice } from './notices.ts';
import {
  monitorOperation,
  notifyOperation,
  orderedOperation,
  restartOperation,
  selfDemotion,
  stopStepOperation,
} from './operations.ts';
import { RecurringChecks } from './recurring-checks.ts';
import { checkReason, complaintOf, isActive, isHealthy, wasChangedByHand } from './role-check.ts';

/** Time after its own timeout at which an operation without a result is given up. */
const ANSWER_GRACE_MS = 10_000;
/** The time for a unit whose own limit is `infinity`: a week. */
const UNIT_LIMIT_MS = 7 * 86_400_000;
/** OCF exit codes of a demotion, and of the monitor after it, that prove that a copy is no longer promoted. */
const DEMOTED: readonly number[] = [0, 7, 190];

/** The assignment and role that a monitor checks, and the monitor. */
interface Checked extends Pick<OwnedInstance, 'assignment' | 'role' | 'isFinished'> {
  readonly monitor: MonitorConfig;
}

/** The node owns the instance (`owned`), or checks that it does not run here (`absent`), or neither. */
interface Place {
  readonly owned: OwnedInstance | undefined;
  readonly absent: Work | undefined;
}

/** An order that is being carried out. */
interface Task {
  readonly order: Order;
  readonly work: Work;
  /** The current step of a stop, which may take several operations. */
  readonly step: StopStep;
  /** The result of the first operation of a stop. */
  readonly first: OperationResult | undefined;
  /** The order no longer exists, and a later one may have its id. */
  readonly isAbandoned?: true;
}

interface Running {
  readonly operation: Operation;
  /** Undefined: the operation has no order, for example a monitor. */
  readonly task?: Task;
  /** Set for a monitor of an owned instance. */
  readonly checked?: Checked;
  /** Set for a monitor of an instance that should not run here. */
  readonly isForAbsent?: true;
  /** Set for a demotion without an order. */
  readonly demotion?: Demotion;
  readonly notice?: Notice;
  /** Set for a step of a local restart, until an order takes it over. */
  readonly restart?: LocalRestart;
  /** Another part of the node has asked for it. */
  readonly isErrand?: true;
  readonly answerBy: Instant;
  cancelled: boolean;
  /** It has stood still in a pause. */
  wasPaused?: true;
}

/** A node without a lease demotes a promoted copy, then checks with a monitor that it is demoted (`look`). */
interface Demotion {
  readonly assignment: number;
  readonly step: 'demote' | 'look' | 'over';
}

/** What a queue needs to know to begin an operation. */
export interface Turn {
  readonly incarnation: number;
  readonly gateOpen: boolean;
  readonly gateShut: boolean;
  readonly now: Instant;
  /** Whether an order may begin now; `isExclusive`: it begins something that may run only once in the cluster. */
  readonly mayBegin: (order: Order, isExclusive: boolean) => boolean;
  /** Whether the node has room for one more operation. If not, the executor wakes when there is room. */
  readonly hasRoom: (operation: Operation) => boolean;
  readonly nextId: () => number;
}

export class InstanceQueue {
  readonly #instance: InstanceId;
  #running: Running | undefined;
  #waiting: OrderedWork | undefined;
  /** Until then the order waits for the clients of the instance to leave. */
  #delayedUntil: Instant | undefined;
  /** Notifications that the copy has yet to get, oldest first. */
  #notices: Notice[] = [];
  /** An order was answered and is still in the log. */
  #awaitsLog = false;
  /** The next step of an order that needs more than one operation. */
  #next: Task | undefined;
  #owned: OwnedInstance | undefined;
  #absent: Work | undefined;
  readonly #checks: RecurringChecks;
  /** The assignment whose failure was reported. */
  #reported: number | undefined;
  /** `by-start`: the host watches what it has started, without waiting for the log. */
  #watched: boolean | 'by-start' = false;
  /** The runtime reported an end while an order was in progress: caused by the order, or not. */
  #endedMeanwhile = false;
  /** A monitor is due, and the node has no room for it. */
  #isHeldUp = false;
  #answered = 0;
  /** The agent could not even begin the latest start, because its tools are missing. */
  #isUnbegun = false;
  /** The demotion without an order under the present assignment, since the gate was shut. */
  #demotion: Demotion | undefined;
  #isGatePaused = false;
  #isGateShut = false;
  /** The restart that the log has neither confirmed nor turned down. */
  #restart: LocalRestart | undefined;

  /** `place`: as in `RecurringChecks`. */
  constructor(instance: InstanceId, place?: number) {
    this.#checks = new RecurringChecks(place);
    this.#instance = instance;
  }

  get instance(): InstanceId {
    return this.#instance;
  }

  /** A monitor runs whose result counts. */
  get isChecking(): boolean {
    return this.#running?.checked !== undefined && !this.#running.wasPaused;
  }

  get #isPaused(): boolean {
    const work = (this.#owned ?? this.#running?.task ?? this.#running?.restart ?? this.#next)?.work;
    return this.#isGatePaused && work?.isOnlyPaused === true;
  }

  followPause(isGatePaused: boolean, now: Instant): void {
    const wasPaused = this.#isPaused;
    this.#isGatePaused = isGatePaused;
    if (this.#isPaused && this.#running !== undefined) this.#running.wasPaused = true;
    if (!wasPaused || isGatePaused) return;
    this.doubt(now);
    this.#running &&= { ...this.#running, answerBy: answerTime(this.#running.operation, now) };
  }

  /** Checks everything: for tests and the simulator. */
  assertInvariants(): void {
    const begun = this.#begun;
    const waiting = this.#waiting?.order.id;
    const isNew = waiting === undefined || (waiting > this.#answered && waiting !== begun);
    assert(isNew, 'executor: an order would begin again');
    assert(begun === undefined || begun > this.#answered, 'executor: an order is answered twice');
    assert(this.#running === undefined || this.#next === undefined, 'executor: a stop runs twice');
  }

  get isBusy(): boolean {
    return (this.#running ?? this.#next) !== undefined;
  }

  beginErrand(operation: Operation, now: Instant): void {
    this.#run(operation, { isErrand: true }, now);
  }

  /** Nothing runs, waits or is owned: the queue may be deleted. */
  get idle(): boolean {
    const isBusy = this.isBusy || this.#notices.length > 0;
    const isPlaced = this.#owned !== undefined || this.#absent !== undefined;
    return !isBusy && this.#waiting === undefined && !isPlaced;
  }

  /** Whether this queue has begun or answered the order; then it does not begin again. */
  knows(order: Order): boolean {
    return order.id <= this.#answered || this.#begun === order.id;
  }

  /** The id of the order that is being carried out. */
  get #begun(): number | undefined {
    const task = this.#running?.task ?? this.#next;
    return task?.isAbandoned ? undefined : task?.order.id;
  }

  /** The stop that is under way, in any of its steps. */
  get stop(): Order | undefined {
    const order = (this.#running?.task ?? this.#next)?.order;
    return order?.action === 'stop' ? order : undefined;
  }

  get hasUnorderedStart(): boolean {
    return this.#running?.restart !== undefined && this.#running.operation.action === 'start';
  }

  /** Asks for a step of the local restart after the failure that was reported under this assignment. */
  restart(assignment: number, action: 'stop' | 'start'): void {
    const owned = this.#owned;
    if (owned?.assignment !== assignment || this.#reported !== assignment) return;
    if (action === 'stop') this.#restart ??= new LocalRestart(assignment, owned.work);
    else this.#restart?.askStart();
  }

  /** A step that has begun is finished. Its result does not count, so a later order repeats it. */
  forgetRestart(): void {
    this.#restart = undefined;
  }

  /** Forgets all ids of orders. What has begun is finished, but its result is not reported. */
  abandonOrders(): void {
    this.#answered = 0;
    this.#reported = undefined;
    this.#restart = undefined;
    this.#next &&= { ...this.#next, isAbandoned: true };
    if (this.#running === undefined) return;
    const { task, checked: _, ...running } = this.#running;
    this.#running =
      task === undefined ? running : { ...running, task: { ...task, isAbandoned: true } };
  }

  deadline(): Instant | undefined {
    if (this.#isPaused) return undefined;
    if (this.#running !== undefined) return this.#running.answerBy;
    // Any other order that has not begun waits for new duties or for room, and monitors wait for the order.
    if (this.#waiting !== undefined) return this.#delayedUntil;
    if (this.#isHeldUp) return undefined;
    return this.#mayCheck() ? this.#checks.deadline() : undefined;
  }

  /** After a reported failure no monitor begins under the same assignment. */
  #mayCheck(): boolean {
    const owned = this.#owned;
    if (this.#awaitsLog) return false;
    if (owned === undefined) return this.#absent !== undefined;
    return !owned.failed && this.#reported !== owned.assignment;
  }

  /**
   * Takes over the duties for this instance.
   * @param waiting the next order to carry out, if any
   * @param isPending whether the log contains an order for the instance
   */
  assign(
    { owned, absent }: Place,
    waiting: OrderedWork | undefined,
    isPending: boolean,
    now: Instant,
  ): ExecutorEffect[] {
    const effects = this.#followRestart(owned, waiting);
    if (owned === undefined || owned.failed) this.#reported = undefined;
    if (!isPending) this.#awaitsLog = false;
    this.#schedule({ owned, absent }, now);
    if (wasChangedByHand(this.#owned, owned)) this.doubt(now);
    this.#owned = owned;
    this.#absent = absent;
    if (!isPending && this.#restart === undefined) {
      if (owned === undefined) this.#checks.trust();
      else if (this.#endedMeanwhile) this.doubt(now);
      this.#endedMeanwhile = false;
    }
    this.#expect(waiting !== undefined && !this.knows(waiting.order) ? waiting : undefined, now);
    const watch = owned !== undefined && !owned.failed;
    const isUndecided = this.#watched === 'by-start' && isPending && !watch;
    if (watch !== this.#watched && !isUndecided) {
      this.#watched = watch;
      const primitive = owned?.work.primitive;
      effects.push({ kind: 'watch', instance: this.#instance, primitive, on: watch });
    }
    return effects;
  }

  /** Ends the local restart when the log has an order for the instance, or its failure. The order that confirms it takes over the start. */
  #followRestart(
    owned: OwnedInstance | undefined,
    waiting: OrderedWork | undefined,
  ): ExecutorEffect[] {
    const restart = this.#restart;
    if (restart === undefined) return [];
    if (owned?.assignment === restart.assignment && !owned.failed && !waiting) return [];
    this.#restart = undefined;
    if (waiting?.order.restartOf !== restart.assignment || !restart.hasBegunStart) return [];
    this.#watched = 'by-start';
    const task: Task = { order: waiting.order, work: restart.work, step: 'stop', first: undefined };
    if (restart.started === undefined) {
      this.#takeOver(task);
      return [];
    }
    const { result, endedAt } = restart.started;
    return this.#finishTask(task, result).map((answer) => ({ ...answer, endedAt }));
  }

  /** The running step of a local restart becomes the operation of an order. */
  #takeOver(task: Task): void {
    assert(this.#running?.restart !== undefined, 'executor: a step of a restart runs');
    const { restart: _, ...running } = this.#running;
    this.#running = { ...running, task };
  }

  /** The stop of a restart was too slow, and the leader has ordered one: it need not run twice. */
  #takeOverStop({ mayBegin }: Turn): void {
    const { order, work, veto } = this.#waiting ?? {};
    const { restart, operation } = this.#running ?? {};
    if (restart === undefined || operation?.action !== 'stop' || order?.action !== 'stop') return;
    const isSame = work !== undefined && order.incarnation === operation.incarnation;
    if (!isSame || veto !== undefined || !mayBegin(order, false)) return;
    this.#waiting = undefined;
    this.#takeOver({ order, work, step: 'stop', first: undefined });
  }

  #expect(next: OrderedWork | undefined, now: Instant): void {
    const isNew = next?.order.id !== this.#waiting?.order.id;
    this.#waiting = next;
    const { delayMs } = next ?? {};
    // An instance that has failed in the meantime has no clients.
    if (delayMs === undefined) this.#delayedUntil = undefined;
    else if (isNew) this.#delayedUntil = addMs(now, delayMs);
  }

  #schedule({ owned, absent }: Place, now: Instant): void {
    const before = this.#owned;
    const work = owned?.work ?? absent;
    const workBefore = before?.work ?? this.#absent;
    const isNew = owned?.assignment !== before?.assignment;
    const isOther = isNew || owned?.role !== before?.role;
    const wanted = work?.primitive.operations.monitors;
    if (!isOther && wanted === workBefore?.primitive.operations.monitors) return;
    const monitors =
      work === undefined ? [] : monitorsOf(work.primitive, work.shape, owned?.role ?? 'stopped');
    // After a start by this agent the first monitor waits for its interval. What this agent found running is checked
    // immediately.
    const isFound = isNew && owned !== undefined && this.#answered !== owned.assignment;
    this.#checks.follow(monitors, isOther, isFound ? 0 : undefined, now);
  }

  /** The instance may have ended unnoticed: a monitor runs as soon as possible. */
  doubt(now: Instant): void {
    this.#checks.doubt(this.#running !== undefined, now);
  }

  /** Begins the next operation if that is possible now. */
  advance(turn: Turn): ExecutorEffect[] {
    const { incarnation, gateShut, now, nextId } = turn;
    this.#isHeldUp = false;
    this.#isGateShut = gateShut;
    if (this.#isPaused) return [];
    const effects: ExecutorEffect[] = [];
    this.#planDemotion(gateShut);
    // H7: its gate may be open again. A stop is completed in any case.
    const { order } = this.#next ?? {};
    if (order?.action !== 'stop' && order?.incarnation !== incarnation) this.#next = undefined;
    this.#takeOverStop(turn);
    if (this.#running !== undefined) {
      if (now < this.#running.answerBy) return this.#makeWay();
      effects.push(...this.#giveUp(this.#running, now));
    }
    if (this.#next !== undefined) effects.push(this.#goOn(this.#next, now, nextId));
    else if (this.#isToDemote) effects.push(...this.#demoteAlone(incarnation, now, nextId));
    else if (this.#notices.length > 0) effects.push(...this.#notify(incarnation, now, nextId));
    else if (this.#waiting !== undefined) effects.push(...this.#beginOrder(turn));
    else if (this.#restart !== undefined) effects.push(...this.#goOnRestart(this.#restart, turn));
    else effects.push(...this.#beginCheck(turn));
    return effects;
  }

  #giveUp({ operation }: Running, now: Instant): ExecutorEffect[] {
    // The monitor of a unit or an address never asks a service, so only this agent can have been too slow.
    const { isInstant, unit } = kindOf(operation.agent);
    const isOwnDelay = operation.action === 'monitor' && (isInstant || unit !== undefined);
    const result: OperationResult = {
      status: isOwnDelay ? 'cancelled' : 'timed-out',
      exitCode: 1,
      reason: 'the operation was never answered',
      stdout: '',
      stderr: '',
      durationMs: operation.timeoutMs,
    };
    return this.finish(result, now);
  }

  /**
   * Cancels a running monitor if the instance itself is to change. A notification waits: some monitors reconfigure their
   * server, and the next one does not complete what a killed one has begun.
   */
  #makeWay(): ExecutorEffect[] {
    const running = this.#running;
    assert(running !== undefined, 'executor: something runs');
    const isCheck = running.task === undefined;
    const isAsked = this.#waiting !== undefined || this.#isToDemote || this.#restart !== undefined;
    const isBound =
      running.operation.action !== 'monitor' || (running.demotion ?? running.restart) !== undefined;
    if (!isCheck || isBound || running.cancelled || !isAsked) return [];
    running.cancelled = true;
    return [{ kind: 'cancel', operation: running.operation.id }];
  }

  /** The lease has ended: a promoted copy must be demoted, and no order for that can arrive. */
  #planDemotion(gateShut: boolean): void {
    const owned = this.#owned;
    const isWanted = gateShut && owned?.role === 'promoted' && owned.work.isOnlyDemoted;
    if (!isWanted) this.#demotion = undefined;
    else if (this.#demotion?.assignment !== owned.assignment) {
      this.#demotion = { assignment: owned.assignment, step: 'demote' };
    }
  }

  get #isToDemote(): boolean {
    return this.#demotion !== undefined && this.#demotion.step !== 'over';
  }

  #demoteAlone(incarnation: number, now: Instant, nextId: () => number): ExecutorEffect[] {
    const demotion = this.#demotion;
    const work = this.#owned?.work;
    if (demotion === undefined || demotion.step === 'over' || work === undefined) return [];
    const operation = selfDemotion(nextId(), this.#instance, work, incarnation, demotion.step);
    this.#demotion = { ...demotion, step: 'over' };
    return [this.#run(operation, { demotion }, now)];
  }

  /** A demotion that failed is not repeated: the heart kills the copy in time. */
  #demoted({ assignment, step }: Demotion, result: OperationResult): ExecutorEffect[] {
    const isOver = result.status === 'done' && DEMOTED.includes(result.exitCode);
    if (!isOver) return [];
    if (step === 'demote') {
      if (this.#demotion?.assignment === assignment) this.#demotion = { assignment, step: 'look' };
      return [];
    }
    const reason = 'its node had lost the others, and demoted it';
    return [
      { kind: 'demoted', instance: this.#instance, assignment },
      ...this.#report(assignment, 'monitor', result.exitCode, reason),
    ];
  }

  #beginOrder({ mayBegin, hasRoom, now, nextId }: Turn): ExecutorEffect[] {
    const waiting = this.#waiting;
    assert(waiting !== undefined, 'executor: an order waits');
    const { order, work, veto } = waiting;
    if (work === undefined) {
      this.#waiting = undefined;
      this.#answered = order.id;
      const result: OperationResult = {
        status: 'not-installed',
        exitCode: 5,
        reason: `${order.instance} is not in the configuration`,
        stdout: '',
        stderr: '',
        durationMs: 0,
      };
      return [{ kind: 'answer', order, result }];
    }
    if (veto !== undefined && veto.kind !== 'wait') {
      this.#waiting = undefined;
      const exitCode = veto.kind === 'refused' ? 0 : 1; // See `isWithdrawn`.
      const silent = { exitCode, stdout: '', stderr: '', durationMs: 0 };
      return this.#answer(order, { ...silent, status: veto.kind, reason: veto.reason });
    }
    if (this.#delayedUntil !== undefined && now < this.#delayedUntil) return [];
    this.#delayedUntil = undefined;
    if (veto !== undefined) return [];
    const operation = orderedOperation(nextId(), order, work);
    // R11: an exclusive instance starts only inside an open gate. The order waits, because the lease may still come.
    if (!mayBegin(order, beginnings.includes(order.action) && operation.exclusive)) return [];
    if (!hasRoom(operation)) return [];
    this.#waiting = undefined;
    const task: Task = { order, work, step: 'stop', first: undefined };
    return [this.#run(operation, { task }, now)];
  }

  #goOn(task: Task, now: Instant, nextId: () => number): ExecutorEffect {
    this.#next = undefined;
    const operation = stopStepOperation(nextId(), task.order, task.work, task.step);
    return this.#run(operation, { task }, now);
  }

  #goOnRestart(restart: LocalRestart, turn: Turn): ExecutorEffect[] {
    const { incarnation, gateOpen, hasRoom, now, nextId } = turn;
    const action = restart.takeDue();
    if (action === undefined) return [];
    const place = { instance: this.#instance, incarnation };
    const operation = restartOperation(nextId(), place, restart.work, action);
    // R11, also for a copy that needs no lease: a node that is cut off starts nothing.
    if (action === 'start' && (!gateOpen || !hasRoom(operation))) return [];
    restart.begun(action);
    return [this.#run(operation, { restart }, now)];
  }

  #beginCheck({ incarnation, hasRoom, now, nextId }: Turn): ExecutorEffect[] {
    const owned = this.#owned;
    const work = owned?.work ?? this.#absent;
    if (work === undefined || !this.#mayCheck()) return [];
    const monitor = this.#checks.due(now);
    if (monitor === undefined) return [];
    const monitored = monitorOperation(nextId(), this.#instance, work, incarnation, monitor);
    // Where the instance should not run, the monitor is like a probe: it changes nothing and needs no gate.
    const bond = work.endsWithLease ? { endsWithLease: true as const } : {};
    const check =
      owned === undefined ? { ...monitored, exclusive: false } : { ...monitored, ...bond };
    this.#isHeldUp = !hasRoom(check);
    if (this.#isHeldUp) return [];
    this.#checks.begun(monitor, now);
    const cause =
      owned === undefined ? { isForAbsent: true as const } : { checked: { ...owned, monitor } };
    return [this.#run(check, cause, now)];
  }

  /** Adds a notification, which the copy gets before its next order. */
  notice(notice: Notice): void {
    this.#notices = [...this.#notices, notice];
  }

  #notify(incarnation: number, now: Instant, nextId: () => number): ExecutorEffect[] {
    const [notice, ...others] = this.#notices;
    assert(notice !== undefined, 'executor: a notification waits');
    this.#notices = others;
    const { work, meta } = notice;
    const operation = notifyOperation(nextId(), this.#instance, work, incarnation, meta);
    return [this.#run(operation, { notice }, now)];
  }

  #run(
    operation: Operation,
    cause: Omit<Running, 'operation' | 'answerBy' | 'cancelled'>,
    now: Instant,
  ): ExecutorEffect {
    assert(this.#running === undefined, 'executor: a second operation of one instance');
    const answerBy = answerTime(operation, now);
    this.#running = { operation, ...cause, answerBy, cancelled: false };
    return { kind: 'operate', operation };
  }

  /** The notification that is being delivered. */
  get delivering(): Notice | undefined {
    return this.#running?.notice;
  }

  runs(operation: number): boolean {
    return this.#running?.operation.id === operation;
  }

  finish(result: OperationResult, now: Instant): ExecutorEffect[] {
    const running = this.#running;
    assert(running !== undefined, 'executor: only a running operation is answered');
    this.#running = undefined;
    if (running.isErrand) return [];
    if (running.restart !== undefined)
      return this.#finishStep(running.restart, running, result, now);
    const hasSucceeded = result.status === 'done' && result.exitCode === 0;
    if (running.wasPaused && !(running.task && hasSucceeded)) {
      // An abandoned start must not begin again.
      if (!running.task?.isAbandoned) this.#next = running.task;
      return [];
    }
    if (running.task !== undefined) this.#checks.worked(now);
    if (running.task !== undefined) return this.#finishTask(running.task, result);
    if (running.demotion !== undefined) return this.#demoted(running.demotion, result);
    this.#checks.ended(now);
    const { checked } = running;
    if (running.isForAbsent && this.#absent !== undefined && isActive(result)) {
      return [{ kind: 'found', instance: this.#instance }];
    }
    if (checked === undefined || result.status === 'cancelled') return [];
    if (isHealthy(checked.role, result)) {
      this.#checks.worked(now);
      const complaints = this.#complain(checked, result);
      if (result.isFinished !== true || checked.isFinished === true) return complaints;
      const { assignment } = checked;
      return [...complaints, { kind: 'finished', instance: this.#instance, assignment }];
    }
    const reason = checkReason(checked.role, result);
    const { workedAt } = this.#checks;
    const found = { monitor: checked.monitor, ...(workedAt === undefined ? {} : { workedAt }) };
    const failures = this.#report(checked.assignment, 'monitor', result.exitCode, reason);
    const mark = result.status === 'refused' && this.#isGateShut && { isShutOut: true as const };
    return failures.map((failure) => ({ ...failure, ...found, ...mark }));
  }

  #finishStep(
    restart: LocalRestart,
    { operation }: Running,
    result: OperationResult,
    now: Instant,
  ): ExecutorEffect[] {
    if (restart !== this.#restart) return [];
    if (operation.action === 'stop') {
      return [
        { kind: 'cleaned-up', instance: this.#instance, isStopped: restart.stopEnded(result) },
      ];
    }
    this.#checks.worked(now);
    restart.startEnded(result, now);
    return [];
  }

  /** Reports when a monitor finds the instance degraded, and when none of its monitors does any more. */
  #complain({ assignment, monitor }: Checked, result: OperationResult): ExecutorEffect[] {
    const { isStoppedByHand } = result;
    const owned = this.#owned;
    const reason = isStoppedByHand
      ? result.reason
      : this.#checks.complain(monitor, complaintOf(result));
    if (owned?.assignment !== assignment) return [];
    if (owned.isDegraded === (reason !== undefined) && owned.isStoppedByHand === isStoppedByHand)
      return [];
    const mark = isStoppedByHand && { isStoppedByHand };
    return [{ kind: 'degraded', instance: this.#instance, assignment, reason, ...mark }];
  }

  #finishTask(task: Task, result: OperationResult): ExecutorEffect[] {
    const { order, step } = task;
    if (order.action === 'start') this.#isUnbegun = lacksTools(result);
    if (order.action === 'start' && isActive(result)) this.#watched ||= 'by-start';
    const answer = (last: OperationResult): ExecutorEffect[] =>
      task.isAbandoned ? [] : this.#answer(order, last);
    if (order.action !== 'stop') return answer(result);
    const after = afterStop(step, result, task.first, this.#isUnbegun);
    if (after.kind === 'answer') return answer(after.result);
    this.#next = { ...task, step: after.step, first: task.first ?? result };
    return [];
  }

  #answer(order: Order, result: OperationResult): ExecutorEffect[] {
    this.#answered = Math.max(this.#answered, order.id);
    this.#awaitsLog = true;
    return [{ kind: 'answer', order, result }];
  }

  /**
   * The runtime reports that the instance has ended. A stop by hand is reported even in a pause: the log must have it before the
   * next join, or the instance would count as killed by the lease.
   */
  ended(
    { detail, certain, isByHand }: ExecutorInput & { readonly kind: 'ended' },
    now: Instant,
  ): ExecutorEffect[] {
    this.#checks.hinted(now);
    const isUnderWay = (this.#running?.task ?? this.#next ?? this.#restart) !== undefined;
    if (isUnderWay || this.#awaitsLog || this.#waiting !== undefined) {
      this.#endedMeanwhile = true;
      this.#delayedUntil = undefined; // No client is left.
      return [];
    }
    const owned = this.#owned;
    if (owned === undefined || owned.failed) return [];
    if (certain && (isByHand || !this.#isPaused))
      return this.#report(owned.assignment, 'exit', 7, detail);
    this.doubt(now);
    return [];
  }

  #report(
    assignment: number,
    action: 'monitor' | 'exit',
    exitCode: number,
    reason: string,
  ): Extract<ExecutorEffect, { kind: 'failure' }>[] {
    if (this.#owned?.assignment !== assignment || this.#reported === assignment) return [];
    this.#reported = assignment;
    return [{ kind: 'failure', instance: this.#instance, assignment, action, exitCode, reason }];
  }
}

function answerTime({ timeoutMs, isUnitLimited }: Operation, now: Instant): Instant {
  return addMs(now, (isUnitLimited ? UNIT_LIMIT_MS : timeoutMs) + ANSWER_GRACE_MS);
}
