import type { ApiRequest, ApiResponse } from '../../api/requests.ts';
import { assert, unreachable } from '../../base/assert.ts';
import { earliest, type Instant } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import type { Command } from '../../model/command.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Seeking } from '../../model/lease/outside.ts';
import { TRANSIT_LEVEL } from '../../model/levels.ts';
import type { Operation } from '../../model/operation.ts';
import type { RaftEffect, RaftInput } from '../raft/contract.ts';
import type { Entry } from '../raft/entry.ts';
import type { Raft } from '../raft/raft.ts';
import type { ClusterState } from '../store/cluster-state.ts';
import { ClientRequests } from './client-requests.ts';
import { abstains, forHost, type NodeContext, type Unstamped } from './context.ts';
import { sortOf } from './input-sorts.ts';
import { DiskQueue } from './log/disk-queue.ts';
import { needsWholeLog } from './log/log-health.ts';
import { openRaft } from './log/open-raft.ts';
import { NodeAssembly } from './node-assembly.ts';
import type { NodeEffect, NodeInput, NodeStart } from './node-io.ts';
import type { NodePart } from './node-part.ts';
import type { PeerMessage } from './peer-message.ts';
import { takeHeartMessage, takePeerMessage } from './take-message.ts';
import { seekingOf } from './work/seeking.ts';
import { mayWrite } from './work/shared-witness-work.ts';

/**
 * The agent of a node as one machine. It connects the inner machines and has no rules of its own: Raft replicates the
 * log, the store applies it, and the parts (`NodePart`) act on the result. `NodeAssembly` has the parts;
 * `take-message.ts` passes them the messages of peers and of the heart.
 *
 * A step has three stages:
 * 1. The input goes to the part that it concerns. Effects of Raft are handled in the same step: committed entries are
 *    applied to the state, messages and writes go to the driver.
 * 2. Every part compares the applied state with what it has done so far (`advance`), again and again until nothing
 *    changes. So the parts are level-triggered: they need not see each change, and they also work after a restart, a
 *    snapshot or a change of leader. Results and entries that arrive together share this stage (`input-sorts.ts`).
 * 3. The collected effects are returned.
 *
 * After its start a node goes through these states:
 * - The heart has not answered the agent's `hello`: it gets no reports.
 * - The applied state is older than this node's admission: peers come from the admission, and the node does not join.
 * - The log is not whole: the same, and only the parts that answer clients act (`LogHealth`).
 * - Otherwise `OwnMembership` decides when the node joins and leaves.
 */
export class NodeMachine implements Machine<NodeInput, NodeEffect> {
  readonly #start: Omit<NodeStart, 'disk'>;
  readonly #raft: Raft;
  readonly #parts: NodeAssembly;
  readonly #disk = new DiskQueue((effect) => this.#out.push(effect));
  readonly #clients: ClientRequests;
  readonly #context: NodeContext;
  #now: Instant;
  #out: NodeEffect[] = [];
  #trouble: readonly string[] = [];
  #hasSentHello = false;
  /** The log was damaged at the start, and still is: the state may be so old that it lacks the leader which refills it. */
  #isRefilling: boolean;
  #heartIsThere = false;
  /** Something has changed in this step: the parts act on it at the end. */
  #isDirty = true;
  /** In the present step, raft or a part had more to do than to send heartbeats. */
  #hasNews = false;
  /** The parts have yet to act on an input, at the end of this turn of the event loop. */
  #isPutOff = false;
  #followedIndex = 0;
  #deadline: Instant | undefined;
  #appliedByRaft = 0;
  /** Index of the last proposal. */
  #proposed: number | undefined;

  constructor(start: NodeStart) {
    const { disk: _, ...others } = start;
    this.#start = others; // Without the log as it was then, which may be large.
    this.#now = start.now;
    this.#raft = openRaft(start);
    this.#isRefilling = this.#raft.condition === 'damaged';
    this.#parts = new NodeAssembly(
      start,
      () => this.#context,
      () => this.#disk.isWriting,
    );
    this.#clients = new ClientRequests({ ...this.#parts, trouble: () => this.#trouble });
    this.#context = this.#makeContext();
  }

  deadline(): Instant | undefined {
    const context = this.#context;
    if (this.#isPutOff) return this.#deadline;
    this.#deadline = this.#acting.reduce(
      (first, part) => earliest(first, part.deadline?.(context)),
      this.#raft.deadline(),
    );
    return this.#deadline;
  }

  step(input: NodeInput, now: Instant): readonly NodeEffect[] {
    this.#now = now;
    if (!this.#hasSentHello) this.#helloHeart();
    const sort = sortOf(input);
    // No part gets an input of its own while it has not seen the applied state.
    const mayJoin = sort === 'log' || (sort === 'host' && this.state.index === this.#followedIndex);
    if (this.#isPutOff && !mayJoin) this.#follow();
    this.#hasNews = false;
    this.#take(input);
    if (this.#start.hasTurns && (sort === 'log' || sort === 'host')) {
      if (!this.#isPutOff) this.#out.push({ kind: 'await-turn' });
      this.#isPutOff = true;
    } else if (this.#isDirty || this.#hasNews || sort !== 'routine') this.#follow();
    const out = this.#out;
    this.#out = [];
    return out;
  }

  /** Checks everything in the inner machines: for tests and the simulator. */
  assertInvariants(): void {
    this.#raft.assertInvariants();
    this.#parts.log.state.assertInvariants();
    this.#parts.work.assertInvariants();
    this.#parts.runs.assertInvariants();
  }

  /** The answer to a request that only reads, without a step: the simulator can ask and leave its run as it is. */
  peek(request: ApiRequest, now: Instant): ApiResponse | undefined {
    if (this.#isPutOff) return undefined;
    const before = this.#now;
    this.#now = now;
    const answer = this.#clients.read(request, this.#context);
    this.#now = before;
    return answer;
  }

  /** The state, for tests and the simulator. */
  get state(): ClusterState {
    return this.#parts.log.state;
  }

  /** How the host treats what the cluster has not started, in an operation that a step has returned. */
  seekingOf(operation: Operation): Seeking | undefined {
    return seekingOf(this.state, this.#context.self, operation);
  }

  /** Whether an input `operation-asked` has got the queue of its instance. */
  hasAdmitted(operation: Operation): boolean {
    return this.#parts.errands.hasAdmitted(operation);
  }

  get raft(): Raft {
    return this.#raft;
  }

  /** This shared witness needs a snapshot from a node: `sealed-snapshot`. */
  get wantsSnapshot(): boolean {
    return this.#parts.log.wantsSnapshot;
  }

  /** The applied state may lack what has happened some seconds ago. */
  get isOutdated(): boolean {
    return this.#parts.commits.isOutdated(this.#now);
  }

  /** As in `AppliedLog`. */
  get newerEntry(): number {
    return this.#parts.log.newerEntry;
  }

  get incarnation(): number {
    return this.#parts.membership.incarnation;
  }

  /** A member has reported that this node was removed from the cluster. */
  get isRemoved(): boolean {
    return this.#parts.removal.isRemoved;
  }

  #take(input: NodeInput): void {
    switch (input.kind) {
      case 'wake':
        return this.#wake();
      case 'turn-ended':
        return;
      case 'message':
        return takePeerMessage(input.from, input.message, this.#parts, this.#context);
      case 'stream':
        this.#parts.health.streamChanged(input.peer, input.up);
        this.#parts.relay.forget(input.peer);
        this.#parts.source.streamChanged(input.peer, input.up, this.#context);
        if (!input.up) return;
        this.#parts.clock.connected(input.peer, this.#context);
        this.#raftStep({ kind: 'stream-up', peer: input.peer });
        if (input.peer !== this.#raft.leader) return;
        this.#parts.progress.feed.askAgain(this.#context);
        this.#parts.proposals.repeat(this.#now);
        this.#parts.requests.leaderConnected(this.#context);
        return;
      case 'removed':
        return this.#parts.removal.reportedBy(input.by, this.#context);
      case 'text-edited':
        return this.#parts.switches.edited(input.text, this.#context);
      case 'sealed-snapshot': {
        const dropsTail = this.#parts.log.beginsInPlainText;
        if (!this.#parts.log.adopt(input.index, input.data)) return;
        this.#isDirty = true;
        return this.#raftStep({ ...input, kind: 'snapshot', dropsTail });
      }
      case 'persisted':
        this.#parts.progress.disk.written(this.#context);
        return this.#disk.persisted(input.ticket);
      case 'disk-checked':
        return this.#parts.progress.diskChecked(input.error, this.#context);
      case 'disk-trouble':
        return this.#diskTrouble(input.reason);
      case 'heart':
        if (input.message.kind === 'hello') this.#heartIsThere = true;
        // The heartbeats of a resting leader need no wake-up of their own.
        if (input.message.kind === 'ping' && this.#raft.role === 'leader')
          this.#raftStep({ kind: 'wake' });
        return takeHeartMessage(input.message, this.#parts, this.#context);
      case 'operation-done':
        for (const part of this.#parts.all)
          part.operationEnded?.(input.operation, input.result, this.#context);
        this.#parts.interim.take(input, this.#context);
        return this.#parts.work.take(input, this.#context);
      case 'ended': {
        if (input.certain) this.#parts.runs.ended(input.instance);
        else this.#parts.prober.doubt(input.instance, this.#context);
        const isInterim = this.#parts.interim.takes(input.instance);
        return (isInterim ? this.#parts.interim : this.#parts.work).take(input, this.#context);
      }
      case 'operation-asked':
        return this.#parts.errands.admit(input.operation, this.#context);
      case 'appeared':
        return this.#parts.manualStarts.appeared(input.resource, this.#context);
      case 'restored':
        return this.#parts.reports.restored(input.instance, input.detail, this.#context);
      case 'possible':
        return this.#parts.reports.possible(input.instance, this.#context);
      case 'connections':
        return this.#parts.connections.take(input.facts, this.#context);
      case 'load':
        return this.#parts.load.take(input.load);
      case 'readiness':
        return this.#parts.readiness.take(input.lacks, input.listening);
      case 'update-prepared':
        this.#parts.interim.prepared(input.id, input.lack, this.#context);
        return this.#parts.preparations.take(input.id, input.lack, this.#context);
      case 'fence-done':
        return this.#parts.fencing.runDone(input.run, input.result, this.#context);
      case 'port-answer':
        for (const part of this.#parts.all) part.answered?.(input, this.#context);
        return;
      case 'request':
        return this.#clients.take(input.id, input.request, this.#context);
      case 'looked-up':
        return this.#parts.lookUps.found(input.id, input.response, this.#context);
      case 'wall-clock':
        this.#parts.history.clockSet(input.offsetMs, this.#context);
        return this.#parts.clock.set(input.offsetMs);
      default:
        return unreachable(input);
    }
  }

  #wake(): void {
    const context = this.#context;
    if (isDue(this.#raft.deadline(), this.#now)) this.#raftStep({ kind: 'wake' });
    else this.#hasNews = true; // A part is due, or was when it was last asked.
    for (const part of this.#acting) {
      if (!isDue(part.deadline?.(context), this.#now)) continue;
      this.#hasNews = true;
      part.wake?.(context);
    }
  }

  // --- The heart -------------------------------------------------------------------------------------------------

  /** The agent's first message: valid promises, and the floor (R8). The heart answers with its own hello. */
  #helloHeart(): void {
    this.#hasSentHello = true;
    this.#parts.pair.begin(this.#context);
    const { promises, floor } = this.#parts.loss;
    this.#context.toHeart({ kind: 'hello', promises, floor, sendsDeadlines: true });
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
    this.#parts.membership.diskChanged(reason, this.#now);
    this.#parts.progress.disk.logTroubleChanged(reason);
    this.#raftStep({ kind: 'disk', isFull: reason !== undefined });
    this.#out.push({ kind: 'note', note: { kind: 'disk-trouble', reason } });
    if (reason !== undefined) this.#parts.leadership.handOver(this.#context);
  }

  // --- Raft ------------------------------------------------------------------------------------------------------

  #raftStep(input: RaftInput): void {
    const { condition } = this.#raft;
    const effects = this.#raft.step(input, this.#now);
    if (this.#raft.condition !== condition) {
      this.#isDirty = true;
      this.#isRefilling = false;
    }
    for (const effect of effects) {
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
      case 'send': {
        const { to, message } = effect;
        const echo = this.#parts.progress.heartbeats.fieldsFor(to, message, this.#context);
        return this.#send(to, { kind: 'raft', message, ...echo });
      }
      case 'apply':
        for (const entry of effect.entries) this.#apply(entry);
        // Of the contents of sections, this machine depends only on its own proposals.
        if (this.#parts.proposals.settle(this.state, this.#now)) this.#isDirty = true;
        return;
      case 'restore':
        this.#parts.log.restore(effect.snapshot);
        this.#parts.loss.restored(effect.snapshot.index, effect.snapshot.term, this.#context);
        this.#parts.requests.restored();
        this.#isDirty = true;
        return;
      case 'role':
        return this.#roleChanged(effect);
      case 'proposed':
        this.#proposed = effect.firstIndex;
        return;
      case 'refused':
        return;
      case 'repairing':
        return this.#parts.loss.promisesForgotten(this.#context);
      case 'send-piece':
      case 'release-file':
        return; // Only of snapshots in files.
      case 'leadership-confirmed':
        return this.#parts.currentReads.confirmed(effect.id, effect.index, this.#context);
      case 'leadership-unconfirmed':
        return this.#parts.currentReads.unconfirmed(effect.id);
      case 'note':
        this.#out.push({ kind: 'note', note: { kind: 'raft', note: effect.note } });
        return;
      default:
        return unreachable(effect);
    }
  }

  #roleChanged({ role, term, leader }: RaftEffect & { readonly kind: 'role' }): void {
    const change = { isLeader: role === 'leader', term, leader };
    for (const part of this.#parts.all) part.roleChanged?.(change, this.#context);
    this.#isDirty = true;
  }

  #apply(entry: Entry): void {
    const done = this.#parts.log.apply(entry);
    if (this.#parts.log.state.changed === entry.index) this.#isDirty = true;
    for (const part of this.#parts.all) part.applied?.({ entry, done }, this.#context);
  }

  #append(commands: readonly Unstamped<Command>[]): number | undefined {
    this.#proposed = undefined;
    const atMs = this.#parts.clock.stampMs(this.#now);
    const stamped = commands
      .map((command) => ({ ...command, atMs }) as Command)
      .filter(
        (command) => !this.#start.isSharedWitness || mayWrite(command, this.#parts.log.state),
      );
    if (stamped.length > 0) this.#raftStep({ kind: 'propose', commands: stamped });
    return this.#proposed;
  }

  #send(to: NodeId, message: PeerMessage): void {
    if (abstains(this.#context) && needsWholeLog(message)) return;
    const isTimed = message.kind === 'propose' || message.kind === 'clock';
    if (isTimed && this.#parts.log.state.level >= TRANSIT_LEVEL) {
      const clock = Math.round(this.#start.wallOffsetMs / 1000);
      const sent = { clock, at: this.#now, wallMs: this.#context.wallMs };
      this.#out.push({ kind: 'send', to, message: { ...message, sent } });
    } else {
      this.#out.push({ kind: 'send', to, message });
    }
  }

  // --- What follows from a step ----------------------------------------------------------------------------------

  /** Each part compares the applied state with its own work, until nothing more changes. */
  #follow(): void {
    [this.#isPutOff, this.#followedIndex] = [false, this.state.index];
    for (let round = 0; this.#isDirty; round += 1) {
      assert(round < 100, 'node: a step never settles');
      this.#isDirty = false;
      this.#parts.proposals.settle(this.#parts.log.state);
      this.#checkLevel();
      const isAbstaining = abstains(this.#context);
      if (this.#isAdmitted && !isAbstaining) {
        this.#parts.links.advance(this.#context);
        this.#parts.membership.advance(this.#context);
      }
      this.#parts.peers.advance(this.#isAdmitted && !this.#isRefilling, this.#context);
      if (this.#heartIsThere && isAbstaining) {
        this.#parts.heartLink.reportAbstention(this.#context);
      } else if (this.#heartIsThere) {
        const membership = this.#isAdmitted ? this.#parts.membership : undefined;
        const peers = this.#parts.peers.sharedPaths(this.#parts.links.addresses, this.#start.self);
        this.#parts.heartLink.report(peers, membership, this.#parts.interim, this.#context);
      }
      this.#advance();
    }
    this.#advance();
    if (!this.#isRefilling) this.#parts.topics.look(this.#context);
    const snapshot = this.#parts.log.dueSnapshot(this.#now);
    if (snapshot !== undefined) this.#raftStep(snapshot);
    this.#parts.commits.look(this.#raft, this.#now);
  }

  /** The next entries of the log may be unknown to this program. */
  #checkLevel(): void {
    const { level } = this.#context;
    if (this.#parts.log.state.level <= level) return;
    const reason = `the cluster uses feature level ${this.#parts.log.state.level}, and version ${this.#start.version} knows ${level}: install the version of the other nodes`;
    this.#out.push({ kind: 'unfit', reason });
  }

  #advance(): void {
    for (const part of this.#acting) part.advance?.(this.#context);
  }

  get #acting(): readonly NodePart[] {
    return this.#parts.acting[this.#parts.removal.isRemoved ? 'removed' : this.#raft.condition];
  }

  /**
   * A state from before this node's admission may contain an earlier node of the same name, and may lack what this
   * node needs to continue. Until the node has applied its admission, it uses what it got with it.
   */
  get #isAdmitted(): boolean {
    return this.#parts.log.state.index >= (this.#start.admittedAt ?? 0);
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
        return machine.#parts.log.state;
      },
      get now() {
        return machine.#now;
      },
      get wallMs() {
        return machine.#parts.clock.wallMs(machine.#now);
      },
      clockAheadMs: (peer) => this.#parts.clock.aheadMs(peer),
      silenceOf: (peer, incarnation) =>
        this.#parts.heard.silenceOf(peer, incarnation, this.#context),
      peerAbstains: (peer) => this.#parts.health.abstains(peer, this.#context),
      get incarnation() {
        return machine.#parts.membership.incarnation;
      },
      get isLeading() {
        return machine.#parts.leadership.isReady;
      },
      get view() {
        return machine.#parts.heard.view;
      },
      get isPaused() {
        return machine.#parts.gates.pausedAt !== undefined;
      },
      get stalledMs() {
        return machine.#parts.commits.stalledMs(machine.#now);
      },
      emit: (effect) => {
        if (effect.kind !== 'operate') return void this.#out.push(effect);
        this.#out.push({ ...effect, operation: forHost(effect.operation, this.#context) });
        for (const part of this.#parts.all) part.operationBegan?.(effect.operation, this.#context);
      },
      send: (to, message) => this.#send(to, message),
      toHeart: (message) => {
        this.#out.push({ kind: 'heart', message });
      },
      append: (...commands) => this.#parts.refusals.append(commands, this.#context),
      appendNow: (...commands) => this.#append(commands),
      raftStep: (input) => this.#raftStep(input),
      persist: (write, done) => this.#disk.write(write, done),
      changed: () => {
        this.#isDirty = true;
      },
    };
  }
}

function isDue(at: Instant | undefined, now: Instant): boolean {
  return at !== undefined && at <= now;
}
