import { addMs, type Instant, instant, latest } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { HeldPromise, MemberFact } from './heart-protocol.ts';
import { never, sooner } from './never.ts';
import type { AckRefusal, ConfigurationIndex, HeartbeatPacket, Incarnation } from './packet.ts';
import { VoterPatience } from './voter-patience.ts';

const starting: AckRefusal = { kind: 'starting' };
const notVoter: AckRefusal = { kind: 'not-voter' };
const lost: AckRefusal = { kind: 'lost' };
const promised: AckRefusal = { kind: 'promised' };
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);

/**
 * What the heart of an only voter leaves to the next run on the same boot, while it has promised nothing: that one may ack
 * before its agent has read the promises from the disk (docs/dev/model/lone.pml).
 */
export interface VoterNote {
  readonly configuration: ConfigurationIndex;
  readonly applied: number;
  readonly facts: readonly MemberFact[];
}

/** A voter's answer to a request: yes, no, or nothing before its silence is complete. */
export type PromiseAnswer = 'promised' | 'heard' | 'waits';

/**
 * The voter's side of the rules: what it has granted (R3), what it has promised (R4, R5), what it must not do after a
 * start (R8), and when an older voter set has no grants left (R15).
 */
export class Voter {
  readonly patience: VoterPatience = new VoterPatience();
  readonly #self: NodeId;
  readonly #startedAt: Instant;
  /** R3: end of the longest grant to each node, on this clock, over all its incarnations. */
  readonly #quietUntil = new Map<NodeId, Instant>();
  /** R4: incarnations up to these are no longer acked. */
  readonly #promises = new Map<NodeId, HeldPromise>();
  /** Promises from the disk: their release, and acks after that, may be newer than what the disk has. */
  readonly #reloaded = new WeakSet<HeldPromise>();
  /** Requests that wait until the silence is complete. */
  readonly #asked = new Map<NodeId, HeldPromise>();
  /** What the applied log says of each node; never goes back. */
  readonly #facts = new Map<NodeId, MemberFact>();
  /** R8: undefined until the agent has reported what is on disk. */
  #floor: number | undefined;
  #applied = 0;
  #configuration: ConfigurationIndex = 0;
  #isVoter = false;
  #isAlone = false;
  /** R17: the log of this node is not whole, so promises may be missing. */
  abstains = false;
  /** R14: the answer to nodes that use an older set. */
  #newer: AckRefusal = starting;
  #dmaxMs: number | undefined;
  /** R8: a lowered Dmax, and from when on it counts. */
  #lowered: { readonly ms: number; readonly from: Instant } | undefined;
  #marginMs = 0;
  /** After a stall this heart promises nothing before one round of heartbeats could arrive. */
  #trustFrom: Instant = longAgo;
  #drains: { readonly configuration: ConfigurationIndex; readonly at: Instant }[] = [];

  constructor(self: NodeId, startedAt: Instant, note?: VoterNote) {
    this.#self = self;
    this.#startedAt = startedAt;
    if (note === undefined) return;
    this.setVoters(note.configuration, [self]);
    this.setApplied(note.applied, note.facts);
    this.#floor = 0;
  }

  /** Undefined while the next run must wait for the disk. */
  get note(): VoterNote | undefined {
    const isReady = this.#floor !== undefined && this.#applied >= this.#floor && !this.abstains;
    const said = this.#promises.size + this.#asked.size + this.#drains.length;
    if (!isReady || !this.#isAlone || said > 0) return undefined;
    const facts = [...this.#facts.values()];
    return { configuration: this.#configuration, applied: this.#applied, facts };
  }

  /** Promises in force, on disk or not. */
  get promises(): readonly HeldPromise[] {
    return [...this.#promises.values()];
  }

  fact(node: NodeId): MemberFact | undefined {
    return this.#facts.get(node);
  }

  /** R8: what the agent has on disk. Requests of an earlier agent process are forgotten, its promises are not. */
  hello(promises: readonly HeldPromise[], floor: number): void {
    // An agent of this run has written that floor after it had reported the log up to there. The next one may die before it does.
    const isReported = this.#floor !== undefined && floor <= this.#configuration;
    if (!isReported) this.#floor = Math.max(this.#floor ?? 0, floor);
    this.#asked.clear();
    for (const promise of promises) {
      if (this.#settled(promise.node, promise.incarnation)) continue;
      const held = this.#promises.get(promise.node);
      if (held === undefined || held.incarnation < promise.incarnation) {
        this.#promises.set(promise.node, promise);
        this.#reloaded.add(promise);
      }
    }
  }

  configure(detectMaxMs: number, marginMs: number, now: Instant): void {
    this.#marginMs = marginMs;
    const beforeMs = this.dmaxMs(now);
    if (beforeMs === undefined || detectMaxMs >= beforeMs) {
      this.#dmaxMs = detectMaxMs;
      this.#lowered = undefined;
    } else if (this.#lowered?.ms !== detectMaxMs) {
      this.#lowered = { ms: detectMaxMs, from: addMs(now, beforeMs) };
    }
  }

  /** The longest D that may still be running, in ms; undefined before the first configuration. */
  dmaxMs(now: Instant): number | undefined {
    if (this.#lowered !== undefined && now >= this.#lowered.from) {
      this.#dmaxMs = this.#lowered.ms;
      this.#lowered = undefined;
    }
    return this.#dmaxMs;
  }

  setVoters(configuration: ConfigurationIndex, voters: readonly NodeId[]): void {
    if (configuration <= this.#configuration) return;
    this.#configuration = configuration;
    this.#isVoter = voters.includes(this.#self);
    this.#isAlone = this.#isVoter && voters.length === 1;
    this.#newer = { kind: 'newer-configuration', configuration, voters };
  }

  /** Takes facts of the applied log. A fact that ends an incarnation also ends the promises about it. */
  setApplied(index: number, members: readonly MemberFact[]): void {
    this.#applied = Math.max(this.#applied, index);
    for (const fact of members) {
      const known = this.#facts.get(fact.node);
      if (known !== undefined && known.incarnation > fact.incarnation) continue;
      const isSame = known?.incarnation === fact.incarnation;
      if (isSame && (known.lost || (known.evicted === true && !fact.lost))) continue;
      this.#facts.set(fact.node, fact);
      const held = this.#promises.get(fact.node);
      if (held !== undefined && this.#settled(fact.node, held.incarnation)) {
        this.#promises.delete(fact.node);
      }
    }
  }

  /** Why a heartbeat gets no grant; undefined if it gets one (R3). */
  refusal(from: NodeId, packet: HeartbeatPacket): AckRefusal | undefined {
    if (this.#floor === undefined || this.#applied < this.#floor) return starting; // R8.
    if (this.#configuration === 0 || this.abstains) return starting;
    if (packet.configuration < this.#configuration) return this.#newer; // R14.
    if (!this.#isVoter) return notVoter;
    if (packet.incarnation === 0 || this.#settled(from, packet.incarnation)) return lost;
    const fact = this.#facts.get(from);
    if (fact?.evicted === true && fact.incarnation === packet.incarnation) return lost; // R20.
    const held = this.#promises.get(from);
    return held !== undefined && packet.incarnation <= held.incarnation ? promised : undefined; // R4.
  }

  /** R3: a grant until this time was given. Returns the request that is thereby answered with `heard`. */
  granted(to: NodeId, incarnation: Incarnation, until: Instant): HeldPromise | undefined {
    const before = this.#quietUntil.get(to);
    if (before === undefined || before < until) this.#quietUntil.set(to, until);
    if (this.#asked.size === 0) return undefined;
    const request = this.#asked.get(to);
    if (request === undefined || incarnation < request.incarnation) return undefined;
    this.#asked.delete(to);
    return request;
  }

  /** R4: a request to ack an incarnation no longer. Only the answer `promised` stops the acks. */
  promise(request: HeldPromise, now: Instant): PromiseAnswer {
    const { node, incarnation } = request;
    if (node === this.#self) return 'heard'; // R4: no node makes a statement about itself.
    if (this.#settled(node, incarnation)) return 'heard'; // Nothing is left to promise.
    const held = this.#promises.get(node);
    if (held !== undefined && held.incarnation > incarnation) return 'heard';
    const isSure = held?.incarnation === incarnation && !this.#reloaded.has(held);
    if (!isSure && now < this.#statementAt(node, now)) {
      this.#asked.set(node, request);
      return 'waits';
    }
    this.#asked.delete(node);
    this.#promises.set(node, request);
    return 'promised';
  }

  /** Promises whose silence is complete by now; they are in force from this step on. */
  completed(now: Instant): readonly HeldPromise[] {
    if (this.#asked.size === 0) return [];
    const done = [...this.#asked.values()].filter(
      (asked) => now >= this.#statementAt(asked.node, now),
    );
    for (const request of done) {
      this.#asked.delete(request.node);
      this.#promises.set(request.node, request);
    }
    return done;
  }

  /** R5: ends a promise, or a request for one. Returns whether a promise was in force. */
  release(node: NodeId, incarnation: Incarnation): boolean {
    if (this.#asked.get(node)?.incarnation === incarnation) this.#asked.delete(node);
    if (this.#promises.get(node)?.incarnation !== incarnation) return false;
    return this.#promises.delete(node);
  }

  /**
   * R15: asks for a report when every grant made before now has expired,
   * including this node's own and those of an earlier run.
   */
  drain(configuration: ConfigurationIndex, ownLeaseUntil: Instant, now: Instant): void {
    let until = latest(now, ownLeaseUntil);
    for (const quiet of this.#quietUntil.values()) until = latest(until, quiet);
    until = latest(until, addMs(this.#startedAt, this.dmaxMs(now) ?? 0));
    this.#drains = this.#drains.filter((drain) => drain.configuration !== configuration);
    this.#drains.push({ configuration, at: addMs(until, this.#marginMs) });
  }

  /** R15: sets with no older grants left by now. */
  drained(now: Instant): readonly ConfigurationIndex[] {
    if (this.#drains.length === 0) return [];
    const done = this.#drains.filter((drain) => now >= drain.at);
    if (done.length > 0) this.#drains = this.#drains.filter((drain) => now < drain.at);
    return done.map((drain) => drain.configuration);
  }

  /** This heart was stalled until now: it trusts no silence before one round of packets could be read. */
  stalled(now: Instant, roundMs: number): void {
    this.#trustFrom = addMs(now, roundMs);
  }

  due(now: Instant): Instant {
    let due = never;
    if (this.#asked.size > 0) {
      for (const request of this.#asked.values()) {
        due = sooner(due, this.#statementAt(request.node, now));
      }
    }
    for (const drain of this.#drains) due = sooner(due, drain.at);
    return due;
  }

  /** R4 and R8: from when on the silence of a node is complete. */
  #statementAt(node: NodeId, now: Instant): Instant {
    const dmaxMs = this.dmaxMs(now);
    if (dmaxMs === undefined) return never;
    const afterStart = addMs(this.#startedAt, dmaxMs + this.#marginMs);
    const quiet = this.#quietUntil.get(node) ?? longAgo;
    const patient = this.#facts.get(node)?.evicted ? longAgo : this.patience.until(node);
    return latest(latest(afterStart, this.#trustFrom), latest(quiet, patient));
  }

  /** Whether the applied log says that an incarnation is lost or has a successor. */
  #settled(node: NodeId, incarnation: Incarnation): boolean {
    const fact = this.#facts.get(node);
    if (fact === undefined || fact.incarnation < incarnation) return false;
    return fact.incarnation > incarnation || fact.lost;
  }
}
