import type { NodeId } from '../../model/ids.ts';
import type { RaftCore } from './core.ts';
import type { VoteMessage } from './messages.ts';
import { type VoteOutcome, VoteTally } from './quorum.ts';

/** Asks whether an election could be won, before the term is raised for it (9.6). */
export class PreCandidacy {
  readonly kind = 'pre-candidate';
  readonly #core: RaftCore;
  readonly #tally: VoteTally = new VoteTally();

  constructor(core: RaftCore) {
    this.#core = core;
    const { log, outbox, self, term } = core;
    this.#tally.record(self, true);
    outbox.note({ kind: 'pre-vote-started', term: term + 1 });
    const { lastIndex, lastTerm } = log;
    for (const voter of core.otherVoters) {
      const about = aboutVoter(core, voter);
      outbox.send(voter, { kind: 'pre-vote', term: term + 1, lastIndex, lastTerm, ...about });
    }
  }

  record(voter: NodeId, granted: boolean): VoteOutcome {
    this.#tally.record(voter, granted);
    return this.#tally.outcome(this.#core.log.configuration.configuration.voters);
  }
}

/**
 * Asks for votes in a new term (3.4), once this node's own vote is on disk: a candidate that asked earlier and then
 * lost its memory could collect the votes for another log than it has.
 */
export class Candidacy {
  readonly kind = 'candidate';
  readonly #core: RaftCore;
  readonly #tally: VoteTally = new VoteTally();
  readonly #isTransfer: boolean;
  /** The other of two voters, if it is proven to have no power: it is not asked. */
  readonly claimed: NodeId | undefined;
  /** The write that contains this node's own vote. */
  readonly #ticket: number;
  #isAsking = false;

  constructor(core: RaftCore, isTransfer: boolean, claimed: NodeId | undefined = undefined) {
    this.#core = core;
    this.claimed = claimed;
    this.#isTransfer = isTransfer;
    core.enterTerm(core.term + 1);
    core.voteFor(core.self);
    this.#ticket = core.outbox.ticket;
    core.outbox.note({ kind: 'election-started', term: core.term, transfer: isTransfer });
  }

  get isAsking(): boolean {
    return this.#isAsking;
  }

  /** Writes up to `ticket` are on disk: if this node's own vote is among them, the others are asked. */
  persisted(ticket: number): VoteOutcome {
    if (this.#isAsking || ticket < this.#ticket) return 'open';
    this.#isAsking = true;
    const { log, outbox, self, term } = this.#core;
    if (this.claimed !== undefined) this.#tally.record(this.claimed, true);
    const { lastIndex, lastTerm } = log;
    const transfer = this.#isTransfer;
    for (const voter of this.#core.otherVoters) {
      if (voter === this.claimed) continue;
      const about = aboutVoter(this.#core, voter);
      outbox.send(voter, { kind: 'vote', term, lastIndex, lastTerm, transfer, ...about });
    }
    return this.record(self, true);
  }

  record(voter: NodeId, granted: boolean): VoteOutcome {
    this.#tally.record(voter, granted);
    return this.#tally.outcome(this.#core.log.configuration.configuration.voters);
  }
}

function aboutVoter(core: RaftCore, voter: NodeId): Pick<VoteMessage, 'acknowledged' | 'isPair'> {
  const reminder = core.acknowledgements.reminderFor(voter);
  return core.isPair ? { ...reminder, isPair: true } : reminder;
}
