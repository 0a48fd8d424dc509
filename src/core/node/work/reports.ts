import { type Instant, msBetween } from '../../../base/instant.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { ENDED_WITH_LEASE } from '../../../model/lease/hiccup.ts';
import { runNumberOf } from '../../../model/lease/released.ts';
import {
  BY_HAND_LEVEL,
  DATA_LEVEL,
  FAILED_CHECK_LEVEL,
  FOUND_LEVEL,
  HISTORY_LEVEL,
} from '../../../model/levels.ts';
import { type FitNews, isSameFitness } from '../../../model/resources/fitness.ts';
import { monitorsOf } from '../../../model/resources/monitors.ts';
import { failedMonitor } from '../../../model/resources/on-fail.ts';
import { type FailedMonitor, isSameComplaint, NOT_RUNNING } from '../../../model/status.ts';
import type { ExecutorEffect } from '../../executor/executor-io.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { EVENTS_KEPT } from '../../store/event-log.ts';
import { noticeTypeOf } from '../../store/notified.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import { needsLease, workOf } from './instance-work.ts';

type Fences = { readonly fences?: true };

/** The report of a failure has waited for the stop of a local restart. */
interface Held {
  readonly since: Instant;
  /** The stop has succeeded, and the start follows. */
  readonly isRestarted: boolean;
}

/** Events of this node that belong in the log: each is proposed until the state shows it. */
export class Reports {
  readonly #proposals: PendingProposals;

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  /** An order was carried out. `isOwn`: this node is responsible for the instance without an order of the log. */
  answer(
    { order, result, fences, endedAt }: ExecutorEffect & { readonly kind: 'answer' } & Fences,
    context: NodeContext,
    isOwn = false,
  ): void {
    this.#proposals.add(
      `answer ${order.id}`,
      {
        kind: 'result',
        order: order.id,
        node: order.node,
        incarnation: order.incarnation,
        status: result.status,
        exitCode: result.exitCode,
        reason: result.reason,
        ...(result.forced === undefined ? {} : { forced: result.forced }),
        ...(result.reloadable === undefined ? {} : { reloadable: result.reloadable }),
        ...(result.data && context.state.level >= DATA_LEVEL ? { data: result.data } : {}),
        ...(isOwn && order.action === 'probe' ? { isOwn } : {}),
        ...(result.outside && { outside: result.outside }),
        ...(fences === undefined ? {} : { fences }),
        durationMs: Math.round(result.durationMs),
        ...(result.isOverloaded && { isOverloaded: true }),
        ...(endedAt !== undefined && { agoMs: Math.round(msBetween(endedAt, context.now)) }),
        atMs: context.wallMs,
      },
      (state) => {
        const standing = state.order(order.id);
        return standing === undefined || standing.answer !== undefined;
      },
      context.now,
    );
  }

  /** Copies were notified of orders, or the wait for them has ended. */
  notified(
    { type, orders, nodes: named, late }: ExecutorEffect & { readonly kind: 'notified' },
    { self, wallMs: atMs, now }: NodeContext,
  ): void {
    const ids = orders.map(({ id }) => id);
    const nodes = named ?? [self];
    const isNotified = (state: ClusterState, id: number): boolean => {
      const order = state.order(id);
      if (order === undefined || noticeTypeOf(order) !== type) return true;
      return order.untold?.some((node) => nodes.includes(node)) !== true;
    };
    this.#proposals.add(
      `notified ${type} ${ids.join(' ')} ${nodes.join(' ')}`,
      { kind: 'told', type, orders: ids, nodes, late, atMs },
      (state) => ids.every((id) => isNotified(state, id)),
      now,
    );
  }

  /** An instance failed under an assignment; reported once for each assignment, unless the heart has ended it with its incarnation. */
  failure(
    failure: ExecutorEffect & { readonly kind: 'failure' } & Fences,
    incarnation: number,
    context: NodeContext,
    held?: Held,
  ): void {
    const { self: node, wallMs: atMs, now } = context;
    const { instance, assignment, action, byLease, workedAt, fences } = failure;
    const isOwnKill = byLease && needsLease(instance, false, context);
    const reason = isOwnKill ? ENDED_WITH_LEASE : failure.reason;
    const exitCode = isOwnKill && failure.isShutOut ? NOT_RUNNING : failure.exitCode;
    const isOver = context.view?.over === incarnation;
    if (isOver && workOf(context.state, instance, node)?.isKept === true) return;
    const what = { instance, assignment, action, exitCode, reason, ...checkOf(failure, context) };
    const cause = { ...(byLease && { byLease }), ...(fences && { fences }) };
    const isTimed = workedAt !== undefined && context.state.level >= HISTORY_LEVEL;
    const foundAt = held?.since ?? now;
    const gap = isTimed ? { uncheckedMs: Math.round(msBetween(workedAt, foundAt)) } : {};
    const agoMs = Math.round(msBetween(foundAt, now));
    const times = held && { agoMs, ...(held.isRestarted && { stoppedAfterMs: agoMs }) };
    this.#proposals.add(
      `failure ${instance} ${assignment}`,
      { kind: 'failure', node, incarnation, ...what, ...cause, ...gap, ...times, atMs },
      (state) => {
        const status = state.instance(instance, node);
        return status?.assignment !== assignment || status.failed !== undefined;
      },
      now,
    );
  }

  /** A resource runs on this node that something else has started: it is probed, unless that is already known. */
  appeared(resource: ResourceId, incarnation: number, context: NodeContext): void {
    const { state, self } = context;
    if (state.level < FOUND_LEVEL) return;
    for (const { instance, node, role, assignment } of state.rowsOf(resource).instances) {
      const isAbsent = role === 'stopped' && assignment === undefined;
      if (node !== self || !isAbsent) continue;
      this.found(instance, incarnation, context);
    }
  }

  /** An instance runs on this node that should not. */
  found(instance: InstanceId, incarnation: number, context: NodeContext): void {
    const { self: node, wallMs: atMs, now } = context;
    this.#proposals.add(
      `found ${instance}`,
      { kind: 'found', node, incarnation, instance, atMs },
      (state) => {
        const status = state.instance(instance, node);
        return status?.role !== 'stopped' || status.lookAgain === true;
      },
      now,
    );
  }

  /** A running instance is degraded, or no longer. */
  degraded(
    report: ExecutorEffect & { readonly kind: 'degraded' },
    incarnation: number,
    context: NodeContext,
  ): void {
    const { self: node, wallMs: atMs, now } = context;
    const { instance, assignment } = report;
    // A report that waits keeps its age, by which other nodes know that the log lacks something.
    const isWaiting = [...this.#proposals.waiting(now)].some(
      ({ command: it }) =>
        it.kind === 'degraded' &&
        it.assignment === assignment &&
        it.reason === report.reason &&
        it.incarnation === incarnation,
    );
    if (isWaiting) return;
    this.#proposals.drop(`degraded ${instance}`); // Only the newest report counts.
    this.#proposals.add(
      `degraded ${instance}`,
      { ...report, node, incarnation, atMs },
      (state) => {
        const status = state.instance(instance, node);
        const isSaid =
          isSameComplaint(status?.degraded, report) ||
          (!!report.isStoppedByHand && state.level < BY_HAND_LEVEL);
        return status?.assignment !== assignment || isSaid;
      },
      now,
    );
  }

  /** A person has started an instance that had failed on this node while the cluster leaves it alone. */
  revived(instance: InstanceId, context: NodeContext): void {
    const { self: node, incarnation, wallMs: atMs, now } = context;
    const sighting = { instance, role: 'started' } as const;
    const isKnown = (state: ClusterState): boolean =>
      state.member(node)?.incarnation !== incarnation || !state.mayRevive(instance, node);
    const command = { kind: 'seen', node, incarnation, sighting, atMs } as const;
    this.#proposals.add(`revived ${instance}`, command, isKnown, now);
  }

  /** A started instance has done its work. */
  finished(
    { instance, assignment }: ExecutorEffect & { readonly kind: 'finished' },
    incarnation: number,
    { self: node, wallMs: atMs, now }: NodeContext,
  ): void {
    this.#proposals.add(
      `finished ${instance} ${assignment}`,
      { kind: 'finished', node, incarnation, instance, assignment, atMs },
      (state) => {
        const status = state.instance(instance, node);
        return status?.assignment !== assignment || status.finishedMs !== undefined;
      },
      now,
    );
  }

  /** A running copy does not meet its conditions, or meets them again. */
  fitness(
    { instance, assignment, unfit }: FitNews,
    incarnation: number,
    context: NodeContext,
  ): void {
    const { self: node, wallMs: atMs, now } = context;
    this.#proposals.drop(`fitness ${instance}`); // Only the newest report counts.
    this.#proposals.add(
      `fitness ${instance}`,
      { kind: 'fitness', node, incarnation, instance, assignment, unfit, atMs },
      (state) => {
        const status = state.instance(instance, node);
        return runNumberOf(status) !== assignment || isSameFitness(status?.unfit, unfit);
      },
      now,
    );
  }

  /** Something was restored immediately, without an order: that belongs in the history as well. */
  restored(instance: InstanceId, text: string, context: NodeContext): void {
    const { self: node, wallMs: report, now } = context;
    const after = context.state.lastEvent;
    const isIt = ({ what }: ClusterEvent): boolean =>
      what.kind === 'mended' && what.node === node && what.report === report;
    this.#proposals.add(
      `restored ${instance} ${report}`,
      { kind: 'mended', node, instance, report, text, atMs: report },
      (state) => state.eventsAfter(after, EVENTS_KEPT).some(isIt),
      now,
    );
  }

  /** The cause of earlier failures here is gone: they no longer delay the next start. */
  possible(instance: InstanceId, context: NodeContext): void {
    const { self: node, now, state, wallMs: atMs } = context;
    const isFree = (known: ClusterState): boolean =>
      !known.facts().failures.some((item) => item.instance === instance && item.node === node);
    if (isFree(state)) return;
    const resource = primitiveOf(instance);
    const command = { kind: 'cleanup', resource, node, by: `holdfast on ${node}`, atMs } as const;
    this.#proposals.add(`possible ${instance}`, command, isFree, now);
  }
}

/** Names the monitor whose `on-fail` applies, unless it is the first one. A death counts for the first one of its role. */
function checkOf(
  { instance, action, monitor, byLease }: ExecutorEffect & { readonly kind: 'failure' },
  { state, self }: NodeContext,
): { readonly check?: FailedMonitor } {
  const work = workOf(state, instance, self);
  const status = state.instance(instance, self);
  if (work === undefined || status === undefined) return {};
  if (byLease === true || state.level < FAILED_CHECK_LEVEL) return {};
  const { primitive, shape } = work;
  const found = action === 'exit' ? monitorsOf(primitive, shape, status.role)[0] : monitor;
  if (failedMonitor(primitive, found) === primitive.operations.monitors[0] || found === undefined)
    return {};
  const { intervalMs, depth, role } = found;
  return { check: { intervalMs, depth, ...(role === undefined ? {} : { role }) } };
}
