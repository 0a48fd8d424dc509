/**
 * The executor carries out on one node what the replicated log asks of it: orders (start, stop, promote …), recurring
 * monitors, and notifications of clones. It decides nothing: the leader does, and each result leads to a new plan. Only
 * the stop and the start of a local restart begin before their orders (`local-restart.ts`).
 *
 * Its main input is `duties`, computed from the applied log and the state of the gate. New duties replace the former
 * ones, for all resources or for those that have changed. An order passes through these states on its node:
 *
 *   waiting --may begin--> running --result--> answered --no longer in the duties--> forgotten
 *
 * An order may begin when all of these are true:
 *  - The gate is open, if the order begins something exclusive: a start, a promotion, the second half of a migration
 *    (R11).
 *  - The other copies of its clone have been notified, if the clone wants that (`untold` is empty).
 *  - The orders before it in its chain have succeeded (`OrderChains`).
 *  - The node has room for one more operation (`Pace`). Stops, demotions, notifications and addresses need no room.
 *
 * Invariants:
 *  - An instance has at most one operation at a time (`InstanceQueue`). Instances wait for each other only for room.
 *    This is asserted in production: a second operation could start a service twice.
 *  - One agent process begins an order once and answers it once. A restarted agent knows only the log, and begins an
 *    order without an answer again: operations must be idempotent.
 *  - Every instance in the duties has a queue.
 *  - A step visits only the queues that its input concerns, or that are due. So a queue that waits is on the list of its obstacle.
 *
 * Results, reports and duties that come late or twice are ignored, and never break an invariant. `assertInvariants`
 * checks all of them in tests and in the simulator.
 */

import { Agenda } from '../../base/agenda.ts';
import { assert, unreachable } from '../../base/assert.ts';
import { addMs, earliest, type Instant } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import { type InstanceId, isExclusive, primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { Operation } from '../../model/operation.ts';
import { RowTable } from '../../model/resources/row-table.ts';
import type { Order } from '../../model/status.ts';
import type { Duties, ExecutorEffect, ExecutorInput } from './executor-io.ts';
import { InstanceQueue } from './instance-queue.ts';
import { NoticeWaits } from './notice-waits.ts';
import { Notices } from './notices.ts';
import { orderedOperation } from './operations.ts';
import { OrderChains } from './order-chains.ts';
import { Pace } from './pace.ts';
import { isActive } from './role-check.ts';

/** When the lease is back, all instances that its end stopped are checked within this time. */
const lookedAtMs = 30_000;

/** Marks failures that the end of the lease caused. Only this node can distinguish them from others. */
class LeaseStops {
  #assignments = new Map<InstanceId, number>();
  #isShut = false;
  #until: Instant | undefined;

  /** Called with all new duties. */
  follow({ gateShut, owned }: Duties, now: Instant): void {
    if (gateShut && !this.#isShut) {
      this.#assignments = new Map(owned.map(({ instance, assignment }) => [instance, assignment]));
    }
    if (!gateShut && this.#isShut) this.#until = addMs(now, lookedAtMs);
    this.#isShut = gateShut;
  }

  /** A monitor has found the instance at work. */
  survived(instance: InstanceId): void {
    if (!this.#isShut) this.#assignments.delete(instance);
  }

  /** Something else than the lease has ended the instance. */
  forget(instance: InstanceId): void {
    this.#assignments.delete(instance);
  }

  marked(effect: ExecutorEffect, now: Instant): ExecutorEffect {
    if (effect.kind !== 'failure' || this.#assignments.size === 0) return effect;
    if (this.#assignments.get(effect.instance) !== effect.assignment) return effect;
    const isLate = !this.#isShut && this.#until !== undefined && now >= this.#until;
    return isLate ? effect : { ...effect, byLease: true };
  }
}

/** A queue that waits for the other executor looks again after this time. */
const TWIN_LOOK_MS = 25;
/** The monitors of further instances are spread over their intervals. */
const FEW_QUEUES = 16;

const noDuties: Duties = {
  incarnation: 0,
  gateOpen: false,
  gateShut: false,
  operationsMax: 1,
  orders: [],
  owned: [],
  absent: [],
  notices: [],
};

/** One queue for each instance, so that a slow one does not delay the others. */
export class Executor implements Machine<ExecutorInput, ExecutorEffect> {
  readonly #queues = new RowTable<InstanceId, InstanceQueue>();
  /** The instances whose queues may be able to begin something in this step. */
  readonly #ready = new Set<InstanceId>();
  /** Those that wait for an open gate. */
  readonly #gated = new Set<InstanceId>();
  readonly #behindTwin = new Set<InstanceId>();
  readonly #agenda = new Agenda<InstanceId>();
  readonly #stirred = new Set<ResourceId>();
  /** The queue that waits for the result of an operation, by the id of the operation. */
  readonly #operations = new Map<number, InstanceQueue>();
  readonly #notices = new Notices();
  readonly #noticeWaits = new NoticeWaits();
  readonly #chains = new OrderChains((instance) => this.#ready.add(instance));
  readonly #pace = new Pace();
  readonly #leaseStops = new LeaseStops();
  #duties: Duties = noDuties;
  #nextOperation: number;
  #twin: Executor | undefined;
  #queuesMade = 0;

  /** `firstOperation`: the first operation id. Ids must differ from those of former agent processes. */
  constructor(firstOperation = 1) {
    this.#nextOperation = firstOperation;
  }

  /** A node without a quorum has a second executor, for its assumed state. Each waits for the other's operation on an instance. */
  pairWith(twin: Executor): void {
    [this.#twin, twin.#twin] = [twin, this];
  }

  /** Checks everything: for tests and the simulator. */
  assertInvariants(): void {
    for (const queue of this.#queues.values()) {
      queue.assertInvariants();
      assert(
        !queue.isBusy || !this.#twin?.isBusy(queue.instance),
        'executor: a second operation of one instance',
      );
      const isWatched = (this.#agenda.deadline ?? Infinity) <= (queue.deadline() ?? Infinity);
      assert(
        isWatched || this.#ready.has(queue.instance) || this.#behindTwin.has(queue.instance),
        'executor: a deadline would be missed',
      );
    }
    for (const { instance } of [...this.#duties.owned, ...this.#duties.absent]) {
      assert(this.#queues.has(instance), 'executor: an instance without a queue');
    }
  }

  /** The primitives whose queues have worked since the last duties. The next duties must include them. */
  get stirred(): ReadonlySet<ResourceId> {
    return this.#stirred;
  }

  /** The stops that are under way, also those of a former incarnation. */
  get stops(): readonly Order[] {
    if (this.#queues.size === 0) return [];
    return [...this.#queues.values()].flatMap(({ stop }) => stop ?? []);
  }

  /** Whether a start is under way of which the log may not know. */
  get hasUnorderedStart(): boolean {
    return [...this.#queues.values()].some((queue) => queue.hasUnorderedStart);
  }

  awaits(operation: number): boolean {
    return this.#operations.has(operation);
  }

  isBusy(instance: InstanceId): boolean {
    return this.#queues.get(instance)?.isBusy === true;
  }

  /** Takes the queue of an instance that is not busy for an operation without an order. The caller emits it, and judges its result. */
  beginErrand(make: (id: number) => Operation, now: Instant): Operation {
    const operation = make(this.#nextOperation++);
    const queue = this.#queueOf(operation.instance);
    queue.beginErrand(operation, now);
    this.#operations.set(operation.id, queue);
    this.#agenda.schedule(queue.instance, queue.deadline());
    return operation;
  }

  /** The next duties come from another state, whose orders may have the ids of former ones. */
  abandonOrders(): void {
    for (const queue of this.#queues.values()) {
      queue.abandonOrders();
      this.#ready.add(queue.instance);
    }
  }

  deadline(): Instant | undefined {
    return earliest(this.#noticeWaits.deadline(), this.#pace.deadline(), this.#agenda.deadline);
  }

  step(input: ExecutorInput, now: Instant): readonly ExecutorEffect[] {
    const effects: ExecutorEffect[] = [];
    switch (input.kind) {
      case 'wake':
        break;
      case 'duties':
        effects.push(...this.#take(input.duties, now));
        break;
      case 'operation-done': {
        const queue = this.#operations.get(input.operation);
        this.#operations.delete(input.operation);
        this.#pace.ended(input.operation);
        if (queue?.runs(input.operation)) {
          if (queue.isChecking && isActive(input.result)) this.#leaseStops.survived(queue.instance);
          this.#stir(queue.instance);
          const followed = queue.finish(input.result, now);
          this.#chains.answered(followed);
          effects.push(...followed);
        }
        effects.push(...this.#notices.answered(input.operation, input.result));
        break;
      }
      case 'ended':
        this.#stir(input.instance);
        if (input.isByHand) this.#leaseStops.forget(input.instance);
        effects.push(...(this.#queues.get(input.instance)?.ended(input, now) ?? []));
        break;
      case 'restart':
        this.#stir(input.instance);
        this.#queues.get(input.instance)?.restart(input.assignment, input.action);
        break;
      default:
        return unreachable(input);
    }
    effects.push(...this.#noticeWaits.late(now));
    this.#advance(effects, now);
    return effects.map((effect) => this.#leaseStops.marked(effect, now));
  }

  #take(duties: Duties, now: Instant): ExecutorEffect[] {
    const before = this.#duties;
    // R10: the heart has stopped the exclusive instances, and the lease came back before another node owned them.
    const isReopened =
      hasGate(duties) && !hasGate(before) && duties.incarnation === before.incarnation;
    this.#duties = duties;
    this.#stirred.clear();
    if (duties.gateOpen) for (const instance of this.#gated) this.#ready.add(instance);
    if (duties.gateOpen) this.#gated.clear();
    this.#leaseStops.follow(duties, now);
    const effects: ExecutorEffect[] = [];
    const owned = new Map(duties.owned.map((item) => [item.instance, item]));
    const absent = new Map(duties.absent.map(({ instance, work }) => [instance, work]));
    const orders = new Map<InstanceId, Duties['orders'][number]>();
    /** Their orders have begun, so they may have run before the log shows it. */
    const begun = new Set<InstanceId>();
    for (const item of duties.orders) {
      const isDone = item.order.answer !== undefined;
      const known = isDone || this.#queues.get(item.order.instance)?.knows(item.order) === true;
      if (known && item.order.action !== 'probe') begun.add(item.order.instance);
      if (!known && !orders.has(item.order.instance)) orders.set(item.order.instance, item);
    }
    for (const instance of [...owned.keys(), ...absent.keys(), ...orders.keys()]) {
      this.#queueOf(instance);
    }
    for (const item of this.#notices.follow(duties.notices)) {
      if ('kind' in item) effects.push(item);
      else this.#queueOf(item.instance).notice(item);
    }
    this.#noticeWaits.follow(duties.orders, now);
    for (const { order, work } of this.#chains.follow(duties)) {
      const operation = orderedOperation(this.#nextOperation++, order, work);
      effects.push({ kind: 'prepare', operation });
    }
    const pendings = new Set(duties.orders.map((item) => item.order.instance));
    for (const queue of this.#queues.within(duties.only)) {
      const { instance } = queue;
      this.#ready.add(instance);
      const pending = pendings.has(instance);
      queue.followPause(duties.gatePaused === true, now);
      if (!hasGate(duties)) queue.forgetRestart();
      const place = { owned: owned.get(instance), absent: absent.get(instance) };
      effects.push(...queue.assign(place, orders.get(instance), pending, now));
      const mayHaveRun = owned.has(instance) || begun.has(instance);
      if (isReopened && mayHaveRun && isExclusive(instance)) queue.doubt(now);
      // Kept while an answered order is still in the log, so that it does not begin again.
      if (queue.idle && !pending) this.#queues.delete(instance);
    }
    return effects;
  }

  #queueOf(instance: InstanceId): InstanceQueue {
    const queue =
      this.#queues.get(instance) ??
      new InstanceQueue(instance, this.#queues.size < FEW_QUEUES ? undefined : this.#queuesMade++);
    this.#queues.set(instance, queue);
    return queue;
  }

  #stir(instance: InstanceId): void {
    this.#ready.add(instance);
    this.#stirred.add(primitiveOf(instance));
  }

  #advance(effects: ExecutorEffect[], now: Instant): void {
    for (const instance of this.#agenda.take(now)) this.#ready.add(instance);
    for (const instance of this.#pace.admit(this.#duties.operationsMax, now))
      this.#visit(instance, effects, now);
    for (const instance of this.#ready) this.#visit(instance, effects, now);
  }

  #visit(instance: InstanceId, effects: ExecutorEffect[], now: Instant): void {
    const { incarnation, gateOpen, gateShut, operationsMax } = this.#duties;
    const queue = this.#queues.get(instance);
    this.#ready.delete(instance);
    this.#behindTwin.delete(instance);
    if (queue === undefined) return this.#agenda.schedule(instance, undefined);
    if (this.#twin?.isBusy(instance)) {
      this.#behindTwin.add(instance);
      return this.#agenda.schedule(instance, addMs(now, TWIN_LOOK_MS));
    }
    const begun = queue.advance({
      incarnation,
      gateOpen,
      gateShut,
      now,
      mayBegin: (order, isExclusive) => {
        if (gateOpen || !isExclusive) return !isAwaited(order) && this.#chains.mayBegin(order);
        this.#gated.add(instance);
        return false;
      },
      hasRoom: (operation) => this.#pace.hasRoom(operation, operationsMax),
      nextId: () => this.#nextOperation++,
    });
    this.#agenda.schedule(instance, queue.deadline());
    this.#chains.answered(begun);
    for (const effect of begun) {
      effects.push(effect);
      if (effect.kind === 'answer') this.#stir(instance);
      if (effect.kind !== 'operate') continue;
      const { id } = effect.operation;
      this.#operations.set(id, queue);
      this.#pace.begun(effect.operation, now);
      if (queue.delivering !== undefined) this.#notices.begun(id, queue.delivering);
    }
  }
}

function hasGate({ gateOpen, awaitsGuard }: Duties): boolean {
  return gateOpen || awaitsGuard === true;
}

/** Other copies are still being notified of it. */
function isAwaited({ untold }: Order): boolean {
  return untold !== undefined && untold.length > 0;
}
