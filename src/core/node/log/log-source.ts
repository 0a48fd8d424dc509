import { Basis } from '../../../base/basis.ts';
import type { Instant } from '../../../base/instant.ts';
import { textHash } from '../../../base/text-hash.ts';
import type { NodeId } from '../../../model/ids.ts';
import { FAR_MS } from '../../../model/nodes/sites.ts';
import { isBehind, isWorker, later, type NodeContext, peerView, roundTripMs } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import { isWitness } from '../witness-role.ts';
import { FEED_WINDOW, type Feed } from './log-relay.ts';

/** Time between two requests to the source, and the time for its answer beyond two round trips. */
const ASK_EVERY_MS = 2000;
const ANSWER_MS = 1000;
/** A voter that has refused or failed to answer is not asked for this long. */
const AVOID_MS = 5000;

interface Source {
  readonly voter: NodeId;
  /** The commit index of this node in its last request. */
  reported: number;
  askAt: Instant;
  /** Undefined: no request is open. */
  answerBy: Instant | undefined;
}

/**
 * The end of the tree (docs/dev/adr/0084): a worker gets the committed entries from a near voter. While that works, Raft
 * reports it to the leader, which then sends nothing but a rare heartbeat. In any other case the leader sends the log itself.
 */
export class LogSource implements NodePart {
  readonly #connected = new Set<NodeId>();
  readonly #avoided = new Map<NodeId, Instant>();
  readonly #basis = new Basis();
  #source: Source | undefined;
  #isFed = false;

  /** The voter that feeds this node at present; undefined: the leader does. */
  get voter(): NodeId | undefined {
    return this.#isFed ? this.#source?.voter : undefined;
  }

  deadline(): Instant | undefined {
    return this.#source?.answerBy ?? this.#source?.askAt;
  }

  streamChanged(peer: NodeId, isUp: boolean, context: NodeContext): void {
    if (isUp) this.#connected.add(peer);
    else this.#connected.delete(peer);
    // Also a stream that has moved to another link may have lost messages.
    if (peer === this.#source?.voter) this.#drop(context);
    this.#basis.forget();
  }

  receive(from: NodeId, { term, entries }: Feed, context: NodeContext): void {
    const source = this.#source;
    if (from !== source?.voter) return;
    context.raftStep({ kind: 'committed', term, entries });
    const { commit } = context.raft.configurationStatus();
    if (commit < (entries.at(-1)?.index ?? 0)) return this.refused(from, context);
    source.answerBy = undefined;
    if (commit - source.reported >= FEED_WINDOW / 4) source.askAt = context.now;
    this.#setFed(true, context);
  }

  refused(by: NodeId, context: NodeContext): void {
    if (by !== this.#source?.voter) return;
    this.#avoided.set(by, later(context, AVOID_MS));
    this.#drop(context);
  }

  /** Runs at least with each report of the heart, so the end of a refusal needs no deadline. */
  advance(context: NodeContext): void {
    const { now, raft, state, view } = context;
    const late = this.#source;
    if (late?.answerBy !== undefined && late.answerBy <= now) this.refused(late.voter, context);
    // When nodes shut down, the voters may end before they have passed on the last entries.
    const isWanted = isWorker(context) && state.halt === undefined && !isWitness(context);
    const { voters } = raft.configurationStatus().configuration;
    if (this.#basis.isNew(isWanted, view, voters, raft.leader)) {
      this.#choose(isWanted ? this.#best(voters, context) : undefined, context);
    }
    const source = this.#source;
    if (source !== undefined && source.answerBy === undefined && source.askAt <= now) {
      this.#ask(source, false, context);
    }
  }

  #choose(voter: NodeId | undefined, context: NodeContext): void {
    const former = this.#source?.voter;
    if (voter === former) return;
    if (former !== undefined) context.send(former, { kind: 'feed-end' });
    this.#source = undefined;
    if (voter === undefined) return this.#setFed(false, context);
    this.#source = { voter, reported: 0, askAt: context.now, answerBy: undefined };
    this.#ask(this.#source, true, context);
  }

  /** Of the nearest voters, not the leader if there is another one. Each worker prefers them in an order of its own. */
  #best(voters: readonly NodeId[], context: NodeContext): NodeId | undefined {
    const { self, now, raft } = context;
    const able = voters.flatMap((voter) => {
      const ms = roundTripMs(context, voter);
      const isThere = this.#connected.has(voter) && peerView(context, voter)?.agent === true;
      const isAvoided = now < (this.#avoided.get(voter) ?? now) || isWitness(context, voter);
      const isAble = isThere && !isAvoided && !isBehind(context, voter);
      return ms !== undefined && isAble ? [{ voter, ms }] : [];
    });
    const nearMs = FAR_MS + 1.5 * Math.min(...able.map(({ ms }) => ms));
    const near = able.filter(({ ms }) => ms <= nearMs).map(({ voter }) => voter);
    const followers = near.filter((voter) => voter !== raft.leader);
    const rank = (voter: NodeId): number => textHash(`${textHash(`${self} ${voter}`)}`);
    return (followers.length > 0 ? followers : near).sort((a, b) => rank(a) - rank(b))[0];
  }

  #ask(source: Source, isFirst: boolean, context: NodeContext): void {
    const { commit: have } = context.raft.configurationStatus();
    source.reported = have;
    source.askAt = later(context, ASK_EVERY_MS);
    source.answerBy = later(context, ANSWER_MS + 2 * (roundTripMs(context, source.voter) ?? 0));
    context.send(source.voter, { kind: 'feed-request', have, isFirst });
  }

  #drop(context: NodeContext): void {
    this.#source = undefined;
    this.#basis.forget();
    this.#setFed(false, context);
  }

  #setFed(isFed: boolean, context: NodeContext): void {
    if (isFed === this.#isFed) return;
    this.#isFed = isFed;
    context.raftStep({ kind: 'fed', on: isFed });
  }
}
