import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { LocalHappening } from '../../../model/event.ts';
import { isExclusive } from '../../../model/ids.ts';
import type { Order } from '../../../model/status.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import { needsLease } from '../work/instance-work.ts';
import type { Kept, Waiting } from './waiting-failures.ts';

/** The log normally shows a result within milliseconds. After this time the node shows and keeps it by itself. */
export const LATE_MS = 1000;

interface Start {
  readonly command: Command;
  readonly order: Order;
  readonly at: Instant;
}

/**
 * Starts whose results wait for a quorum. If the node is declared lost first, the log never gets them. So such a start also
 * becomes a local event, until the log has the original.
 */
export class WaitingStarts {
  readonly #proposals: Pick<PendingProposals, 'waiting'>;
  readonly #copied = new WeakSet<Command>();
  /** The order of each copy. */
  readonly #orders = new WeakMap<LocalHappening, number>();
  #shutAt: Instant | undefined;

  constructor(proposals: Pick<PendingProposals, 'waiting'>) {
    this.#proposals = proposals;
  }

  /** The heart has stopped what needs a lease, also if the lease is back by now. */
  gateShut(at: Instant): void {
    this.#shutAt = at;
  }

  deadline(isCutOff: boolean, context: NodeContext): Instant | undefined {
    return earliest(...this.#withoutCopy(isCutOff, context).map(({ at }) => addMs(at, LATE_MS)));
  }

  /** Whether the original of a local event may still reach the log. */
  isWaiting(now: Instant): boolean {
    return this.#proposals.waiting(now).some(({ command }) => this.#copied.has(command));
  }

  /** The local events that are still to be made. */
  newCopies(isCutOff: boolean, context: NodeContext): readonly Waiting<LocalHappening>[] {
    const due = this.#withoutCopy(isCutOff, context).filter(
      ({ at }) => context.now >= addMs(at, LATE_MS - 1),
    );
    return due.map(({ command, order: { node, instance, reason, id }, at }) => {
      const what = { kind: 'alone-started', node, instance, reason } as const;
      this.#copied.add(command);
      this.#orders.set(what, id);
      return { what, at };
    });
  }

  /** Whether a local event is the copy of a start that has reached the log after all. */
  isLogged({ what, follows }: Kept, { state }: NodeContext): boolean {
    const order = this.#orders.get(what);
    if (order === undefined) return false;
    return state
      .eventsAfter(follows, Number.MAX_SAFE_INTEGER)
      .some(({ what: other }) => other.kind === 'done' && other.order === order);
  }

  /** What the end of the lease has stopped again gets no copy: it would follow the event of that end. */
  #withoutCopy(isCutOff: boolean, context: NodeContext): readonly Start[] {
    const { state, now } = context;
    const keepsAll = state.config?.options.onLeaseLost === 'keep';
    return this.#proposals.waiting(now).flatMap(({ command, forMs }) => {
      if (command.kind !== 'result' || this.#copied.has(command)) return [];
      const order = state.order(command.order);
      const isDone = command.status === 'done' && command.exitCode === 0;
      if (order?.action !== 'start' || !isDone || !isExclusive(order.instance)) return [];
      const at = addMs(now, -forMs);
      const wasShut = this.#shutAt !== undefined && this.#shutAt >= addMs(at, -command.durationMs);
      const isOver =
        (isCutOff || wasShut) && !keepsAll && needsLease(order.instance, false, context);
      return isOver ? [] : [{ command, order, at }];
    });
  }
}
