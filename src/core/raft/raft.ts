import { assert, unreachable } from '../../base/assert.ts';
import { type Instant, msBetween } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import type { NodeId } from '../../model/ids.ts';
import { acceptAppend, acceptCommitted } from './acceptance.ts';
import { Candidacy, type Claim, PreCandidacy } from './candidacy.ts';
import { CommitQuestions } from './commit-questions.ts';
import { membersOf } from './configuration.ts';
import type {
  LogCondition,
  RaftEffect,
  RaftInput,
  RaftRequest,
  RaftRole,
  RaftStart,
} from './contract.ts';
import { RaftCore } from './core.ts';
import type { Entry, RaftConfiguration, RaftSnapshot, SnapshotData } from './entry.ts';
import { LeaderWatch } from './leader-watch.ts';
import { Leadership } from './leadership.ts';
import type { LogPosition } from './log.ts';
import { LogChecks } from './log-checks.ts';
import {
  isOfLeader,
  type LeaderMessage,
  type PreVoteMessage,
  type PreVoteReply,
  type RaftMessage,
  type VoteMessage,
  type VoteReply,
} from './messages.ts';
import type { StepDownReason, VoteRefusal } from './notes.ts';
import type { VoteOutcome } from './quorum.ts';
import { assertSettings } from './settings.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { type RaftStatus, statusOf } from './status.ts';

type RoleState =
  | { readonly kind: 'follower'; readonly leader: NodeId | undefined }
  | PreCandidacy
  | Candidacy
  | { readonly kind: 'leader'; readonly leadership: Leadership };

/**
 * One node of a Raft cluster, after Diego Ongaro's dissertation "Consensus: Bridging Theory and Practice"; numbers in
 * comments are its sections. Messages that depend on a disk write are sent after the matching `persisted` input, so
 * the driver only has to keep the order of the tickets.
 */
export class Raft<Data extends SnapshotData = string>
  implements Machine<RaftInput<Data>, RaftEffect<Data>>
{
  readonly #core: RaftCore;
  readonly #watch: LeaderWatch;
  readonly #receiver: SnapshotReceiver;
  readonly #questions: CommitQuestions;
  readonly #checks: LogChecks;
  #role: RoleState = { kind: 'follower', leader: undefined };
  /** T6: a lone voter waits for permission to lead. */
  #isHeld = false;
  /** The leader that this node has followed last, also if it has given up waiting for it. */
  #lastLeader: NodeId | undefined;
  #refusedBy: NodeId | undefined;
  /** The state as last reported by a `role` effect. */
  #reported: {
    readonly role: RaftRole;
    readonly term: number;
    readonly leader: NodeId | undefined;
  };

  constructor(start: RaftStart<Data>, now: Instant) {
    assertSettings(start.settings);
    this.#core = new RaftCore(start);
    this.#watch = new LeaderWatch(start.settings, start.prng, now);
    this.#receiver = new SnapshotReceiver(this.#core);
    this.#checks = new LogChecks(this.#core);
    this.#questions = new CommitQuestions(start.prng);
    this.#reported = { role: 'follower', term: start.term, leader: undefined };
    // A lone voter has no other node to wait for.
    if (this.#core.isLoneVoter) return;
    this.#watch.rearm(now);
    // It may have led before it restarted: then the others wait for it in vain.
    if (start.votedFor === start.self) this.#watch.hurry(now);
  }

  deadline(): Instant | undefined {
    if (this.#role.kind === 'leader') return this.#role.leadership.deadline();
    if (this.#isHeld && this.#core.isLoneVoter) return undefined;
    const hasLeader = this.#role.kind === 'follower' && this.#role.leader !== undefined;
    return hasLeader || this.#core.mayCampaign || this.isClaiming
      ? this.#watch.campaignAt
      : undefined;
  }

  step(input: RaftInput<Data>, now: Instant): readonly RaftEffect<Data>[] {
    this.#noticeStall(now);
    this.#core.repair.advance();
    this.#take(input, now);
    // All data came from the same state machine, here or on another node.
    return this.#finish(now) as readonly RaftEffect<Data>[];
  }

  get role(): RaftRole {
    if (this.#role.kind === 'pre-candidate') return 'follower';
    return this.#role.kind;
  }

  /** Whether it is about to continue alone. */
  get isClaiming(): boolean {
    return this.#role.kind === 'candidate' && this.#role.claim !== undefined;
  }

  /** The member that has refused its vote to the last recovery of this node. */
  get refusedBy(): NodeId | undefined {
    return this.#refusedBy;
  }

  get leader(): NodeId | undefined {
    if (this.#role.kind === 'leader') return this.#core.self;
    return this.#role.kind === 'follower' ? this.#role.leader : undefined;
  }

  /** While its log is not whole, a member must not vote on anything else either. */
  get condition(): LogCondition {
    return this.#core.repair.condition;
  }

  /** If this node leads: the peers that have committed other entries than it has. */
  get disputed(): readonly NodeId[] {
    return this.#role.kind === 'leader'
      ? this.#role.leadership.replication.comparison.disputed
      : [];
  }

  get term(): number {
    return this.#core.term;
  }

  get lastTerm(): number {
    return this.#core.log.lastTerm;
  }

  /** The term that this node leads; undefined if it does not. */
  get leadingTerm(): number | undefined {
    return this.#role.kind === 'leader' ? this.#core.term : undefined;
  }

  /** What a snapshot at an applied index has beside its data; undefined if the log no longer has that entry. */
  snapshotHead(index: number): Omit<RaftSnapshot, 'data'> | undefined {
    return this.#core.log.snapshotHead(index);
  }

  /** The next committed entries, as many as fit into a message; undefined if the log no longer has them. */
  committedAfter(index: number): readonly Entry[] | undefined {
    const { log, settings } = this.#core;
    return log.committedAfter(index, settings.maxEntriesPerMessage, settings.maxBytesPerMessage);
  }

  /** The entries after an index that the log still has, committed or not. */
  entriesAfter(index: number): readonly Entry[] {
    const { log } = this.#core;
    return log.between(Math.max(index, log.baseIndex) + 1, log.lastIndex);
  }

  /** A report for people and for the rest of the node; nothing in it changes later. */
  status(now: Instant): RaftStatus {
    const replication =
      this.#role.kind === 'leader' ? this.#role.leadership.replication : undefined;
    return statusOf(this.#core, this.role, this.leader, replication, now);
  }

  /** The newest configuration in the log, committed or not, and up to where entries were committed and applied. */
  configurationStatus(): {
    readonly configuration: RaftConfiguration;
    readonly configurationIndex: number;
    readonly commit: number;
    readonly applied: number;
    readonly lastIndex: number;
  } {
    const { log } = this.#core;
    const { configuration, index } = log.configuration;
    const { commit, applied, lastIndex } = log;
    return { configuration, configurationIndex: index, commit, applied, lastIndex };
  }

  /** Checks everything, the whole log too: for tests. */
  assertInvariants(): void {
    this.#core.log.assertInvariants();
    if (this.#role.kind === 'leader') this.#role.leadership.assertInvariants();
    if (this.#role.kind === 'candidate' || this.#role.kind === 'leader') {
      assert(this.#core.votedFor === this.#core.self, 'raft: a candidacy without its own vote');
    }
  }

  #take(input: RaftInput<Data>, now: Instant): void {
    switch (input.kind) {
      case 'wake':
        this.#wake(now);
        return;
      case 'message':
        this.#receive(input.from, input.message, now);
        return;
      case 'persisted':
        this.#persisted(input.ticket, now);
        return;
      case 'propose':
        this.#asLeader(input.kind)?.propose(input.commands);
        return;
      case 'change-configuration':
        this.#asLeader(input.kind)?.changeConfiguration(input.configuration, now);
        return;
      case 'transfer':
        this.#asLeader(input.kind)?.transfer(input.to, now);
        return;
      case 'claim':
        this.#claim(input.peer, now);
        return;
      case 'recover':
        this.#recover(input.lost, now);
        return;
      case 'hold':
        this.#hold(input.on);
        return;
      case 'patience':
        this.#watch.patienceMs = input.ms;
        if (input.ms === 0) this.#reportFeeding();
        return;
      case 'disk-in-doubt':
        this.#watch.isDiskInDoubt = input.on;
        return;
      case 'distance':
        this.#watch.setDistance(input.rank, input.roundTripMs);
        return;
      case 'committed':
        if (this.condition !== 'whole') return;
        if (input.term > this.#core.term) this.#enterTerm(input.term, now);
        if (this.#role.kind !== 'leader') acceptCommitted(this.#core, input.entries);
        return;
      case 'fed':
        this.#watch.setFed(input.on, now);
        this.#reportFeeding();
        return;
      case 'recall':
        if (this.#role.kind !== 'leader') return;
        for (const peer of input.peers) this.#role.leadership.replication.recall(peer, now);
        return;
      case 'busy':
        this.#core.busy = input.nodes;
        return;
      case 'peer-silent':
        this.#peerSilent(input.peer, now);
        return;
      case 'peer-heard':
        if (input.peer === this.leader) this.#watch.leaderHeard(now);
        else if (this.#watch.isFed && input.peer === this.#lastLeader) this.#reportFeeding();
        return;
      case 'stream-up':
        if (this.#role.kind === 'leader') this.#role.leadership.streamUp(input.peer, now);
        else this.#watch.peerReached(now);
        return;
      case 'snapshot':
        this.#core.compact(input.index, input.data, input.dropsTail);
        return;
      case 'disk':
        this.#core.diskIsFull(input.isFull);
        return;
      case 'confirm-leadership':
        this.#confirmLeadership(input.id, input.byLeader ?? false, now);
        return;
      default:
        unreachable(input);
    }
  }

  /** What follows from the step, whatever its input was. */
  #finish(now: Instant): readonly RaftEffect<SnapshotData>[] {
    const { log, outbox, term, votedFor } = this.#core;
    if (this.#role.kind === 'leader' && this.#role.leadership.ended !== undefined) {
      this.#stepDown(this.#role.leadership.ended, now);
    }
    const isOutnumbered =
      this.#role.kind === 'leader' && this.#role.leadership.replication.comparison.isOutnumbered;
    if (isOutnumbered && this.#checks.yields(now)) this.#stepDown('log-in-doubt', now);
    this.#core.apply();
    const leadership = this.#role.kind === 'leader' ? this.#role.leadership : undefined;
    leadership?.answerReads();
    leadership?.endRestIfBusy(now);
    this.#core.releaseFiles((file) => leadership?.replication.isSending(file) ?? false);
    const roleChange = this.#roleChange();
    this.#answerQuestions(roleChange !== undefined);
    return outbox.flush({ term, votedFor }, log, roleChange, now);
  }

  #roleChange(): RaftEffect | undefined {
    const { role, leader } = this;
    const { term } = this.#core;
    const last = this.#reported;
    if (last.role === role && last.term === term && last.leader === leader) return undefined;
    this.#reported = { role, term, leader };
    return { kind: 'role', role, term, ...(leader === undefined ? {} : { leader }) };
  }

  /** Reads that wait for the leader. If that changes, there will be no answer. */
  #answerQuestions(hasOtherLeader: boolean): void {
    const { log, outbox } = this.#core;
    for (const { id, index } of this.#questions.takeConfirmed(log.applied)) {
      outbox.emit({ kind: 'leadership-confirmed', id, index });
    }
    if (!hasOtherLeader) return;
    for (const id of this.#questions.takeAll()) {
      outbox.emit({ kind: 'leadership-unconfirmed', id });
    }
  }

  /**
   * A node that wakes long after its deadline was itself stalled: it does not judge others by the silence of that
   * time. They may have elected a leader in the meantime; their messages will show it.
   */
  #noticeStall(now: Instant): void {
    const deadline = this.deadline();
    if (deadline === undefined || this.#core.isLoneVoter) return;
    const lateMs = msBetween(deadline, now);
    if (lateMs < this.#core.settings.electionMinMs / 2) return;
    this.#core.outbox.note({ kind: 'stalled', lateMs });
    if (this.#role.kind === 'leader') this.#role.leadership.forgive(lateMs, now);
    else this.#watch.rearm(now);
  }

  #wake(now: Instant): void {
    if (this.#role.kind === 'leader') {
      this.#role.leadership.wake(now);
    } else if (now >= this.#watch.campaignAt && !(this.#isHeld && this.#core.isLoneVoter)) {
      this.#leaderTimedOut(now);
    }
  }

  // Elections (3.4, 3.6, 9.6)

  #leaderTimedOut(now: Instant): void {
    const { outbox, settings, mayCampaign } = this.#core;
    this.#watch.rearm(now);
    if (this.leader && this.#core.excuses(this.leader, this.#watch.waitedMs(now))) return;
    if (this.leader !== undefined) outbox.note({ kind: 'leader-silent', leader: this.leader });
    // No next entry is in sight, and after a restart this node would not know the orders that it has carried out last.
    else outbox.writeCommit(this.#core.log.commit);
    // Until the vote for this term is on disk, another term would not help.
    if (this.#role.kind === 'candidate' && !this.#role.isAsking) return;
    // A node whose disk hangs could not vote for itself: it leaves the election to others.
    const lagMs = outbox.diskLagMs(now);
    const isDiskSlow = lagMs >= settings.electionMinMs;
    if (isDiskSlow) outbox.note({ kind: 'disk-slow', waitedMs: lagMs });
    if (mayCampaign && !isDiskSlow && !this.#checks.leavesElection(now)) this.#startPreVote(now);
    else this.#role = { kind: 'follower', leader: undefined };
  }

  #startPreVote(now: Instant): void {
    if (this.#core.isLoneVoter) this.#campaign(false, now);
    else this.#role = new PreCandidacy(this.#core);
  }

  #campaign(isTransfer: boolean, now: Instant): void {
    this.#role = new Candidacy(this.#core, isTransfer);
    this.#watch.termBegun();
    this.#watch.rearm(now);
  }

  /**
   * T4, T5: a node without power neither votes for another one nor leads;
   * the entry that takes its vote is written first.
   */
  #claim(peer: NodeId, now: Instant): void {
    const { isVoter, otherVoters } = this.#core;
    if (!isVoter || otherVoters.length !== 1 || otherVoters[0] !== peer) return;
    this.#campaignWithout({ without: [peer], isRecovery: false }, now);
  }

  #recover(lost: readonly NodeId[], now: Instant): void {
    const { log, self } = this.#core;
    const isMember = membersOf(log.configuration.configuration).includes(self);
    if (!isMember || lost.includes(self) || this.condition !== 'whole') return;
    this.#campaignWithout({ without: lost, isRecovery: true }, now);
  }

  #campaignWithout(claim: Claim, now: Instant): void {
    this.#stepDown('newer-term', now);
    this.#refusedBy = undefined;
    this.#role = new Candidacy(this.#core, false, claim);
    this.#watch.termBegun();
    this.#watch.rearm(now);
  }

  #hold(on: boolean): void {
    this.#isHeld = on;
    const isCandidate = this.#role.kind === 'candidate' || this.#role.kind === 'pre-candidate';
    if (on && isCandidate && this.#core.isLoneVoter) {
      this.#role = { kind: 'follower', leader: undefined };
    }
  }

  #judgeElection(outcome: VoteOutcome, now: Instant): void {
    const { outbox, term } = this.#core;
    if (outcome === 'won') {
      outbox.note({ kind: 'election-won', term });
      this.#watch.elected();
      const claim = this.#role.kind === 'candidate' ? this.#role.claim : undefined;
      this.#role = { kind: 'leader', leadership: new Leadership(this.#core, now, claim) };
    } else if (outcome === 'lost') {
      outbox.note({ kind: 'election-lost', term });
      this.#role = { kind: 'follower', leader: undefined };
      this.#watch.retry(now);
    }
  }

  #onPreVote(from: NodeId, message: PreVoteMessage, now: Instant): void {
    const { outbox, term } = this.#core;
    const reminder = this.#core.acknowledgements.reminderFor(from);
    const refusal =
      message.term <= term ? 'term-behind' : this.#voteRefusal(positionOf(message), now);
    if (refusal === undefined) {
      this.#yieldTo(from, now);
      outbox.send(from, { kind: 'pre-vote-reply', term: message.term, granted: true, ...reminder });
      return;
    }
    this.#noteRefusal(from, refusal);
    outbox.send(from, { kind: 'pre-vote-reply', term, granted: false, ...reminder });
    if (this.#role.kind === 'leader') this.#role.leadership.missedBy(from, now);
    // Both have lost the leader, and only this one of them can win.
    if (refusal === 'log-behind' && this.#role.kind === 'follower') this.#watch.hurry(now);
  }

  /**
   * If the pre-votes of two nodes cross, both would win them and then vote for themselves. Without a third voter that costs a whole
   * election timeout, so the node with the greater name withdraws.
   */
  #yieldTo(candidate: NodeId, now: Instant): void {
    if (this.#role.kind === 'pre-candidate' && candidate < this.#core.self) {
      this.#role = { kind: 'follower', leader: undefined };
      this.#watch.retry(now);
    }
    if (this.#role.kind === 'follower') this.#watch.giveWay(now);
  }

  #onPreVoteReply(from: NodeId, message: PreVoteReply, now: Instant): void {
    const { outbox, term } = this.#core;
    if (this.#role.kind !== 'pre-candidate') return;
    if (message.granted && message.term !== term + 1) return;
    const outcome = this.#role.record(from, message.granted);
    if (outcome === 'won') this.#campaign(false, now);
    if (outcome !== 'lost') return;
    outbox.note({ kind: 'pre-vote-lost', term: term + 1 });
    this.#role = { kind: 'follower', leader: undefined };
    this.#watch.preVoteLost(now);
  }

  /**
   * A node gives at most one vote in a term, on disk before it is sent, and only for a log that is as up to date as this one
   * (3.6.1).
   */
  #onVote(from: NodeId, message: VoteMessage, now: Instant): void {
    const { log, outbox, term, votedFor } = this.#core;
    let refusal: VoteRefusal | undefined;
    if (message.term < term) refusal = 'term-behind';
    else if (votedFor !== undefined && votedFor !== from) refusal = 'voted-otherwise';
    else if (!log.isUpToDate(positionOf(message))) refusal = 'log-behind';
    if (refusal !== undefined) {
      this.#noteRefusal(from, refusal);
      outbox.send(from, { kind: 'vote-reply', term, granted: false });
      return;
    }
    this.#core.voteFor(from);
    if (this.#role.kind === 'pre-candidate') this.#role = { kind: 'follower', leader: undefined };
    this.#watch.rearm(now);
    outbox.note({ kind: 'vote-granted', term, candidate: from });
    outbox.sendDurable(from, { kind: 'vote-reply', term, granted: true });
  }

  #onVoteReply(from: NodeId, message: VoteReply, now: Instant): void {
    if (this.#role.kind !== 'candidate') return;
    if (this.isClaiming && !message.granted) this.#refusedBy = from;
    this.#judgeElection(this.#role.record(from, message.granted), now);
  }

  /** The old leader transfers leadership: no pre-vote, and voters that hear the old leader agree (3.10). */
  #onTimeoutNow(now: Instant): void {
    const { kind } = this.#role;
    if (!this.#core.mayCampaign || kind === 'candidate' || kind === 'leader') return;
    this.#campaign(true, now);
  }

  #voteRefusal(candidate: LogPosition, now: Instant): VoteRefusal | undefined {
    if (this.#hearsLeader(now)) return 'hears-leader';
    return this.#core.log.isUpToDate(candidate) ? undefined : 'log-behind';
  }

  /** A leader hears itself, until check-quorum ends its leadership. */
  #hearsLeader(now: Instant): boolean {
    return this.#role.kind === 'leader' || this.#watch.isHeard(now);
  }

  #noteRefusal(candidate: NodeId, reason: VoteRefusal): void {
    const { outbox, term } = this.#core;
    outbox.note({ kind: 'vote-refused', term, candidate, reason });
  }

  #peerSilent(peer: NodeId, now: Instant): void {
    if (this.#role.kind === 'leader') this.#role.leadership.peerSilent(peer, now);
    if (this.#role.kind === 'follower' && peer === this.#role.leader) this.#watch.leaderSilent(now);
  }

  // Messages

  #receive(from: NodeId, message: RaftMessage, now: Instant): void {
    const { condition } = this;
    this.#checks.inspect(from, message);
    if (this.condition !== condition) this.#withdraw(now);
    if (!this.#checks.listensTo(message)) return;
    const { term } = this.#core;
    const isCandidate = message.kind === 'pre-vote' || message.kind === 'vote';
    // A leader that campaigns no longer leads: it has restarted, and there is no reason to wait for it.
    if (isCandidate && message.term > term) this.#peerSilent(from, now);
    if (message.kind === 'pre-vote') {
      this.#onPreVote(from, message, now);
      return;
    }
    if (this.#isForeign(from, message)) {
      this.#core.outbox.note({ kind: 'foreign-leader', leader: from, term: message.term });
      return;
    }
    const isGrant = message.kind === 'pre-vote-reply' && message.granted;
    if (message.term > term && !isGrant) {
      // A voter that hears its leader does not even take the term of a candidate (4.2.3).
      if (message.kind === 'vote' && !message.transfer && this.#hearsLeader(now)) {
        this.#noteRefusal(from, 'hears-leader');
        return;
      }
      this.#enterTerm(message.term, now);
    }
    if (message.term < this.#core.term) this.#onStale(from, message, now);
    else this.#onCurrent(from, message, now);
  }

  /**
   * No other node can lead without a lone voter, because a voter set of one changes only with the disk of that voter.
   * A node that claims to lead comes from another history, such as the one after an operator's override.
   */
  #isForeign(from: NodeId, message: Exclude<RaftMessage, PreVoteMessage>): boolean {
    const { isLoneVoter, term, votedFor } = this.#core;
    if (!isLoneVoter || message.term < term || !isOfLeader(message)) return false;
    // The leader that made this node the lone voter and does not know yet that this is committed.
    if (message.term === term && this.leader === from) return false;
    return message.term > term || votedFor !== from;
  }

  #onCurrent(
    from: NodeId,
    message: Exclude<RaftMessage, { kind: 'pre-vote' }>,
    now: Instant,
  ): void {
    switch (message.kind) {
      case 'pre-vote-reply':
        this.#onPreVoteReply(from, message, now);
        return;
      case 'vote':
        this.#onVote(from, message, now);
        return;
      case 'vote-reply':
        this.#onVoteReply(from, message, now);
        return;
      case 'append':
      case 'commit':
      case 'heartbeat':
      case 'snapshot':
      case 'commit-reply':
        this.#onLeader(from, message, now);
        return;
      case 'append-accepted':
      case 'append-rejected':
      case 'heartbeat-reply':
      case 'snapshot-reply':
      case 'commit-request':
        if (this.#role.kind === 'leader') this.#role.leadership.receive(from, message, now);
        return;
      case 'timeout-now':
        this.#onTimeoutNow(now);
        return;
      default:
        unreachable(message);
    }
  }

  /** Takes a message from an earlier term: its leader or candidate must learn the present one (3.3). */
  #onStale(from: NodeId, message: Exclude<RaftMessage, { kind: 'pre-vote' }>, now: Instant): void {
    const { outbox, term } = this.#core;
    if (message.kind === 'vote') {
      this.#onVote(from, message, now);
      return;
    }
    const { kind } = message;
    const mustKnow = kind === 'append' || kind === 'heartbeat' || kind === 'snapshot';
    if (!mustKnow && kind !== 'commit-request') return;
    outbox.send(from, { kind: 'heartbeat-reply', term, round: 0 });
  }

  #onLeader(from: NodeId, message: LeaderMessage, now: Instant): void {
    assert(this.#role.kind !== 'leader', 'raft: a second leader in one term');
    if (message.kind === 'heartbeat' && this.#checks.asksForRepair(from, message)) return;
    const formerRestMs = this.leader === from ? this.#watch.restMs : 0;
    this.#watch.heard(now, message.kind === 'heartbeat' ? (message.restMs ?? 0) : formerRestMs);
    if (this.leader !== from) {
      this.#role = { kind: 'follower', leader: from };
      this.#lastLeader = from;
      if (this.#watch.isFed) this.#reportFeeding();
    }
    switch (message.kind) {
      case 'append':
        if (!this.#checks.doubts(from, message, now)) acceptAppend(this.#core, from, message);
        return;
      case 'snapshot':
        this.#receiver.receive(from, message);
        return;
      case 'heartbeat':
        this.#core.followCommit(message.commit);
        this.#core.saveCommitOfPair();
        if (message.acknowledgements !== undefined) {
          const { acknowledgements, log } = this.#core;
          acknowledgements.merge(message.acknowledgements, log.configuration.configuration);
        }
        this.#answerHeartbeat(from, message.round, message.compareAfter);
        this.#repeatQuestion(from, now);
        return;
      case 'commit':
        this.#core.followCommit(message.commit);
        return;
      case 'commit-reply':
        this.#core.followCommit(message.commit);
        this.#questions.answered(message.round, message.commit);
        return;
      default:
        unreachable(message);
    }
  }

  #answerHeartbeat(leader: NodeId, round: number, compareAfter?: number): void {
    const history = compareAfter === undefined ? undefined : this.#core.history.next(compareAfter);
    const { log, outbox, received, term } = this.#core;
    const { patienceMs, isFed, restMs } = this.#watch;
    outbox.send(leader, {
      kind: 'heartbeat-reply',
      term,
      round,
      ...(received === undefined ? {} : { received }),
      ...(patienceMs > 0 ? { patienceMs } : {}),
      ...(restMs > 0 ? { restMs } : {}),
      ...(isFed ? { fedTo: log.commit } : {}),
      ...(history === undefined ? {} : { history }),
    });
  }

  /**
   * Does not wait for the next heartbeat, which may be far away. A learner that has given up its leader needs one, so it
   * does not report that it is fed.
   */
  #reportFeeding(): void {
    if (this.#role.kind !== 'follower' || this.#lastLeader === undefined) return;
    const { outbox, term } = this.#core;
    if (this.#role.leader !== undefined) this.#answerHeartbeat(this.#role.leader, 0);
    else outbox.send(this.#lastLeader, { kind: 'heartbeat-reply', term, round: 0 });
  }

  // Roles and the rest

  /** A newer term was seen: this node becomes a follower, whichever node leads that term (3.3). */
  #enterTerm(term: number, now: Instant): void {
    if (this.#role.kind === 'leader') this.#stepDown('newer-term', now);
    if (this.#role.kind === 'pre-candidate') this.#watch.retry(now);
    this.#role = { kind: 'follower', leader: undefined };
    this.#receiver.forget();
    this.#core.enterTerm(term);
    this.#watch.termBegun();
  }

  #stepDown(reason: StepDownReason, now: Instant): void {
    if (this.#role.kind !== 'leader') return;
    this.#core.outbox.note({ kind: 'stepped-down', term: this.#core.term, reason });
    this.#role.leadership.end();
    this.#role = { kind: 'follower', leader: undefined };
    this.#watch.rearm(now);
  }

  /** This log cannot be trusted: the member neither leads, campaigns nor follows. */
  #withdraw(now: Instant): void {
    this.#stepDown('log-in-doubt', now);
    this.#role = { kind: 'follower', leader: undefined };
    this.#lastLeader = undefined;
  }

  #persisted(ticket: number, now: Instant): void {
    const { log, outbox, repair, term } = this.#core;
    log.stableTo(outbox.persisted(ticket, term, now));
    repair.persisted(ticket);
    if (this.#role.kind === 'leader') {
      this.#role.leadership.persisted();
      return;
    }
    this.#watch.awaitElection(this.#core.diskPatienceMs, this.#role.kind === 'candidate', now);
    if (this.#role.kind === 'candidate') this.#judgeElection(this.#role.persisted(ticket), now);
  }

  #confirmLeadership(id: number, byLeader: boolean, now: Instant): void {
    const { outbox, term } = this.#core;
    const { leader } = this;
    if (this.#role.kind === 'leader') {
      this.#role.leadership.confirm(id);
    } else if (byLeader && leader !== undefined) {
      outbox.send(leader, { kind: 'commit-request', term, round: this.#questions.ask(id, now) });
    } else {
      outbox.emit({ kind: 'leadership-unconfirmed', id });
    }
  }

  #repeatQuestion(leader: NodeId, now: Instant): void {
    const { outbox, settings, term } = this.#core;
    const round = this.#questions.overdue(now, settings.heartbeatMs);
    if (round !== undefined) outbox.send(leader, { kind: 'commit-request', term, round });
  }

  #asLeader(what: RaftRequest): Leadership | undefined {
    if (this.#role.kind === 'leader') return this.#role.leadership;
    const { leader } = this;
    const known = leader === undefined ? {} : { leader };
    this.#core.outbox.emit({ kind: 'refused', what, reason: 'not-leader', ...known });
    return undefined;
  }
}

function positionOf(message: PreVoteMessage | VoteMessage): LogPosition {
  return { index: message.lastIndex, term: message.lastTerm };
}
