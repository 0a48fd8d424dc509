import { assert, unreachable } from '../../base/assert.ts';
import { addMs, type Instant, instant, msBetween } from '../../base/instant.ts';
import { type GateNumber, gateNumber } from '../../model/gate-number.ts';
import { AddressTable } from './address-table.ts';
import { Gate, type GateAction } from './gate.ts';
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
import { TicketDeadlines } from './ticket-deadlines.ts';

/** Watchdog devices count in seconds. */
const feedMs = 250;
const defaultSelfStopMs = 500;
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);

/**
 * Decides what may run on this node. It holds the lease, two gates, the floating IP addresses inside them, and the
 * stop plan: everything that must be stopped with a gate.
 *
 * Guarantee (R10, R11): exclusive resources run only inside an open gate of the present incarnation. Once a gate is
 * shut, everything inside it stops within S, or the host resets itself.
 *
 * - The normal gate is shut when the lease ends (unless `onLeaseLost` is `keep`), and opens again with the lease.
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
  #guards: readonly GuardEntry[] = [];
  /**
   * Entries of earlier agent processes in this incarnation: a restarted agent whose log lags behind may not yet know
   * everything that runs. Also those that are being stopped. They are dropped when the agent has caught up, or when
   * everything has stopped.
   */
  #inherited: readonly GuardEntry[] = [];
  /** The connection that sent the present plan. */
  #guardedBy = 0;
  /** The stop plan has arrived; no gate opens before that. */
  #guarded = false;
  /** Counts the connections of the agent: an answer goes only to the connection that asked. */
  #connection = 0;
  #shutGate: ShutGate | undefined;
  #isUnused: boolean;
  #arming: 'armed' | 'releasing' | 'disarmed' = 'armed';
  /** What the agent has asked for last, until that is so. */
  #wantsDisarmed: boolean | undefined;
  #releaseError: string | undefined;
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

  get addresses(): readonly HeldAddress[] {
    return this.#addresses.held;
  }

  get deadlines(): readonly TicketDeadline[] {
    return this.#deadlines.all;
  }

  get isDisarmed(): boolean {
    return this.#arming !== 'armed';
  }

  /** The last shutting of the normal gate. */
  get shutGate(): { readonly shut?: ShutGate; readonly wasShut?: ShutGate } {
    if (this.#shutGate === undefined) return {};
    return this.#gate.isOpen ? { wasShut: this.#shutGate } : { shut: this.#shutGate };
  }

  /** Whether the end of the lease stops nothing at all. */
  get #keeps(): boolean {
    return this.#configure?.onLeaseLost === 'keep';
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
    this.#wantsDisarmed = undefined;
  }

  /** Reports lease and gate to a new agent. */
  greet(): void {
    const { incarnation } = this.lease;
    if (this.#stood) this.#out.toAgent({ kind: 'lease', incarnation, standing: true });
    if (this.#gate.isOpen) this.#out.toAgent({ kind: 'gate', incarnation, open: true });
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
    if (fact.incarnation === incarnation) {
      if (fact.lost && !this.#lost) this.#isOver(incarnation, now); // R9: it has learned that it is lost.
      return false;
    }
    // R12: the join has ended the previous incarnation. One that is over already never runs beside a time alone.
    if (!fact.lost || this.#alone === undefined) this.#shutAll(now);
    if (this.#stood) this.#leaseEnded();
    this.lease.begin(fact.incarnation, firstSequence);
    this.#selfStopMs = this.#configure?.timing.selfStopMs ?? defaultSelfStopMs;
    this.#lost = false;
    if (fact.lost) this.#isOver(fact.incarnation, now);
    else this.#isUnused = false;
    this.remember();
    return true;
  }

  /** R9: a voter has applied that this incarnation is over. Its answer may come long before the log does. Returns whether that is new. */
  refused(incarnation: Incarnation, now: Instant): boolean {
    if (incarnation === 0 || incarnation !== this.lease.incarnation || this.#lost) return false;
    this.#isOver(incarnation, now);
    return true;
  }

  /** Permanently: neither a later run of the heart nor an agent whose log lags behind may continue this incarnation. */
  #isOver(incarnation: Incarnation, now: Instant): void {
    this.#lost = true;
    this.#retire(incarnation);
    if (this.#alone === undefined) this.#shutAll(now);
    this.remember();
  }

  #retire(incarnation: Incarnation): void {
    this.#gate.retire(incarnation);
    this.#keptGate.retire(incarnation);
  }

  setStopPlan(
    { version, entries, index }: AgentToHeart & { readonly kind: 'guard' },
    now: Instant,
  ): void {
    // A stop that has begun is finished, also if the log has forgotten the instance. Only a demotion may end it.
    const isEnding = ({ keeps, demotes }: GuardEntry): boolean =>
      this.#gateOf(keeps === true).isClosing && demotes !== true;
    const taken = this.#guards.filter(
      (guard) => this.#guardedBy !== this.#connection || isEnding(guard),
    );
    const names = new Set(taken.map(({ instance }) => instance));
    const others = this.#inherited.filter(({ instance }) => !names.has(instance));
    const isNeeded = (guard: GuardEntry): boolean =>
      isEnding(guard) || (index ?? -1) < (guard.knownFrom ?? Number.POSITIVE_INFINITY);
    this.#inherited = this.isDisarmed ? [] : [...taken, ...others].filter(isNeeded);
    this.#guardedBy = this.#connection;
    // An agent that lags behind may name an earlier run of the same instance.
    const newer = new Map(this.#inherited.map((guard) => [guard.instance, guard.knownFrom]));
    this.#guards = entries.map((entry) => {
      const before = newer.has(entry.instance) ? newer.get(entry.instance) : index;
      if (index === undefined || before === undefined) return entry;
      return { ...entry, knownFrom: Math.max(index, before) };
    });
    this.#guarded = true;
    this.remember(); // Before the agent may begin an operation.
    this.#out.toAgent({ kind: 'guarded', version });
    this.#tryOpen(now);
  }

  disarm(on: boolean): void {
    this.#wantsDisarmed = on;
  }

  /** A stop that has begun is finished first, and so is a release. */
  #followArming(): void {
    const on = this.#wantsDisarmed;
    if (on === undefined || this.#arming === 'releasing' || (on && this.isClosing)) return;
    if (on && this.#arming === 'armed') return this.#release();
    this.#wantsDisarmed = undefined;
    if (!on && this.isDisarmed) {
      this.#arming = 'armed';
      this.#releaseError = undefined;
      this.remember();
      this.#out.push({ kind: 'use-watchdog', on: true });
    }
    this.#out.toAgent({ kind: 'disarmed', on, error: this.#releaseError });
  }

  #release(): void {
    this.#arming = 'releasing';
    this.#inherited = [];
    this.remember(); // Before an address is permanent: a later run must not renew it.
    this.#out.push({ kind: 'release-addresses', held: this.#addresses.held });
    this.#out.push({ kind: 'use-watchdog', on: false });
  }

  addressesReleased(error: string | undefined): void {
    this.#arming = 'disarmed';
    this.#releaseError = error;
    for (const keeps of [false, true]) this.#addresses.clear(keeps);
    this.remember();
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
  stopAll(now: Instant): void {
    const { incarnation } = this.lease;
    this.#retire(incarnation);
    this.remember();
    if (this.isAllDown) this.#reportAllDown(incarnation);
    else this.#shutAll(now);
  }

  stopProgress(gate: GateNumber, left: readonly string[], now: Instant): void {
    const keeps = gate < 0;
    const action = this.#gateOf(keeps).progress(Math.abs(gate), left, now);
    if (action !== undefined) this.#perform(action, keeps, now);
  }

  /**
   * This node is no member and hears no other one. What may overlap runs in the kept gate, under a number that no lease
   * has: the normal gate stays shut. Everything stops before the node joins (R12).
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

  /** R11: an address is set inside the open gate for which it was requested, or not at all. */
  setAddress(message: AgentToHeart & { readonly kind: 'set-address' }, now: Instant): void {
    const { request, gate } = message;
    const keeps = gate < 0;
    const { isOpen, incarnation } = this.#gateOf(keeps);
    if (!isOpen || incarnation !== Math.abs(gate) || this.isDisarmed) {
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
    const { answer, undo } = this.#addresses.done(request, error);
    if (undo !== undefined) this.#out.push(undo);
    if (answer?.connection !== this.#connection) return;
    const problem = undo === undefined ? error : 'the gate was shut';
    this.#out.toAgent({ kind: 'address-done', request: answer.request, error: problem });
  }

  /** Compares the clock with the lease and the deadlines: first in every step, and again after its input. */
  checkLease(now: Instant): void {
    this.#checkDeadlines(now);
    const standing = this.lease.standing(now);
    if (standing === this.#stood) return;
    if (!standing) {
      this.#leaseEnded();
      if (!this.#keeps) this.#shut(false, this.lease.until, now); // R10.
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
    if (this.#holdsAddresses) this.#out.push(this.#addresses.renewFor(leaseMs, this.#isHeld));
    return leaseMs;
  }

  /** Saves the present state for the next run of the heart. */
  remember(): void {
    this.#remembered = this.lease.until;
    const kept = this.#alone === undefined ? this.#keptGate.incarnation : undefined;
    const voters = this.#voters?.voters ?? [];
    const memory: HeartMemory = {
      incarnation: this.#gate.incarnation ?? kept ?? this.lease.incarnation,
      leaseUntil: this.lease.until === longAgo ? undefined : this.lease.until,
      selfStopMs: this.#selfStopMs,
      gateOpen: this.#gate.incarnation !== undefined,
      keptGateOpen: kept !== undefined,
      ...(this.#alone === undefined ? {} : { alone: this.#alone }),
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
    this.#followArming();
    for (const keeps of [false, true]) {
      const gate = this.#gateOf(keeps);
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
    return this.#stood ? sooner(due, this.lease.until) : due;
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
    return this.#stood || this.#gate.isOpen || this.#gate.incarnation === undefined;
  }

  #reportAllDown(incarnation: Incarnation): void {
    const unused = this.#isUnused ? { isUnused: true as const } : {};
    this.#out.toAgent({ kind: 'all-down', incarnation, retired: this.#gate.retired, ...unused });
  }

  #leaseEnded(): void {
    this.#stood = false;
    const { incarnation } = this.lease;
    const keeps = this.#keeps && this.#gate.isOpen;
    this.#out.note({ kind: 'lease-ended', incarnation, ...(keeps && { keeps }) });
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
    this.#perform(this.#gate.open(incarnation), false, now);
  }

  #shutAll(now: Instant): void {
    this.#shut(false, now, now);
    this.#shut(true, now, now);
  }

  #shut(keeps: boolean, endedAt: Instant, now: Instant): void {
    const gate = this.#gateOf(keeps);
    const action = gate.shut(endedAt, this.#selfStopMs, now);
    if (action === undefined) return;
    this.#perform(action, keeps, now);
    const incarnation = gate.incarnation ?? 0;
    if (!keeps) {
      this.#shutGate = { incarnation, at: now };
      this.#out.toAgent({ kind: 'gate', incarnation, open: false, at: now });
    }
    this.remember();
  }

  #perform(action: GateAction, keeps: boolean, now: Instant): void {
    switch (action.kind) {
      case 'open':
        this.remember(); // Before anything can run in it: a later run must find it.
        this.#out.push({ kind: 'open-gate', gate: gateNumber(action.incarnation, keeps) });
        if (keeps) break;
        this.#out.toAgent({ kind: 'gate', incarnation: action.incarnation, open: true });
        break;
      case 'put-down': {
        const isSpared = ({ demotes }: GuardEntry): boolean =>
          demotes === true && action.signal === 'term';
        const plan = this.#plan().filter((guard) => (guard.keeps ?? false) === keeps);
        const groupsOf = (guards: readonly GuardEntry[]): readonly string[] =>
          guards.flatMap((guard) => guard.controlGroups);
        const controlGroups = groupsOf(plan.filter((guard) => !isSpared(guard)));
        const spared = groupsOf(plan.filter(isSpared));
        const { kind, signal } = action;
        const gate = gateNumber(action.incarnation, keeps);
        const all = this.isDisarmed ? [] : this.#addresses.held;
        const addresses = all.filter((held) => (held.keeps ?? false) === keeps);
        this.#out.push({ kind, gate, signal, controlGroups, spared, addresses });
        break;
      }
      case 'all-down': {
        const { incarnation, tookMs } = action;
        this.#addresses.clear(keeps);
        if (keeps) this.#alone = undefined;
        const except = this.#plan()
          .filter((guard) => guard.outlives === true && (guard.keeps ?? false) === keeps)
          .map(({ instance }) => instance);
        this.#inherited = this.#inherited.filter((guard) => (guard.keeps ?? false) !== keeps);
        this.remember();
        // R12: an incarnation that is over is down with both of its gates.
        if (incarnation <= this.#gate.retired && !this.isAllDown) break;
        this.#out.note({ kind: 'put-down', incarnation, tookMs, except });
        this.#reportAllDown(incarnation);
        this.#tryOpen(now); // R10: the lease may be back.
        break;
      }
      case 'reset':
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
    this.#guards = memory.guards;
    if (memory.isDisarmed) this.#arming = 'releasing';
    if (memory.isDisarmed) this.#out.push({ kind: 'release-addresses', held: memory.addresses });
    this.#guarded = memory.gateOpen || memory.keptGateOpen;
    this.#stood = this.lease.standing(now);
    const { incarnation } = memory;
    if (memory.keptGateOpen) this.#perform(this.#keptGate.open(incarnation), true, now);
    if (memory.alone !== undefined) {
      this.#alone = memory.alone;
      this.#perform(this.#keptGate.open(memory.alone), true, now);
      this.#shut(true, now, now);
    }
    if (memory.gateOpen) this.#perform(this.#gate.open(incarnation), false, now);
    const retired = incarnation <= memory.retired;
    const endedAt = sooner(memory.leaseUntil ?? now, now);
    if (retired) this.#shut(true, endedAt, now);
    if (!memory.gateOpen || (!retired && (this.#stood || this.#keeps))) return;
    // The lease ended while no heart was running.
    if (!retired) this.#out.note({ kind: 'lease-ended', incarnation });
    this.#shut(false, endedAt, now);
  }

  /** Everything that must be stopped in addition to the gate's own control group. */
  #plan(): readonly GuardEntry[] {
    if (this.isDisarmed) return [];
    if (this.#inherited.length === 0) return this.#guards;
    const known = new Set(this.#guards.map((guard) => guard.instance));
    return [...this.#guards, ...this.#inherited.filter((guard) => !known.has(guard.instance))];
  }
}
