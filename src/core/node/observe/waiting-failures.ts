import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { ClusterEvent, LocalHappening } from '../../../model/event.ts';
import { works } from '../../../model/status.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import { needsLease } from '../work/instance-work.ts';

type FailureCommand = Extract<Command, { readonly kind: 'failure' }>;
type Failed = Extract<ClusterEvent['what'], { readonly kind: 'failed' }>;

/** The log normally shows a failure within milliseconds. */
const WAIT_MS = 150;

/** A local event. */
export interface Kept {
  readonly what: LocalHappening;
  readonly follows: number;
}

export interface Waiting<What> {
  readonly what: What;
  readonly at: Instant;
}

/**
 * Failures whose proposals wait for a quorum. A proposal ends with the agent's process or with the incarnation, so such a
 * failure also becomes a local event, until the log has the original. What the end of the lease causes has its own event.
 */
export class WaitingFailures {
  readonly #proposals: Pick<PendingProposals, 'waiting'>;
  readonly #copied = new WeakSet<FailureCommand>();
  readonly #copies = new WeakSet<LocalHappening>();

  constructor(proposals: Pick<PendingProposals, 'waiting'>) {
    this.#proposals = proposals;
  }

  /** The time at which the next waiting failure needs a local event. */
  deadline(context: NodeContext): Instant | undefined {
    return earliest(...this.#withoutCopy(context).map(({ at }) => addMs(at, WAIT_MS)));
  }

  /** Whether the original of a local event may still reach the log. */
  isWaiting(now: Instant): boolean {
    return this.#proposals
      .waiting(now)
      .some(({ command }) => command.kind === 'failure' && this.#copied.has(command));
  }

  /** The local events that are still to be made. */
  newCopies(isCutOff: boolean, context: NodeContext): readonly Waiting<LocalHappening>[] {
    return this.#withoutCopy(context).flatMap(({ what: command, at }) => {
      const { uncheckedMs } = command;
      const keepsAll = context.state.config?.options.onLeaseLost === 'keep';
      const isDue = isCutOff
        ? keepsAll || outlastsLease(command, context)
        : msBetween(at, context.now) > WAIT_MS - 1;
      if (!isDue) return [];
      const gap = uncheckedMs === undefined ? {} : { uncheckedMs };
      const what = { ...failedOf(command), kind: 'alone-failed', ...gap } as const;
      this.#copied.add(command);
      this.#copies.add(what);
      return [{ what, at }];
    });
  }

  /** Those that are in no local event. */
  others(context: NodeContext): readonly Waiting<Failed>[] {
    return this.#withoutCopy(context).map(({ what, at }) => ({ what: failedOf(what), at }));
  }

  /** Whether a local event is the copy of a failure that has reached the log after all. */
  isLogged({ what, follows }: Kept, { state }: NodeContext): boolean {
    if (what.kind !== 'alone-failed') return false;
    // A later agent may find the same failure again, but cannot say when it happened.
    const isOriginal = ({ action, uncheckedMs }: Failed): boolean =>
      this.#copies.has(what) ||
      (action === what.action &&
        uncheckedMs === what.uncheckedMs &&
        (uncheckedMs !== undefined || action === 'exit'));
    return state
      .eventsAfter(follows, Number.MAX_SAFE_INTEGER)
      .some(
        ({ what: other }) =>
          other.kind === 'failed' &&
          other.instance === what.instance &&
          other.node === what.node &&
          isOriginal(other),
      );
  }

  /**
   * Whether a failure has ended with an earlier agent, and this one finds nothing wrong: nothing has stopped the instance
   * or started it again.
   */
  isRefuted(event: Kept, all: readonly Kept[], context: NodeContext): boolean {
    const { state } = context;
    const { what, follows } = event;
    if (what.kind !== 'alone-failed' || what.action !== 'monitor') return false;
    const status = state.instance(what.instance, what.node);
    const isAbout = ({
      what: other,
    }: {
      readonly what: ClusterEvent['what'] | LocalHappening;
    }): boolean =>
      'instance' in other && other.instance === what.instance && other.node === what.node;
    const later = [
      ...all.slice(all.indexOf(event) + 1),
      ...state.eventsAfter(follows, Number.MAX_SAFE_INTEGER),
    ];
    const isWaiting = this.others(context).some(isAbout);
    return status !== undefined && works(status) && !isWaiting && !later.some(isAbout);
  }

  #withoutCopy(context: NodeContext): readonly Waiting<FailureCommand>[] {
    const { now } = context;
    return this.#proposals.waiting(now).flatMap(({ command, forMs }) => {
      if (command.kind !== 'failure') return [];
      // The executor marks each failure behind a shut gate, but the event of the lease names only what that has stopped.
      if (command.byLease === true && !outlastsLease(command, context)) return [];
      return this.#copied.has(command) ? [] : [{ what: command, at: addMs(now, -forMs) }];
    });
  }
}

function outlastsLease({ instance, node }: FailureCommand, context: NodeContext): boolean {
  const isPromoted = context.state.instance(instance, node)?.role === 'promoted';
  return !needsLease(instance, isPromoted, context);
}

function failedOf({ instance, node, action, exitCode, reason: text }: FailureCommand): Failed {
  return { kind: 'failed', instance, node, action, exitCode, text };
}
