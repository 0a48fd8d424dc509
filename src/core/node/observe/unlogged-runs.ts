import { type Instant, msBetween } from '../../../base/instant.ts';
import { beyondLease } from '../../../model/beyond-lease.ts';
import { isBound } from '../../../model/clone-shape.ts';
import type { LocalHappening } from '../../../model/event.ts';
import type { InstanceId } from '../../../model/ids.ts';
import type { OperationResult } from '../../../model/operation.ts';
import type { Order } from '../../../model/status.ts';
import type { ShutGate } from '../../membership/heart-protocol.ts';
import type { NodeContext } from '../context.ts';
import { workOf } from '../work/duties.ts';

/** A failure that is found later than this has nothing to do with a gate that an earlier agent saw or missed. */
const RECENT_MS = 60_000;
/** The time of an order is that of the leader, whose clock may be this much ahead. */
const CLOCKS_MS = 2000;

/**
 * Starts and promotions that the end of a lease undoes before the applied log shows them, so that `lease-ended` does not name
 * them. Their results may be committed later. Then either the order is repeated, or the instance is found to have failed.
 */
export class UnloggedRuns {
  /** The orders that an earlier agent may have carried out, by id: when the gate was first shut while they were open. */
  readonly #inherited = new Map<number, Instant | undefined>();
  /** The end of the log at the start of this agent. */
  #inheritedUpTo = 0;
  /** Each time that the gate was shut before the log was applied that far. */
  readonly #shuts: ShutGate[] = [];
  /** The last shutting of the gate, and the instances whose history is complete since. */
  #last: (ShutGate & { readonly known: Set<InstanceId> }) | undefined;

  /** The gate was shut and has opened again before this agent started. */
  #before: ShutGate | undefined;

  wasShut(gate: ShutGate, context: NodeContext): void {
    this.#before = gate;
    this.inherit(gate, context);
  }

  heartHello(context: NodeContext): void {
    this.#inheritedUpTo = context.raft.configurationStatus().lastIndex;
    this.#takeOrders(context);
  }

  /** The commit index on the disk lags: an earlier agent may have applied more than this one could at its start. */
  applied(index: number, context: NodeContext): void {
    if (index > this.#inheritedUpTo) return;
    this.#takeOrders(context);
    for (const gate of this.#shuts) this.#date(gate, context);
  }

  #takeOrders({ state, self }: NodeContext): void {
    for (const { id, node, answer } of state.orders()) {
      if (node === self && answer === undefined) this.#inherited.set(id, this.#inherited.get(id));
    }
  }

  /** `named`: the instances that the applied log shows as running in the gate. */
  shut(gate: ShutGate, named: readonly InstanceId[], context: NodeContext): void {
    this.#last = { ...gate, known: new Set(named) };
    this.inherit(gate, context);
  }

  /** The gate was shut then: that has undone what an earlier agent may have carried out. */
  inherit(gate: ShutGate, context: NodeContext): void {
    if (context.state.index < this.#inheritedUpTo) this.#shuts.push(gate);
    this.#date(gate, context);
  }

  #date(gate: ShutGate, { state, now, wallMs }: NodeContext): void {
    const shutMs = wallMs - msBetween(gate.at, now);
    for (const [id, shutAt] of this.#inherited) {
      const order = state.order(id);
      const isOpen = order?.incarnation === gate.incarnation && order.atMs < shutMs + CLOCKS_MS;
      if (isOpen) this.#inherited.set(id, shutAt ?? gate.at);
    }
  }

  /** Returns an event if this may be the second run of the order, whose result the log ignores. */
  carriedOut(
    { id, instance, node, action }: Order,
    { status, exitCode, durationMs }: OperationResult,
    context: NodeContext,
  ): LocalHappening | undefined {
    const shutAt = this.#inherited.get(id);
    this.#inherited.delete(id);
    if (status !== 'done' || exitCode !== 0) return undefined;
    // An operation that began before the gate was shut may still succeed, although nothing remains of it.
    const isAfter = (at: Instant): boolean => msBetween(at, context.now) >= durationMs;
    if (this.#last !== undefined && isAfter(this.#last.at)) this.#last.known.add(instance);
    if (shutAt === undefined || (action !== 'start' && action !== 'promote')) return undefined;
    if (!needsLease(instance, action === 'promote', context)) return undefined;
    const downMs = Math.round(msBetween(shutAt, context.now));
    return isAfter(shutAt) ? { kind: 'resumed', node, instance, action, downMs } : undefined;
  }

  /** When the heart has ended an instance that is found to have failed; undefined: it has not, or the history has that. */
  endOf(instance: InstanceId, context: NodeContext): Instant | undefined {
    const { state, self, incarnation } = context;
    const isPromoted = state.instance(instance, self)?.role === 'promoted';
    if (!needsLease(instance, isPromoted, context)) return undefined;
    const before = this.#before;
    if (before?.incarnation === incarnation && ranBefore(instance, before.at, context))
      return before.at;
    const last = this.#last;
    return last?.incarnation === incarnation && !last.known.has(instance) ? last.at : undefined;
  }
}

/** Whether the history has no start or promotion of the instance on this node since that recent time. */
function ranBefore(instance: InstanceId, at: Instant, context: NodeContext): boolean {
  const { state, self, now, wallMs } = context;
  const agoMs = msBetween(at, now);
  if (agoMs > RECENT_MS) return false;
  return !state
    .eventsAfter(0, Number.MAX_SAFE_INTEGER)
    .some(
      ({ what, atMs }) =>
        (what.kind === 'done' || what.kind === 'resumed') &&
        (what.action === 'start' || what.action === 'promote') &&
        what.instance === instance &&
        what.node === self &&
        atMs > wallMs - agoMs,
    );
}

/** Whether the end of the lease ends the instance, or its role. */
export function needsLease(
  instance: InstanceId,
  isPromoted: boolean,
  context: NodeContext,
): boolean {
  const work = workOf(context.state, instance, context.self);
  if (work === undefined || work.isKept || beyondLease(work.primitive) !== undefined) return false;
  return isBound(instance, work.shape) && (isPromoted || !work.isOnlyDemoted);
}
