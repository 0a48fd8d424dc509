import { type Instant, msBetween } from '../../../base/instant.ts';
import type { LocalHappening } from '../../../model/event.ts';
import type { OperationResult } from '../../../model/operation.ts';
import type { Order } from '../../../model/status.ts';
import type { ShutGate } from '../../membership/heart-protocol.ts';
import type { NodeContext } from '../context.ts';
import { needsLease } from '../work/instance-work.ts';

/** The time of an order is that of the leader, whose clock may be this much ahead. */
const CLOCKS_MS = 2000;

/**
 * Starts and promotions that the end of a lease undoes before the applied log shows them, so that `lease-ended` does not name
 * them. Their results may be committed later. If a new agent repeats such an order, the log ignores its result.
 */
export class UnloggedRuns {
  /** The orders that an earlier agent may have carried out, by id: when the gate was first shut while they were open. */
  readonly #inherited = new Map<number, Instant | undefined>();
  /** The end of the log at the start of this agent. */
  #inheritedUpTo = 0;
  /** Each time that the gate was shut before the log was applied that far. */
  readonly #shuts: ShutGate[] = [];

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
    if (shutAt === undefined || (action !== 'start' && action !== 'promote')) return undefined;
    if (!needsLease(instance, action === 'promote', context)) return undefined;
    const downMs = Math.round(msBetween(shutAt, context.now));
    return isAfter(shutAt) ? { kind: 'resumed', node, instance, action, downMs } : undefined;
  }
}
