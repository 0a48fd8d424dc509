import { addMs, type Instant } from '../../../base/instant.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PendingProposals } from '../../../core/node/log/pending-proposals.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { Handover } from '../model.ts';
import { type HandoverCommand, handoverKey, handovers } from '../state.ts';

/** The least time between two entries about the number of connections. */
const COUNT_MS = 1000;

/** Puts the handovers of this node into the log. */
export class HandoverLog {
  readonly #proposals: PendingProposals;
  /** When each handover may report its next count, by its key. */
  readonly #countAt = new Map<string, Instant>();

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

  end(handover: Handover, cut: number | undefined, context: NodeContext): void {
    const { resource, node, order } = handover;
    for (const kind of ['begin', 'count']) this.#proposals.drop(proposalKey(kind, handover));
    this.#countAt.delete(handoverKey(handover));
    if (loggedIn(context.state, handover) === undefined) return;
    const command = { kind: 'end', resource, node, order, ...(cut ? { cut } : {}) } as const;
    this.#propose(command, handover, (it) => it === undefined, context);
  }

  #count(handover: Handover, logged: Handover, context: NodeContext): Instant | undefined {
    const { resource, node, order, left, hasArrived } = handover;
    const isSame = (it: Handover | undefined): boolean =>
      it === undefined || (it.left === left && it.hasArrived === hasArrived);
    if (isSame(logged) || (left === 0 && !logged.left)) return undefined;
    const countAt = this.#countAt.get(handoverKey(handover));
    if (countAt !== undefined && context.now < countAt) return countAt;
    this.#countAt.set(handoverKey(handover), addMs(context.now, COUNT_MS));
    this.#proposals.drop(proposalKey('count', handover));
    const command = { kind: 'count', resource, node, order, left, hasArrived } as const;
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
