import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { CURRENT_READS_LEVEL, DISTANCES_LEVEL } from '../../../model/levels.ts';
import { majority } from '../../raft/quorum.ts';
import { isWorker, later, type NodeContext, roundTripMs } from '../context.ts';
import type { NodePart, Role } from '../node-part.ts';
import { votersReached } from './voters-reached.ts';

/** Longer than an election. After this time the answer is what this node knows. */
const PATIENCE_MS = 2000;
/** A question to a leader may be lost with its stream, so it is repeated: after this time and two round trips. */
const RETRY_MS = 200;
/** On a worker, and while a round is under way, reads are collected for this share of a round trip, and at least for this time. */
const COLLECT_SHARE = 1 / 8;
const COLLECT_MS = 2;

export type ReadMessage =
  /** Asks the leader for the commit index, which it confirms with the voters first. */
  | { readonly kind: 'read-request'; readonly id: number }
  /** The commit index, read after the question arrived. */
  | { readonly kind: 'read-index'; readonly id: number; readonly index: number }
  /** Asks a voter for its term; answered immediately. Since feature level 12. */
  | { readonly kind: 'term-request'; readonly id: number }
  | TermReply;

interface TermReply {
  readonly kind: 'term-reply';
  readonly id: number;
  readonly term: number;
  /** Only from a leader that has committed an entry of this term. */
  readonly leading?: { readonly commit: number; readonly voters: readonly NodeId[] };
}

/** A read that waits until this node's applied state is at least as new as when it was asked for. */
interface Read {
  readonly done: (isCurrent: boolean) => void;
  until: Instant;
}

/** One question to the leader, for all reads that came before it. */
interface Round {
  /** The oldest first. */
  readonly reads: Read[];
  askAt: Instant;
  /** The answers to `term-request`; undefined before the first attempt. */
  replies: Map<NodeId, TermReply> | undefined;
  /** Commit index after the question, once it is confirmed. */
  index: number | undefined;
}

/** Which node asked; a round of the leader's heartbeats answers the question. */
type Asker = { readonly id: number; readonly node: NodeId | undefined };

/**
 * Linearizable reads (section 6.4 of Ongaro's dissertation): a read shows every write that was acknowledged before
 * it, by any node. The leader reports its commit index, and the asking node answers from its own state once it has applied
 * that index.
 *
 * The index counts only if no later leader had been elected when the read began: a majority of the voters must report no
 * later term after that moment. The asking node asks the nearest voters itself, together with the leader, so a read takes
 * one round trip. If that fails, the leader asks them, which takes two.
 */
export class CurrentReads implements NodePart {
  readonly #rounds = new Map<number, Round>();
  readonly #askers = new Map<number, Asker>();
  /** Reads that are in no round yet. */
  #collected: Read[] = [];
  #collectUntil: Instant | undefined;
  #nextId: number;
  #nextAsker = 1;

  /** `firstId`: a random number for each agent process, so that a late answer cannot match another question. */
  constructor(firstId: number) {
    this.#nextId = firstId;
  }

  deadline(): Instant | undefined {
    let first = this.#collected.length > 0 ? this.#collectUntil : undefined;
    for (const { reads, askAt, index } of this.#rounds.values()) {
      first = earliest(first, reads[0]?.until, index === undefined ? askAt : undefined);
    }
    return first;
  }

  /** Calls `done` in a later `advance`: once the state is current, or with false if that cannot be confirmed. */
  ask(done: Read['done'], context: NodeContext): void {
    this.#collected.push({ done, until: later(context, PATIENCE_MS) });
    this.#collectUntil ??= context.now;
  }

  receive(from: NodeId, message: ReadMessage, context: NodeContext): void {
    const { id } = message;
    if (message.kind === 'read-index') this.#committed(id, message.index);
    else if (message.kind === 'term-request') context.send(from, termReply(id, context));
    else if (message.kind === 'term-reply') this.#replied(from, message);
    // A node that does not lead gives no answer.
    else if (context.raft.role === 'leader') this.#confirm({ id, node: from }, context);
  }

  /** This node leads, and did so when the question came. */
  confirmed(question: number, index: number, context: NodeContext): void {
    const asker = this.#askers.get(question);
    this.#askers.delete(question);
    if (asker === undefined) return;
    const { id, node } = asker;
    if (node === undefined) this.#committed(id, index);
    else context.send(node, { kind: 'read-index', id, index });
  }

  /** This node no longer leads: the nodes that asked will ask the next leader. */
  unconfirmed(question: number): void {
    this.#askers.delete(question);
  }

  roleChanged({ leader }: Role, { now }: NodeContext): void {
    if (leader === undefined) return;
    for (const round of this.#rounds.values()) round.askAt = now;
  }

  /** Answers the reads that the applied state allows, and handles timeouts. */
  advance(context: NodeContext): void {
    const { now } = context;
    this.#begin(context);
    for (const [id, round] of this.#rounds) {
      if (round.index === undefined && round.askAt <= now) this.#askLeader(id, round, context);
    }
    for (const [id, { reads, index }] of this.#rounds) {
      const isCurrent = index !== undefined && index <= context.state.index;
      const waiting = isCurrent ? -1 : reads.findIndex(({ until }) => until > now);
      if (waiting < 0) this.#rounds.delete(id);
      for (const { done } of reads.splice(0, waiting < 0 ? reads.length : waiting)) done(isCurrent);
    }
    this.#begin(context);
  }

  /** However many clients read here, the leader gets only a few questions in each round trip. */
  #begin(context: NodeContext): void {
    const { now, raft } = context;
    if (this.#collected.length === 0) return;
    const isCollecting = this.#rounds.size > 0 || isWorker(context);
    if (isCollecting && now < (this.#collectUntil ?? now)) return;
    const round = { reads: this.#collected, askAt: now, replies: undefined, index: undefined };
    this.#rounds.set(this.#nextId, round);
    this.#nextId += 1;
    this.#collected = [];
    const waitMs = COLLECT_SHARE * (roundTripMs(context, raft.leader) ?? 0);
    this.#collectUntil = addMs(now, Math.max(COLLECT_MS, waitMs));
  }

  #askLeader(id: number, round: Round, context: NodeContext): void {
    const { raft, self, now } = context;
    const { leader } = raft;
    const { reached, isMajority } = votersReached(context);
    if (leader === undefined && !isMajority) for (const read of round.reads) read.until = now;
    const longestMs = Math.max(0, ...reached.map((voter) => roundTripMs(context, voter) ?? 0));
    round.askAt = addMs(now, RETRY_MS + 2 * longestMs);
    if (raft.role === 'leader') return this.#confirm({ id, node: undefined }, context);
    if (leader === undefined || !answersReads(leader, context)) return;
    const asked = round.replies === undefined ? nearestMajority(leader, context) : undefined;
    round.replies ??= new Map([[self, termReply(id, context)]]);
    if (asked === undefined) context.send(leader, { kind: 'read-request', id });
    for (const voter of asked ?? []) context.send(voter, { kind: 'term-request', id });
  }

  #replied(from: NodeId, reply: TermReply): void {
    const replies = this.#rounds.get(reply.id)?.replies?.set(from, reply);
    if (replies === undefined) return;
    for (const { term, leading } of replies.values()) {
      if (leading === undefined) continue;
      const agrees = (voter: NodeId): boolean => (replies.get(voter)?.term ?? term + 1) <= term;
      const isConfirmed = leading.voters.filter(agrees).length >= majority(leading.voters.length);
      if (isConfirmed) this.#committed(reply.id, leading.commit);
    }
  }

  #committed(id: number, index: number): void {
    const round = this.#rounds.get(id);
    if (round !== undefined) round.index ??= index;
  }

  #confirm(asker: Asker, context: NodeContext): void {
    const question = this.#nextAsker;
    this.#nextAsker += 1;
    this.#askers.set(question, asker);
    context.raftStep({ kind: 'confirm-leadership', id: question });
  }
}

export function answersReads(leader: NodeId, { state }: NodeContext): boolean {
  return (state.member(leader)?.level ?? 1) >= CURRENT_READS_LEVEL;
}

function termReply(id: number, { raft, isLeading }: NodeContext): TermReply {
  const { configuration, commit } = raft.configurationStatus();
  const leading = isLeading ? { leading: { commit, voters: configuration.voters } } : {};
  return { kind: 'term-reply', id, term: raft.term, ...leading };
}

/** The leader and the nearest voters that are a majority together with this node; undefined: it does not hear that many. */
function nearestMajority(leader: NodeId, context: NodeContext): readonly NodeId[] | undefined {
  const { raft, state, self } = context;
  const { voters } = raft.configurationStatus().configuration;
  const isNode = (voter: NodeId): boolean => state.member(voter)?.isSharedWitness !== true;
  if (state.level < DISTANCES_LEVEL || !isNode(leader)) return undefined;
  const needed = majority(voters.length) - (voters.includes(self) ? 2 : 1);
  const others = voters
    .filter((voter) => voter !== leader && isNode(voter))
    .flatMap((voter) => {
      const ms = roundTripMs(context, voter);
      return ms === undefined ? [] : [{ voter, ms }];
    });
  if (others.length < needed) return undefined;
  const nearest = others.sort((a, b) => a.ms - b.ms).slice(0, Math.max(0, needed));
  return [leader, ...nearest.map(({ voter }) => voter)];
}
