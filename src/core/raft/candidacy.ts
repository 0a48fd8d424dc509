import type { NodeId } from '../../model/ids.ts';
import { membersOf } from './configuration.ts';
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

/** An election without members that have no power. Its winner is the only voter. */
export interface Claim {
  readonly without: readonly NodeId[];
  /** They never return, so they are no learners afterwards, and all other members must grant their votes. */
  readonly isRecovery: boolean;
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
  readonly claim: Claim | undefined;
  /** The write that contains this node's own vote. */
  readonly #ticket: number;
  #isAsking = false;

  constructor(core: RaftCore, isTransfer: boolean, claim: Claim | undefined = undefined) {
    this.#core = core;
    this.claim = claim;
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
    const { lastIndex, lastTerm } = log;
    const transfer = this.#isTransfer;
    for (const voter of this.#electors.filter((node) => node !== self)) {
      const about = this.claim ? { isRecovery: true as const } : aboutVoter(this.#core, voter);
      outbox.send(voter, { kind: 'vote', term, lastIndex, lastTerm, transfer, ...about });
    }
    return this.record(self, true);
  }

  record(voter: NodeId, granted: boolean): VoteOutcome {
    this.#tally.record(voter, granted);
    const electors = this.#electors;
    return this.#tally.outcome(electors, this.claim && electors.length);
  }

  /** A learner may have committed entries that no remaining voter has, so a recovery asks the learners too. */
  get #electors(): readonly NodeId[] {
    const { configuration } = this.#core.log.configuration;
    const all = this.claim?.isRecovery ? membersOf(configuration) : configuration.voters;
    return all.filter((node) => !this.claim?.without.includes(node));
  }
}

function aboutVoter(core: RaftCore, voter: NodeId): Pick<VoteMessage, 'acknowledged' | 'isPair'> {
  const reminder = core.acknowledgements.reminderFor(voter);
  return core.isPair ? { ...reminder, isPair: true } : reminder;
}
