import { unreachable } from '../../base/assert.ts';
import { addMs, type Instant, instant, msBetween } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import { AgentDialogue } from './agent-dialogue.ts';
import { Departure } from './departure.ts';
import type { HeartEffect, HeartInput, HeartStart } from './heart-machine.ts';
import { HeartParts } from './heart-parts.ts';
import { HiccupWatch } from './hiccup-watch.ts';
import { never, sooner } from './never.ts';
import { OwnRounds } from './own-rounds.ts';
import type { Incarnation } from './packet.ts';
import { PacketIntake } from './packet-intake.ts';

/** The interval before the first configuration. */
const defaultIntervalMs = 100;
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);
/** A lifetime of an address in the kernel allows this delay of its renewal. */
const routineWaitMs = 150;

/**
 * The heart of a node, which keeps the node a member without the agent. Nothing in it waits for a disk. Its jobs:
 *
 * - Member: sends heartbeats (`OwnRounds`), and gains the lease from the acks of a majority of the voters (`Lease`).
 * - Guard: lets exclusive resources run only while the lease is valid, pauses or stops them when it ends, and stops them at the
 *   deadline of a ticket (`LeaseGuard`).
 * - Voter: acks the heartbeats of others (`PacketIntake`), except of incarnations that it has promised not to ack any
 *   more (`Voter`).
 * - Supervisor: talks to the agent (`AgentDialogue`), and starts it again when it dies or hangs (`AgentWatch`). After
 *   `agentGraceMs` without a working agent it asks for no lease, so that the resources can move to other nodes. Agents
 *   that greet and die do not count as working (`CrashLoop`).
 *
 * This class passes each input to its job, and keeps the time.
 *
 * Every step compares the clock with the lease before it takes its input, so that nothing acts on a lease that ended
 * during a stall. It decides that others are silent only on `wake`, when all packets that had arrived were read.
 *
 * The rules R1 to R16 are in docs/dev/model; comments name each rule where it is implemented.
 */
export class Heart implements Machine<HeartInput, HeartEffect> {
  readonly #parts: HeartParts;
  readonly #departure: Departure;
  readonly #ownRounds: OwnRounds;
  readonly #packets: PacketIntake;
  readonly #dialogue: AgentDialogue;
  readonly #hiccups = new HiccupWatch();
  #due: Instant;
  #steppedAt: Instant = longAgo;

  constructor(start: HeartStart) {
    const { memory, now } = start;
    const parts = new HeartParts(start);
    this.#parts = parts;
    this.#departure = new Departure(parts);
    this.#ownRounds = new OwnRounds(parts, this.#departure);
    this.#packets = new PacketIntake(parts, this.#departure, this.#ownRounds);
    this.#dialogue = new AgentDialogue(parts, start.note);
    this.#due = now;
    if (memory?.voters !== undefined) {
      parts.adopt(memory.voters.configuration, memory.voters.voters, now);
    }
    if (memory?.configure !== undefined) this.#dialogue.takeConfigure(memory.configure, now);
    for (const [node, run] of memory?.peerRuns ?? []) parts.peers.get(node)?.setRun(run);
  }

  deadline(): Instant | undefined {
    return this.#due === never ? undefined : this.#due;
  }

  step(input: HeartInput, now: Instant): readonly HeartEffect[] {
    const { guard, views, out } = this.#parts;
    this.#noticeStall(now);
    guard.checkLease(now); // Before the input: after a stall nothing may act on a lease that has ended.
    this.#take(input, now);
    if (now >= views.routineAt) this.#dialogue.pingEarly(now);
    if (input.kind === 'wake') this.#judge(now);
    guard.checkLease(now);
    this.#work(now);
    const hiccup = this.#hiccups.check(this.#parts, now);
    if (hiccup !== undefined) {
      out.note({ kind: 'hiccup', ...hiccup });
      out.toAgent({ kind: 'hiccup', ...hiccup });
    }
    this.#departure.checkEnd(now);
    if (input.kind === 'agent') this.#dialogue.saveNote();
    if (views.isDue(now)) this.#dialogue.sendView(now);
    this.#due = this.#nextDue(now);
    return out.take();
  }

  /** R2: end of the lease on this node's clock; minus infinity if there was none. */
  get leaseUntil(): Instant {
    return this.#parts.guard.lease.until;
  }

  /** The incarnation to which the lease belongs; 0 if there is none. */
  get incarnation(): Incarnation {
    return this.#parts.guard.lease.incarnation;
  }

  /** For tests and the simulator: throws if the parts contradict each other. */
  assertInvariants(now: Instant): void {
    this.#parts.guard.assertInvariants(now);
  }

  #take(input: HeartInput, now: Instant): void {
    const { guard, agent, out } = this.#parts;
    switch (input.kind) {
      case 'wake':
        break;
      case 'packet':
        this.#packets.take(input, now);
        break;
      case 'agent':
        this.#dialogue.take(input.message, now);
        break;
      case 'agent-up':
        guard.connected();
        agent.connected(now);
        break;
      case 'agent-down':
        out.note({ kind: 'agent-down' });
        agent.gone(now);
        this.#parts.crashLoop.gone(now, input.hasFailed === true);
        break;
      case 'agent-waited':
        agent.waited(input.forMs, now);
        break;
      case 'agent-busy':
        if (agent.working && !agent.isBusy(now)) this.#parts.views.changed();
        agent.busy(now);
        break;
      case 'agent-loading':
        agent.loading(now);
        break;
      case 'put-down-progress':
        guard.stopProgress(input.gate, input, now);
        break;
      case 'address-done':
        guard.addressDone(input.request, input.error);
        break;
      case 'addresses-released':
        guard.arming.released(input.error);
        break;
      case 'hand-over':
        this.#departure.handOver(now);
        break;
      case 'outage-ahead':
        this.#departure.outageAhead(now);
        break;
      case 'stop':
        this.#departure.stop(now);
        break;
      default:
        unreachable(input);
    }
  }

  /** Woken more than an interval late: this node was stalled, so silence in that time says nothing about others. */
  #noticeStall(now: Instant): void {
    const { peers, voter, agent, out } = this.#parts;
    const intervalMs = this.#parts.timing?.intervalMs ?? defaultIntervalMs;
    const lateMs = msBetween(this.#due > this.#steppedAt ? this.#due : this.#steppedAt, now);
    this.#steppedAt = now;
    if (lateMs <= intervalMs) return;
    out.note({ kind: 'stalled', forMs: lateMs });
    peers.stalled(now);
    agent.stalled(now);
    voter.stalled(now, 2 * intervalMs);
    voter.patience.missed(lateMs, now);
  }

  /** Decides about others only on `wake`, when all packets that had arrived were read. */
  #judge(now: Instant): void {
    const { peers, voter, agent, views, out } = this.#parts;
    const { timing } = this.#parts;
    if (timing !== undefined) {
      const { notes, isChanged } = peers.check(now, timing);
      for (const note of notes) out.note(note);
      if (isChanged) views.changed();
    }
    this.#ownRounds.repeat(now);
    this.#parts.countHeardVoters(now);
    for (const promise of voter.completed(now)) this.#dialogue.promised(promise);
    for (const configuration of voter.drained(now)) {
      out.toAgent({ kind: 'drained', configuration });
    }
    if (now >= sooner(agent.due(), agent.pingAt)) this.#dialogue.checkAgent(now);
  }

  /** Work that does not depend on others: done in every step in which it is due. */
  #work(now: Instant): void {
    const { rounds, guard } = this.#parts;
    guard.work(now);
    if (now < rounds.dueAt || this.#parts.configure === undefined) return;
    this.#ownRounds.sendRound(this.#parts.configure, now);
    guard.checkLease(now); // A lone voter gains its lease by sending.
  }

  /** What is due shortly before a round waits for it: a processor that sleeps is woken up once for both. */
  #routineDue(): Instant {
    const { rounds, guard, agent, views } = this.#parts;
    const due = sooner(sooner(views.wakeAt, guard.routineDue()), agent.pingAt);
    return addMs(due, routineWaitMs) < rounds.dueAt ? due : never;
  }

  #nextDue(now: Instant): Instant {
    const { peers, guard, voter, agent, views } = this.#parts;
    let due = sooner(this.#ownRounds.due, this.#routineDue());
    due = sooner(due, guard.due());
    due = sooner(due, agent.due());
    due = sooner(due, this.#departure.due);
    due = sooner(due, voter.due(now));
    due = sooner(due, views.due);
    const { timing } = this.#parts;
    return timing === undefined ? due : peers.dueBy(due, timing);
  }
}
