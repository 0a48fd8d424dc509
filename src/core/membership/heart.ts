import { unreachable } from '../../base/assert.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import { addMs, type Instant, instant, msBetween } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import type { LinkId, NodeId } from '../../model/ids.ts';
import { AgentWatch } from './agent-watch.ts';
import { HandOver, outageTerms } from './hand-over.ts';
import type { HeartEffect, HeartInput, HeartStart } from './heart-machine.ts';
import { HeartOutbox } from './heart-outbox.ts';
import type { AgentToHeart, HeartTiming, HeldPromise } from './heart-protocol.ts';
import { HeartbeatSender, type Round } from './heartbeat-sender.ts';
import { LeaseGuard } from './lease-guard.ts';
import { never, sooner } from './never.ts';
import { Pace } from './pace.ts';
import type { AckPacket, AckRefusal, HeartbeatPacket, Incarnation } from './packet.ts';
import type { PeerWatch } from './peer-watch.ts';
import { Peers } from './peers.ts';
import { Rounds } from './rounds.ts';
import { SendLog } from './send-log.ts';
import { ViewSchedule } from './view-schedule.ts';
import { Voter } from './voter.ts';
import { Workers } from './workers.ts';

/** The interval before the first configuration. */
const defaultIntervalMs = 100;
const unheard: AckRefusal = { kind: 'unheard' };
const notVoter: AckRefusal = { kind: 'not-voter' };
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);
/** A lifetime of an address in the kernel allows this delay of its renewal. */
const routineWaitMs = 150;

type Configure = AgentToHeart & { readonly kind: 'configure' };

/**
 * The heart of a node, which keeps the node a member without the agent. Nothing in it waits for a disk. Its jobs:
 *
 * - Member: sends heartbeats (`HeartbeatSender`), and gains the lease from the acks of a majority of the voters (`Lease`).
 * - Guard: lets exclusive resources run only while the lease is valid, and stops them when it ends (`LeaseGuard`).
 * - Voter: acks the heartbeats of others, except of incarnations that it has promised not to ack any more (`Voter`).
 * - Supervisor: starts the agent again when it dies or hangs (`AgentWatch`). After `agentGraceMs` without a working
 *   agent it asks for no lease, so that the resources can move to other nodes.
 *
 * Every step compares the clock with the lease before it takes its input, so that nothing acts on a lease that ended
 * during a stall. It decides that others are silent only on `wake`, when all packets that had arrived were read.
 *
 * The rules R1 to R16 are in docs/dev/model; comments name each rule where it is implemented.
 */
export class Heart implements Machine<HeartInput, HeartEffect> {
  readonly #self: NodeId;
  readonly #run: number;
  readonly #peers = new Peers();
  readonly #sends = new SendLog();
  readonly #guard: LeaseGuard;
  readonly #voter: Voter;
  /** The voter's note as it was last saved. */
  #noted: string;
  readonly #agent: AgentWatch;
  readonly #pace: Pace;
  #handOver = new HandOver();
  /** Set while this node asks for a longer lease because its network is about to go down. */
  #outage: HandOver | undefined;
  #isOutrun = false;
  /** This process ends as soon as everything has stopped. */
  #isStopping = false;
  #configure: Configure | undefined;
  /** There was no working agent for too long: this node asks for no lease. */
  #givenUp = false;
  readonly #rounds = new Rounds();
  readonly #workers = new Workers();
  readonly #sender: HeartbeatSender;
  /** A peer has a new run, which is saved with the next round. */
  #hasNewRuns = false;
  readonly #views: ViewSchedule;
  #due: Instant;
  #steppedAt: Instant = longAgo;
  readonly #out: HeartOutbox;

  constructor(start: HeartStart) {
    const { memory, now } = start;
    this.#self = start.self;
    this.#run = start.run;
    this.#agent = new AgentWatch(now, start.isEmbedded);
    this.#views = new ViewSchedule(start.isEmbedded === true);
    this.#out = new HeartOutbox(() => this.#agent.working);
    this.#voter = new Voter(start.self, now, start.note);
    this.#noted = canonicalJson(start.note);
    this.#pace = new Pace(start.self);
    this.#guard = new LeaseGuard(start, this.#out);
    this.#sender = new HeartbeatSender(start.run, this.#peers, this.#guard.lease, this.#out);
    this.#due = now;
    if (memory?.voters !== undefined) {
      this.#adopt(memory.voters.configuration, memory.voters.voters, now);
    }
    if (memory?.configure !== undefined) this.#takeConfigure(memory.configure, now);
    for (const [node, run] of memory?.peerRuns ?? []) this.#peers.get(node)?.setRun(run);
  }

  deadline(): Instant | undefined {
    return this.#due === never ? undefined : this.#due;
  }

  step(input: HeartInput, now: Instant): readonly HeartEffect[] {
    this.#noticeStall(now);
    this.#guard.checkLease(now); // Before the input: after a stall nothing may act on a lease that has ended.
    this.#take(input, now);
    if (now >= this.#views.routineAt) this.#pingEarly(now);
    if (input.kind === 'wake') this.#judge(now);
    this.#guard.checkLease(now);
    this.#work(now);
    this.#checkEnd(now);
    if (input.kind === 'agent') this.#saveNote();
    if (this.#views.isDue(now)) this.#sendView(now);
    this.#due = this.#nextDue(now);
    return this.#out.take();
  }

  /** R2: end of the lease on this node's clock; minus infinity if there was none. */
  get leaseUntil(): Instant {
    return this.#guard.lease.until;
  }

  /** The incarnation to which the lease belongs; 0 if there is none. */
  get incarnation(): Incarnation {
    return this.#guard.lease.incarnation;
  }

  /** For tests and the simulator: throws if the parts contradict each other. */
  assertInvariants(now: Instant): void {
    this.#guard.assertInvariants(now);
  }

  #take(input: HeartInput, now: Instant): void {
    switch (input.kind) {
      case 'wake':
        break;
      case 'packet':
        this.#takePacket(input, now);
        break;
      case 'agent':
        this.#takeWord(now);
        this.#takeMessage(input.message, now);
        break;
      case 'agent-up':
        this.#guard.connected();
        this.#agent.connected(now);
        break;
      case 'agent-down':
        this.#out.note({ kind: 'agent-down' });
        this.#agent.gone(now);
        break;
      case 'agent-waited':
        this.#agent.waited(input.forMs, now);
        break;
      case 'put-down-progress':
        this.#guard.stopProgress(input.gate, input.left, now);
        break;
      case 'address-done':
        this.#guard.addressDone(input.request, input.error);
        break;
      case 'hand-over':
        this.#handOver = new HandOver();
        this.#announce(this.#handOver, now);
        break;
      case 'outage-ahead':
        this.#outage ??= new HandOver(outageTerms);
        this.#announce(this.#outage, now);
        break;
      case 'stop':
        this.#isStopping = true;
        this.#guard.stopAll(now);
        break;
      default:
        unreachable(input);
    }
  }

  // --- Packets ---------------------------------------------------------------------------------------------------

  #takePacket(input: HeartInput & { readonly kind: 'packet' }, now: Instant): void {
    const timing = this.#configure?.timing;
    const peer = this.#peers.get(input.from);
    const { packet } = input;
    if (timing === undefined) return;
    if (peer === undefined) {
      if (packet.kind !== 'heartbeat' || !this.#isWorker) return;
      // The sender takes this node for a voter, and may need to learn the newer set (R14).
      this.#answer(
        input.from,
        input.link,
        packet,
        this.#voter.refusal(input.from, packet) ?? notVoter,
        0,
      );
    } else if (packet.kind === 'ack') this.#takeAck(peer, input.link, packet, timing, now);
    else this.#takeHeartbeat(peer, input.link, packet, timing, now);
  }

  /**
   * Answers immediately, on the link on which the heartbeat came. Every copy is answered too, unless its sender is
   * calm: acks are half of all packets, and one ack grants as much as two.
   */
  #takeHeartbeat(
    peer: PeerWatch,
    link: LinkId,
    packet: HeartbeatPacket,
    timing: HeartTiming,
    now: Instant,
  ): void {
    if (packet.peerRun > this.#run) this.#noteCopy(packet.peerRun);
    if (packet.run < peer.run) return;
    // A heartbeat that does not name this run may be a replay and proves nothing. The answer names this run, so the
    // next heartbeat can.
    const fresh = packet.peerRun === this.#run;
    const isLeaving = this.#isLeaving;
    const isCopy = packet.run === peer.run && peer.isCopy(packet);
    const answered = fresh && packet.calm && !isLeaving && isCopy;
    if (fresh) {
      this.#proveRun(peer, packet.run, timing, now);
      const onLink = packet.sequence - (packet.skipped ?? 0);
      peer.link(link)?.heartbeat(onLink, now, packet.pauseMs !== undefined);
      const wasSlow = peer.isSlow;
      const change = peer.heartbeat(packet, now, timing);
      if (wasSlow && !peer.isSlow && this.#pace.isWitness) this.#askAll(now, timing);
      if (change === 'heard') this.#heard(peer, timing, now);
      else if (change === 'figures') this.#views.changed();
      if (!isCopy && !peer.isSlow && this.#follows(peer)) {
        this.#rounds.follow(now, timing.intervalMs);
      }
    }
    if (fresh && !isCopy && this.#pace.joinsWitness(peer, now)) {
      peer.sendSoon();
      this.#hurry(now, timing);
    }
    if (answered) return;
    const refusal = fresh
      ? (this.#voter.refusal(peer.node, packet) ?? this.#unheard(peer, packet, timing, now))
      : ({ kind: 'starting' } as const);
    const usualMs = isLeaving ? timing.detectMaxMs : grantFor(peer, packet, timing);
    const grantMs = refusal === undefined ? usualMs : 0;
    if (grantMs > 0) this.#granted(peer.node, packet.incarnation, addMs(now, grantMs));
    this.#answer(peer.node, link, packet, refusal, grantMs);
    if (fresh && isLeaving) this.#handOver.answered(peer.node);
  }

  #answer(
    to: NodeId,
    link: LinkId,
    packet: HeartbeatPacket,
    refusal: AckRefusal | undefined,
    grantMs: number,
  ): void {
    const ack: AckPacket = {
      kind: 'ack',
      incarnation: packet.incarnation,
      run: packet.run,
      sequence: packet.sequence,
      configuration: packet.configuration,
      voterRun: this.#run,
      grantMs,
      refusal,
    };
    this.#out.push({ kind: 'send', to, link, packet: ack });
  }

  /** This node has no vote in a large cluster, so it watches only the voters. */
  get #isWorker(): boolean {
    return this.#configure?.isLarge === true && this.#guard.lease.isLearner;
  }

  /** Returns whether a peer or a link is new. */
  #watchPeers(now: Instant): boolean {
    const all = this.#configure?.peers ?? [];
    const { voters } = this.#guard.lease;
    const watched = this.#isWorker ? all.filter(({ node }) => voters.includes(node)) : all;
    this.#views.changed();
    return this.#peers.configure(this.#self, watched, now);
  }

  /**
   * Nodes send in step with the first voter that they hear, by name; one that hears no voter, with the first node. Workers
   * do not, because the socket of a voter could not hold all their heartbeats.
   */
  #follows(peer: PeerWatch): boolean {
    const { voters } = this.#guard.lease;
    if (this.#configure?.isLarge === true && (this.#isWorker || peer.isLearner)) return false;
    const rank = (node: NodeId): string => `${voters.includes(node) ? 0 : 1}${node}`;
    const own = rank(peer.node);
    return (
      own < rank(this.#self) &&
      this.#peers.list.every(({ node, heard, isSlow }) => !heard || isSlow || own <= rank(node))
    );
  }

  /** A missing ack is always allowed. Here it makes sure that a node that can only send is declared lost. */
  #unheard(
    peer: PeerWatch,
    packet: HeartbeatPacket,
    timing: HeartTiming,
    now: Instant,
  ): AckRefusal | undefined {
    const withinMs = peer.grant.grantMs(timing) / 2;
    return peer.hearsLately(this.#self, packet, now, withinMs) ? undefined : unheard;
  }

  /** R3: this voter promises nothing about the node before the grant has ended. */
  #granted(node: NodeId, incarnation: Incarnation, until: Instant): void {
    const request = this.#voter.granted(node, incarnation, until);
    if (request !== undefined) this.#out.toAgent({ ...request, kind: 'heard' });
  }

  #takeAck(peer: PeerWatch, link: LinkId, ack: AckPacket, timing: HeartTiming, now: Instant): void {
    if (ack.run !== this.#run || ack.voterRun < peer.run) return; // R1.
    const sentAt = this.#sends.sentAt(ack.sequence);
    if (sentAt === undefined) return;
    this.#proveRun(peer, ack.voterRun, timing, now);
    if (peer.acked(ack.sequence, now)) this.#heard(peer, timing, now);
    const watch = peer.link(link);
    const leftAt = watch?.repeatedAt(ack.sequence) ?? sentAt;
    if (watch?.acked(leftAt, now, timing.intervalMs, peer.isSpared)) {
      this.#out.note({ kind: 'link-up', peer: peer.node, link });
      this.#peers.changed(peer, timing);
      this.#views.changed();
    }
    if (ack.grantMs > 0) {
      this.#guard.lease.acked(peer.node, ack.incarnation, ack.sequence, sentAt, ack.grantMs);
    } else if (ack.refusal?.kind === 'lost') {
      this.#guard.refused(ack.incarnation, now);
    } else if (ack.refusal?.kind === 'newer-configuration') {
      this.#adopt(ack.refusal.configuration, ack.refusal.voters, now);
    }
  }

  #proveRun(peer: PeerWatch, run: number, timing: HeartTiming, now: Instant): void {
    if (!peer.setRun(run)) return;
    this.#hasNewRuns = true;
    this.#hurry(now, timing); // So that the peer can grant immediately.
  }

  /** The next round goes out early, because the peer grants nothing to a node that does not hear it. */
  #heard(peer: PeerWatch, timing: HeartTiming, now: Instant): void {
    this.#hurry(now, timing);
    this.#out.note({ kind: 'peer-heard', peer: peer.node });
    this.#peers.changed(peer, timing);
    this.#views.changed();
  }

  /** R14: the newer set counts immediately. */
  #adopt(configuration: number, voters: readonly NodeId[], now: Instant): void {
    if (!this.#guard.lease.adopt(configuration, voters)) return;
    this.#out.note({ kind: 'voters-adopted', configuration });
    if (this.#configure?.isLarge === true) this.#watchPeers(now);
    if (this.#configure !== undefined) this.#hurry(now, this.#configure.timing);
  }

  /**
   * A node misses another one, and one that sends slowly may be silent without this witness knowing it. So it asks all
   * of them, and promises nothing before they could answer: a node that is alive now needs the grants of this witness.
   */
  #askAll(now: Instant, timing: HeartTiming): void {
    this.#pace.hasten(now);
    this.#voter.stalled(now, 2 * timing.intervalMs);
    this.#hurry(now, timing);
  }

  /** R1: a run number is never used twice, so another process has this one: a copy of this node. */
  #noteCopy(run: number): void {
    if (this.#isOutrun) return;
    this.#isOutrun = true;
    this.#out.push({ kind: 'outrun', run });
  }

  #hurry(now: Instant, { intervalMs }: HeartTiming): void {
    this.#rounds.hurry(now, intervalMs);
  }

  // --- The agent -------------------------------------------------------------------------------------------------

  #takeWord(now: Instant): void {
    if (!this.#agent.working) this.#views.restart(now);
    this.#agent.word(now);
  }

  #takeMessage(message: AgentToHeart, now: Instant): void {
    switch (message.kind) {
      case 'hello':
        this.#voter.hello(message.promises, message.floor);
        this.#greet();
        break;
      case 'configure':
        this.#takeConfigure(message, now);
        break;
      case 'voters':
        this.#voter.setVoters(message.configuration, message.voters);
        this.#adopt(message.configuration, message.voters, now);
        this.#guard.setVoters(message);
        break;
      case 'applied':
        this.#takeApplied(message, now);
        break;
      case 'promise':
        this.#takePromiseRequest(message, now);
        break;
      case 'release':
        if (this.#voter.release(message.node, message.incarnation)) {
          const { node: peer, incarnation } = message;
          this.#out.note({ kind: 'promise-released', peer, incarnation });
        }
        break;
      case 'drain':
        this.#voter.drain(message.configuration, this.#guard.lease.until, now);
        break;
      case 'guard':
        this.#guard.setStopPlan(message.version, message.entries, now);
        break;
      case 'set-address':
        this.#guard.setAddress(message, now);
        break;
      case 'remove-address':
        this.#guard.removeAddress(message.request, message.held);
        break;
      case 'put-down':
        this.#guard.stopAll(now);
        break;
      case 'bye':
        this.#agent.leaves();
        break;
      case 'pong':
        break;
      default:
        unreachable(message);
    }
  }

  #greet(): void {
    const { incarnation, leaseUntil, addresses, shutGate } = this.#guard;
    const { promises } = this.#voter;
    this.#out.toAgent({
      kind: 'hello',
      run: this.#run,
      incarnation,
      leaseUntil,
      promises,
      addresses,
      ...shutGate,
      unwatchedSince: this.#agent.unwatchedSince,
    });
    this.#guard.greet();
    this.#views.changed();
  }

  #takeConfigure(message: Configure, now: Instant): void {
    const { timing } = message;
    this.#configure = message;
    this.#pace.configure(message.witness === true, message.isLarge === true);
    this.#voter.configure(timing.detectMaxMs, timing.marginMs, now);
    // R8: the next run of the heart must wait out what this one may have granted.
    const detectMaxMs = this.#voter.dmaxMs(now) ?? timing.detectMaxMs;
    this.#guard.configure({ ...message, timing: { ...timing, detectMaxMs } }, now);
    if (this.#watchPeers(now)) this.#hurry(now, timing);
    this.#rounds.begin(now);
  }

  #takeApplied(message: AgentToHeart & { readonly kind: 'applied' }, now: Instant): void {
    this.#voter.setApplied(message.index, message.members);
    if (message.alone !== undefined) this.#guard.openAlone(message.alone, now);
    const own = this.#voter.fact(this.#self);
    if (own === undefined) return;
    const joined = this.#guard.takeOwnFact(own, this.#sends.sequence + 1, now);
    if (joined) this.#peers.renewed();
    if (joined && this.#configure !== undefined) this.#hurry(now, this.#configure.timing);
  }

  #takePromiseRequest(message: AgentToHeart & { readonly kind: 'promise' }, now: Instant): void {
    const { node, incarnation, term, round } = message;
    const timing = this.#configure?.timing;
    const isSpared = this.#peers.get(node)?.isSpared === true;
    if (isSpared && this.#pace.isWitness && timing !== undefined) this.#askAll(now, timing);
    const request: HeldPromise = { node, incarnation, term, round };
    const answer = this.#voter.promise(request, now);
    if (answer === 'promised') this.#promised(request);
    else if (answer === 'heard') this.#out.toAgent({ ...request, kind: 'heard' });
  }

  /** R4: in force from this step on; the agent writes it to disk, and only then reports it. */
  #promised(promise: HeldPromise): void {
    this.#saveNote(); // Before any other process can know of the promise.
    this.#out.note({ kind: 'promised', peer: promise.node, incarnation: promise.incarnation });
    this.#out.toAgent({ ...promise, kind: 'promised' });
  }

  #saveNote(): void {
    const { note } = this.#voter;
    const text = canonicalJson(note);
    if (text === this.#noted) return;
    this.#noted = text;
    this.#out.push({ kind: 'remember-voter', note });
  }

  // --- Time ------------------------------------------------------------------------------------------------------

  /** Woken more than an interval late: this node was stalled, so silence in that time says nothing about others. */
  #noticeStall(now: Instant): void {
    const intervalMs = this.#configure?.timing.intervalMs ?? defaultIntervalMs;
    const lateMs = msBetween(this.#due > this.#steppedAt ? this.#due : this.#steppedAt, now);
    this.#steppedAt = now;
    if (lateMs <= intervalMs) return;
    this.#out.note({ kind: 'stalled', forMs: lateMs });
    this.#peers.stalled(now);
    this.#agent.stalled(now);
    this.#voter.stalled(now, 2 * intervalMs);
  }

  /** Decides about others only on `wake`, when all packets that had arrived were read. */
  #judge(now: Instant): void {
    const timing = this.#configure?.timing;
    if (timing !== undefined) {
      const { notes, isChanged } = this.#peers.check(now, timing);
      for (const note of notes) this.#out.note(note);
      if (isChanged) this.#views.changed();
    }
    this.#sender.repeat(now);
    for (const promise of this.#voter.completed(now)) this.#promised(promise);
    for (const configuration of this.#voter.drained(now)) {
      this.#out.toAgent({ kind: 'drained', configuration });
    }
    if (now >= sooner(this.#agent.due(), this.#agent.pingAt)) this.#checkAgent(now);
  }

  #checkAgent(now: Instant): void {
    for (const action of this.#agent.check(now)) {
      if (action.kind === 'ping') this.#out.toAgent(action);
      else if (action.kind === 'start') {
        this.#out.push({ kind: 'start-agent' });
        this.#out.note({ kind: 'agent-started' });
      } else {
        this.#out.push({ kind: 'kill-agent' });
        this.#out.note({ kind: 'agent-hung' });
      }
    }
  }

  #pingEarly(now: Instant): void {
    const ping = this.#agent.earlyPing(now);
    if (ping !== undefined) this.#out.toAgent(ping);
  }

  /** Asks the voters for the longest lease from the next round on. */
  #announce(handOver: HandOver, now: Instant): void {
    handOver.begin(now);
    if (this.#configure !== undefined) this.#hurry(now, this.#configure.timing);
  }

  /** The restart or outage that this node announces to the others at present, if any. */
  get #announced(): HandOver | undefined {
    return this.#handOver.isUnderWay ? this.#handOver : this.#outage;
  }

  /**
   * This voter is about to restart. The leases of the others must outlast that: it may be the only voter, or the others
   * may be starting, too. Its next run makes no statement before Dmax (R8), so Dmax for all of them costs nothing.
   */
  get #isLeaving(): boolean {
    return this.#handOver.isUnderWay && this.#guard.lease.voters.includes(this.#self);
  }

  /** Reports once that this process may end, or that the network may go down. */
  #checkEnd(now: Instant): void {
    if (this.#isStopping && this.#guard.isAllDown) {
      this.#isStopping = false;
      this.#out.push({ kind: 'may-end', leaseMs: 0 });
    }
    if (this.#announced === undefined) return;
    const { timing } = this.#configure ?? {};
    const isAwaited = ({ heard, isSlow, node }: PeerWatch): boolean =>
      heard && !isSlow && !this.#handOver.hasAnswered(node);
    const isNeeded = this.#isLeaving && this.#peers.list.some(isAwaited);
    if (this.#handOver.completes(this.#guard, timing, now, isNeeded)) {
      this.#out.push({ kind: 'may-end', leaseMs: this.#guard.handOver(now) });
    }
    // A lease that has ended gets no longer, and stopping resources needs no network.
    const sight = { leaseUntil: this.#guard.leaseUntil, isClosing: false };
    if (this.#outage?.completes(sight, timing, now)) {
      this.#outage = undefined;
      this.#out.push({ kind: 'outage-announced' });
    }
  }

  /** Work that does not depend on others: done in every step in which it is due. */
  #work(now: Instant): void {
    this.#guard.work(now);
    if (now < this.#rounds.dueAt || this.#configure === undefined) return;
    this.#sendRound(this.#configure, now);
    this.#guard.checkLease(now); // A lone voter gains its lease by sending.
  }

  #sendRound(configure: Configure, now: Instant): void {
    const { timing } = configure;
    const { lease } = this.#guard;
    this.#rounds.next(now, timing.intervalMs);
    this.#checkGrace(timing, now);
    this.#saveRuns();
    const isAnnounced = this.#announced !== undefined;
    const isOut = this.#guard.lost || this.#givenUp;
    const incarnation = isOut ? 0 : lease.incarnation;
    this.#pace.choose(this.#peers, lease, timing, isAnnounced || isOut, now);
    const isWorker = (peer: PeerWatch): boolean => this.#pace.isWorker(peer, lease);
    const receivers = this.#peers.list.filter((peer) => now >= peer.sendAt && !isWorker(peer));
    if (receivers.length === 0 && this.#peers.list.length > 0 && configure.isLarge !== true) {
      this.#rounds.pause(this.#peers.sendAt);
      return;
    }
    this.#rounds.sent(now);
    const round = {
      incarnation,
      sequence: this.#sends.sent(now),
      agent: this.#agent.working,
      isWitness: this.#pace.isWitness,
      isAnnounced,
      asksForLongest: isAnnounced || configure.wantsLongLease === true,
      takesTurns: configure.takesTurns === true,
      timing,
    };
    if (incarnation > 0) lease.sent(now, this.#ownGrantMs(timing));
    const workers = configure.isLarge === true ? this.#dueWorkers(round, now) : [];
    this.#sender.send(round, receivers, workers, now);
  }

  #dueWorkers({ incarnation, agent, timing }: Round, now: Instant): readonly PeerWatch[] {
    const { lease } = this.#guard;
    const workers = this.#peers.list.filter((peer) => this.#pace.isWorker(peer, lease));
    const news = [incarnation, agent, ...this.#peers.heardOf(lease.voters)].join();
    return this.#workers.receivers(workers, news, timing, now);
  }

  #saveRuns(): void {
    if (!this.#hasNewRuns) return;
    this.#hasNewRuns = false;
    this.#guard.setPeerRuns(this.#peers.list.map(({ node, run }) => [node, run]));
  }

  /** After too long without a working agent a node asks for no lease, so that its resources can move to other nodes. */
  #checkGrace(timing: HeartTiming, now: Instant): void {
    const givenUp = this.#agent.idleMs(now) > timing.agentGraceMs;
    if (givenUp && !this.#givenUp) this.#out.note({ kind: 'agent-given-up' });
    this.#givenUp = givenUp;
  }

  /**
   * R2: with other voters their grants decide. For a lone voter a short one
   * is enough: no other node can declare it lost.
   */
  #ownGrantMs(timing: HeartTiming): number {
    return this.#guard.lease.voters.length > 1 || this.#announced !== undefined
      ? timing.detectMaxMs
      : Math.min(timing.detectMaxMs, 4 * timing.detectMinMs);
  }

  #sendView(now: Instant): void {
    const timing = this.#configure?.timing;
    this.#views.sent(this.#peers.list.length, now);
    if (timing === undefined) return;
    const { leaseUntil } = this.#guard;
    const leaseMs = leaseUntil === undefined ? undefined : msBetween(now, leaseUntil);
    const { configuration, voters } = this.#guard.lease;
    const peers = this.#peers.view(now, timing);
    const view = { leaseMs, peers, newest: { configuration, voters } };
    this.#out.toAgent({ kind: 'view', view });
  }

  /** What is due shortly before a round waits for it: a processor that sleeps is woken up once for both. */
  #routineDue(): Instant {
    const due = sooner(sooner(this.#views.wakeAt, this.#guard.routineDue()), this.#agent.pingAt);
    return addMs(due, routineWaitMs) < this.#rounds.dueAt ? due : never;
  }

  #nextDue(now: Instant): Instant {
    let due = sooner(this.#rounds.dueAt, this.#routineDue());
    due = sooner(due, this.#guard.due());
    due = sooner(due, this.#agent.due());
    due = sooner(due, this.#handOver.due());
    due = sooner(due, this.#outage?.due() ?? never);
    due = sooner(due, this.#voter.due(now));
    due = sooner(due, sooner(this.#sender.due, this.#views.due));
    const timing = this.#configure?.timing;
    return timing === undefined ? due : this.#peers.dueBy(due, timing);
  }
}

/**
 * D for one heartbeat. A slow one of a node asks for nothing, so that no promise about the node has to wait. A witness
 * runs nothing that waits for the end of its lease, so it can keep the lease until its next slow heartbeat.
 */
function grantFor(peer: PeerWatch, packet: HeartbeatPacket, timing: HeartTiming): number {
  if (packet.pauseMs === undefined) return peer.grant.grantMs(timing);
  return packet.witness === true ? timing.detectMaxMs : 0;
}
