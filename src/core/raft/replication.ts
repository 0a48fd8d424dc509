import { defined } from '../../base/assert.ts';
import type { Instant } from '../../base/instant.ts';
import { sortedTexts } from '../../base/order.ts';
import type { NodeId } from '../../model/ids.ts';
import { Comparison } from './comparison.ts';
import { membersOf } from './configuration.ts';
import type { RaftCore } from './core.ts';
import type {
  AppendRejected,
  HeartbeatMessage,
  HeartbeatReply,
  SnapshotMessage,
  SnapshotReply,
} from './messages.ts';
import { Progress } from './progress.ts';
import { pieceOf } from './size.ts';

/** A leader's sending side: entries, commits and snapshots to each peer (3.5, 5, 10.2.1). */
export class Replication {
  readonly comparison: Comparison;
  readonly #core: RaftCore;
  readonly #progress = new Map<NodeId, Progress>();
  /** The keys of `#progress`, sorted. */
  #peers: readonly NodeId[] = [];

  constructor(core: RaftCore) {
    this.#core = core;
    this.comparison = new Comparison(core);
  }

  /** All members except this one, and removed ones that do not know of their removal yet. */
  get peers(): readonly NodeId[] {
    return this.#peers;
  }

  progressOf(peer: NodeId): Progress | undefined {
    return this.#progress.get(peer);
  }

  /**
   * Adds new members; the entry `next` is the first that they get. Removed members are kept until `dropRemoved`, so
   * that they learn of their removal.
   */
  addMembers(next: number, now: Instant): void {
    const { log, self } = this.#core;
    for (const node of membersOf(log.configuration.configuration)) {
      if (node === self || this.#progress.has(node)) continue;
      this.#progress.set(node, new Progress(next, now));
    }
    this.#peers = sortedTexts(this.#progress.keys());
  }

  /** Forgets nodes that are no longer members, after a last message about the commit. */
  dropRemoved(): void {
    const members = new Set(membersOf(this.#core.log.configuration.configuration));
    for (const peer of this.#peers) {
      if (members.has(peer)) continue;
      this.#sendCommit(peer, this.#known(peer));
      this.#progress.delete(peer);
      this.comparison.forget(peer);
    }
    this.#peers = sortedTexts(this.#progress.keys());
  }

  /** Sends every peer what its window allows. */
  replicateAll(): void {
    for (const peer of this.#peers) this.replicate(peer);
  }

  /** Sends a peer the entries that it has not been sent, as far as its window allows. */
  replicate(peer: NodeId): void {
    const { log, settings } = this.#core;
    const progress = this.#known(peer);
    if (progress.feeding.isFed) return;
    while (progress.next <= log.lastIndex && progress.canAppend(settings.maxInflightMessages)) {
      this.#append(peer, progress);
    }
  }

  /**
   * Sends each peer a new commit immediately, unless an answer is due from
   * it that will lead to a message anyway (10.2). With `appliesEarly` no answer is awaited.
   */
  announceCommit(): void {
    for (const peer of this.#peers) this.#announceCommitTo(peer, this.#known(peer));
  }

  heartbeat(peer: NodeId, round: number, restMs: number): void {
    const { log, outbox, term } = this.#core;
    const progress = this.#known(peer);
    const { repair } = progress;
    const isAnswered =
      progress.isDamaged && (this.#core.isPair || (repair?.index ?? 0) <= log.commit);
    outbox.send(peer, {
      kind: 'heartbeat',
      term,
      commit: Math.min(log.commit, progress.known),
      round,
      ...(isAnswered ? { repair } : {}),
      ...this.#reminder(peer, progress),
      ...this.#newAcknowledgements(peer, progress),
      ...this.comparison.question(peer),
      ...(restMs > 0 ? { restMs } : {}),
    });
  }

  /** R18: notes which committed entries the voters have on their disks. */
  noteAcknowledgements(): void {
    const { acknowledgements, log, self } = this.#core;
    const { voters } = log.configuration.configuration;
    const news = voters.flatMap((voter) => {
      const held = voter === self ? log.stable : (this.#progress.get(voter)?.match ?? 0);
      const index = Math.min(held, log.commit);
      const term = log.termAt(index);
      return term === undefined ? [] : [{ voter, index, term }];
    });
    acknowledgements.merge(news, log.configuration.configuration);
  }

  /** R17: forgets all that a damaged peer has reported. The entry at `index` is appended next. */
  beginRepair(peer: NodeId, request: number, index: number): void {
    const progress = new Progress(index, this.#known(peer).heardAt);
    progress.repair = { request, index };
    this.#progress.set(peer, progress);
    this.comparison.forget(peer);
  }

  /** There is a new stream: messages in flight may be lost. */
  streamUp(peer: NodeId): void {
    const progress = this.#progress.get(peer);
    if (progress === undefined) return;
    this.comparison.forget(peer);
    if (progress.feeding.isFed) {
      progress.feeding.end();
      this.#resume(peer, progress);
      return;
    }
    progress.restart();
    this.#resend(peer, progress);
  }

  /** Sends the log to a peer for a while, also if it is fed. */
  recall(peer: NodeId, now: Instant): void {
    const progress = this.#progress.get(peer);
    const wasFed = progress?.feeding.isFed;
    progress?.feeding.recall(now);
    if (progress !== undefined && wasFed) this.#resume(peer, progress);
  }

  /** Returns true if the peer has acknowledged something new. */
  accepted(peer: NodeId, match: number): boolean {
    const progress = this.#known(peer);
    const { log } = this.#core;
    if (match > log.lastIndex) return false; // It has committed entries of another history.
    const before = progress.match;
    progress.accepted(match);
    const term = log.termAt(match);
    if (term !== undefined && match > (progress.acknowledged?.index ?? 0)) {
      progress.acknowledged = { index: match, term };
    }
    this.replicate(peer);
    this.#announceCommitTo(peer, progress);
    return progress.match > before;
  }

  /** Goes back to the last entry that can match, past a whole term in one step (3.5, end). */
  rejected(peer: NodeId, reply: AppendRejected): void {
    const { log, outbox } = this.#core;
    const progress = this.#known(peer);
    // If this log no longer reaches back that far, a position before its base leads to a snapshot.
    const position = log.lastNotAfter(reply.hintIndex, reply.hintTerm);
    const mayAgree = position?.index ?? Math.min(reply.hintIndex, log.baseIndex - 1);
    const what = progress.rejected(reply.previousIndex, mayAgree + 1);
    if (what === 'stale') return;
    outbox.note({ kind: what === 'lost' ? 'peer-set-back' : 'peer-behind', peer, index: mayAgree });
    this.#resend(peer, progress);
  }

  heartbeatAnswered(peer: NodeId, reply: HeartbeatReply, now: Instant): void {
    const { log, settings } = this.#core;
    const { round, received, patienceMs = 0 } = reply;
    const progress = this.#known(peer);
    if (reply.history !== undefined) this.comparison.answered(peer, reply.history);
    progress.patienceMs = patienceMs;
    progress.restMs = reply.restMs ?? 0;
    progress.hasReceived(received === undefined ? received : Math.min(received, log.lastIndex));
    if (received !== undefined) this.replicate(peer);
    const isStuck = progress.heartbeatAnswered(round, now);
    const wasFed = progress.feeding.isFed;
    const isLearner = !log.configuration.configuration.voters.includes(peer);
    progress.feeding.reported(isLearner ? reply.fedTo : undefined, now);
    if (progress.feeding.isFed) return;
    if (wasFed) return this.#resume(peer, progress);
    if (!isStuck || progress.match >= log.lastIndex) return;
    if (!progress.expectsPiece(now, settings.electionMaxMs)) this.#resend(peer, progress);
  }

  snapshotAnswered(peer: NodeId, reply: SnapshotReply): void {
    const progress = this.#known(peer);
    const { state } = progress;
    if (state.kind !== 'snapshot' || state.snapshot.index !== reply.index) return;
    // A late duplicate of an answer must not start a second series of pieces.
    if (state.offset !== reply.offset) return;
    if (reply.next === 0) this.#startSnapshot(peer, progress);
    else progress.snapshotAt(state.snapshot, reply.next);
    this.#sendPiece(peer, progress);
  }

  /** Whether a snapshot in this file is under way to a peer. */
  isSending(file: string): boolean {
    return this.#peers.some((peer) => {
      const { state } = this.#known(peer);
      const data = state.kind === 'snapshot' ? state.snapshot.data : '';
      return typeof data === 'object' && data.name === file;
    });
  }

  assertInvariants(): void {
    for (const peer of this.#peers) this.#known(peer).assertInvariants();
  }

  #known(peer: NodeId): Progress {
    return defined(this.#progress.get(peer), 'progress of a raft peer');
  }

  /** R18: a peer that accepts entries has the earlier ones, and needs no reminder. */
  #reminder(peer: NodeId, progress: Progress): Pick<HeartbeatMessage, 'acknowledged'> {
    if (progress.state.kind === 'replicate') return {};
    const { acknowledged } = progress;
    const earlier = this.#core.acknowledgements.reminderFor(peer);
    const isNewer =
      acknowledged !== undefined && acknowledged.index > (earlier.acknowledged?.index ?? 0);
    return isNewer ? { acknowledged } : earlier;
  }

  #newAcknowledgements(
    peer: NodeId,
    progress: Progress,
  ): Pick<HeartbeatMessage, 'acknowledgements'> {
    const { all } = this.#core.acknowledgements;
    const { voters } = this.#core.log.configuration.configuration;
    if (all.length === 0 || progress.acknowledgementsSent === all || !voters.includes(peer))
      return {};
    progress.acknowledgementsSent = all;
    return { acknowledgements: all };
  }

  /** A peer that was fed has probably all that is committed. */
  #resume(peer: NodeId, progress: Progress): void {
    progress.probeFrom(this.#core.log.commit + 1);
    this.#resend(peer, progress);
  }

  /** Sends something that the peer must answer, whatever was sent before. */
  #resend(peer: NodeId, progress: Progress): void {
    if (progress.state.kind === 'snapshot') this.#sendPiece(peer, progress);
    else this.#append(peer, progress);
  }

  /** Sends one append, empty if there is nothing new; or a snapshot if this log no longer reaches back far enough. */
  #append(peer: NodeId, progress: Progress): void {
    const { log, outbox, settings, term } = this.#core;
    const previousIndex = progress.next - 1;
    const previousTerm = log.termAt(previousIndex);
    if (previousTerm === undefined) {
      this.#startSnapshot(peer, progress);
      this.#sendPiece(peer, progress);
      return;
    }
    const isOpen = progress.canAppend(settings.maxInflightMessages);
    const { maxEntriesPerMessage, maxBytesPerMessage } = settings;
    const entries = isOpen
      ? log.messageFrom(progress.next, maxEntriesPerMessage, maxBytesPerMessage)
      : [];
    const { commit } = log;
    outbox.send(peer, {
      kind: 'append',
      term,
      previousIndex,
      previousTerm,
      entries,
      commit,
      ...this.#reminder(peer, progress),
      ...this.comparison.proof(peer, previousIndex),
    });
    const last = previousIndex + entries.length;
    progress.commitSent = Math.max(progress.commitSent, Math.min(commit, last));
    progress.appendSent(last);
  }

  #announceCommitTo(peer: NodeId, progress: Progress): void {
    if (progress.feeding.isFed) return;
    if (this.#core.settings.appliesEarly === true && progress.state.kind === 'replicate') {
      // If entries were lost on the way, the follower commits only what it has (`followCommit`).
      this.#sendCommit(peer, progress, progress.next - 1);
    } else if (progress.isIdle()) this.#sendCommit(peer, progress);
  }

  #sendCommit(peer: NodeId, progress: Progress, upTo: number = progress.match): void {
    const { log, outbox, term } = this.#core;
    const commit = Math.min(log.commit, upTo);
    if (commit <= progress.commitSent) return;
    progress.commitSent = commit;
    outbox.send(peer, { kind: 'commit', term, commit });
  }

  #startSnapshot(peer: NodeId, progress: Progress): void {
    const snapshot = defined(this.#core.log.snapshot, 'raft snapshot behind the log');
    progress.snapshotAt(snapshot, 0);
    this.#core.outbox.note({ kind: 'snapshot-sending', peer, index: snapshot.index });
  }

  #sendPiece(peer: NodeId, progress: Progress): void {
    const { outbox, settings, term } = this.#core;
    const { state } = progress;
    if (state.kind !== 'snapshot') return;
    const { index, data, configuration, configurationIndex, term: snapshotTerm } = state.snapshot;
    const { offset } = state;
    const of = {
      index,
      snapshotTerm,
      configuration,
      configurationIndex,
      ...this.#reminder(peer, progress),
    };
    if (typeof data === 'string') {
      const text = pieceOf(data, offset, settings.maxBytesPerMessage);
      const last = offset + text.length === data.length;
      outbox.send(peer, { kind: 'snapshot', term, ...of, offset, text, last });
      return;
    }
    const length = Math.min(settings.maxBytesPerMessage, data.bytes - offset);
    const last = offset + length === data.bytes;
    const message: SnapshotMessage = { kind: 'snapshot', term, ...of, offset, text: '', last };
    outbox.emit({ kind: 'send-piece', to: peer, message, file: data, length });
  }
}
