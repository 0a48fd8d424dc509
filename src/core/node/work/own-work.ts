import { unreachable } from '../../../base/assert.ts';
import { Basis } from '../../../base/basis.ts';
import { earliest, type Instant } from '../../../base/instant.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Order } from '../../../model/status.ts';
import { Executor } from '../../executor/executor.ts';
import type { Duties, ExecutorEffect, ExecutorInput, Veto } from '../../executor/executor-io.ts';
import type { Changes } from '../../store/change-journal.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import { ChangedResources } from '../changed-resources.ts';
import type { NodeContext } from '../context.ts';
import type { GateWatch } from '../members/gate-watch.ts';
import type { HeartLink } from '../members/heart-link.ts';
import type { OwnMembership } from '../members/own-membership.ts';
import type { NodeStart } from '../node-io.ts';
import type { NodePart } from '../node-part.ts';
import { dutiesOf } from './duties.ts';
import type { FailureTimes } from './failure-times.ts';
import { FencingFailures, type Finding } from './fencing-failures.ts';
import { LocalRestarts } from './local-restarts.ts';
import type { Reports } from './reports.ts';
import { ReturningCopies } from './returning-copies.ts';

/** The operations of this node: passes what the log requires to the executor, and the results to the log. */
export class OwnWork implements NodePart {
  readonly executor: Executor;
  readonly #processors: number | undefined;
  readonly #membership: OwnMembership;
  readonly #heartLink: HeartLink;
  readonly #gates: GateWatch;
  readonly #reports: Reports;
  readonly #interim: InterimWork;
  readonly #failures: FailureTimes;
  readonly #fencing = new FencingFailures();
  readonly #restarts: LocalRestarts;
  readonly #returning = new ReturningCopies();
  readonly #changes = new ChangedResources();
  readonly #basis = new Basis();
  #vetoes: ReadonlyMap<number, Veto> = new Map();
  /** The present duties have notifications, delays or a pause, which concern several resources. */
  #isEntangled = false;
  #parts: readonly NodePart[] = [];
  #vetoers: readonly NodePart[] = [];

  constructor(
    start: NodeStart,
    membership: OwnMembership,
    heartLink: HeartLink,
    gates: GateWatch,
    reports: Reports,
    interim: InterimWork,
    failures: FailureTimes,
  ) {
    this.executor = new Executor(start.firstOperation);
    this.#processors = start.processors;
    this.#membership = membership;
    this.#heartLink = heartLink;
    this.#gates = gates;
    this.#reports = reports;
    this.#interim = interim;
    this.#failures = failures;
    this.#restarts = new LocalRestarts({
      reports,
      isOrdinary: ({ incarnation }) => gates.isOpen(incarnation) && interim.state === undefined,
      execute: (input, context) => this.take(input, context),
    });
  }

  /** From now on these parts are asked before an order begins, and notified when it is carried out. */
  obey(parts: readonly NodePart[]): void {
    this.#parts = parts;
    this.#vetoers = parts.filter((part) => part.vetoes !== undefined);
  }

  get stops(): readonly Order[] {
    return this.executor.stops;
  }

  get hasUnorderedStart(): boolean {
    return this.executor.hasUnorderedStart;
  }

  assertInvariants(): void {
    this.executor.assertInvariants();
  }

  deadline(): Instant | undefined {
    return earliest(this.executor.deadline(), this.#fencing.deadline(), this.#restarts.deadline());
  }

  wake(context: NodeContext): void {
    for (const { finding, fences } of this.#fencing.due(context.now))
      this.#report(finding, fences, context);
    this.#restarts.advance(context);
    this.take({ kind: 'wake' }, context);
  }

  /** Passes the present duties to the executor, if they have changed. */
  advance(context: NodeContext): void {
    const { state, self, incarnation } = context;
    this.#returning.follow(context);
    this.#restarts.advance(context);
    const gateOpen = this.#gates.isOpen(incarnation) && this.#heartLink.isGuarded;
    const awaitsGuard = this.#gates.isOpen(incarnation) && !gateOpen;
    const gateShut = this.#gates.isShut(incarnation);
    const vetoed = this.#followVetoes(context);
    const { stillStopping } = this.#interim;
    const hasFormer = this.#gates.hasFormer(incarnation);
    const heldProbes = this.#interim.heldProbes(context);
    const changes = this.#changes.take(
      state,
      ...[heldProbes.join(), stillStopping.join(), this.#interim.state],
      ...[incarnation, hasFormer, gateOpen || awaitsGuard, gateShut, context.isPaused],
    );
    if (!this.#basis.isNew(state.changed, gateOpen) && changes && vetoed.size === 0) return;
    this.#fencing.gate(this.#gates.isOpen(incarnation));
    const gate = { gateOpen, awaitsGuard, gateShut, gatePaused: context.isPaused };
    const duties = dutiesOf(
      state,
      self,
      incarnation,
      gate,
      this.#processors,
      this.#scope(changes?.union(vetoed), context),
    );
    this.#isEntangled =
      context.isPaused ||
      duties.notices.length > 0 ||
      duties.orders.some(({ order, delayMs }) => (order.untold ?? delayMs) !== undefined);
    const orders = duties.orders
      .filter(({ order }) => !hasFormer && !stillStopping.includes(order.instance))
      .map((item) => ({ ...item, veto: this.#vetoes.get(item.order.id) }));
    const own = this.#withoutInterim({ ...duties, orders }, heldProbes);
    this.take({ kind: 'duties', duties: own }, context);
  }

  /** Returns the primitives with an order whose veto has changed. */
  #followVetoes(context: NodeContext): ReadonlySet<ResourceId> {
    const before = this.#vetoes;
    this.#vetoes = new Map(this.#vetoers.flatMap((part) => part.vetoes?.(context) ?? []));
    const changed = new Set<ResourceId>();
    for (const id of [...before.keys(), ...this.#vetoes.keys()]) {
      const order = before.get(id)?.kind !== this.#vetoes.get(id)?.kind && context.state.order(id);
      if (order) changed.add(primitiveOf(order.instance));
    }
    return changed;
  }

  /** The primitives that get new duties; undefined: all. */
  #scope(changes: Changes, { state }: NodeContext): Changes {
    if (changes === undefined || this.#isEntangled || this.#interim.state) return undefined;
    const scope = changes.union(this.executor.stirred);
    return state.ordersWithin(scope).some(({ untold }) => untold !== undefined) ? undefined : scope;
  }

  /** The duties without the instances for which the interim part is responsible at present. The log may still ask what runs. */
  #withoutInterim(duties: Duties, heldProbes: readonly InstanceId[]): Duties {
    if (this.#interim.state === undefined) return duties;
    const isOwn = ({ instance }: { readonly instance: InstanceId }): boolean =>
      !this.#interim.takes(instance);
    const mayAsk = ({ action, instance }: Order): boolean =>
      action === 'probe' && !heldProbes.includes(instance);
    return {
      ...duties,
      orders: duties.orders.filter(({ order }) => isOwn(order) || mayAsk(order)),
      owned: duties.owned.filter(isOwn),
      absent: duties.absent.filter(isOwn),
    };
  }

  take(input: ExecutorInput, context: NodeContext): void {
    if (input.kind === 'operation-done') this.#fencing.ended(input.operation, input.result);
    for (const effect of this.executor.step(input, context.now)) this.#perform(effect, context);
  }

  #perform(effect: ExecutorEffect, context: NodeContext): void {
    switch (effect.kind) {
      case 'operate':
        this.#fencing.began(effect.operation);
        return context.emit(effect);
      case 'prepare':
      case 'cancel':
      case 'watch':
        return context.emit(effect);
      case 'answer':
        for (const part of this.#parts) part.carriedOut?.(effect.order, effect.result, context);
        return this.#found(effect, context);
      case 'cleaned-up':
        return this.#restarts.cleanedUp(effect.instance, effect.isStopped, context);
      case 'demoted':
        this.#heartLink.demoted(effect.instance, effect.assignment);
        return context.changed();
      case 'notified':
        return this.#reports.notified(effect, context);
      case 'degraded':
        return this.#reports.degraded(effect, this.#membership.incarnation, context);
      case 'finished':
        return this.#reports.finished(effect, this.#membership.incarnation, context);
      case 'found':
        return this.#reports.found(effect.instance, this.#membership.incarnation, context);
      case 'failure':
        return this.#found(this.#failures.found(effect, context), context);
      default:
        return unreachable(effect);
    }
  }

  #found(finding: Finding, context: NodeContext): void {
    if (this.#fencing.holds(finding, context)) return;
    if (finding.kind === 'failure' && this.#restarts.holds(finding, context)) return;
    this.#report(finding, false, context);
  }

  #report(finding: Finding, fences: boolean, context: NodeContext): void {
    const marked = fences ? { ...finding, fences } : finding;
    if (marked.kind === 'answer') {
      const { order, result } = marked;
      const isOwn =
        this.#interim.takes(order.instance) || this.#returning.continues(order, result, context);
      this.#reports.answer(marked, context, isOwn);
    } else {
      this.#reports.failure(marked, this.#membership.incarnation, context);
    }
  }
}
