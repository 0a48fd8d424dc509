import type { ApiRequest, ApiResponse } from '../../api/requests.ts';
import { assert, unreachable } from '../../base/assert.ts';
import { earliest, type Instant } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import type { Command } from '../../model/command.ts';
import { defaultOptions } from '../../model/config.ts';
import type { NodeId } from '../../model/ids.ts';
import type { HeartToAgent, HeartView } from '../membership/heart-protocol.ts';
import type { RaftEffect, RaftInput } from '../raft/contract.ts';
import type { Entry } from '../raft/entry.ts';
import type { Raft } from '../raft/raft.ts';
import type { ClusterState } from '../store/cluster-state.ts';
import { AppliedLog } from './applied-log.ts';
import { Attributes } from './attributes.ts';
import { ClientRequests } from './client-requests.ts';
import { ClusterClock } from './cluster-clock.ts';
import { CommitWatch } from './commit-watch.ts';
import { Connections } from './connections.ts';
import type { NodeContext, Unstamped } from './context.ts';
import { CurrentReads } from './current-reads.ts';
import { DiskQueue } from './disk-queue.ts';
import { Distances } from './distances.ts';
import { ExpectedStarts } from './expected-starts.ts';
import { featureNodes, type PartAround } from './feature-node.ts';
import { FenceController } from './fence-controller.ts';
import { GateWatch } from './gate-watch.ts';
import { HeardPeers } from './heard-peers.ts';
import { HeartLink } from './heart-link.ts';
import { InterimWork } from './interim-work.ts';
import { Leadership } from './leadership.ts';
import { LocalHistory } from './local-history.ts';
import { LogRelay } from './log-relay.ts';
import { LogSource } from './log-source.ts';
import { isLookUp, LookUps } from './look-ups.ts';
import { LossController } from './loss-controller.ts';
import type { NodeEffect, NodeInput, NodeStart } from './node-io.ts';
import type { NodePart } from './node-part.ts';
import { openRaft } from './open-raft.ts';
import { OwnLinks } from './own-links.ts';
import { OwnLoad } from './own-load.ts';
import { OwnMembership } from './own-membership.ts';
import { OwnReadiness } from './own-readiness.ts';
import { OwnWork } from './own-work.ts';
import { PairController } from './pair-controller.ts';
import { PeerBook } from './peer-book.ts';
import type { PeerMessage } from './peer-message.ts';
import { PendingProposals } from './pending-proposals.ts';
import { ProposalBatch } from './proposal-batch.ts';
import { Reports } from './reports.ts';
import { Requests } from './requests.ts';
import { SectionController } from './section-controller.ts';
import { mayWrite, SharedWitnessWork } from './shared-witness-work.ts';
import { ShorterSelfStop } from './shorter-self-stop.ts';
import { TopicWatch } from './topic-watch.ts';
import { TRANSIT_LEVEL, TransitTimes } from './transit-times.ts';
import { WitnessRole } from './witness-role.ts';

/** Number of ids for the requests that one agent process forwards. */
const FORWARDS_PER_PROCESS = 2 ** 20;

/**
 * The agent of a node as one machine. It connects the inner machines and has no rules of its own: Raft replicates the
 * log, the store applies it, and the parts (`NodePart`) act on the result. It is long because it names every input,
 * message and effect once.
 *
 * A step has three stages:
 * 1. The input goes to the part that it concerns. Effects of Raft are handled in the same step: committed entries are
 *    applied to the state, messages and writes go to the driver.
 * 2. Every part compares the applied state with what it has done so far (`advance`), again and again until nothing
 *    changes. So the parts are level-triggered: they need not see each change, and they also work after a restart, a
 *    snapshot or a change of leader.
 * 3. The collected effects are returned.
 *
 * After its start a node goes through these states:
 * - The heart has not answered the agent's `hello`: it gets no reports.
 * - The applied state is older than this node's admission: peers come from the admission, and the node does not join.
 * - Otherwise `OwnMembership` decides when the node joins and leaves.
 */
export class NodeMachine implements Machine<NodeInput, NodeEffect> {
  readonly #start: Omit<NodeStart, 'disk'>;
  readonly #raft: Raft;
  readonly #log: AppliedLog;
  readonly #proposals = new PendingProposals();
  readonly #reports = new Reports(this.#proposals);
  readonly #attributes = new Attributes(this.#proposals);
  readonly #connections = new Connections(this.#attributes);
  readonly #load = new OwnLoad(this.#attributes);
  readonly #readiness = new OwnReadiness(this.#attributes);
  readonly #disk = new DiskQueue((effect) => this.#out.push(effect));
  readonly #requests: Requests;
  readonly #lookUps: LookUps;
  readonly #currentReads: CurrentReads;
  readonly #links: OwnLinks;
  readonly #peers: PeerBook;
  readonly #heard: HeardPeers;
  readonly #gates = new GateWatch();
  readonly #topics = new TopicWatch();
  readonly #commits = new CommitWatch();
  readonly #clock: ClusterClock;
  readonly #membership: OwnMembership;
  readonly #leadership: Leadership;
  readonly #witnessRole = new WitnessRole();
  readonly #batch = new ProposalBatch();
  readonly #relay = new LogRelay();
  readonly #source = new LogSource();
  readonly #distances = new Distances();
  readonly #heartLink: HeartLink;
  readonly #work: OwnWork;
  readonly #interim: InterimWork;
  readonly #history: LocalHistory;
  readonly #expected = new ExpectedStarts();
  readonly #loss: LossController;
  readonly #fencing: FenceController;
  readonly #pair: PairController;
  readonly #sections: SectionController;
  /** The parts, in the order in which they act. */
  readonly #parts: readonly NodePart[];
  readonly #clients: ClientRequests;
  readonly #context: NodeContext;
  readonly #transit = new TransitTimes();
  #now: Instant;
  #out: NodeEffect[] = [];
  #trouble: readonly string[] = [];
  #hasSentHello = false;
  #heartIsThere = false;
  /** Something has changed in this step: the parts act on it at the end. */
  #isDirty = true;
  /** In the present step, raft or a part had more to do than to send heartbeats. */
  #hasNews = false;
  #appliedByRaft = 0;
  /** Index of the last proposal. */
  #proposed: number | undefined;

  constructor(start: NodeStart) {
    const { disk, ...others } = start;
    const { self, prng, now } = others;
    this.#start = others; // Without the log as it was then, which may be large.
    this.#now = now;
    this.#clock = new ClusterClock(start.wallOffsetMs);
    this.#log = new AppliedLog(disk.snapshot, start.logLimits?.snapshotEvery);
    this.#raft = openRaft(start);
    const firstId = prng.uint32() * FORWARDS_PER_PROCESS;
    this.#sections = new SectionController(start.firstOperation);
    this.#requests = new Requests(firstId, this.#sections);
    this.#currentReads = new CurrentReads(firstId);
    this.#lookUps = new LookUps(this.#requests);
    this.#peers = new PeerBook(start);
    this.#heard = new HeardPeers(self);
    this.#links = new OwnLinks(start.addresses, start.linksAt ?? 0);
    this.#membership = new OwnMembership(this.#links, this.#proposals, start);
    this.#heartLink = new HeartLink(disk.floor, disk.detectMaxMs);
    this.#history = new LocalHistory(start, this.#proposals, this.#heard);
    this.#interim = new InterimWork(start.firstOperation, {
      record: (what) => this.#history.add(what, this.#context),
      isGuarded: () => this.#heartLink.isGuarded,
      isOpen: (incarnation) => this.#gates.isOpen(incarnation),
      membership: this.#membership,
      isConnected: () => this.#connections.isConnected,
    });
    this.#work = new OwnWork(
      ...[start, this.#membership, this.#heartLink, this.#gates, this.#reports, this.#interim],
      this.#history,
    );
    const around: PartAround = {
      proposals: this.#proposals,
      reports: this.#reports,
      currentReads: this.#currentReads,
      mayStart: (incarnation) => this.#gates.isOpen(incarnation) && this.#heartLink.isGuarded,
      rejoin: (incarnation, context) => this.#membership.rejoin(incarnation, context),
      processors: start.processors ?? 1,
    };
    this.#loss = new LossController(self, disk, this.#detectMaxMs(), now);
    this.#pair = new PairController(prng);
    this.#fencing = new FenceController(
      { self, prng, firstRun: start.firstOperation },
      this.#proposals,
      this.#loss,
      this.#pair,
    );
    this.#leadership = new Leadership(
      () => this.#loss.mayChangeVoters,
      (context) => this.#pair.mayLeave(context),
    );
    this.#parts = [
      this.#clock,
      start.isSharedWitness ? new SharedWitnessWork(this.#proposals, this.#reports) : this.#work,
      this.#interim,
      ...featureNodes.flatMap((feature) => feature.part?.(around) ?? []),
      this.#connections,
      this.#load,
      this.#history,
      this.#readiness,
      this.#expected,
      new ShorterSelfStop(this.#heartLink, this.#gates, this.#proposals),
      this.#proposals,
      this.#currentReads,
      this.#loss,
      this.#pair,
      this.#fencing,
      this.#sections,
      // A new leader first appends that it leads, and then the requests that have waited for it.
      this.#leadership,
      this.#witnessRole,
      this.#distances,
      this.#batch,
      this.#relay,
      this.#source,
      this.#requests,
      this.#heartLink,
      this.#log,
    ];
    this.#work.obey(this.#parts);
    this.#clients = this.#makeClients();
    this.#context = this.#makeContext();
  }

  deadline(): Instant | undefined {
    const context = this.#context;
    return this.#parts.reduce(
      (first, part) => earliest(first, part.deadline?.(context)),
      this.#raft.deadline(),
    );
  }

  step(input: NodeInput, now: Instant): readonly NodeEffect[] {
    this.#now = now;
    if (!this.#hasSentHello) this.#helloHeart();
    this.#hasNews = false;
    this.#take(input);
    if (this.#isDirty || this.#hasNews || !isRoutine(input)) this.#follow();
    const out = this.#out;
    this.#out = [];
    return out;
  }

  /** Checks everything in the inner machines: for tests and the simulator. */
  assertInvariants(): void {
    this.#raft.assertInvariants();
    this.#log.state.assertInvariants();
    this.#work.assertInvariants();
  }

  /** The answer to a request that only reads, without a step: the simulator can ask and leave its run as it is. */
  peek(request: ApiRequest, now: Instant): ApiResponse | undefined {
    const before = this.#now;
    this.#now = now;
    const answer = this.#clients.read(request, this.#context);
    this.#now = before;
    return answer;
  }

  /** The state, for tests and the simulator. */
  get state(): ClusterState {
    return this.#log.state;
  }

  get raft(): Raft {
    return this.#raft;
  }

  /** This shared witness needs a snapshot from a node: `sealed-snapshot`. */
  get wantsSnapshot(): boolean {
    return this.#log.wantsSnapshot;
  }

  get incarnation(): number {
    return this.#membership.incarnation;
  }

  #take(input: NodeInput): void {
    switch (input.kind) {
      case 'wake':
        return this.#wake();
      case 'message':
        return this.#receive(input.from, input.message);
      case 'stream':
        this.#relay.forget(input.peer);
        this.#source.streamChanged(input.peer, input.up, this.#context);
        if (!input.up) return;
        this.#clock.connected(input.peer, this.#context);
        this.#raftStep({ kind: 'stream-up', peer: input.peer });
        if (input.peer === this.#raft.leader) this.#proposals.repeat(this.#now);
        return;
      case 'sealed-snapshot': {
        const dropsTail = this.#log.beginsInPlainText;
        if (!this.#log.adopt(input.index, input.data)) return;
        this.#isDirty = true;
        return this.#raftStep({ ...input, kind: 'snapshot', dropsTail });
      }
      case 'persisted':
        return this.#disk.persisted(input.ticket);
      case 'disk-trouble':
        return this.#diskTrouble(input.reason);
      case 'heart':
        return this.#hear(input.message);
      case 'operation-done':
        this.#interim.take(input, this.#context);
        return this.#work.take(input, this.#context);
      case 'ended': {
        const isInterim = this.#interim.takes(input.instance, this.#context);
        return (isInterim ? this.#interim : this.#work).take(input, this.#context);
      }
      case 'appeared':
        return this.#reports.appeared(input.resource, this.#membership.incarnation, this.#context);
      case 'restored':
        return this.#reports.restored(input.instance, input.detail, this.#context);
      case 'possible':
        return this.#reports.possible(input.instance, this.#context);
      case 'connections':
        return this.#connections.take(input.facts, this.#context);
      case 'load':
        return this.#load.take(input.load);
      case 'readiness':
        return this.#readiness.take(input.lacks, input.listening);
      case 'fence-done':
        return this.#fencing.runDone(input.run, input.result, this.#context);
      case 'port-answer':
        for (const part of this.#parts) part.answered?.(input, this.#context);
        return;
      case 'request':
        return this.#clients.take(input.id, input.request, this.#context);
      case 'looked-up':
        return this.#lookUps.found(input.id, input.response, this.#context);
      case 'wall-clock':
        this.#history.clockSet(input.offsetMs, this.#context);
        return this.#clock.set(input.offsetMs);
      default:
        return unreachable(input);
    }
  }

  #wake(): void {
    const context = this.#context;
    if (isDue(this.#raft.deadline(), this.#now)) this.#raftStep({ kind: 'wake' });
    else this.#hasNews = true; // A part is due, or was when it was last asked.
    for (const part of this.#parts) {
      if (!isDue(part.deadline?.(context), this.#now)) continue;
      this.#hasNews = true;
      part.wake?.(context);
    }
  }

  #receive(from: NodeId, message: PeerMessage): void {
    switch (message.kind) {
      case 'raft':
        this.#raftStep({ kind: 'message', from, message: message.message });
        return this.#doubtLeader(from);
      case 'loss':
        return this.#loss.receive(from, message.message, this.#context);
      case 'pair':
        return this.#pair.receive(from, message.message, this.#context);
      case 'propose':
        return this.#batch.take(
          this.#transit.arrived(from, message.command, message.sent, this.#now),
          this.#context,
        );
      case 'feed-request':
        return this.#relay.asked(from, message, this.#context);
      case 'feed':
        return this.#source.receive(from, message, this.#context);
      case 'feed-end':
        this.#relay.forget(from);
        return this.#source.refused(from, this.#context);
      case 'request':
        return this.#peerRequest(from, message);
      case 'response':
        return this.#requests.response(message.id, message.response, this.#context);
      case 'read-request':
      case 'read-index':
      case 'term-request':
      case 'term-reply':
        return this.#currentReads.receive(from, message, this.#context);
      case 'distances':
        return this.#distances.receive(from, message, this.#context);
      case 'clock':
        this.#transit.delayOf(from, message.sent, this.#now);
        return this.#clock.receive(from, message, this.#context);
      default:
        message satisfies never; // From a newer program: unknown messages are ignored.
    }
  }

  #peerRequest(node: NodeId, message: PeerMessage & { readonly kind: 'request' }): void {
    const { id, term, request } = message;
    if (isLookUp(request)) this.#lookUps.fromPeer(node, id, request, this.#context);
    else this.#requests.fromPeer({ node, id }, term, request, this.#context);
  }

  // --- The heart -------------------------------------------------------------------------------------------------

  #hear(message: HeartToAgent): void {
    this.#history.heartSays(message, this.#context);
    switch (message.kind) {
      case 'hello':
        this.#heartIsThere = true;
        this.#gates.heartHello();
        this.#heartLink.reset();
        this.#pair.heartHello(message.incarnation, this.#context);
        this.#loss.heartHello(message.promises, this.#context);
        this.#membership.heartHello(message.incarnation, this.#context);
        this.#interim.leaseChanged(message.leaseUntil !== undefined);
        break;
      case 'lease':
        this.#interim.leaseChanged(message.standing); // For all else the gate decides what follows.
        break;
      case 'gate':
        this.#gates.changed(message);
        break;
      case 'view':
        this.#takeView(message.view);
        break;
      case 'promised':
      case 'heard':
      case 'drained':
        this.#loss.heartSays(message, this.#context);
        break;
      case 'guarded':
        this.#heartLink.guarded(message.version);
        break;
      case 'address-done':
        break; // For the address agent; the runtime passes it on.
      case 'all-down':
        this.#gates.allDown(message.retired);
        this.#membership.allDown(message.retired, this.#context);
        break;
      case 'ping':
        this.#out.push({ kind: 'heart', message: { kind: 'pong', ping: message.ping } });
        return;
      default:
        return unreachable(message);
    }
    this.#isDirty = true;
  }

  #takeView(view: HeartView): void {
    const news = this.#heard.changed(view, this.#now);
    this.#history.viewChanged(this.#context);
    this.#loss.viewChanged(this.#context);
    this.#pair.viewChanged(this.#context);
    this.#interim.viewChanged(this.#context);
    this.#expected.viewChanged(this.#context);
    this.#distances.advance(this.#context); // Raft needs its new rank before it learns of a silent leader.
    for (const input of news) this.#raftStep(input);
  }

  /** A message that a leader sent before it fell silent may be read after that; it must not delay the election. */
  #doubtLeader(from: NodeId): void {
    if (from !== this.#raft.leader || !this.#heard.isSilent(from)) return;
    this.#raftStep({ kind: 'peer-silent', peer: from });
  }

  /** The agent's first message: valid promises, and the floor (R8). The heart answers with its own hello. */
  #helloHeart(): void {
    this.#hasSentHello = true;
    this.#pair.begin(this.#context);
    const { promises, floor } = this.#loss;
    this.#out.push({ kind: 'heart', message: { kind: 'hello', promises, floor } });
    // Entries that are committed according to the disk are applied now: a learner has no deadline, and learns its
    // peers from them.
    this.#raftStep({ kind: 'wake' });
  }

  // --- Disk ------------------------------------------------------------------------------------------------------

  /**
   * Nothing becomes durable, so this node promises, votes and acknowledges nothing; leadership goes to another node.
   */
  #diskTrouble(reason: string | undefined): void {
    this.#trouble = reason === undefined ? [] : [reason];
    this.#membership.diskChanged(reason, this.#now);
    this.#raftStep({ kind: 'disk', isFull: reason !== undefined });
    this.#out.push({ kind: 'note', note: { kind: 'disk-trouble', reason } });
    if (reason !== undefined) this.#leadership.handOver(this.#context);
  }

  // --- Raft ------------------------------------------------------------------------------------------------------

  #raftStep(input: RaftInput): void {
    for (const effect of this.#raft.step(input, this.#now)) {
      if (effect.kind !== 'send') this.#hasNews = true;
      this.#raftEffect(effect);
    }
    // The entry of a voter set is applied without an effect.
    const { applied } = this.#raft.configurationStatus();
    if (applied !== this.#appliedByRaft) this.#hasNews = true;
    this.#appliedByRaft = applied;
  }

  #raftEffect(effect: RaftEffect): void {
    switch (effect.kind) {
      case 'persist': {
        const { ticket } = effect;
        return this.#disk.write({ raft: effect.write }, () =>
          this.#raftStep({ kind: 'persisted', ticket }),
        );
      }
      case 'send':
        return this.#send(effect.to, { kind: 'raft', message: effect.message });
      case 'apply':
        for (const entry of effect.entries) this.#apply(entry);
        return;
      case 'restore':
        this.#log.restore(effect.snapshot);
        this.#loss.restored(effect.snapshot.index, effect.snapshot.term, this.#context);
        this.#requests.restored();
        this.#isDirty = true;
        return;
      case 'role':
        return this.#roleChanged(effect);
      case 'proposed':
        this.#proposed = effect.firstIndex;
        return;
      case 'refused':
        return;
      case 'send-piece':
      case 'release-file':
        return; // Only of snapshots in files.
      case 'leadership-confirmed':
        return this.#currentReads.confirmed(effect.id, effect.index, this.#context);
      case 'leadership-unconfirmed':
        return this.#currentReads.unconfirmed(effect.id);
      case 'note':
        this.#out.push({ kind: 'note', note: { kind: 'raft', note: effect.note } });
        return;
      default:
        return unreachable(effect);
    }
  }

  #roleChanged({ role, term, leader }: RaftEffect & { readonly kind: 'role' }): void {
    const change = { isLeader: role === 'leader', term, leader };
    for (const part of this.#parts) part.roleChanged?.(change, this.#context);
    this.#isDirty = true;
  }

  #apply(entry: Entry): void {
    const done = this.#log.apply(entry);
    // Of the contents of sections, this machine depends only on its own proposals.
    const isSettled = this.#proposals.settle(this.#log.state);
    if (isSettled || this.#log.state.changed === entry.index) this.#isDirty = true;
    if (done?.outcome.kind === 'refused') {
      this.#out.push({ kind: 'note', note: { kind: 'refused', text: done.outcome.message } });
    }
    for (const part of this.#parts) part.applied?.({ entry, done }, this.#context);
  }

  #append(commands: readonly Unstamped<Command>[]): number | undefined {
    this.#proposed = undefined;
    const atMs = this.#clock.stampMs(this.#now);
    const stamped = commands
      .map((command) => ({ ...this.#history.timed(command, this.#context), atMs }) as Command)
      .filter((command) => !this.#start.isSharedWitness || mayWrite(command, this.#log.state));
    if (stamped.length > 0) this.#raftStep({ kind: 'propose', commands: stamped });
    return this.#proposed;
  }

  #send(to: NodeId, message: PeerMessage): void {
    const isTimed = message.kind === 'propose' || message.kind === 'clock';
    if (isTimed && this.#log.state.level >= TRANSIT_LEVEL) {
      const sent = { clock: Math.round(this.#start.wallOffsetMs / 1000), at: this.#now };
      this.#out.push({ kind: 'send', to, message: { ...message, sent } });
    } else {
      this.#out.push({ kind: 'send', to, message });
    }
  }

  // --- What follows from a step ----------------------------------------------------------------------------------

  /** Each part compares the applied state with its own work, until nothing more changes. */
  #follow(): void {
    for (let round = 0; this.#isDirty; round += 1) {
      assert(round < 100, 'node: a step never settles');
      this.#isDirty = false;
      this.#proposals.settle(this.#log.state);
      this.#checkLevel();
      if (this.#isAdmitted) {
        this.#links.advance(this.#context);
        this.#membership.advance(this.#context);
      }
      this.#peers.advance(this.#isAdmitted, this.#context);
      if (this.#heartIsThere) {
        const membership = this.#isAdmitted ? this.#membership : undefined;
        const peers = this.#peers.sharedPaths(this.#links.addresses, this.#start.self);
        this.#heartLink.report(peers, membership, this.#interim, this.#context);
      }
      this.#advance();
    }
    this.#advance();
    this.#topics.look(this.#context);
    const snapshot = this.#log.dueSnapshot(this.#now);
    if (snapshot !== undefined) this.#raftStep(snapshot);
    this.#commits.look(this.#raft, this.#now);
  }

  /** The next entries of the log may be unknown to this program. */
  #checkLevel(): void {
    const { level } = this.#context;
    if (this.#log.state.level <= level) return;
    const reason = `the cluster uses feature level ${this.#log.state.level}, and version ${this.#start.version} knows ${level}: install the version of the other nodes`;
    this.#out.push({ kind: 'unfit', reason });
  }

  #advance(): void {
    for (const part of this.#parts) part.advance?.(this.#context);
  }

  #detectMaxMs(): number {
    return (this.#log.state.config?.options ?? defaultOptions).detectMaxMs;
  }

  /**
   * A state from before this node's admission may contain an earlier node of the same name, and may lack what this
   * node needs to continue. Until the node has applied its admission, it uses what it got with it.
   */
  get #isAdmitted(): boolean {
    return this.#log.state.index >= (this.#start.admittedAt ?? 0);
  }

  #makeClients(): ClientRequests {
    return new ClientRequests({
      all: this.#parts,
      attributes: this.#attributes,
      commits: this.#commits,
      currentReads: this.#currentReads,
      gates: this.#gates,
      history: this.#history,
      interim: this.#interim,
      leadership: this.#leadership,
      lookUps: this.#lookUps,
      membership: this.#membership,
      pair: this.#pair,
      proposals: this.#proposals,
      requests: this.#requests,
      trouble: () => this.#trouble,
    });
  }

  /** One object for the machine's whole life: its parts always see the present state. */
  #makeContext(): NodeContext {
    const machine = this;
    return {
      self: this.#start.self,
      version: this.#start.version,
      level: this.#start.level ?? 1,
      raft: this.#raft,
      get state() {
        return machine.#log.state;
      },
      get now() {
        return machine.#now;
      },
      get wallMs() {
        return machine.#clock.wallMs(machine.#now);
      },
      clockAheadMs: (peer) => this.#clock.aheadMs(peer),
      get incarnation() {
        return machine.#membership.incarnation;
      },
      get isLeading() {
        return machine.#leadership.isReady;
      },
      get view() {
        return machine.#heard.view;
      },
      get stalledMs() {
        return machine.#commits.stalledMs(machine.#now);
      },
      emit: (effect) => {
        this.#out.push(effect);
      },
      send: (to, message) => this.#send(to, message),
      toHeart: (message) => {
        this.#out.push({ kind: 'heart', message });
      },
      append: (...commands) => this.#append(commands),
      raftStep: (input) => this.#raftStep(input),
      persist: (write, done) => this.#disk.write(write, done),
      changed: () => {
        this.#isDirty = true;
      },
    };
  }
}

/** Comes several times a second while nothing happens. Then nothing follows from it, unless there is news. */
function isRoutine(input: NodeInput): boolean {
  return (
    input.kind === 'wake' ||
    (input.kind === 'message' &&
      input.message.kind === 'raft' &&
      (input.message.message.kind === 'heartbeat' ||
        input.message.message.kind === 'heartbeat-reply')) ||
    (input.kind === 'heart' && input.message.kind === 'ping')
  );
}

function isDue(at: Instant | undefined, now: Instant): boolean {
  return at !== undefined && at <= now;
}
