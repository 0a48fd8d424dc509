import { unreachable } from '../../../base/assert.ts';
import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { Machine } from '../../../base/machine.ts';
import type { RaftConfiguration } from '../../../core/raft/entry.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { Session } from '../tree/contract.ts';
import { wayOf } from '../tree/operations.ts';
import type { WireWriter } from '../tree/wire.ts';
import { Clients, type Offer } from './clients.ts';
import type {
  CoordinationEffect,
  CoordinationInput,
  CoordinationStart,
  PeerMessage,
  ServiceSettings,
} from './contract.ts';
import { FreshReads } from './fresh-reads.ts';
import { LeaderWork } from './leader-work.ts';
import { MemberChanges } from './member-changes.ts';
import { OwnBatches } from './own-batches.ts';
import { ReplicatedState, type StateEvent } from './replicated-state.ts';
import { type ServerReport, serverReport } from './report.ts';
import { SessionWatch } from './session-watch.ts';

/** Without a leader for this long, clients are sent away: others may have one. */
const cutOffMs = 2000;
/** A leader that ends waits so long for another one to take over, and for the last answers. */
const endMs = 2000;

/**
 * One server of the coordination service: the replicated tree, the clients that are connected here, and its part in the
 * group. Operations of clients go to the leader in batches, come back as committed entries, and are answered here. A
 * change of the leader closes no connection.
 */
export class CoordinationMachine implements Machine<CoordinationInput, CoordinationEffect> {
  readonly #self: NodeId;
  readonly #state: ReplicatedState;
  readonly #clients: Clients;
  readonly #batches: OwnBatches;
  readonly #reads = new FreshReads();
  readonly #sessions: SessionWatch;
  readonly #peersUp = new Set<NodeId>();
  readonly #memberChanges = new MemberChanges();
  #settings: ServiceSettings;
  /** Present while this server leads. */
  #leading: LeaderWork | undefined;
  /** Index of its first entry as the leader. */
  #leadsFrom = 0;
  /** Since when no leader is known. */
  #leaderlessAt: Instant | undefined;
  /** There was none for too long: clients were sent away. */
  #isCutOff = false;
  /** The members of the group may have to change. */
  #isMemberChangeDue = false;
  #endBy: Instant | undefined;
  /** This server ends, and another server is about to lead. */
  #isHandingOver = false;
  #effects: CoordinationEffect[] = [];
  #now: Instant;

  /** The first input should be `wake`: it brings the effects of the start. */
  constructor(start: CoordinationStart, now: Instant) {
    const { run, settings } = start;
    const { self } = start.raft;
    this.#self = self;
    this.#settings = settings;
    this.#now = now;
    this.#leaderlessAt = now;
    this.#sessions = new SessionWatch(now);
    this.#batches = new OwnBatches(self, run);
    const emit = (effect: CoordinationEffect): void => void this.#effects.push(effect);
    const outcomes = {
      applied: (batch: number, position: number, error: number, record: WireWriter): void =>
        this.#applied(batch, position, error, record),
      detached: (attachment: number): void => this.#clients.detached(attachment),
    };
    this.#state = new ReplicatedState(
      start,
      {
        tree: { server: self, run, outcomes },
        emit,
        decided: (event) => this.#decided(event),
        outdated: () => void this.#clients.closeAll(),
        replaced: (tree) => {
          this.#clients.tree = tree;
          this.#batches.skipTo(tree.lastBatch(self, run));
        },
      },
      now,
    );
    this.#clients = new Clients(this.#state.tree, settings, {
      batches: this.#batches,
      reads: this.#reads,
      emit,
    });
  }

  deadline(): Instant | undefined {
    return earliest(
      this.#state.raft.deadline(),
      this.#state.raft.leader === undefined ? this.#cutOffAt : this.#sessions.lookAt,
      this.#leading?.deadline(this.#state.tree),
      this.#endBy,
    );
  }

  step(input: CoordinationInput, now: Instant): readonly CoordinationEffect[] {
    this.#now = now;
    this.#take(input);
    const effects = this.#effects;
    if (effects.length > 0) this.#effects = [];
    return effects;
  }

  /** A report for people and monitoring. */
  report(now: Instant): ServerReport {
    const outstanding = this.#batches.outstanding;
    const report = serverReport(this.#self, this.#state, this.#clients, outstanding, now);
    return this.#offer === 'reads' ? { ...report, mode: 'read-only' } : report;
  }

  /** The members of the group, if this server leads and no change of them is under way. */
  get settledMembers(): RaftConfiguration | undefined {
    const { configuration, configurationIndex, commit } = this.#state.raft.configurationStatus();
    // Until an entry of its own is committed, a change of a former leader may still prevail.
    const isSettled = this.#leading !== undefined && commit >= this.#leadsFrom;
    return isSettled && configurationIndex <= commit ? configuration : undefined;
  }

  /** The state, for tests and backups. */
  get state(): ReplicatedState {
    return this.#state;
  }

  get #cutOffAt(): Instant | undefined {
    const since = this.#leaderlessAt;
    return since === undefined || this.#isCutOff ? undefined : addMs(since, cutOffMs);
  }

  get #offer(): Offer {
    if (this.#state.raft.condition === 'differs') return 'nothing';
    if (!this.#isCutOff) return 'all';
    const { isLoading, tree, raft } = this.#state;
    if (raft.condition === 'damaged') return 'nothing';
    // A server that has nothing yet must not show an empty tree.
    return this.#settings.readOnly === true && !isLoading && tree.zxid > 0 ? 'reads' : 'nothing';
  }

  #take(input: CoordinationInput): void {
    const now = this.#now;
    switch (input.kind) {
      case 'wake':
        this.#wake();
        return;
      case 'turn-ended':
        this.#endTurn(input.wallClockMs);
        return;
      case 'client-connected':
        this.#clients.connected(input, now);
        return;
      case 'client-user':
        this.#clients.userFound(input.connection, input.clearance);
        return;
      case 'client-frame':
        // A server that ends takes no more requests: they are not done, and the clients go elsewhere.
        if (this.#endBy !== undefined) return;
        // A read must not overtake a commit that has arrived in the same turn.
        if (isRead(input.frame)) this.#state.applyCommitted();
        this.#clients.frame(input.connection, input.frame, this.#offer, now);
        return;
      case 'client-oversized':
        this.#clients.oversized(input.connection, input.head, now);
        return;
      case 'client-closed':
        this.#clients.closed(input.connection);
        return;
      case 'peer-message':
        this.#receive(input.from, input.message);
        return;
      case 'peer-up':
        this.#peerUp(input.peer);
        return;
      case 'peer-down':
        this.#peersUp.delete(input.peer);
        this.#state.feed({ kind: 'peer-silent', peer: input.peer }, now);
        return;
      case 'persisted':
      case 'disk':
        this.#state.feed(input, now);
        return;
      case 'snapshot-written':
        this.#state.snapshotWritten(input.file, now);
        return;
      case 'snapshot-read':
        this.#state.snapshotRead(input.file, input.bytes, input.isLast);
        return;
      case 'make-snapshot':
        this.#state.makeSnapshot();
        return;
      case 'settings':
        this.#settings = input.settings;
        this.#clients.settings = input.settings;
        if (input.settings.readOnly !== true) this.#clients.closeReaders();
        for (const peer of this.#peersUp) this.#sendVersion(peer);
        this.#isMemberChangeDue = true;
        return;
      case 'end':
        this.#end();
        return;
      default:
        unreachable(input);
    }
  }

  #wake(): void {
    const now = this.#now;
    const { raft } = this.#state;
    const raftAt = raft.deadline();
    if (raftAt !== undefined && now >= raftAt) this.#state.feed({ kind: 'wake' }, now);
    const { leader } = raft;
    if (leader !== undefined && now >= this.#sessions.lookAt) this.#watchSessions();
    const cutOffAt = this.#cutOffAt;
    if (cutOffAt !== undefined && now >= cutOffAt) this.#cutOff();
    if (this.#endBy !== undefined && now >= this.#endBy) this.#ended();
  }

  /** All that has arrived in this turn has been taken. */
  #endTurn(wallClockMs: number): void {
    const now = this.#now;
    const state = this.#state;
    state.applyCommitted();
    this.#answerReads();
    this.#leading?.look(state.tree, this.#settings.tree, now);
    const group = this.#batches.seal();
    if (group !== undefined) this.#deliver(group);
    this.#propose(wallClockMs);
    if (this.#isMemberChangeDue) this.#changeMembers();
    this.#clients.flush();
    if (this.#endBy !== undefined && this.#mayEnd) this.#ended();
  }

  /** Asks the leader for all `sync` requests that have come, and goes on with those that were answered. */
  #answerReads(): void {
    const state = this.#state;
    for (;;) {
      const id = state.raft.leader === undefined ? undefined : this.#reads.ask();
      if (id !== undefined) {
        state.feed({ kind: 'confirm-leadership', id, byLeader: true }, this.#now);
      }
      const fresh = this.#reads.takeFresh(state.applied);
      if (fresh.length === 0) return;
      for (const read of fresh) this.#clients.isFresh(read, this.#now);
    }
  }

  #propose(wallClockMs: number): void {
    const entry = this.#leading?.entries.make(this.#state.applied, wallClockMs, this.#now);
    if (entry !== undefined) this.#state.feed({ kind: 'propose', commands: [entry] }, this.#now);
  }

  /** Brings a batch of this server to the leader. Without one it waits for the next. */
  #deliver(group: Buffer): void {
    const { leader } = this.#state.raft;
    if (this.#leading !== undefined) this.#leading.entries.add(group);
    else if (leader !== undefined) {
      this.#effects.push({ kind: 'send', to: leader, message: { kind: 'batch', group } });
    }
  }

  #redeliver(): void {
    for (const group of this.#batches.underWay) this.#deliver(group);
  }

  #receive(from: NodeId, message: PeerMessage): void {
    if (message.kind === 'batch') {
      this.#state.lastWriter = from;
      this.#leading?.entries.add(message.group);
    } else if (message.kind === 'members-version') this.#memberChanges.heard(from, message.version);
    else this.#state.feed({ kind: 'message', from, message }, this.#now);
    // Its clients would read a tree that the majority does not have.
    if (this.#state.raft.condition === 'differs') this.#clients.closeAll();
  }

  #sendVersion(to: NodeId): void {
    const { membersVersion: version } = this.#settings;
    if (version === undefined) return;
    this.#effects.push({ kind: 'send', to, message: { kind: 'members-version', version } });
  }

  #peerUp(peer: NodeId): void {
    this.#peersUp.add(peer);
    this.#sendVersion(peer);
    this.#state.feed({ kind: 'peer-heard', peer }, this.#now);
    this.#state.feed({ kind: 'stream-up', peer }, this.#now);
    if (peer === this.#state.raft.leader) this.#redeliver();
  }

  #decided(event: StateEvent): void {
    switch (event.kind) {
      case 'role':
        this.#leaderChanged(event.role === 'leader', event.leader !== undefined);
        return;
      case 'proposed':
        this.#leading?.entries.proposed(event.lastIndex, this.#now);
        return;
      case 'refused':
        if (event.what === 'propose') this.#leading?.entries.refused(this.#now);
        if (event.what === 'transfer') this.#isHandingOver = false;
        return;
      case 'leadership-confirmed':
        this.#reads.confirmed(event.id, event.index);
        return;
      case 'leadership-unconfirmed':
        this.#reads.unconfirmed(event.id);
        return;
      default:
        unreachable(event);
    }
  }

  #leaderChanged(isSelf: boolean, isKnown: boolean): void {
    const now = this.#now;
    this.#leading = isSelf ? new LeaderWork(this.#batches, now) : undefined;
    if (isSelf) this.#leadsFrom = this.#state.raft.configurationStatus().lastIndex;
    this.#isHandingOver &&= !isKnown;
    if (!isKnown) {
      this.#leaderlessAt ??= now;
      return;
    }
    this.#leaderlessAt = undefined;
    if (this.#isCutOff) this.#clients.closeReaders();
    this.#isCutOff = false;
    this.#sessions.forgive(now);
    this.#redeliver();
    this.#isMemberChangeDue = isSelf;
  }

  #applied(batch: number, position: number, error: number, record: WireWriter): void {
    const waiter = this.#batches.applied(batch, position);
    if (waiter === undefined) return;
    if (typeof waiter === 'string') this.#leading?.applied(waiter);
    else this.#clients.applied(waiter, error, record, this.#now);
  }

  #watchSessions(): void {
    const view = {
      isWatched: ({ server }: Session): boolean =>
        server === this.#self ||
        (this.#leading !== undefined && !this.#peersUp.has(server as NodeId)),
      heardAt: ({ attachment }: Session): Instant | undefined =>
        this.#clients.withAttachment(attachment)?.heardAt,
    };
    const silent = this.#sessions.look(this.#state.tree.sessions(), view, this.#now);
    for (const { session } of silent) this.#batches.expire(session.id, session.attachment);
    if (silent.length > 0) {
      const sessions = silent.map(({ session }) => session.id);
      const silentMs = Math.min(...silent.map((found) => found.silentMs));
      this.#effects.push({ kind: 'note', note: { kind: 'sessions-expired', sessions, silentMs } });
    }
    this.#isMemberChangeDue = true;
  }

  /** The leader brings the members of the group closer to those of the settings. */
  #changeMembers(): void {
    this.#isMemberChangeDue = false;
    if (this.#leading === undefined || this.#endBy !== undefined) return;
    const { configuration, configurationIndex, commit } = this.#state.raft.configurationStatus();
    if (configurationIndex > commit) return;
    const isUp = (node: NodeId): boolean => node === this.#self || this.#peersUp.has(node);
    const step = this.#memberChanges.next(configuration, this.#settings, isUp, this.#now);
    if (step !== undefined) this.#state.feed(step, this.#now);
  }

  #cutOff(): void {
    this.#isCutOff = true;
    const clients = this.#clients.closeAll();
    if (clients > 0) this.#effects.push({ kind: 'note', note: { kind: 'cut-off', clients } });
  }

  #end(): void {
    this.#endBy = addMs(this.#now, endMs);
    const { voters } = this.#state.raft.configurationStatus().configuration;
    const to = voters.find((voter) => this.#peersUp.has(voter));
    if (this.#leading === undefined || to === undefined) return;
    this.#isHandingOver = true;
    this.#state.feed({ kind: 'transfer', to }, this.#now);
  }

  /** Another server leads, and the clients here have the answers to all that they have sent. */
  get #mayEnd(): boolean {
    return !this.#isHandingOver && this.#batches.outstanding === 0;
  }

  #ended(): void {
    this.#endBy = undefined;
    this.#effects.push({ kind: 'ended' });
  }
}

/** A request begins with its number and its operation. */
function isRead(frame: Buffer): boolean {
  return frame.length >= 8 && wayOf(frame.readInt32BE(4)) === 'read';
}
