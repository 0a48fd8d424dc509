import type { ApiResponse } from '../../../api/requests.ts';
import { earliest, type Instant, msBetween } from '../../../base/instant.ts';
import { type ClusterEvent, type LocalHappening, UNREPORTED } from '../../../model/event.ts';
import { isAloneBy } from '../../../model/event-order.ts';
import type { NodeId } from '../../../model/ids.ts';
import { pauseMaxMsOf } from '../../../model/lease/lease-lost.ts';
import { HISTORY_LEVEL } from '../../../model/levels.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import type { Order } from '../../../model/status.ts';
import { knownEvents } from '../../../timeline/timeline.ts';
import type { HeartToAgent, ShutGate } from '../../membership/heart-protocol.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { hasReport } from '../../store/event-log.ts';
import { later, type NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { HeardPeers } from '../members/heard-peers.ts';
import type { NodeStart } from '../node-io.ts';
import type { Applied, NodePart } from '../node-part.ts';
import { isWitness } from '../witness-role.ts';
import { isPausable } from '../work/instance-work.ts';
import { addressesAmong, endedWithIncarnation, endedWithLease } from './lease-ends.ts';
import { OwnResets } from './own-resets.ts';
import { Survivors } from './survivors.ts';
import { UnloggedRuns } from './unlogged-runs.ts';
import { UnreportedEvents } from './unreported-events.ts';
import { WaitingFailures } from './waiting-failures.ts';
import { WaitingStarts } from './waiting-starts.ts';

/** Times that were read from the disk went through the wall clock. */
const SAME_TIME_MS = 1000;
/** By then a node that has its lease again has heard all peers that are alive. */
const PROPOSE_AFTER_MS = 1000;
const PROPOSAL = 'local events';

type EventsAnswer = Extract<ApiResponse, { readonly kind: 'events' }>;

/**
 * What this node knows for the history of the cluster, and the log does not (docs/dev/adr/0068).
 *
 * From the end of its lease on it keeps events: the peers that it no longer hears, the instances that the heart stops, and
 * what it does alone. They are on the disk, shown by this node meanwhile, and proposed when it has a lease again.
 * Nothing but the history and the alerts depend on them.
 */
export class LocalHistory implements NodePart {
  readonly resets: OwnResets;
  readonly #events: UnreportedEvents;
  readonly #proposals: PendingProposals;
  readonly #heard: Pick<HeardPeers, 'lastHeard'>;
  readonly #isSharedWitness: boolean;
  readonly #unlogged = new UnloggedRuns();
  readonly #survivors = new Survivors();
  readonly #failures: WaitingFailures;
  readonly #starts: WaitingStarts;
  #incarnation = 0;
  #hasLease = false;
  /** The lease of a member has ended, and none has begun since. */
  #isCutOff = false;
  /** The incarnations of silent peers that are in an event. */
  readonly #silent = new Map<NodeId, number>();
  #written: UnreportedEvents['all'];
  /** Undefined: it has no lease, or has had it for long enough. */
  #proposeAt: Instant | undefined;
  /** An earlier process may have begun a time alone, and not lived to see its end. */
  #mayInheritAlone = true;

  constructor(
    { disk, wallOffsetMs, now, isSharedWitness = false, formerBoots = [] }: NodeStart,
    proposals: PendingProposals,
    heard: Pick<HeardPeers, 'lastHeard'>,
  ) {
    this.#events = new UnreportedEvents(disk.unreported ?? [], wallOffsetMs, now);
    this.resets = new OwnResets(formerBoots, now, proposals);
    this.#written = this.#events.all;
    for (const { what } of this.#written) {
      if (what.kind !== 'contact-lost') continue;
      for (const { node, incarnation } of what.peers) this.#silent.set(node, incarnation);
    }
    this.#proposals = proposals;
    this.#failures = new WaitingFailures(proposals);
    this.#starts = new WaitingStarts(proposals);
    this.#heard = heard;
    this.#isSharedWitness = isSharedWitness;
  }

  add(what: LocalHappening, context: NodeContext, at: Instant = context.now): void {
    if (what.kind === 'alone-begun') this.#mayInheritAlone = false;
    this.#events.add(what, at, context.state.lastEvent);
    context.changed();
  }

  get unreported(): UnreportedEvents['all'] {
    return this.#events.all;
  }

  markAlerted(reports: readonly number[], alert: string, context: NodeContext): void {
    this.#events.markAlerted(reports, alert);
    context.changed();
  }

  clockSet(offsetMs: number, context: NodeContext): void {
    this.#events.clockSet(offsetMs);
    context.changed();
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (message.kind === 'hello') {
      this.#leaseIs(message.leaseUntil !== undefined, context);
      this.#isCutOff = !this.#hasLease && message.incarnation !== 0;
      this.#unlogged.heartHello(context);
      this.#survivors.heartHello();
      // A heart that has restarted does not know of these.
      for (const { what, at } of this.#events.all) {
        if (what.kind === 'lease-ended') this.#unlogged.inherit({ ...what, at }, context);
      }
      const { wasShut, unwatchedSince = context.now } = message;
      // No failure follows a pause, so nothing else would show one that no agent has seen.
      if (wasShut?.pause === 'begins' && wasShut.at > unwatchedSince)
        this.#missedShut(wasShut, context);
      else if (wasShut !== undefined) this.#unlogged.inherit(wasShut, context);
      if (message.shut !== undefined) this.#missedShut(message.shut, context);
    } else if (message.kind === 'lease') {
      this.#leaseIs(message.standing, context);
      this.#isCutOff = !message.standing && message.incarnation === context.incarnation;
      this.#lookAtPeers(context);
    } else if (message.kind === 'view') {
      this.#lookAtPeers(context);
    } else if (message.kind === 'gate') {
      this.#survivors.gate(message.open);
      if (message.pause === 'begins') this.#survivors.paused();
      if (message.open) return;
      // Also of an incarnation that this node has just given up, because it is being fenced.
      this.#shut({ at: context.now, ...message }, context);
    } else if (message.kind === 'hiccup' && endedWithLease(context.incarnation, context)) {
      this.add({ ...message, node: context.self }, context);
    }
  }

  #leaseIs(isStanding: boolean, context: NodeContext): void {
    this.#hasLease = isStanding;
    const isWaiting = isStanding && this.#events.all.length > 0;
    this.#proposeAt = isWaiting ? later(context, PROPOSE_AFTER_MS) : undefined;
  }

  applied({ entry }: Applied, context: NodeContext): void {
    this.#unlogged.applied(entry.index, context);
  }

  operationBegan(operation: Operation): void {
    this.#survivors.began(operation);
  }

  operationEnded(operation: number, result: OperationResult, context: NodeContext): void {
    const history = (): readonly ClusterEvent[] => this.#known(context);
    for (const what of this.#survivors.ended(operation, result, history, context))
      this.add(what, context);
  }

  carriedOut(order: Order, result: OperationResult, context: NodeContext): void {
    const what = this.#unlogged.carriedOut(order, result, context);
    if (what !== undefined) this.add(what, context);
  }

  #lookAtPeers(context: NodeContext): void {
    const { state, self, now, view } = context;
    for (const { node, heard, incarnation } of view?.peers ?? []) {
      if (!heard) continue;
      if (this.#silent.get(node) === incarnation) this.#silent.delete(node);
      this.#events.continued(node, incarnation);
    }
    if (!this.#isCutOff || isWitness(context) || state.halt !== undefined) return;
    const peers = state.members().flatMap(({ node, incarnation, presence }) => {
      const heardAt = this.#heard.lastHeard(node, incarnation);
      if (
        typeof heardAt !== 'number' ||
        presence !== 'joined' ||
        this.#silent.get(node) === incarnation
      )
        return [];
      return [{ node, incarnation, silentMs: Math.round(msBetween(heardAt, now)) }];
    });
    for (const { node, incarnation } of peers) this.#silent.set(node, incarnation);
    if (peers.length > 0) this.add({ kind: 'contact-lost', node: self, peers }, context);
  }

  deadline(context: NodeContext): Instant | undefined {
    const failureAt = this.#isCutOff ? undefined : this.#failures.deadline(context);
    return earliest(this.#proposeAt, failureAt, this.#starts.deadline(this.#isCutOff, context));
  }

  advance(context: NodeContext): void {
    if (this.#proposeAt !== undefined && context.now >= this.#proposeAt)
      this.#proposeAt = undefined;
    if (context.incarnation !== this.#incarnation) this.#incarnationChanged(context);
    for (const waiting of [this.#starts, this.#failures]) {
      for (const { what, at } of waiting.newCopies(this.#isCutOff, context))
        this.add(what, context, at);
      this.#events.remove((event) => waiting.isLogged(event, context));
    }
    const isBack = this.#hasLease && this.#proposeAt === undefined;
    if (isBack && this.#mayInheritAlone) this.#endInheritedAlone(context);
    if (isBack && this.#events.all.length > 0) this.#propose(context);
    // After the events that led to the reset.
    if (isBack && this.#incarnation !== 0 && this.#events.all.length === 0)
      this.resets.propose(context);
    if (this.#events.all === this.#written) return;
    const isSame = this.#events.all.length === 0 && this.#written.length === 0;
    this.#written = this.#events.all;
    if (!isSame) context.persist({ unreported: this.#events.stored() }, () => undefined);
  }

  /** A node that is being fenced, or joins again by its own decision, stops everything before the log says so. */
  #incarnationChanged(context: NodeContext): void {
    const { state, self: node } = context;
    const incarnation = this.#incarnation;
    this.#incarnation = context.incarnation;
    const member = state.member(node);
    if (incarnation === 0 || member?.incarnation !== incarnation || member.presence !== 'joined')
      return;
    const ended = endedWithIncarnation(context);
    if (ended !== undefined)
      this.add({ kind: 'lease-ended', node, incarnation, ...ended }, context);
  }

  #endInheritedAlone(context: NodeContext): void {
    const { self: node } = context;
    this.#mayInheritAlone = false;
    if (!isAloneBy(this.#known(context), node)) return;
    this.add({ kind: 'alone-ended', node, stopped: [] }, context);
  }

  /** The events of the log, and those that only this node knows. */
  #known(context: NodeContext): readonly ClusterEvent[] {
    const { state } = context;
    const events = state.eventsAfter(0, Number.MAX_SAFE_INTEGER);
    return knownEvents(this.completed({ kind: 'events', events, last: state.lastEvent }, context));
  }

  /** An answer with the events that only this node knows so far. */
  completed(answer: EventsAnswer, context: NodeContext): EventsAnswer {
    const { state, wallMs, now } = context;
    const event = (agoMs: number, follows: number, what: ClusterEvent['what']): ClusterEvent => ({
      number: UNREPORTED,
      index: 0,
      atMs: wallMs - agoMs,
      what,
      follows,
    });
    const known = state.eventsAfter(0, Number.MAX_SAFE_INTEGER);
    const local = [...this.#events.reports(now), ...this.resets.reports(context)]
      .filter(({ what, report }) => !hasReport(known, what.node, report))
      .map(({ agoMs, follows, what, report }) => event(agoMs, follows, { ...what, report }));
    const failures = (this.#hasLease ? [] : this.#failures.others(context)).map(({ what, at }) =>
      event(Math.round(msBetween(at, now)), state.lastEvent, what),
    );
    const unreported = [...local, ...failures];
    return unreported.length === 0 ? answer : { ...answer, unreported };
  }

  /** The heart has shut the gate before this process started. An earlier process may have noted that. */
  #missedShut(shut: ShutGate, context: NodeContext): void {
    const isKnown = this.#events.all.some(
      ({ what, at }) => what.kind === 'lease-ended' && msBetween(shut.at, at) > -SAME_TIME_MS,
    );
    if (isKnown) this.#unlogged.inherit(shut, context);
    else this.#shut(shut, context, true);
  }

  #shut(gate: ShutGate, context: NodeContext, withoutAgent = false): void {
    const { incarnation, at, pause, withoutHeart } = gate;
    if (pause === 'ends' && this.#pauseEnded(incarnation, at, context)) return;
    this.#starts.gateShut(at);
    const { state, self: node } = context;
    if (state.member(node)?.incarnation !== incarnation) return;
    this.#unlogged.inherit({ incarnation, at }, context);
    const ended = endedWithLease(incarnation, context);
    if (ended === undefined) return;
    const cause = { ...(withoutAgent && { withoutAgent }), ...(withoutHeart && { withoutHeart }) };
    const paused = ended.stopped.filter((instance) => isPausable(instance, context));
    const spared = pause === 'begins' &&
      paused.length > 0 && { paused, ...addressesAmong(paused, context) };
    this.add(
      { kind: 'lease-ended', node, incarnation, ...ended, ...spared, ...cause },
      context,
      at,
    );
  }

  /** Returns whether the history has the beginning of that pause. */
  #pauseEnded(incarnation: number, at: Instant, context: NodeContext): boolean {
    const { state, self: node } = context;
    const last = this.#events.all.findLast(({ what }) => 'killed' in what || 'paused' in what);
    if (last?.what.kind === 'pause-ended') return msBetween(at, last.at) > -SAME_TIME_MS;
    if (last?.what.kind !== 'lease-ended' || last.what.incarnation !== incarnation) return false;
    const limitMs = state.config === undefined ? 0 : pauseMaxMsOf(state.config);
    const isTooLong = msBetween(last.at, at) > limitMs - SAME_TIME_MS;
    const { paused: killed = [], addresses } = last.what;
    const what = { node, killed, isTooLong, ...(addresses && { addresses }) };
    this.add({ kind: 'pause-ended', ...what }, context, at);
    return true;
  }

  #propose(context: NodeContext): void {
    const { state, self, now, wallMs: atMs, incarnation } = context;
    if (incarnation === 0 || this.#proposals.has(PROPOSAL)) return;
    if (this.#failures.isWaiting(now) || this.#starts.isWaiting(now)) return;
    const isIn = (known: ClusterState, report: number): boolean =>
      hasReport(known.eventsAfter(0, Number.MAX_SAFE_INTEGER), self, report);
    // The nodes accept no events from a shared witness.
    const isWanted = state.level >= HISTORY_LEVEL && !this.#isSharedWitness;
    this.#events.remove(({ report }) => !isWanted || isIn(state, report));
    this.#events.remove((event) => this.#failures.isRefuted(event, this.#events.all, context));
    const reports = this.#events.reports(now);
    const [first] = reports;
    if (first === undefined) return;
    const command = { kind: 'local-events', reports, atMs } as const;
    this.#proposals.add(PROPOSAL, command, (known) => isIn(known, first.report), now);
  }
}
