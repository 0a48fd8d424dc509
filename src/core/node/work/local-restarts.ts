import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { InstanceId } from '../../../model/ids.ts';
import type { ExecutorInput } from '../../executor/executor-io.ts';
import { abstains, isBehind, type NodeContext } from '../context.ts';
import type { FoundFailure } from './failure-times.ts';
import type { Reports } from './reports.ts';

/** The report of a death waits at most this long for the stop: clients and floating addresses need it soon. */
export const CLEAN_UP_MS = 50;
/** The same while the log cannot take the report. A stop that hangs must still lead to an eviction (R20, R21). */
const CLEAN_UP_WITHOUT_LOG_MS = 1000;

interface Around {
  readonly reports: Pick<Reports, 'failure'>;
  /** Whether the gate is open, and the log decides about all instances. */
  readonly isOrdinary: (context: NodeContext) => boolean;
  readonly execute: (input: ExecutorInput, context: NodeContext) => void;
}

interface Held {
  readonly failure: FoundFailure;
  readonly since: Instant;
  readonly until: Instant;
}

/**
 * Restarts a dead instance without waiting for orders, if the leader would certainly order just that (docs/dev/adr/0146). The
 * failure is reported after the stop, with a mark by which the store adds the orders. In any doubt it is an ordinary failure.
 */
export class LocalRestarts {
  readonly #around: Around;
  /** The failures whose stop is under way. */
  readonly #held = new Map<InstanceId, Held>();

  constructor(around: Around) {
    this.#around = around;
  }

  deadline(): Instant | undefined {
    return earliest(...[...this.#held.values()].map(({ until }) => until));
  }

  /** Returns whether a restart begins. Then this class reports the failure. */
  holds(failure: FoundFailure, context: NodeContext): boolean {
    const { instance, assignment, action, byLease } = failure;
    if (action !== 'exit' || byLease || !this.#mayRestart(failure, context)) return false;
    const until = addMs(context.now, hasLog(context) ? CLEAN_UP_MS : CLEAN_UP_WITHOUT_LOG_MS);
    this.#held.set(instance, { failure, since: context.now, until });
    this.#around.execute({ kind: 'restart', instance, assignment, action: 'stop' }, context);
    return true;
  }

  cleanedUp(instance: InstanceId, isStopped: boolean, context: NodeContext): void {
    const held = this.#held.get(instance);
    if (held === undefined) return;
    const isRestarted = isStopped && this.#mayRestart(held.failure, context);
    const { assignment } = held.failure;
    if (isRestarted)
      this.#around.execute({ kind: 'restart', instance, assignment, action: 'start' }, context);
    this.#report(held, isRestarted, context);
  }

  /** Reports the failures that cannot wait any longer. */
  advance(context: NodeContext): void {
    for (const held of this.#held.values()) {
      const isLate = context.now >= held.until;
      if (isLate || !this.#mayRestart(held.failure, context)) this.#report(held, false, context);
    }
  }

  #mayRestart({ instance, assignment }: FoundFailure, context: NodeContext): boolean {
    const { state, self, wallMs } = context;
    const isInformed = !abstains(context) && (hasLog(context) || hasMissedNothing(context));
    if (!isInformed || !this.#around.isOrdinary(context)) return false;
    const isOwned = state.instance(instance, self)?.assignment === assignment;
    return isOwned && state.mayRestartLocally(instance, self, wallMs);
  }

  #report({ failure, since }: Held, isRestarted: boolean, context: NodeContext): void {
    this.#held.delete(failure.instance);
    this.#around.reports.failure(failure, context.incarnation, context, { since, isRestarted });
    context.changed();
  }
}

function hasLog(context: NodeContext): boolean {
  return context.raft.leader !== undefined && !isBehind(context, context.self);
}

/** Whether the heartbeats show that no node has applied more than this one. A missed entry could be a stop or a maintenance. */
function hasMissedNothing({ view, state }: NodeContext): boolean {
  if (view?.leaseMs === undefined) return false;
  return view.peers.every(
    ({ heard, progress }) => !heard || (progress !== undefined && progress.applied <= state.index),
  );
}
