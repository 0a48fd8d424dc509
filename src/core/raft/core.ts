import { assert } from '../../base/assert.ts';
import type { Prng } from '../../base/prng.ts';
import type { NodeId } from '../../model/ids.ts';
import { BUSY_DISK_MAX_MS, BUSY_MAX_MS } from '../../model/nodes/progress.ts';
import { Acknowledgements } from './acknowledgements.ts';
import type { RaftStart } from './contract.ts';
import type { Entry, RaftSnapshot, SnapshotData } from './entry.ts';
import { History } from './history.ts';
import { type LogPosition, RaftLog } from './log.ts';
import { Outbox } from './outbox.ts';
import { Repair } from './repair.ts';
import { type RaftSettings, slowWriteMaxMs } from './settings.ts';

/** Shared by all roles: the durable state of one node, and the outbox of the present step. */
export class RaftCore {
  readonly self: NodeId;
  readonly settings: RaftSettings;
  readonly prng: Prng;
  readonly log: RaftLog;
  readonly outbox: Outbox = new Outbox();
  readonly repair: Repair;
  readonly history: History;
  readonly acknowledgements: Acknowledgements = new Acknowledgements();
  /** As in the input `busy`. */
  busy: readonly NodeId[] = [];
  readonly #admittedAt: number;
  #term: number;
  #votedFor: NodeId | undefined;
  /**
   * Up to here this log equals that of the present leader, as seen by this process. A leader relies on earlier
   * acknowledgements; it cannot know that the disk was reset to an older state since then.
   */
  #agreed = 0;
  #isDiskFull = false;
  /** Files of former snapshots, which may still be sent to a follower. */
  #formerFiles: string[] = [];

  constructor(start: RaftStart<SnapshotData>) {
    this.self = start.self;
    this.settings = start.settings;
    this.prng = start.prng;
    this.#admittedAt = start.admittedAt ?? 0;
    this.#term = start.term;
    this.#votedFor = start.votedFor;
    this.log = new RaftLog({
      commit: start.commit ?? 0,
      snapshot: start.snapshot,
      entries: start.entries,
      configuration: start.configuration,
    });
    this.repair = new Repair(start.condition ?? 'whole', this.log, this.outbox, start.prng);
    this.history = new History(this.log, start.settings, start.commandView);
    this.diskIsFull(false);
    assert(this.log.lastTerm <= this.#term, 'raft: the disk has lost the term of its entries');
  }

  /** Whether load explains that this node has waited so long for a peer, or for its own disk. */
  excuses(node: NodeId, waitedMs: number): boolean {
    const limitMs = node === this.self ? BUSY_DISK_MAX_MS : BUSY_MAX_MS;
    return waitedMs < limitMs && this.busy.includes(node);
  }

  /** The term only grows. */
  get term(): number {
    return this.#term;
  }

  /** The candidate that has this node's vote in this term; once set, it stays for the term. */
  get votedFor(): NodeId | undefined {
    return this.#votedFor;
  }

  /** Whether this node votes in the configuration in force. */
  get isVoter(): boolean {
    return this.#counts && this.log.configuration.configuration.voters.includes(this.self);
  }

  /** The voters of the configuration in force, except this node. */
  get otherVoters(): readonly NodeId[] {
    return this.log.configuration.configuration.voters.filter((voter) => voter !== this.self);
  }

  /** Whether this node is the only voter, so that it has to wait for no other. */
  get isLoneVoter(): boolean {
    const { voters } = this.log.configuration.configuration;
    return this.#counts && voters.length === 1 && voters[0] === this.self;
  }

  /**
   * Whether this node may ask for votes. A removal counts only when it is known to be committed: until then the
   * removed voter may be the only one with enough of the log (4.2.2). But it does not count its own vote.
   */
  get mayCampaign(): boolean {
    if (!this.#counts) return false;
    return this.isVoter || this.log.committedConfiguration.configuration.voters.includes(this.self);
  }

  /** Whether it may repair its only peer without a commit (`RaftSettings.repairsPairs`). */
  get isPair(): boolean {
    const { voters, learners } = this.log.configuration.configuration;
    const isTwo = voters.length === 2 && learners.length === 0;
    return this.settings.repairsPairs === true && isTwo && this.isVoter;
  }

  /**
   * How much longer than usual a wait for any disk lasts after a slow write of this node: nodes often share their storage. A write
   * may have to wait for the one before it, and so take twice as long.
   */
  get diskPatienceMs(): number {
    const { lastWriteMs } = this.outbox;
    const isSlow = lastWriteMs >= this.settings.electionMinMs / 2;
    return isSlow && lastWriteMs <= slowWriteMaxMs(this.settings) ? 2 * lastWriteMs : 0;
  }

  /** Its log is whole, and has the entry that admitted it. */
  get #counts(): boolean {
    return this.repair.condition === 'whole' && this.log.lastIndex >= this.#admittedAt;
  }

  /**
   * R18: a peer knows that this node had an entry. Returns true if that shows a whole log to be damaged. The only voter
   * could not be repaired, so it continues.
   */
  isSetBack(acknowledged: LogPosition): boolean {
    if (this.repair.condition !== 'whole' || this.isLoneVoter) return false;
    return acknowledged.index >= this.#admittedAt && this.log.endsBefore(acknowledged);
  }

  /**
   * Up to here this log equals the leader's; undefined while the disk
   * accepts writes, because then `match` reports it.
   */
  get received(): number | undefined {
    return this.#isDiskFull ? this.#agreed : undefined;
  }

  diskIsFull(isFull: boolean): void {
    this.#isDiskFull = isFull;
    this.log.appliesUnwritten(isFull || this.settings.appliesEarly === true);
  }

  /** The leader of this term has shown that the logs agree up to here. */
  agreesTo(index: number): void {
    this.#agreed = Math.max(this.#agreed, index);
  }

  /** The leader reports that everything up to here is committed. */
  followCommit(index: number): void {
    this.log.commitTo(Math.min(index, Math.max(this.#agreed, this.log.commit)));
  }

  /** The learner of a pair may boot without a leader, and then acts on what its disk shows as committed. */
  saveCommitOfPair(): void {
    const { voters, learners } = this.log.configuration.configuration;
    if (voters.length === 1 && learners.length === 1) this.outbox.writeCommit(this.log.commit);
  }

  enterTerm(term: number): void {
    assert(term > this.#term, 'raft: a term must grow');
    this.#agreed = 0;
    this.#term = term;
    this.#votedFor = undefined;
    this.outbox.writeHardState();
  }

  voteFor(candidate: NodeId): void {
    if (this.#votedFor === candidate) return;
    assert(this.#votedFor === undefined, 'raft: a second vote in one term');
    this.#votedFor = candidate;
    this.outbox.writeHardState();
  }

  /** Appends to the log and to this step's write. */
  append(entries: readonly Entry[]): void {
    this.log.append(entries);
    this.outbox.writeEntries(entries);
    for (const entry of entries) {
      if (entry.kind !== 'configuration') continue;
      this.outbox.note({ kind: 'configuration-in-force', index: entry.index });
    }
  }

  /** Removes entries that a newer leader does not have, from the log and with this step's write. */
  truncateFrom(index: number): void {
    const { log, outbox } = this;
    const before = log.configuration.index;
    outbox.note({
      kind: 'entries-replaced',
      fromIndex: index,
      count: log.lastIndex - index + 1,
    });
    log.truncateFrom(index);
    outbox.writeTruncation(index);
    if (log.configuration.index === before) return;
    outbox.note({ kind: 'configuration-undone', index: before });
  }

  /** A snapshot of this node's own state replaces the entries that led to it. */
  compact(index: number, data: SnapshotData, dropsTail = false): void {
    const { log, outbox, settings } = this;
    const former = log.snapshot;
    if (former !== undefined && index <= former.index) {
      this.supersede(data);
      return;
    }
    this.supersede(former?.data);
    const tailEntries = dropsTail ? 0 : settings.tailEntries;
    const snapshot = log.compact(index, data, tailEntries, settings.tailBytes);
    outbox.writeSnapshot(snapshot, log.baseIndex);
    outbox.note({ kind: 'log-compacted', index });
  }

  /** A leader's snapshot replaces the whole log. */
  install(snapshot: RaftSnapshot<SnapshotData>): void {
    const { log, outbox } = this;
    this.supersede(log.snapshot?.data);
    log.reset(snapshot);
    outbox.writeTruncation(1);
    outbox.writeSnapshot(snapshot, snapshot.index + 1);
    outbox.note({ kind: 'snapshot-installed', index: snapshot.index });
  }

  /** A newer snapshot takes the place of this one. */
  supersede(data: SnapshotData | undefined): void {
    if (typeof data === 'object') this.#formerFiles.push(data.name);
  }

  /** Releases files of former snapshots that are not being sent. */
  releaseFiles(isSending: (file: string) => boolean): void {
    if (this.#formerFiles.length === 0) return;
    const isFree = (file: string): boolean => !isSending(file);
    for (const file of this.#formerFiles.filter(isFree)) {
      this.outbox.emit({ kind: 'release-file', file });
    }
    this.#formerFiles = this.#formerFiles.filter(isSending);
  }

  /** Passes entries that are committed and on disk to the state machine. */
  apply(): void {
    if (this.repair.condition === 'differs') return;
    const snapshot = this.log.takeRestorable();
    if (snapshot !== undefined) this.outbox.emit({ kind: 'restore', snapshot });
    const entries = this.log.takeApplicable();
    if (entries.length > 0) this.outbox.emit({ kind: 'apply', entries });
  }
}
