import { addMs, type Instant } from '../../../base/instant.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PendingProposals } from '../../../core/node/log/pending-proposals.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { DRAIN_FIRST_LEVEL } from '../../../model/levels.ts';
import type { Handover } from '../model.ts';
import { type Cut, type HandoverCommand, handoverKey, handovers } from '../state.ts';

/** The least time between two entries about the number of connections. */
const COUNT_MS = 1000;

/** Puts the handovers of this node into the log. */
export class HandoverLog {
  readonly #proposals: PendingProposals;
  /** The last count of each handover, by its key, and when it may report the next one. */
  readonly #counts = new Map<string, { readonly nextAt: Instant } & Pick<Handover, 'isLate'>>();

  constructor(proposals: PendingProposals) {
    this.#proposals = proposals;
  }

  /** Proposes what the log lacks of a handover. Returns when to call it again. */
  follow(handover: Handover, context: NodeContext): Instant | undefined {
    const logged = loggedIn(context.state, handover);
    if (logged !== undefined) return this.#count(handover, logged, context);
    this.#propose({ kind: 'begin', handover }, handover, (it) => it !== undefined, context);
    return undefined;
  }

  end(handover: Handover, { cut, cause }: Cut, context: NodeContext): void {
    const { resource, node, order } = handover;
    for (const kind of ['begin', 'count']) this.#proposals.drop(proposalKey(kind, handover));
    this.#counts.delete(handoverKey(handover));
    if (loggedIn(context.state, handover) === undefined) return;
    const why = cause !== undefined && context.state.level >= DRAIN_FIRST_LEVEL && { cause };
    const command = {
      kind: 'end',
      resource,
      node,
      order,
      ...(cut ? { cut, ...why } : {}),
    } as const;
    this.#propose(command, handover, (it) => it === undefined, context);
  }

  #count(handover: Handover, logged: Handover, context: NodeContext): Instant | undefined {
    const { resource, node, order, left, hasArrived, isLate } = handover;
    const isSame = (it: Handover | undefined): boolean =>
      it === undefined ||
      (it.left === left && it.hasArrived === hasArrived && it.isLate === isLate);
    if (isSame(logged) || (left === 0 && !logged.left)) return undefined;
    const last = this.#counts.get(handoverKey(handover));
    // A stop waits for the news that the limit is reached.
    if (last !== undefined && context.now < last.nextAt && last.isLate === isLate)
      return last.nextAt;
    this.#counts.set(handoverKey(handover), { nextAt: addMs(context.now, COUNT_MS), isLate });
    this.#proposals.drop(proposalKey('count', handover));
    const command = { kind: 'count', resource, node, order, left, hasArrived, isLate } as const;
    this.#propose(command, handover, isSame, context);
    return undefined;
  }

  #propose(
    command: HandoverCommand,
    handover: Handover,
    isSettled: (logged: Handover | undefined) => boolean,
    { self: by, wallMs: atMs, now }: NodeContext,
  ): void {
    this.#proposals.add(
      proposalKey(command.kind, handover),
      { kind: 'section', section: handovers.name, command, by, atMs },
      (state) => isSettled(loggedIn(state, handover)),
      now,
    );
  }
}

function loggedIn(state: ClusterState, handover: Handover): Handover | undefined {
  const found = state.sections.of(handovers).get(handoverKey(handover));
  return found?.order === handover.order ? found : undefined;
}

function proposalKey(kind: string, handover: Handover): string {
  return `handover ${kind} ${handoverKey(handover)} ${handover.order}`;
}
