import { addMs, type Instant } from '../../../base/instant.ts';
import { loneVotersPartner } from '../alone/interim-state.ts';
import { isBehind, isHeard, type NodeContext } from '../context.ts';

/** A partner that needs longer is about to be lost or behind. */
const COPY_MS = 2000;

interface Held {
  readonly index: number;
  readonly until: Instant;
  readonly answer: () => void;
}

/**
 * The only voter of a pair commits on its own disk. It confirms a change to a client only when a working partner has stored it too,
 * because that one continues if the voter is gone for good.
 */
export class SecondCopy {
  #held: readonly Held[] = [];

  deadline(): Instant | undefined {
    return this.#held[0]?.until;
  }

  after(index: number, answer: () => void, context: NodeContext): void {
    if (index <= copiedTo(context)) answer();
    else this.#held = [...this.#held, { index, answer, until: addMs(context.now, COPY_MS) }];
  }

  advance(context: NodeContext): void {
    if (this.#held.length === 0) return;
    const copied = copiedTo(context);
    const due = this.#held.filter(({ index, until }) => index <= copied || until <= context.now);
    this.#held = this.#held.slice(due.length);
    for (const { answer } of due) answer();
  }
}

/** The index up to which no answer has to wait. */
function copiedTo(context: NodeContext): number {
  const partner = loneVotersPartner(context);
  const works =
    partner !== undefined &&
    context.state.member(partner)?.presence === 'joined' &&
    isHeard(context, partner) &&
    !isBehind(context, partner);
  const peers = works ? context.raft.status(context.now).peers : [];
  return peers.find(({ peer }) => peer === partner)?.match ?? Number.POSITIVE_INFINITY;
}
