import { addMs, earliest, type Instant, latest, msBetween } from '../../../base/instant.ts';
import { monitorsOf } from '../../../model/resources/monitors.ts';
import type { ExecutorEffect } from '../../executor/executor-io.ts';
import type { HeartToAgent, ShutGate } from '../../membership/heart-protocol.ts';
import { viewPeriodMs } from '../../membership/view-schedule.ts';
import type { NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import { needsLease, workOf } from './instance-work.ts';
import type { OwnRuns } from './own-runs.ts';

export type FoundFailure = ExecutorEffect & { readonly kind: 'failure' };

/** A view of the heart that is this late shows a stall. What has happened during the stall is found within the same time. */
const STALL_MS = 1500;

/** Enters a failure into the table of this node, and completes its report: when the instance was last known to work. */
export class FailureTimes implements NodePart {
  readonly #runs: OwnRuns;
  /** From then until the start of this agent, none may have watched the instances. */
  #unwatchedSince: Instant | undefined;
  #shut: ShutGate | undefined;
  /** The gate was shut and has opened again before this agent started. */
  #wasShut: ShutGate | undefined;
  #viewAt: Instant | undefined;
  #stall: { readonly from: Instant; readonly until: Instant } | undefined;

  constructor(runs: OwnRuns) {
    this.#runs = runs;
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    const { now } = context;
    if (message.kind === 'hello') {
      this.#unwatchedSince ??= message.unwatchedSince ?? now;
      this.#shut = message.shut;
      this.#wasShut = message.wasShut;
    } else if (message.kind === 'gate' && !message.open) {
      this.#shut = { incarnation: message.incarnation, at: message.at ?? now };
    } else if (message.kind === 'view') {
      const from = this.#stalledSince(context);
      if (from !== undefined) this.#stall = { from, until: now };
      this.#viewAt = now;
    }
  }

  /** `context`: with the state by which the executor works. */
  found(failure: FoundFailure, context: NodeContext): FoundFailure {
    const { state, self, now, wallMs } = context;
    const sinceMs = state.instance(failure.instance, self)?.sinceMs ?? 0;
    const startAt = addMs(now, -Math.max(0, wallMs - sinceMs));
    const stall = this.#stall;
    const isAfterStall = stall !== undefined && msBetween(stall.until, now) <= STALL_MS;
    const stalledAt = isAfterStall ? stall.from : this.#stalledSince(context);
    const workedAt = earliest(
      this.#lastConfirmed(failure, startAt, context),
      stalledAt && latest(stalledAt, startAt),
    );
    this.#runs.failed(failure, context);
    const cause = this.#wasStoppedUnseen(failure, startAt, context) && { byLease: true as const };
    return { ...failure, ...cause, ...(workedAt !== undefined && { workedAt }) };
  }

  /** The executor does not know of a gate that was shut before this agent started. */
  #wasStoppedUnseen({ instance }: FoundFailure, startAt: Instant, context: NodeContext): boolean {
    const shut = this.#wasShut ?? this.#shut;
    if (shut?.incarnation !== context.incarnation || shut.pause === 'begins') return false;
    const isSeen = this.#runs.all.get(instance)?.confirmedAt !== undefined;
    return !isSeen && shut.at > startAt && needsLease(instance, false, context);
  }

  /** Undefined: until now, because the end of its process was watched. */
  #lastConfirmed(
    { instance, action, monitor, workedAt }: FoundFailure,
    startAt: Instant,
    context: NodeContext,
  ): Instant | undefined {
    const { state, self, incarnation, now } = context;
    const run = this.#runs.all.get(instance);
    if (run?.isSwept) return run.confirmedAt;
    if (run?.confirmedAt !== undefined)
      return action === 'exit' ? undefined : (workedAt ?? run.confirmedAt);
    // Only an earlier agent has seen it work: until the heart ended it, or until one monitor before that agent's end.
    const isPromoted = state.instance(instance, self)?.role === 'promoted';
    const shut = this.#wasShut && this.#wasShut.at > startAt ? this.#wasShut : this.#shut;
    if (shut?.incarnation === incarnation && needsLease(instance, isPromoted, context))
      return shut.at;
    const work = workOf(state, instance, self);
    const role = isPromoted ? 'promoted' : 'started';
    const check = monitor ?? (work && monitorsOf(work.primitive, work.shape, role)[0]);
    return check && latest(addMs(this.#unwatchedSince ?? now, -check.intervalMs), startAt);
  }

  /** Other inputs may come before the first view after a stall. */
  #stalledSince({ now, view }: NodeContext): Instant | undefined {
    const waitedMs = msBetween(this.#viewAt ?? now, now);
    return waitedMs > viewPeriodMs(view?.peers.length ?? 0) + STALL_MS ? this.#viewAt : undefined;
  }
}
