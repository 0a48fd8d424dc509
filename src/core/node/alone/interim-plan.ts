import { addMs, type Instant, latest, msBetween } from '../../../base/instant.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { needsFirstPlace } from '../../../model/local-data/data-ties.ts';
import type { ResourceSwitch } from '../../../model/resources/resource-switch.ts';
import { schedule } from '../../scheduler/schedule.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { changeOf } from '../../store/definition-on.ts';
import { nextOrders } from '../../transition/next-orders.ts';
import type { NodeContext } from '../context.ts';
import {
  assume,
  assumeSwitch,
  isDeciding,
  ownerAfter,
  standsStill,
  stateWithout,
} from './interim-state.ts';

/** How long a cluster that works may leave a resource that runs here without an owner. */
export const RETURN_MS = 10_000;

/** Whether a node may ever start an instance without a quorum. */
type MayOverlap = (instance: InstanceId, state: ClusterState) => boolean;

/**
 * The assumed state of the cluster while this node continues without a quorum, and the orders that it gives itself there.
 * `interim-work.ts` decides when such a time begins and ends, and carries the orders out.
 */
export class InterimPlan {
  /** Index of the log after which the assumption was made. */
  readonly basis: number;
  readonly state: ClusterState;
  /** The incarnation of this node in the assumed state. */
  readonly incarnation: number;
  /** The incarnation of this node in the log; 0 while it is no member. */
  member: number;
  /** Orders of the log from this one on are newer than the assumption. A node that was off cannot know that of any. */
  readonly firstOrder: number;
  readonly sinceMs: number;
  /** An earlier agent has begun this time alone. */
  isResumed = false;
  /** The other node is heard again since then. */
  returnedAt: Instant | undefined;
  readonly #mayOverlap: MayOverlap;
  /** Since then the cluster could have decided about all that runs here. */
  #idleSince: Instant | undefined;
  /** What may be restarted here although the other node has returned. Undefined: nothing has failed. */
  #repaired: Set<InstanceId> | undefined;
  #plannedAt = -1;
  #planAgain: Instant | undefined;

  /** Assumes that the peer is off, and gives the first orders. */
  constructor(
    peer: NodeId,
    mayOverlap: MayOverlap,
    switches: readonly ResourceSwitch[],
    context: NodeContext,
  ) {
    this.basis = context.state.index;
    this.state = stateWithout(peer, context);
    this.incarnation = this.state.member(context.self)?.incarnation ?? 0;
    this.member = context.incarnation;
    this.firstOrder = this.isOutside ? Number.POSITIVE_INFINITY : context.state.nextOrder;
    for (const item of switches) assumeSwitch(this.state, item, context);
    this.sinceMs = context.wallMs;
    this.#mayOverlap = mayOverlap;
    this.schedule(context);
  }

  get isOutside(): boolean {
    return this.member === 0;
  }

  /** Whether the log has changed an instance in a way that its run on this node must end. */
  isOutdated(instance: InstanceId, { state, self }: NodeContext): boolean {
    if (this.state.instance(instance, self)?.role !== 'started') return false;
    // The cluster restarts what it knows as running, copy by copy.
    const known = state.instance(instance, self)?.assignment !== undefined;
    if (known && !this.isOutside) return false;
    const started = this.state.definition(instance, self);
    const next = state.present(instance, self);
    if (next === undefined || !this.#mayOverlap(instance, state)) return true;
    return started !== undefined && changeOf(started, next) !== 'none';
  }

  /** Whether nothing that the assumption rests on has changed since it was made. */
  isCurrent({ state, incarnation }: NodeContext): boolean {
    return this.basis === state.index && this.isOutside === (incarnation === 0);
  }

  deadline({ now }: NodeContext): Instant | undefined {
    if (this.returnedAt === undefined || this.#repaired !== undefined) return this.#planAgain;
    if (this.#idleSince === undefined) return undefined;
    const lateAt = addMs(this.#idleSince, RETURN_MS);
    return lateAt > now ? lateAt : undefined; // After that it waits only for results.
  }

  /** Orders on the assumed state what may overlap, and nothing else. */
  schedule(context: NodeContext): void {
    this.#endRepair();
    this.#order(context);
  }

  /** A cluster that cannot decide restarts nothing, so this node still does that for what it has been running. */
  #repair(context: NodeContext): void {
    this.#repaired ??= this.#inNeedOfRepair(context.self);
    if (this.#repaired === undefined) return;
    for (const instance of this.#repaired) {
      const owner = this.#ownerInLog(instance, context) ?? context.self;
      if (owner !== context.self || this.isOutdated(instance, context))
        this.#repaired.delete(instance);
    }
    this.#order(context);
  }

  /** After a failure in this time alone: all that has run here in it, and was not handed back. */
  #inNeedOfRepair(self: NodeId): Set<InstanceId> | undefined {
    const { failures } = this.state.facts();
    const recent = failures.filter(({ node, atMs }) => node === self && atMs >= this.sinceMs);
    const own = this.state.instancesOn(self);
    if (recent.length === 0 && own.every(({ failed }) => failed === undefined)) return undefined;
    const run = own.filter(
      ({ assignment, lastStop, sinceMs }) =>
        assignment !== undefined ||
        (lastStop !== undefined && lastStop.reason.rule !== 'removed' && sinceMs >= this.sinceMs),
    );
    return new Set(run.map(({ instance }) => instance));
  }

  /** The last plan may have had orders that a repair leaves out. */
  #endRepair(): void {
    if (this.#repaired !== undefined) this.#plannedAt = -1;
    this.#repaired = undefined;
  }

  #order(context: NodeContext): void {
    const { state } = this;
    const isDue = this.#planAgain !== undefined && context.now >= this.#planAgain;
    if (state.changed === this.#plannedAt && !isDue) return;
    const input = state.schedulerInput(context.wallMs);
    if (input === undefined) return;
    const plan = schedule(input);
    for (const { id, fulfilled } of plan.wishesDone)
      assume(state, { kind: 'wish-done', id, fulfilled }, context);
    const orders = nextOrders(plan, state.facts()).filter(
      ({ node, instance, action }) =>
        node === context.self &&
        this.#repaired?.has(instance) !== false &&
        this.#mayOverlap(instance, state) &&
        (action !== 'start' || this.#mayOverlap(instance, context.state)) &&
        // The log could not note where it writes, and would give it to the other node later.
        !(action === 'start' && needsFirstPlace(input.config, state.facts(), instance, node)),
    );
    if (orders.length > 0) {
      assume(state, { kind: 'order', decision: state.index + 1, orders }, context);
    }
    this.#plannedAt = state.changed;
    for (const steps of plan.updateCommands ?? []) {
      if (!standsStill(context.state.facts(), steps.resource)) assume(state, steps, context);
    }
    if (state.changed !== this.#plannedAt) context.changed();
    const againMs = (plan.recheckAtMs ?? Number.POSITIVE_INFINITY) - context.wallMs;
    this.#planAgain = Number.isFinite(againMs)
      ? addMs(context.now, Math.max(againMs, 10))
      : undefined;
  }

  /**
   * Orders the stop of what the log has given to the other node or has changed, and of what it has not decided in time. Returns whether
   * nothing is left to do here: each instance that runs here is ordered for this node in the log, or stopped. One that
   * cannot be stopped is left to the cluster.
   */
  handBack(returnedAt: Instant, context: NodeContext): boolean {
    const { state } = this;
    const { self } = context;
    this.#idleSince = isDeciding(context)
      ? undefined
      : latest(returnedAt, this.#idleSince ?? context.now);
    if (this.#idleSince === undefined) this.#repair(context);
    else this.#endRepair();
    const isLate = msBetween(this.#idleSince ?? context.now, context.now) >= RETURN_MS;
    const { instances, orders } = state.facts();
    const isOpen = (instance: InstanceId): boolean =>
      orders.some((order) => order.node === self && order.instance === instance);
    // What is being started runs in a moment.
    let isDecided = !orders.some(
      ({ instance }) => isOpen(instance) && this.#mayOverlap(instance, state),
    );
    for (const { instance, node, assignment, role, blocked } of instances) {
      if (node !== self || !this.#mayOverlap(instance, state)) continue;
      if (blocked !== undefined || (assignment === undefined && role === 'stopped')) continue;
      const owner = this.#ownerInLog(instance, context);
      const isOutdated = this.isOutdated(instance, context);
      if (owner === self && !isOutdated) continue;
      isDecided = false;
      if (owner === undefined && !isLate && !isOutdated) continue;
      if (!isOpen(instance)) this.#orderStop(instance, context);
    }
    return isDecided;
  }

  #ownerInLog(instance: InstanceId, context: NodeContext): NodeId | undefined {
    // In a recovery, even the newest orders for the other node are about a machine that is off.
    const isAnyHeard = context.view?.peers.some(({ heard }) => heard) === true;
    return ownerAfter(instance, isAnyHeard ? this.firstOrder : Number.POSITIVE_INFINITY, context);
  }

  #orderStop(instance: InstanceId, context: NodeContext): void {
    const { state, incarnation } = this;
    const reason = { rule: 'removed', resource: primitiveOf(instance) } as const;
    const place = { instance, node: context.self, incarnation };
    const order = { ...place, action: 'stop', takeover: false, reason } as const;
    assume(state, { kind: 'order', decision: state.index + 1, orders: [order] }, context);
  }
}
