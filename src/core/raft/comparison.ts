import type { NodeId } from '../../model/ids.ts';
import type { RaftCore } from './core.ts';
import type { AppendMessage, HeartbeatMessage, HistoryHash } from './messages.ts';
import { majority } from './quorum.ts';

/**
 * A leader compares its log with the committed entries of each peer, piece by piece (R19 in docs/dev/model/repair.md). A peer stops
 * only if a majority of the voters has confirmed the leader's entries, so no mistake here can take the quorum away.
 */
export class Comparison {
  readonly #core: RaftCore;
  /** For each peer, the index up to which no difference was found. */
  readonly #sameTo = new Map<NodeId, number>();
  /** The hashes of the entries after that, where they differ. */
  readonly #disputed = new Map<NodeId, HistoryHash>();

  /** The peers whose comparison has come near the end of the log. */
  readonly #settled = new Set<NodeId>();

  constructor(core: RaftCore) {
    this.#core = core;
  }

  /** A majority of the voters has another history, so this leader's may be the wrong one. */
  get isOutnumbered(): boolean {
    if (this.#disputed.size === 0) return false;
    const { voters } = this.#core.log.configuration.configuration;
    return voters.filter((voter) => this.differs(voter)).length >= majority(voters.length);
  }

  /** The peers that have another history than this leader. */
  get disputed(): readonly NodeId[] {
    return [...this.#disputed.keys()];
  }

  differs(peer: NodeId): boolean {
    return this.#disputed.has(peer);
  }

  /** The peer may have another log now. */
  forget(peer: NodeId): void {
    this.#sameTo.delete(peer);
    this.#settled.delete(peer);
    this.#disputed.delete(peer);
  }

  /** The fields for the next heartbeat to a peer. */
  question(peer: NodeId): Pick<HeartbeatMessage, 'compareAfter' | 'outvoted'> {
    const { log } = this.#core;
    const sameTo = this.#sameTo.get(peer) ?? 0;
    const disputed = this.#disputed.get(peer);
    if (disputed === undefined && sameTo >= log.commit) return {};
    const compareAfter = Math.max(sameTo, log.baseIndex);
    return disputed !== undefined && this.#isConfirmed(disputed)
      ? { compareAfter, outvoted: disputed }
      : { compareAfter };
  }

  /** The field for an append: a peer must not continue its history with the entries of another one. */
  proof(peer: NodeId, previousIndex: number): Pick<AppendMessage, 'previousHash'> {
    return this.#settled.has(peer) ? {} : { previousHash: this.#core.history.upTo(previousIndex) };
  }

  answered(peer: NodeId, hash: HistoryHash): void {
    const { history, log, outbox, settings } = this.#core;
    const { after, to } = hash;
    if (after < (this.#sameTo.get(peer) ?? 0)) return; // A late answer.
    const result = history.compare(hash);
    if (result === 'same') {
      this.#sameTo.set(peer, to);
      if (to >= (this.#disputed.get(peer)?.to ?? 0)) this.#disputed.delete(peer);
      if (to + settings.maxEntriesPerMessage >= log.commit && !this.differs(peer))
        this.#settled.add(peer);
    } else if (result === 'other') {
      if (!this.differs(peer)) outbox.note({ kind: 'peer-differs', peer, after, to });
      this.#disputed.set(peer, hash);
    }
  }

  /** Learners run resources too, so half of the members or more are never stopped, except for one of two. */
  #isConfirmed(disputed: HistoryHash): boolean {
    const { log, self, term } = this.#core;
    if (log.termAt(log.commit) !== term) return false;
    const { voters, learners } = log.configuration.configuration;
    const members = [...voters, ...learners];
    const differing = members.filter((member) => this.differs(member)).length;
    if (differing > 1 && 2 * differing >= members.length) return false;
    const needed = Math.min(disputed.to, log.commit);
    const agrees = (voter: NodeId): boolean =>
      voter === self || (!this.differs(voter) && (this.#sameTo.get(voter) ?? 0) >= needed);
    return voters.filter(agrees).length >= majority(voters.length);
  }
}
