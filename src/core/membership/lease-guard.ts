import { assert, unreachable } from '../../base/assert.ts';
import { addMs, type Instant, instant, msBetween } from '../../base/instant.ts';
import type { InstanceId } from '../../model/ids.ts';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import { AddressTable } from './address-table.ts';
import { Arming } from './arming.ts';
import { Gate, type GateAction, type StopProgress } from './gate.ts';
import { GateNames } from './gate-names.ts';
import type { HeartMemory, HeartStart } from './heart-machine.ts';
import type { HeartOutbox } from './heart-outbox.ts';
import type {
  AgentToHeart,
  GuardEntry,
  HeldAddress,
  MemberFact,
  ShutGate,
  TicketDeadline,
} from './heart-protocol.ts';
import { Lease } from './lease.ts';
import { never, sooner } from './never.ts';
import type { Incarnation } from './packet.ts';
import { groupsOf, permitsOf, StopPlan, targetsOf } from './stop-plan.ts';
import { TicketDeadlines } from './ticket-deadlines.ts';

/** Watchdog devices count in seconds. */
const feedMs = 250;
/** H7: a node that knows of its loss keeps its frozen processes this long, in which it may join again. */
const rejoinMs = 10_000;
const defaultSelfStopMs = 500;
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);

/**
 * Decides what may run on this node. It holds the lease, two gates, the floating IP addresses inside them, and the
 * stop plan: everything that must be stopped with a gate.
 *
 * Guarantee (R10, R11): exclusive resources run only inside an open gate of the present incarnation. Once a gate is
 * shut, everything inside it stops within S, or the host resets itself.
 *
 * - The normal gate is paused or shut when the lease ends (unless `onLeaseLost` is `keep`), and opens again with the lease.
 *   A pause (H1 to H7) ends in a kill at its limit, or when the incarnation is over and the next one does not resume it.
 * - The kept gate is for resources that continue without a lease. It is shut only when the incarnation is over.
 *
 *   shut --lease valid, stop plan known, nothing left from before--> open
 *   open --lease ended (normal gate); incarnation over (both)--> closing --nothing left--> shut
 *
 * An incarnation is over when the applied log says that it is lost or has a successor, when this node wants to join again
 * or to stop, or at the deadline of a ticket (K5). A retired incarnation never gets a gate again, not even from a later run
 * of the heart (R12).
 *
 * While it is disarmed (A2), leases and gates work as always, but it holds no address and has no stop plan.
 *
 * Everything is saved (`remember`) before a gate opens or an address is set. So the next
 * run of the heart on this boot finds all that may be running, and continues from there.
 * `assertInvariants` checks the rules between the parts.
 */
export class LeaseGuard {
  readonly lease: Lease;
  readonly arming: Arming;
  readonly #self: HeartStart['self'];
  readonly #out: HeartOutbox;
  readonly #gate: Gate;
  /** The gate for resources that continue without a lease: others start them only when this node is proven to be off. */
  readonly #keptGate: Gate;
  /** The number of the kept gate while it belongs to no membership (`openAlone`). */
  #alone: Incarnation | undefined;
  readonly #addresses: AddressTable;
  readonly #deadlines: TicketDeadlines;
  #configure: HeartMemory['configure'];
  #voters: HeartMemory['voters'];
  /** S of the present incarnation, within which it may only shrink (R7). */
  #selfStopMs: number;
  /** The applied log says that the present incarnation is lost or has left. */
  #lost = false;
  /** Whether the lease was valid at the last check, which is also what was last reported to the agent. */
  #stood = false;
  #peerRuns: HeartMemory['peerRuns'] = [];
  readonly #stopPlan: StopPlan;
  readonly #canPause: boolean;
  /** The gate is open again after a pause, and its processes wait for their addresses. */
  #isThawing = false;
  #pauseUntil: Instant = never;
  /** H7: the instances that the join has given back; undefined: the pause began in the present incarnation. */
  #resumed: readonly InstanceId[] | undefined;
  readonly #names = new GateNames();
  /** The stop plan has arrived; no gate opens before that. */
  #guarded = false;
  /** Counts the connections of the agent: an answer goes only to the connection that asked. */
  #connection = 0;
  #shutGate: ShutGate | undefined;
  #isUnused: boolean;
  #feedAt: Instant;
  /** End of the lease as last saved. */
  #remembered: Instant = longAgo;

  constructor(start: HeartStart, out: HeartOutbox) {
    const { memory, now } = start;
    this.#self = start.self;
    this.#out = out;
    this.lease = new Lease(start.self);
    this.#gate = new Gate(memory?.retired ?? 0);
    this.#keptGate = new Gate(memory?.retired ?? 0);
    this.#addresses = new AddressTable(memory?.addresses ?? [], now);
    this.#stopPlan = new StopPlan(memory?.guards ?? []);
    const guarded = { addresses: this.#addresses, stopPlan: this.#stopPlan };
    this.arming = new Arming({ ...guarded, remember: () => this.remember() }, out);
    this.#canPause = start.cannotPause !== true;
    this.#deadlines = new TicketDeadlines(memory?.deadlines);
    this.#selfStopMs = memory?.selfStopMs ?? defaultSelfStopMs;
    this.#isUnused = memory === undefined || memory.isUnused === true;
    this.#feedAt = start.isEmbedded === true ? never : now;
    if (memory !== undefined) this.#resume(memory, now);
  }

  /** Whether the applied log says that the present incarnation is over. */
  get lost(): boolean {
    return this.#lost;
  }

  /** End of the lease if it was valid at the last check. */
  get leaseUntil(): Instant | undefined {
    return this.#stood ? this.lease.until : undefined;
  }

  /** R12: the incarnation that a new agent may continue; 0 if it has to join again. */
  get incarnation(): Incarnation {
    const { incarnation } = this.lease;
    return incarnation <= this.#gate.retired ? 0 : incarnation;
  }

  /** The gate of a time alone, if it is open and nothing else is left. */
  get alone(): Incarnation | undefined {
    return this.#keptGate.isOpen && this.#gate.incarnation === undefined ? this.#alone : undefined;
  }

  get addresses(): readonly HeldAddress[] {
    return this.#addresses.held;
  }

  get deadlines(): readonly TicketDeadline[] {
    return this.#deadlines.all;
  }

  get isDisarmed(): boolean {
    return this.arming.isDisarmed;
  }

  /** The last shutting of the normal gate. */
  get shutGate(): { readonly shut?: ShutGate; readonly wasShut?: ShutGate } {
    if (this.#shutGate === undefined) return {};
    return this.isRunning ? { wasShut: this.#shutGate } : { shut: this.#shutGate };
  }

  /** Whether the loss of this node could still end a process. */
  get hasProcesses(): boolean {
    return this.#gate.isOpen || this.#gate.isInPause;
  }

  get isRunning(): boolean {
    return this.#gate.isOpen && !this.#isThawing;
  }

  /** H4: when the frozen processes are killed. */
  get #pauseEnd(): Instant {
    return this.#gate.isInPause ? this.#pauseUntil : never;
  }

  /** Whether the end of the lease stops nothing at all. */
  get #keeps(): boolean {
    return this.#configure?.onLeaseLost === 'keep';
  }

  get #pauses(): boolean {
    const isWanted = (this.#configure?.pauseMaxMs ?? 0) > 0;
    return isWanted && this.#canPause && !this.#keeps && !this.isDisarmed;
  }

  assertInvariants(now: Instant): void {
    if (this.#gate.isOpen && !this.#keeps) {
      assert(this.lease.standing(now) && !this.#lost, 'R10: an open gate has a lease');
      assert(this.#gate.incarnation === this.lease.incarnation, 'R11: the gate is of this e');
    }
    if (this.#alone !== undefined) {
      assert(!this.#gate.isOpen, 'R12: a node that is no member runs nothing exclusive');
    } else if (this.#keptGate.isOpen) {
      assert(!this.#lost, 'R9: a lost incarnation keeps nothing');
    }
    for (const { keeps } of this.#addresses.held) {
      const { incarnation } = keeps ? this.#keptGate : this.#gate;
      assert(incarnation !== undefined || this.isDisarmed, 'R11: addresses are inside a gate');
    }
  }

  /** The agent has a new connection: answers to the previous one are dropped. */
  connected(): void {
    this.#connection += 1;
    this.arming.wantsDisarmed = undefined;
  }

  /** Reports lease and gate to a new agent. */
  greet(): void {
    const { incarnation } = this.lease;
    if (this.#stood) this.#out.toAgent({ kind: 'lease', incarnation, standing: true });
    if (this.#gate.isPaused) this.#out.toAgent({ kind: 'paused' });
    if (this.isRunning) this.#out.toAgent({ kind: 'gate', incarnation, open: true });
    if (this.alone) this.#out.toAgent({ kind: 'gate', incarnation: this.alone, open: true });
  }

  configure(message: AgentToHeart & { readonly kind: 'configure' }, now: Instant): void {
    const kept = this.#keeps;
    const { selfStopMs } = message.timing;
    this.#configure = message;
    this.#selfStopMs =
      this.lease.incarnation === 0 ? selfStopMs : Math.min(this.#selfStopMs, selfStopMs);
    if (kept && !this.#keeps && !this.#stood) this.#shut(false, now, now);
    this.remember();
  }

  setVoters(message: AgentToHeart & { readonly kind: 'voters' }): void {
    this.#voters = message;
    this.remember();
  }

  setPeerRuns(runs: HeartMemory['peerRuns']): void {
    this.#peerRuns = runs;
    this.remember();
  }

  /** Takes what the applied log says of this node. Returns whether it has a new incarnation. */
  takeOwnFact(fact: MemberFact, firstSequence: number, now: Instant): boolean {
    const { incarnation } = this.lease;
    if (fact.incarnation < incarnation) return false;
    this.#names.continues(fact.incarnation, { gate: fact.resumes?.gate, keptGate: fact.keptGate });
    if (fact.incarnation === incarnation) {
      if (fact.lost && !this.#lost) this.#isOver(incarnation, now, true); // R9: it has learned that it is lost.
      return false;
    }
    // R12: the join has ended the previous incarnation. One that is over already never runs beside a time alone.
    const isResumed = this.#passOn(fact, now) || this.#passOnAlone(fact);
    if (!isResumed && (!fact.lost || this.#alone === undefined)) this.#shutAll(now);
    if (this.#stood) this.#leaseEnded();
    this.lease.begin(fact.incarnation, firstSequence);
    this.#selfStopMs = this.#configure?.timing.selfStopMs ?? defaultSelfStopMs;
    this.#lost = false;
    if (fact.lost) this.#isOver(fact.incarnation, now);
    else this.#isUnused = false;
    this.remember();
    return true;
  }

  /** H7: kills the paused instances that the join has not given back. False: none may continue. */
  #passOn({ incarnation, lost, resumes }: MemberFact, now: Instant): boolean {
    const paused = this.#gate.isPaused ? this.#gate.incarnation : undefined;
    if (lost || paused === undefined || resumes?.gate !== this.#names.numberOf(paused, false))
      return false;
    this.#shut(true, now, now);
    this.#resumed = resumes.instances;
    this.#addresses.keepOnly(({ instance }) => resumes.instances.includes(instance));
    this.#perform(this.#gate.passOn(incarnation, this.#selfStopMs, now), false, now);
    return true;
  }

  /** The gate of a time alone becomes the kept gate of the incarnation that has joined with it. False: it must be shut. */
  #passOnAlone({ incarnation, lost, keptGate }: MemberFact): boolean {
    if (lost || keptGate === undefined || keptGate !== this.alone) return false;
    this.#alone = undefined;
    this.#keptGate.open(incarnation);
    return true;
  }

  endPause(now: Instant): void {
    if (this.#gate.isInPause) this.#shut(false, now, now);
  }

  /** The incarnation that uses a gate at present. */
  #userOf(gate: GateNumber): Incarnation | undefined {
    const { incarnation } = this.#gateOf(gate < 0);
    const isMeant =
      incarnation !== undefined && this.#names.numberOf(incarnation, gate < 0) === gate;
    return isMeant ? incarnation : undefined;
  }

  /**
   * R9: a voter has applied that this incarnation is over. Its answer may come long before the log does. Returns whether
   * that is new. `mayRejoin`: the gate is only paused (H7).
   */
  refused(incarnation: Incarnation, now: Instant, mayRejoin = false): boolean {
    if (incarnation === 0 || incarnation !== this.lease.incarnation || this.#lost) return false;
    this.#isOver(incarnation, now, mayRejoin);
    return true;
  }

  /** Permanently: neither a later run of the heart nor an agent whose log lags behind may continue this incarnation. */
  #isOver(incarnation: Incarnation, now: Instant, mayRejoin = false): void {
    this.#lost = true;
    this.#retire(incarnation);
    // The clock of a paused virtual machine has not shown the end of the lease.
    if (mayRejoin && this.#pauses) this.#pause(now);
    if (this.#alone === undefined) this.#shutAll(now, mayRejoin);
    this.remember();
  }

  #retire(incarnation: Incarnation): void {
    this.#gate.retire(incarnation);
    this.#keptGate.retire(incarnation);
  }

  setStopPlan(message: AgentToHeart & { readonly kind: 'guard' }, now: Instant): void {
    const isHeld = ({ keeps }: GuardEntry): boolean =>
      keeps ? this.#keptGate.isClosing : this.#gate.incarnation !== undefined && !this.isRunning;
    this.#stopPlan.replace(message, this.#connection, this.isDisarmed ? undefined : isHeld);
    this.#guarded = true;
    this.remember(); // Before the agent may begin an operation.
    this.#out.toAgent({ kind: 'guarded', version: message.version });
    this.#tryOpen(now);
  }

  setDeadlines(deadlines: readonly TicketDeadline[]): void {
    this.#deadlines.set(deadlines, this.lease.incarnation);
    this.remember();
  }

  /** K5: the lease of this node does not cover a ticket, so the stop is as urgent as if that had ended. */
  #checkDeadlines(now: Instant): void {
    const passed = this.#deadlines.check(this.lease.incarnation, now);
    if (passed === undefined) return;
    const { ticket, incarnation, at } = passed;
    if (incarnation > this.#gate.retired) this.#out.note({ kind: 'deadline-passed', ticket });
    this.#retire(incarnation);
    this.remember();
    for (const keeps of [false, true]) this.#shut(keeps, at, now);
    this.#out.toAgent({ kind: 'deadline-passed', incarnation });
  }

  /** R12: this node asks to join again only when this incarnation is over and everything in it has stopped. */
  stopAll(now: Instant, sparesPause = false): void {
    const { incarnation } = this.lease;
    this.#retire(incarnation);
    this.remember();
    if (sparesPause && this.#pauses) this.#pause(now);
    this.#shutAll(now, sparesPause);
    if (this.#isAllQuiet) this.#reportAllDown(incarnation);
  }

  stopProgress(gate: GateNumber, progress: StopProgress, now: Instant): void {
    const keeps = gate < 0;
    const action = this.#gateOf(keeps).progress(this.#userOf(gate) ?? 0, progress, now);
    if (action !== undefined) this.#perform(action, keeps, now);
  }

  /**
   * This node is no member and hears no other one. What may overlap runs in the kept gate, under a number that no lease
   * has: the normal gate stays shut. The gate is shut when the node joins, unless the join names it.
   */
  openAlone(incarnation: Incarnation, now: Instant): void {
    const isMember = this.incarnation !== 0;
    if (isMember || !this.#guarded || !this.#keptGate.mayOpen(incarnation)) return;
    this.#alone = incarnation;
    this.#isUnused = false;
    this.#perform(this.#keptGate.open(incarnation), true, now);
    this.#out.toAgent({ kind: 'gate', incarnation, open: true });
  }

  #gateOf(keeps: boolean): Gate {
    return keeps ? this.#keptGate : this.#gate;
  }

  /** Whether nothing that needs this heart can be running. */
  get isAllDown(): boolean {
    return this.#gate.incarnation === undefined && this.#keptGate.incarnation === undefined;
  }

  get #isAllQuiet(): boolean {
    return this.isAllDown || (this.#gate.isPaused && this.#keptGate.incarnation === undefined);
  }

  /** R11: an address is set inside the open gate for which it was requested, or not at all. */
  setAddress(message: AgentToHeart & { readonly kind: 'set-address' }, now: Instant): void {
    const { request, gate } = message;
    const keeps = gate < 0;
    if (!this.#gateOf(keeps).isOpen || this.#userOf(gate) === undefined || this.isDisarmed) {
      const error = this.isDisarmed ? 'the cluster is disarmed' : 'the gate is shut';
      this.#out.toAgent({ kind: 'address-done', request, error });
      return;
    }
    const held = keeps ? { ...message.held, keeps } : message.held;
    const effect = this.#addresses.set(request, this.#connection, held, now);
    this.remember(); // Before the address is set: a later run must find it.
    this.#out.push(effect);
  }

  removeAddress(request: number, held: HeldAddress): void {
    this.#out.push(this.#addresses.remove(request, this.#connection, held));
    this.remember();
  }

  addressDone(request: number, error: string | undefined): void {
    const { answer, undo } = this.#addresses.done(request, error, this.#isHeld);
    if (undo !== undefined) this.#out.push(undo);
    if (answer?.connection !== this.#connection) return;
    const problem = undo === undefined ? error : 'the gate was shut';
    this.#out.toAgent({ kind: 'address-done', request: answer.request, error: problem });
  }

  /** Compares the clock with the lease and the deadlines: first in every step, and again after its input. */
  checkLease(now: Instant): void {
    this.#checkDeadlines(now);
    if (now >= this.#pauseEnd) {
      this.#out.note({ kind: 'pause-too-long' });
      this.#shut(false, now, now);
    }
    const standing = this.lease.standing(now);
    if (standing === this.#stood) return;
    if (!standing) {
      this.#leaseEnded();
      if (this.#pauses) this.#pause(now);
      else if (!this.#keeps) this.#shut(false, this.lease.until, now); // R10.
      return;
    }
    this.#stood = true;
    const { incarnation } = this.lease;
    this.#out.note({ kind: 'lease-gained', incarnation });
    this.#out.toAgent({ kind: 'lease', incarnation, standing: true });
    this.#tryOpen(now);
  }

  /** Whether something is being stopped. */
  get isClosing(): boolean {
    return this.#gate.isClosing || this.#keptGate.isClosing;
  }

  /** This process ends for a restart. The addresses stay for the rest of the lease, which is returned. */
  handOver(now: Instant): number {
    this.remember();
    const leaseMs = this.#stood ? msBetween(now, this.lease.until) : 0;
    // Only addresses that need no lease are held without one.
    const forMs = this.#stood ? leaseMs : (this.#configure?.timing.detectMaxMs ?? 0);
    if (this.#holdsAddresses) this.#out.push(this.#addresses.renewFor(forMs, this.#isHeld));
    return leaseMs;
  }

  /** Saves the present state for the next run of the heart. */
  remember(): void {
    this.#remembered = this.lease.until;
    const kept = this.#alone === undefined ? this.#keptGate.incarnation : undefined;
    const voters = this.#voters?.voters ?? [];
    const incarnation = this.#gate.incarnation ?? kept ?? this.lease.incarnation;
    this.#names.forgetBefore(Math.min(incarnation, kept ?? incarnation));
    const memory: HeartMemory = {
      incarnation,
      ...this.#names.inheritedBy(incarnation),
      leaseUntil: this.lease.until === longAgo ? undefined : this.lease.until,
      selfStopMs: this.#selfStopMs,
      gateOpen: this.#gate.incarnation !== undefined,
      ...(this.#gate.isPaused && { pausedUntil: this.#pauseEnd }),
      keptGateOpen: kept !== undefined,
      ...(this.#alone === undefined ? {} : { alone: this.#alone }),
      ...(this.alone !== undefined && { isAloneOpen: true }),
      addresses: this.#addresses.held,
      guards: this.#plan(),
      ...(this.deadlines.length === 0 ? {} : { deadlines: this.deadlines }),
      retired: this.#gate.retired,
      ...(this.#isUnused ? { isUnused: true } : {}),
      ...(this.isDisarmed ? { isDisarmed: true } : {}),
      ...(voters.length === 1 && voters[0] === this.#self ? { isSoleVoter: true } : {}),
      configure: this.#configure,
      voters: this.#voters,
      peerRuns: this.#peerRuns,
    };
    this.#out.push({ kind: 'remember', memory });
  }

  /** Work that is due by time: the next stage of a stop, renewals, saving the lease, the watchdog. */
  work(now: Instant): void {
    if (this.#isThawing && !this.#addresses.isBusy) this.#thaw();
    this.arming.follow(this.isClosing || this.#gate.isInPause || this.#isThawing);
    for (const keeps of [false, true]) {
      const gate = this.#gateOf(keeps);
      if (gate.isPauseStuck(now, this.#selfStopMs)) this.#shut(keeps, now, now);
      if (now < gate.due()) continue;
      const own = gate.incarnation === this.lease.incarnation && !this.#lost;
      const until =
        own && !this.#deadlines.hasPassed(gate.incarnation) ? this.lease.until : longAgo;
      const actions = gate.check(now, until, this.#selfStopMs);
      for (const action of actions) this.#perform(action, keeps, now);
    }
    const renewal = this.#holdsAddresses ? this.#addresses.renew(now, this.#isHeld) : undefined;
    if (renewal !== undefined) this.#out.push(renewal);
    this.#rememberLease();
    if (now >= this.#feedAt) {
      this.#feedAt = addMs(now, feedMs);
      if (this.#healthy()) this.#out.push({ kind: 'feed-watchdog' });
    }
  }

  due(): Instant {
    const gatesDue = sooner(this.#gate.due(), this.#keptGate.due());
    const due = sooner(gatesDue, this.#deadlines.due(this.lease.incarnation));
    return sooner(due, this.#stood ? this.lease.until : this.#pauseEnd);
  }

  /** When the watchdog and the addresses are due. That may wait for the next round of heartbeats. */
  routineDue(): Instant {
    return this.#holdsAddresses ? sooner(this.#feedAt, this.#addresses.due) : this.#feedAt;
  }

  get #holdsAddresses(): boolean {
    if (this.isDisarmed) return false;
    return this.#gate.isOpen || this.#addresses.held.some(this.#isHeld);
  }

  /** The lifetime of an address is not renewed while its gate is closing. */
  readonly #isHeld = ({ keeps }: HeldAddress): boolean => this.#gateOf(keeps === true).isOpen;

  /** The lease is saved at every renewal, because after a crash the next run has no more of the lease than was saved. */
  #rememberLease(): void {
    const { incarnation, until } = this.lease;
    if (until <= this.#remembered) return;
    this.#remembered = until;
    this.#out.push({ kind: 'remember-lease', incarnation, until });
  }

  /** Whether the watchdog may be fed. Only with `keep` is a gate open without a lease. */
  #healthy(): boolean {
    if (this.#gate.failed || this.#keptGate.failed) return false;
    return this.#stood || this.#gate.isOpen || this.#gate.isQuiet;
  }

  #reportAllDown(incarnation: Incarnation): void {
    const unused = this.#isUnused ? { isUnused: true as const } : {};
    this.#out.toAgent({
      kind: 'all-down',
      incarnation,
      retired: this.#gate.retired,
      ...unused,
      ...(this.#gate.isPaused && { isPaused: true }),
    });
  }

  #leaseEnded(): void {
    this.#stood = false;
    const { incarnation } = this.lease;
    const keeps = this.#keeps && this.#gate.isOpen;
    const pauses = this.#pauses && this.#gate.isOpen;
    this.#out.note({
      kind: 'lease-ended',
      incarnation,
      ...(keeps && { keeps }),
      ...(pauses && { pauses }),
      ...(this.isDisarmed && { isDisarmed: true }),
    });
    this.#out.toAgent({ kind: 'lease', incarnation, standing: false });
  }

  /** R10, R11: opens the gates for the incarnation that holds the lease, once nothing is left from before. */
  #tryOpen(now: Instant): void {
    if (!this.#guarded || this.#lost || !this.lease.standing(now)) return;
    const { incarnation } = this.lease;
    // Resources that continued without a lease are still inside the kept gate.
    const isKept = this.#keptGate.isOpen && this.#keptGate.incarnation === incarnation;
    if (!this.#gate.mayOpen(incarnation) || !(isKept || this.#keptGate.mayOpen(incarnation)))
      return;
    if (!isKept) this.#perform(this.#keptGate.open(incarnation), true, now);
    this.#isThawing = this.#gate.isPaused;
    const action = this.#gate.open(incarnation);
    if (!this.#isThawing) return this.#perform(action, false, now);
    this.remember(); // H5: from here on the next heart must not rely on the pause.
    for (const effect of this.#addresses.restore()) this.#out.push(effect);
  }

  /** H2: under a lease of the incarnation that was paused. */
  #thaw(): void {
    const { incarnation } = this.lease;
    const gate = this.#names.opened(incarnation, false);
    this.#isThawing = false;
    const controlGroups = groupsOf(this.#plan(false));
    const permits = permitsOf(this.#plan(false));
    this.#out.push({
      kind: 'thaw-gate',
      ...gate,
      controlGroups,
      ...(permits.length > 0 && { permits }),
    });
    this.#out.toAgent({ kind: 'gate', incarnation, open: true });
    if (this.#resumed === undefined) return;
    // H7 has killed all others. The next end of the lease must not stop a unit that is no longer this node's.
    this.#stopPlan.emptied(false, this.#resumed);
    this.#resumed = undefined;
    this.remember();
  }

  #pause(now: Instant): void {
    const action = this.#gate.pause(sooner(this.lease.until, now), this.#selfStopMs, now);
    if (action === undefined) return;
    this.#pauseUntil = addMs(now, this.#configure?.pauseMaxMs ?? 0);
    this.#resumed = undefined;
    // The agent must know the cause before it misses an address.
    if (!this.#isThawing || this.#shutGate === undefined)
      this.#reportShut({ pause: 'begins' }, now);
    this.#isThawing = false;
    this.#perform(action, false, now);
  }

  #reportShut(how: Pick<ShutGate, 'pause'>, now: Instant): void {
    this.#shutGate = { incarnation: this.#gate.incarnation ?? 0, at: now, ...how };
    this.#out.toAgent({ kind: 'gate', open: false, ...this.#shutGate });
  }

  #shutAll(now: Instant, sparesPause = false): void {
    this.#pauseUntil = sooner(this.#pauseUntil, addMs(now, rejoinMs));
    if (!sparesPause || !this.#gate.isInPause) this.#shut(false, now, now);
    this.#shut(true, now, now);
  }

  #shut(keeps: boolean, endedAt: Instant, now: Instant): void {
    const gate = this.#gateOf(keeps);
    const wasPaused = gate.isInPause || this.#isThawing;
    const action = gate.shut(endedAt, this.#selfStopMs, now);
    if (action === undefined) return;
    // H5: the guard must complete the kill if this heart ends.
    if (wasPaused) this.remember();
    this.#perform(action, keeps, now);
    if (!keeps) {
      this.#isThawing = false;
      this.#reportShut(wasPaused ? { pause: 'ends' } : {}, now);
    }
    this.remember();
  }

  #perform(action: GateAction, keeps: boolean, now: Instant): void {
    switch (action.kind) {
      case 'open':
        this.remember(); // Before anything can run in it: a later run must find it.
        this.#out.push({ kind: 'open-gate', ...this.#names.opened(action.incarnation, keeps) });
        if (keeps) break;
        this.#out.toAgent({ kind: 'gate', incarnation: action.incarnation, open: true });
        break;
      case 'put-down': {
        const { kind, signal } = action;
        const gate = this.#names.numberOf(action.incarnation, keeps);
        const all = this.isDisarmed ? [] : this.#addresses.held;
        const addresses = all.filter((held) => (held.keeps ?? false) === keeps);
        this.#out.push({
          kind,
          gate,
          signal,
          ...targetsOf(this.#plan(keeps), action, this.#resumed),
          addresses,
        });
        break;
      }
      case 'paused': {
        const stopped = this.#plan(false).flatMap((it) => (it.stops ? it.instance : []));
        this.#addresses.keepOnly(({ instance }) => !stopped.includes(instance));
        this.remember();
        this.#out.note({ kind: 'paused', tookMs: action.tookMs });
        this.#out.toAgent({ kind: 'paused' });
        if (action.incarnation <= this.#gate.retired && this.#isAllQuiet)
          this.#reportAllDown(action.incarnation);
        this.#tryOpen(now); // H2: the lease may be back.
        break;
      }
      case 'all-down': {
        const { incarnation, tookMs } = action;
        this.#addresses.clear(keeps);
        if (keeps) this.#alone = undefined;
        const except = this.#plan(keeps).flatMap((it) => (it.outlives ? it.instance : []));
        this.#stopPlan.emptied(keeps);
        this.remember();
        // R12: an incarnation that is over is down with both of its gates.
        if (incarnation <= this.#gate.retired && !this.#isAllQuiet) break;
        const note = { incarnation, tookMs, except, ...(this.isDisarmed && { isDisarmed: true }) };
        if (!this.#gate.isPaused) this.#out.note({ kind: 'put-down', ...note });
        this.#reportAllDown(incarnation);
        this.#tryOpen(now); // R10: the lease may be back.
        break;
      }
      case 'reset':
        this.endPause(now);
        this.#out.push({ kind: 'reset-host', reason: action.reason });
        break;
      default:
        unreachable(action);
    }
  }

  /**
   * Continues what an earlier run on the same boot has left: its lease lasts
   * to its end (R2), and its gate is used again.
   */
  #resume(memory: HeartMemory, now: Instant): void {
    this.#configure = memory.configure;
    this.#voters = memory.voters;
    this.#peerRuns = memory.peerRuns;
    this.lease.begin(memory.incarnation, 1);
    if (memory.leaseUntil !== undefined) this.lease.resume(memory.leaseUntil);
    if (memory.isDisarmed) this.arming.resume();
    this.#guarded = memory.gateOpen || memory.keptGateOpen;
    this.#stood = this.lease.standing(now);
    const { incarnation } = memory;
    this.#names.continues(incarnation, memory);
    if (memory.keptGateOpen) this.#perform(this.#keptGate.open(incarnation), true, now);
    if (memory.alone !== undefined) {
      this.#alone = memory.alone;
      this.#perform(this.#keptGate.open(memory.alone), true, now);
      if (!memory.isAloneOpen) this.#shut(true, now, now);
    }
    const retired = incarnation <= memory.retired;
    const endedAt = sooner(memory.leaseUntil ?? now, now);
    if (!retired && now < (memory.pausedUntil ?? now)) {
      this.#gate.open(incarnation);
      this.#pause(now); // H5: it is confirmed again.
      this.#pauseUntil = memory.pausedUntil ?? now;
      this.remember();
      return;
    }
    if (memory.gateOpen) this.#perform(this.#gate.open(incarnation), false, now);
    if (retired && !memory.isAloneOpen) this.#shut(true, endedAt, now);
    if (!memory.gateOpen) return;
    if (!retired && (this.#stood || this.#keeps)) {
      this.#isThawing = this.#pauses; // The former heart may have ended within a thaw.
      return;
    }
    // The lease ended while no heart was running.
    if (!retired) this.#out.note({ kind: 'lease-ended', incarnation });
    this.#shut(false, endedAt, now);
    if (!retired) this.#shutGate &&= { ...this.#shutGate, withoutHeart: true };
  }

  /** The entries of one gate, or of both. */
  #plan(keeps?: boolean): readonly GuardEntry[] {
    if (this.isDisarmed) return [];
    const { all } = this.#stopPlan;
    return keeps === undefined ? all : all.filter((entry) => (entry.keeps ?? false) === keeps);
  }
}
