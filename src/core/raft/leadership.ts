import { assert, unreachable } from '../../base/assert.ts';
import { addMs, earliest, type Instant, msBetween } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Claim } from './candidacy.ts';
import { changeProblem, membersOf } from './configuration.ts';
import { Confirmations } from './confirmations.ts';
import type { RaftRefusal, RaftRequest } from './contract.ts';
import type { RaftCore } from './core.ts';
import type { Entry, EntryContent, RaftConfiguration } from './entry.ts';
import type {
  AppendAccepted,
  AppendRejected,
  CommitRequest,
  HeartbeatReply,
  SnapshotReply,
} from './messages.ts';
import type { StepDownReason } from './notes.ts';
import type { Progress } from './progress.ts';
import { majority, reachedByMajority } from './quorum.ts';
import { Replication } from './replication.ts';
import { Rest } from './rest.ts';

export type FollowerMessage =
  | AppendAccepted
  | AppendRejected
  | HeartbeatReply
  | SnapshotReply
  | CommitRequest;

/** Number of election timeouts without an answer after which a disk hangs, and is not just slow. */
const HUNG_FACTOR = 3;

/** Leadership that is being transferred to another voter (3.10). */
interface Transfer {
  readonly to: NodeId;
  readonly giveUpAt: Instant;
  /** A caller waits for its end; otherwise it is this leader's own decision. */
  readonly isAsked: boolean;
}

/** Reads of this node, or of a follower. */
type Question =
  | { readonly kind: 'own'; readonly id: number }
  | { readonly kind: 'follower'; readonly follower: NodeId; readonly round: number };

/** Everything that exists only while a node leads: created when it is elected, dropped when it steps down. */
export class Leadership {
  readonly #core: RaftCore;
  readonly #replication: Replication;
  readonly #confirmations: Confirmations<Question> = new Confirmations();
  /** The no-op of this term: once it is committed, everything before it is too (5.4.2). */
  readonly #firstIndex: number;
  readonly #rest: Rest;
  #heartbeatAt: Instant;
  #transfer: Transfer | undefined;
  /** The latest configuration whose removed members were dropped. */
  #settledConfiguration: number;
  #ended: StepDownReason | undefined;
  /** If the disk has not answered for this long, this leader tries again to transfer leadership. */
  #handOverAtLagMs: number | undefined;

  /** With a `claim`, all others lose their votes in the same write (T5). */
  constructor(core: RaftCore, now: Instant, claim: Claim | undefined = undefined) {
    const { log } = core;
    this.#core = core;
    this.#replication = new Replication(core);
    this.#replication.addMembers(log.lastIndex + 1, now);
    this.#rest = new Rest(core, this.#replication);
    this.#firstIndex = log.lastIndex + 1;
    this.#settledConfiguration = log.committedConfiguration.index;
    this.#heartbeatAt = addMs(now, core.settings.heartbeatMs);
    this.#append({ kind: 'no-op' }, ...this.#firstConfiguration(claim));
    this.#replication.replicateAll();
  }

  /** Why this node must stop leading, once it must. */
  get ended(): StepDownReason | undefined {
    return this.#ended;
  }

  get replication(): Replication {
    return this.#replication;
  }

  deadline(): Instant | undefined {
    // Without peers there are no heartbeats.
    if (this.#replication.peers.length === 0) return undefined;
    return earliest(addMs(this.#heartbeatAt, this.#rest.pauseMs), this.#transfer?.giveUpAt);
  }

  wake(now: Instant): void {
    if (this.#transfer !== undefined && now >= this.#transfer.giveUpAt) this.#abandonTransfer();
    if (now < this.#heartbeatAt) return;
    this.#heartbeatAt = addMs(now, this.#core.settings.heartbeatMs);
    if (!this.#hearsQuorum(now)) {
      this.#ended = 'quorum-silent';
      return;
    }
    this.#replication.noteAcknowledgements();
    this.#rest.beginRound(this.#isBusy, now);
    this.#sparePatient(now);
    const { commit } = this.#core.log;
    const isDue = (peer: NodeId): boolean =>
      this.#replication.progressOf(peer)?.feeding.takesHeartbeat(commit, now) ?? false;
    this.#sendHeartbeats(this.#replication.peers.filter(isDue));
    this.#handOver();
    this.#watchDisk(now);
  }

  /** A follower has given up waiting for this leader: it gets all heartbeats until it asks to be spared again. */
  missedBy(peer: NodeId, now: Instant): void {
    const progress = this.#replication.progressOf(peer);
    if (progress !== undefined) progress.patienceMs = 0;
    this.#endRest(now);
  }

  /** The heart no longer hears a peer: a follower that is spared may soon be needed. */
  peerSilent(peer: NodeId, now: Instant): void {
    const progress = this.#replication.progressOf(peer);
    if (progress === undefined || progress.feeding.isFed) return;
    progress.restMs = 0;
    this.#endRest(now);
  }

  /** Call it after every step. */
  endRestIfBusy(now: Instant): void {
    if (this.#isBusy) this.#endRest(now);
  }

  /** This node was stalled for this long, in milliseconds: it does not judge others by that time. */
  forgive(stalledMs: number, now: Instant): void {
    this.#rest.end();
    this.#heartbeatAt = now;
    if (this.#transfer !== undefined) {
      const { giveUpAt } = this.#transfer;
      this.#transfer = { ...this.#transfer, giveUpAt: addMs(giveUpAt, stalledMs) };
    }
    for (const peer of this.#replication.peers) {
      const progress = this.#replication.progressOf(peer);
      if (progress !== undefined) progress.heardAt = addMs(progress.heardAt, stalledMs);
    }
  }

  propose(commands: readonly unknown[]): void {
    assert(commands.length > 0, 'raft: a proposal without a command');
    const refusal = this.#appendRefusal(commands.length);
    if (refusal !== undefined) this.#refuse('propose', refusal);
    else this.#propose(commands.map((command) => ({ kind: 'command', command })));
  }

  changeConfiguration(next: RaftConfiguration, now: Instant): void {
    const { log } = this.#core;
    // A new voter must have the log from this node, and a removed member must learn of its removal.
    const staying = new Set(next.learners);
    for (const learner of log.configuration.configuration.learners) {
      if (!staying.has(learner)) this.#replication.recall(learner, now);
    }
    const refusal = this.#changeRefusal(next, now);
    if (refusal !== undefined) {
      this.#refuse('change-configuration', refusal);
      return;
    }
    this.#propose([{ kind: 'configuration', configuration: next }]);
    // Without peers there were no heartbeats; they begin with the first peer.
    if (this.#replication.peers.length === 0) this.#heartbeatAt = now;
    this.#replication.addMembers(log.lastIndex, now);
    this.#replication.replicateAll();
    if (this.#transfer !== undefined && !next.voters.includes(this.#transfer.to)) {
      this.#abandonTransfer();
    }
  }

  transfer(to: NodeId, now: Instant): void {
    const { log, self } = this.#core;
    if (this.#transfer !== undefined) {
      this.#refuse('transfer', 'transferring');
      return;
    }
    const { voters } = log.configuration.configuration;
    if (to === self || !voters.includes(to)) {
      this.#refuse('transfer', 'not-a-voter');
      return;
    }
    this.#startTransfer(to, true, now);
  }

  confirm(id: number): void {
    this.#confirmations.ask({ kind: 'own', id });
    this.#confirmRound();
  }

  streamUp(peer: NodeId, now: Instant): void {
    this.#replication.streamUp(peer);
    this.#endRest(now);
  }

  /** A follower's message of this term. */
  receive(from: NodeId, reply: FollowerMessage, now: Instant): void {
    const progress = this.#replication.progressOf(from);
    if (progress === undefined) return; // Removed in the meantime.
    if (reply.kind === 'heartbeat-reply' && reply.restMs === undefined) this.#endRest(now);
    if (reply.kind === 'heartbeat-reply' && reply.repair !== undefined) {
      if (reply.repair !== progress.repair?.request) this.#beginRepair(from, reply.repair);
      return;
    }
    progress.heardAt = now;
    switch (reply.kind) {
      case 'append-accepted':
        if (!this.#replication.accepted(from, reply.match)) return;
        this.#advanceCommit();
        if (from === this.#transfer?.to) this.#handOver();
        return;
      case 'append-rejected':
        this.#replication.rejected(from, reply);
        return;
      case 'heartbeat-reply':
        this.#replication.heartbeatAnswered(from, reply, now);
        this.#confirmAnswered();
        return;
      case 'snapshot-reply':
        this.#replication.snapshotAnswered(from, reply);
        return;
      case 'commit-request':
        this.#commitRequested(from, reply.round);
        return;
      default:
        unreachable(reply);
    }
  }

  /** More of this node's own log is on its disk: now it counts itself (10.2.1). */
  persisted(): void {
    this.#advanceCommit();
  }

  /** Call it when entries were applied: reads may have waited for them. */
  answerReads(): void {
    const { log, outbox } = this.#core;
    for (const { question, index } of this.#confirmations.takeConfirmed(log.applied)) {
      if (question.kind === 'own') {
        outbox.emit({ kind: 'leadership-confirmed', id: question.id, index });
      } else {
        this.#sendCommitReply(question.follower, question.round, index);
      }
    }
  }

  /** Answers the reads that still wait: leadership can no longer be confirmed. */
  end(): void {
    this.#replication.noteAcknowledgements();
    for (const question of this.#confirmations.takeAll()) {
      // A follower notices by itself that it has no leader any more.
      if (question.kind === 'follower') continue;
      this.#core.outbox.emit({ kind: 'leadership-unconfirmed', id: question.id });
    }
  }

  assertInvariants(): void {
    this.#replication.assertInvariants();
    const { log, term } = this.#core;
    assert(log.lastTerm === term, 'raft: a leader without an entry of its term');
  }

  get #isBusy(): boolean {
    const { commit, lastIndex, stable } = this.#core.log;
    const isWaiting = Math.min(commit, stable) < lastIndex;
    return isWaiting || this.#transfer !== undefined || this.#confirmations.isOpen;
  }

  /** The next heartbeats come as usual, or at the end of the pause if that is earlier. */
  #endRest(now: Instant): void {
    const { pauseMs } = this.#rest;
    if (pauseMs === 0) return;
    const waitMs = msBetween(now, this.#heartbeatAt) + pauseMs;
    this.#heartbeatAt = addMs(now, Math.min(waitMs, this.#core.settings.heartbeatMs));
    this.#rest.end();
  }

  /**
   * The configuration with which a cluster was started is in no log. Its first leader appends it, so that nodes that
   * are added later know it, and each configuration has an index.
   */
  #firstConfiguration(claim: Claim | undefined): readonly EntryContent[] {
    const { index, configuration } = this.#core.log.configuration;
    if (claim !== undefined) {
      const out = [this.#core.self, ...(claim.isRecovery ? claim.without : [])];
      const learners = membersOf(configuration).filter((node) => !out.includes(node));
      return [{ kind: 'configuration', configuration: { voters: [this.#core.self], learners } }];
    }
    return index === 0 ? [{ kind: 'configuration', configuration }] : [];
  }

  #append(...contents: readonly EntryContent[]): void {
    const { log, term } = this.#core;
    const first = log.lastIndex + 1;
    const entries: Entry[] = contents.map((content, i) => ({ index: first + i, term, ...content }));
    this.#core.append(entries);
  }

  #propose(contents: readonly EntryContent[]): void {
    const { log, outbox, term } = this.#core;
    const firstIndex = log.lastIndex + 1;
    this.#append(...contents);
    outbox.emit({ kind: 'proposed', term, firstIndex, lastIndex: log.lastIndex });
    this.#replication.replicateAll();
  }

  #appendRefusal(count: number): RaftRefusal | undefined {
    const { log, settings } = this.#core;
    if (this.#transfer !== undefined) return 'transferring';
    const uncommitted = log.lastIndex - log.commit + count;
    return uncommitted > settings.maxUncommittedEntries && count < uncommitted ? 'busy' : undefined;
  }

  /**
   * R17: appends the entry that must be committed without the peer. It does not overtake proposals that are refused at
   * present, which may rest on a promise of that peer; the request is repeated.
   */
  #beginRepair(peer: NodeId, request: number): void {
    if (this.#appendRefusal(1) !== undefined) return;
    const { log, outbox } = this.#core;
    const index = log.lastIndex + 1;
    this.#replication.beginRepair(peer, request, index);
    this.#append({ kind: 'no-op' });
    outbox.emit({ kind: 'repairing', peer });
    outbox.note({ kind: 'peer-damaged', peer });
    this.#replication.replicateAll();
  }

  #refuse(what: RaftRequest, reason: RaftRefusal): void {
    this.#core.outbox.emit({ kind: 'refused', what, reason });
  }

  /** One change at a time, and none before this term has a commit: otherwise there is the known bug of 4.1. */
  #changeRefusal(next: RaftConfiguration, now: Instant): RaftRefusal | undefined {
    const { log } = this.#core;
    if (this.#transfer !== undefined) return 'transferring';
    if (log.commit < this.#firstIndex) return 'not-ready';
    if (log.configuration.index > log.commit) return 'change-in-progress';
    return changeProblem(log.configuration.configuration, next, (node) =>
      this.#isCaughtUp(node, now),
    );
  }

  /** Heard within an election timeout, and at most one message behind (4.2.1). */
  #isCaughtUp(node: NodeId, now: Instant): boolean {
    const { log, settings } = this.#core;
    const progress = this.#replication.progressOf(node);
    if (progress === undefined || progress.state.kind !== 'replicate') return false;
    if (msBetween(progress.heardAt, now) >= settings.electionMaxMs) return false;
    return progress.match + settings.maxEntriesPerMessage >= log.lastIndex;
  }

  /** Commits what a majority has on disk, if it is of this term: older entries are committed with it (5.4.2). */
  #advanceCommit(): void {
    const { log, self, term } = this.#core;
    const { voters } = log.configuration.configuration;
    const reached = reachedByMajority(
      voters.map((voter) =>
        voter === self ? log.stable : (this.#replication.progressOf(voter)?.match ?? 0),
      ),
    );
    if (reached <= log.commit || log.termAt(reached) !== term) return;
    log.commitTo(reached);
    this.#replication.announceCommit();
    this.#settleConfiguration();
    this.#confirmRound();
  }

  /** Once a change is committed, drops the members that it removed, including this leader (4.2.2). */
  #settleConfiguration(): void {
    const { log, isVoter } = this.#core;
    const { index } = log.configuration;
    if (index > log.commit || index === this.#settledConfiguration) return;
    this.#settledConfiguration = index;
    this.#replication.dropRemoved();
    if (isVoter) return;
    this.#ended = 'no-longer-voter';
    // The next leader need not wait for a timeout.
    const successor = this.#bestVoter();
    if (successor !== undefined) this.#sendTimeoutNow(successor);
  }

  /** The voter with the longest matching log, among those that `isFit` accepts. */
  #bestVoter(isFit: (progress: Progress) => boolean = () => true): NodeId | undefined {
    const { voters } = this.#core.log.configuration.configuration;
    let best: { readonly voter: NodeId; readonly match: number } | undefined;
    for (const voter of this.#replication.peers) {
      const progress = this.#replication.progressOf(voter);
      if (progress === undefined || !voters.includes(voter) || !isFit(progress)) continue;
      if (progress.isDamaged) continue;
      if (best === undefined || progress.match > best.match)
        best = { voter, match: progress.match };
    }
    return best?.voter;
  }

  #startTransfer(to: NodeId, isAsked: boolean, now: Instant): void {
    const giveUpAt = addMs(now, this.#core.settings.electionMaxMs);
    this.#transfer = { to, giveUpAt, isAsked };
    this.#core.outbox.note({ kind: 'transfer-started', to });
    this.#handOver();
  }

  /**
   * A leader whose disk hangs applies nothing, so the whole cluster waits for it: it transfers leadership to a voter
   * that has everything. If there is none at that moment, or if the transfer fails, it tries again once the disk
   * certainly hangs: if the disks of all nodes are slow, a change of leader costs more than it helps.
   */
  #watchDisk(now: Instant): void {
    const { log, outbox, settings, diskPatienceMs } = this.#core;
    const waitedMs = outbox.diskLagMs(now);
    if (waitedMs < settings.electionMaxMs + diskPatienceMs) {
      this.#handOverAtLagMs = undefined;
      return;
    }
    if (this.#core.excuses(this.#core.self, waitedMs)) return;
    const isFirst = this.#handOverAtLagMs === undefined;
    if (this.#transfer !== undefined || waitedMs < (this.#handOverAtLagMs ?? 0)) return;
    if (isFirst) outbox.note({ kind: 'disk-slow', waitedMs });
    this.#handOverAtLagMs = waitedMs + settings.electionMaxMs * HUNG_FACTOR;
    // A voter whose disk also hangs has no entries that this leader still waits for, and could not win an election. (If
    // only a snapshot waits, there are no such entries.)
    const isAhead = (match: number): boolean => match > log.stable || log.stable === log.lastIndex;
    const successor = this.#bestVoter(
      ({ heardAt, match }) => isAhead(match) && msBetween(heardAt, now) < settings.electionMaxMs,
    );
    if (successor === undefined) return;
    const match = this.#replication.progressOf(successor)?.match;
    if (!isFirst || match === log.lastIndex) this.#startTransfer(successor, false, now);
  }

  /** Lets the target of a transfer campaign once it has the whole log. */
  #handOver(): void {
    if (this.#transfer === undefined) return;
    const { to } = this.#transfer;
    const match = this.#replication.progressOf(to)?.match ?? 0;
    if (match === this.#core.log.lastIndex) this.#sendTimeoutNow(to);
  }

  #sendTimeoutNow(to: NodeId): void {
    this.#core.outbox.send(to, { kind: 'timeout-now', term: this.#core.term });
  }

  #abandonTransfer(): void {
    if (this.#transfer === undefined) return;
    this.#core.outbox.note({ kind: 'transfer-abandoned', to: this.#transfer.to });
    if (this.#transfer.isAsked) this.#refuse('transfer', 'timed-out');
    this.#transfer = undefined;
  }

  #sendHeartbeats(to: readonly NodeId[]): void {
    for (const peer of to) {
      const progress = this.#replication.progressOf(peer);
      if (progress === undefined || progress.sparedUntil !== undefined) continue;
      this.#replication.heartbeat(peer, this.#confirmations.round, this.#rest.announcedMs);
    }
  }

  /**
   * While the other voters answer and are a quorum without them, followers with patience get a heartbeat only as often
   * as they need one.
   */
  #sparePatient(now: Instant): void {
    const { log, self, settings } = this.#core;
    const { voters } = log.configuration.configuration;
    const answering = voters.filter((voter) => {
      const progress = this.#replication.progressOf(voter);
      if (progress === undefined) return voter === self;
      return progress.patienceMs === 0 && progress.silentMs(now) < 2 * settings.heartbeatMs;
    });
    const isQuorum = answering.length >= majority(voters.length);
    for (const peer of this.#replication.peers) {
      const progress = this.#replication.progressOf(peer);
      if (progress === undefined) continue;
      const { patienceMs, match, sparedUntil } = progress;
      const isComplete = match === log.lastIndex && voters.includes(peer);
      const isIdle =
        sparedUntil === undefined
          ? progress.silentMs(now) < 2 * settings.heartbeatMs
          : now < sparedUntil;
      if (!isQuorum || patienceMs === 0 || !isComplete || !isIdle) progress.sparedUntil = undefined;
      // The rounds before and after that time may each be later by a rest.
      else progress.sparedUntil ??= addMs(now, patienceMs - 2 * (settings.restMs ?? 0));
    }
  }

  /** A leader that does not hear a quorum must step down: it may have been deposed without knowing it (6.2). */
  #hearsQuorum(now: Instant): boolean {
    const { log, self, settings } = this.#core;
    const { voters } = log.configuration.configuration;
    const heard = voters.filter((voter) => {
      if (voter === self) return true;
      const progress = this.#replication.progressOf(voter);
      // A spared voter has not been asked. This round asks it, and the next one judges it.
      if (progress?.sparedUntil !== undefined) return true;
      const silentMs = progress?.silentMs(now) ?? Infinity;
      return silentMs < settings.electionMaxMs || this.#core.excuses(voter, silentMs);
    });
    return heard.length >= majority(voters.length);
  }

  /** Begins a round of heartbeats for waiting reads, once this term has a commit (6.4). */
  #confirmRound(): void {
    const { log } = this.#core;
    if (log.commit < this.#firstIndex || !this.#confirmations.begin(log.commit)) return;
    this.#sendHeartbeats(log.configuration.configuration.voters);
    this.#confirmAnswered();
  }

  /**
   * When the follower asked, it had voted in no later term, and neither has this node. If both are a majority, no other
   * leader can have committed anything by then: the answer needs no round of heartbeats.
   */
  #commitRequested(follower: NodeId, round: number): void {
    const { log, self } = this.#core;
    const { voters } = log.configuration.configuration;
    const asked = voters.filter((voter) => voter === self || voter === follower);
    if (asked.length >= majority(voters.length) && log.commit >= this.#firstIndex) {
      this.#sendCommitReply(follower, round, log.commit);
      return;
    }
    this.#confirmations.ask({ kind: 'follower', follower, round });
    this.#confirmRound();
  }

  #sendCommitReply(follower: NodeId, round: number, commit: number): void {
    const { outbox, term } = this.#core;
    outbox.send(follower, { kind: 'commit-reply', term, round, commit });
  }

  #confirmAnswered(): void {
    const { log, self } = this.#core;
    const { voters } = log.configuration.configuration;
    const rounds = voters.map((voter) =>
      voter === self
        ? this.#confirmations.round
        : (this.#replication.progressOf(voter)?.round ?? 0),
    );
    const round = reachedByMajority(rounds);
    this.#confirmations.answered(round);
    this.answerReads();
    this.#confirmRound();
  }
}
