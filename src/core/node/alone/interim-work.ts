import type { ApiRequest, InterimReport } from '../../../api/requests.ts';
import { unreachable } from '../../../base/assert.ts';
import { addMs, earliest, type Instant, latest } from '../../../base/instant.ts';
import type { ClusterConfig, Settings } from '../../../model/config.ts';
import type { LocalHappening } from '../../../model/event.ts';
import { mayOverlap } from '../../../model/fencing/takeover-needs.ts';
import {
  type InstanceId,
  instanceId,
  isExclusive,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../../../model/ids.ts';
import { mayRunAlone } from '../../../model/lease/runs-alone.ts';
import { PARTNER_WAIT_MS } from '../../../model/quorum/equal-pair.ts';
import type { Lack } from '../../../model/readiness/lacks.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import type { ResourceSwitch } from '../../../model/resources/resource-switch.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { type InstanceStatus, isAlive, works } from '../../../model/status.ts';
import { Executor } from '../../executor/executor.ts';
import type { Duties, ExecutorEffect, ExecutorInput } from '../../executor/executor-io.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { isHeard, type NodeContext } from '../context.ts';
import { PendingProposals } from '../log/pending-proposals.ts';
import type { OwnMembership } from '../members/own-membership.ts';
import type { NodePart } from '../node-part.ts';
import { dutiesOf } from '../work/duties.ts';
import type { FoundFailure } from '../work/failure-times.ts';
import { nodePatience } from '../work/own-patience.ts';
import { OwnPreparations } from '../work/own-preparations.ts';
import { Reports } from '../work/reports.ts';
import { InterimEvents } from './interim-events.ts';
import { InterimPlan } from './interim-plan.ts';
import { assume, isLost, isOwnedElsewhere, onlyVoterOf } from './interim-state.ts';
import { VoterWay } from './voter-way.ts';

/** While clients cannot reach this node, it checks that again after this time. */
const LOOK_AGAIN_MS = 500;
/** Ids of operations differ from those of the ordinary executor. */
const FIRST_ID = 2 ** 40;

/** What this part needs to know of its host. */
export interface InterimHost {
  /** The heart knows how to stop everything that could be running by now. */
  readonly isGuarded: () => boolean;
  /** The heart lets this node run something although it is no member. */
  readonly isOpen: (incarnation: number) => boolean;
  /** This process has seen the gates of an incarnation open. */
  readonly wasOpen: (incarnation: number) => boolean;
  /** Clients can reach this node, as far as it knows. */
  readonly isConnected: () => boolean;
  /** Keeps an event for the history of the cluster. */
  readonly record: (what: LocalHappening) => void;
  /** Enters it into the table of this node, and adds when the instance was last known to work. */
  readonly found: (failure: FoundFailure, assumed: NodeContext) => FoundFailure;
  /** Has the cluster probe a resource on this node. */
  readonly appeared: (resource: ResourceId) => void;
  /** The stops and starts that the log does not have yet. */
  readonly switches: () => readonly ResourceSwitch[];
  readonly membership: Pick<
    OwnMembership,
    | 'waitsSince'
    | 'isAlone'
    | 'beAlone'
    | 'formerGate'
    | 'mayJoinAlone'
    | 'endAlone'
    | 'hasJoinedItself'
    | 'rejoin'
  >;
}

/**
 * Of two nodes without a witness and without two-node mode, one votes. If that one is silent or has made way, the other one has no
 * quorum. It still runs the resources that may overlap (`overlap: allowed`), from the last state that it knows:
 *
 *   together --peer silent on all paths, connected--> alone --peer heard--> returning --decided--> together
 *
 * - **alone**: it assumes that the peer is off, in a copy of the replicated state, and schedules and executes on that copy
 *   only what may overlap. Nothing of this reaches the log. These resources run in the gate that outlives the lease
 *   (docs/dev/adr/0033), so the heart stops them as soon as this incarnation is known to be over.
 *   A node that has booted alone does the same in an incarnation that exists only in the assumed state, and in a gate of
 *   that number. Its next join continues that gate (ADR 144).
 *   So does a node that has learned from a voter that it is lost, if that voter fails before the log has arrived.
 * - **returning**: nothing new starts, but what fails is restarted until the cluster can decide.
 *   What the log now gives to this node continues under its order; what it has given
 *   to the other node is stopped here, and so is everything about which nothing is decided in time.
 *
 * Invariant: instances that may not overlap are never touched here (`mayOverlap`).
 */
export class InterimWork implements NodePart {
  readonly executor: Executor;
  readonly #proposals = new PendingProposals();
  readonly #reports = new Reports(this.#proposals);
  readonly #preparations = new OwnPreparations(this.#proposals, FIRST_ID);
  readonly #host: InterimHost;
  readonly #events: InterimEvents;
  readonly #way = new VoterWay();
  #interim: InterimPlan | undefined;
  /** Made while the peer is late: a copy and a plan take longer than all else before the first start. */
  #expected: InterimPlan | undefined;
  /** The ordinary executor has given up the instances that this one takes over. */
  #hasAll = false;
  #silentSince: Instant | undefined;
  /** R21: the peer is heard, and counts as silent. */
  #hasWay = false;
  /** The peer was heard since this process started. */
  #wasHeard = false;
  /** The other node has answered recently enough: it cannot be off for long, however busy both are. */
  #hasLease = false;
  #lookAt: Instant | undefined;
  /** The settings of each resource, because they are asked for in every step. */
  readonly #settings = new WeakMap<ClusterConfig, ReadonlyMap<ResourceId, Settings>>();

  constructor(firstOperation: number, host: InterimHost) {
    this.executor = new Executor(FIRST_ID + firstOperation);
    this.#host = host;
    this.#events = new InterimEvents(host.record);
  }

  /** The incarnation in which it runs something although it is no member; undefined: it does not. */
  get outside(): number | undefined {
    return this.#interim?.isOutside === true ? this.#interim.incarnation : undefined;
  }

  /** The assumed state, while this node continues without a quorum. */
  get state(): ClusterState | undefined {
    return this.#interim?.state;
  }

  /** The same, but not once the cluster decides again. */
  get deciding(): ClusterState | undefined {
    return this.#interim?.returnedAt === undefined ? this.state : undefined;
  }

  running(context: NodeContext): readonly InstanceId[] {
    return this.#running(context, isAlive);
  }

  /**
   * The instances whose probes must wait, because the answer would make this node their owner in the log: while that has another
   * owner, another definition, or lacks a stop or start.
   */
  heldProbes(context: NodeContext): readonly InstanceId[] {
    const interim = this.#interim;
    if (interim === undefined) return [];
    const isHeld = (instance: InstanceId): boolean =>
      this.#host.switches().length > 0 ||
      isOwnedElsewhere(instance, context) ||
      interim.isOutdated(instance, context);
    return [...context.state.orders()]
      .filter(
        ({ node, action, instance }) =>
          node === context.self && action === 'probe' && isHeld(instance),
      )
      .map(({ instance }) => instance);
  }

  /** Instances whose stop has outlasted the time alone. It would undo what the ordinary executor does with them meanwhile. */
  get stillStopping(): readonly InstanceId[] {
    return this.#interim === undefined ? this.executor.stops.map(({ instance }) => instance) : [];
  }

  report(context: NodeContext): InterimReport | undefined {
    if (this.#interim === undefined) return undefined;
    const { sinceMs, state } = this.#interim;
    // An order of the log may have been carried out seconds ago, without a leader to take its result.
    const stops = [...state.orders()].filter(({ action }) => action === 'stop');
    const stays = (item: InstanceStatus): boolean =>
      works(item) &&
      !(isExclusive(item.instance) && isLost(context)) &&
      !stops.some(({ instance, node }) => instance === item.instance && node === item.node);
    return { sinceMs, resources: this.#running(context, stays).map(primitiveOf) };
  }

  #running(
    { self }: NodeContext,
    counts: (status: InstanceStatus) => boolean,
  ): readonly InstanceId[] {
    const state = this.#interim?.state;
    if (state === undefined) return [];
    const own = state.facts().instances.filter((item) => {
      return item.node === self && counts(item) && this.mayOverlap(item.instance, state);
    });
    return own.map(({ instance }) => instance);
  }

  /** Whether this part is responsible for an instance at present, instead of the ordinary executor. */
  takes(instance: InstanceId): boolean {
    return this.#interim !== undefined && this.mayOverlap(instance, this.#interim.state);
  }

  deadline(context: NodeContext): Instant | undefined {
    const interim = this.#interim;
    const own = interim === undefined ? this.#beginAt(context) : interim.deadline(context);
    return earliest(own, this.executor.deadline(), this.#preparations.deadline(), this.#way.lookAt);
  }

  wake(context: NodeContext): void {
    this.take({ kind: 'wake' }, context);
    this.#way.wake(context);
    this.#preparations.wake(context);
  }

  prepared(id: number, lack: Lack | undefined, context: NodeContext): void {
    if (this.state === undefined) return;
    this.#preparations.take(id, lack, { ...context, state: this.state });
    this.#applyReports(context);
  }

  /** R21, for the heart of the voter. */
  mayMakeWay(context: NodeContext): boolean {
    return this.#hasWork(context) && this.#way.isOffered(context);
  }

  take(input: ExecutorInput, context: NodeContext): void {
    for (const effect of this.executor.step(input, context.now)) this.#perform(effect, context);
    this.#applyReports(context);
  }

  /** An attribute of this node counts for the rules immediately: the log cannot take it while the node is alone. */
  attributeSet(
    request: ApiRequest & { readonly kind: 'set-attribute' },
    context: NodeContext,
  ): void {
    const { node, scope, name, value, by } = request;
    if (this.#interim === undefined || scope !== 'incarnation' || node !== context.self) return;
    const { state, incarnation } = this.#interim;
    if (state.member(node)?.attributes?.[name] === value) return;
    assume(state, { kind: 'attribute', node, incarnation, name, value, by }, context);
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (message.kind === 'hello') this.#hasLease = message.leaseUntil !== undefined;
    if (message.kind === 'lease') this.#hasLease = message.standing;
    if (message.kind === 'view') this.#viewChanged(context);
    if (message.kind === 'all-down') this.#allDown(message, context);
  }

  /** If the peer is still silent, the heart has stopped everything because holdfast ends. No later process could say when. */
  #allDown(down: HeartToAgent & { readonly kind: 'all-down' }, context: NodeContext): void {
    if (this.#interim === undefined || this.#interim.returnedAt !== undefined) return;
    const { isOutside, incarnation, member, state } = this.#interim;
    const isDown = isOutside ? down.incarnation === incarnation : down.retired >= member;
    if (isDown) this.#events.putDown(this.#running(context, isAlive), state, context);
  }

  #viewChanged(context: NodeContext): void {
    const peer = onlyVoterOf(context);
    const seen = context.view?.peers.find(({ node }) => node === peer);
    this.#hasWay = peer !== undefined && this.#hasWork(context) && this.#way.isMade(peer, context);
    const isSilent = seen !== undefined && (!seen.heard || this.#hasWay);
    this.#silentSince = isSilent ? addMs(context.now, -seen.forMs) : undefined;
    if (!isSilent) this.#lookAt = undefined;
    if (seen?.heard) this.#wasHeard = true;
    const isMissed = isSilent || seen?.late === true;
    if (!isMissed) this.#expected = undefined;
    else if (peer !== undefined && this.#interim === undefined && this.#hasWork(context)) {
      this.#expected = this.#assume(peer, context);
    }
  }

  advance(context: NodeContext): void {
    const interim = this.#interim;
    if (interim === undefined) return this.#consider(context);
    if (!this.#hasAll) {
      this.#hasAll = true; // The ordinary executor acts before this part in each round.
      context.changed();
      return;
    }
    this.#followJoin(interim, context);
    if (this.#isOver(interim, context)) return this.#end(context, true);
    const peer = onlyVoterOf(context);
    const isHere = peer === undefined || (isHeard(context, peer) && !this.#hasWay);
    // A node that has to join waits until there is a leader that can admit it.
    const isBack = isHere && !(interim.isOutside && context.raft.leader === undefined);
    const { membership, switches } = this.#host;
    if (interim.isOutside && isBack && !membership.mayJoinAlone(context))
      return this.#makeWay(context);
    if (!isBack && isLost(context) && membership.rejoin(interim.member, context)) return;
    interim.returnedAt = isBack ? (interim.returnedAt ?? context.now) : undefined;
    if (interim.returnedAt === undefined) interim.schedule(context);
    else if (
      interim.handBack(interim.returnedAt, context) &&
      !interim.isOutside &&
      switches().length === 0
    )
      return this.#end(context);
    this.#follow(interim, context);
  }

  /** The cluster's time to decide begins again when this node has joined with its gate. */
  #followJoin(interim: InterimPlan, { state, self, incarnation }: NodeContext): void {
    if (!interim.isOutside || state.member(self)?.keptGate !== interim.incarnation) return;
    interim.member = incarnation;
    interim.returnedAt = undefined;
  }

  #isOver({ isOutside, member }: InterimPlan, context: NodeContext): boolean {
    return isOutside ? !this.#host.membership.isAlone : context.incarnation !== member;
  }

  /** Everything here must stop before this node can join. */
  #makeWay(context: NodeContext): void {
    this.#end(context, true);
    this.#host.membership.endAlone(context);
  }

  /** Begins if the only voter is gone and clients can still reach this node. */
  #consider(context: NodeContext): void {
    if (this.#host.membership.formerGate !== undefined) return this.#resume(context);
    const beginAt = this.#beginAt(context);
    const peer = onlyVoterOf(context);
    if (peer === undefined || beginAt === undefined || context.now < beginAt) return;
    if (!this.#host.isConnected()) {
      this.#lookAt = addMs(context.now, LOOK_AGAIN_MS);
      return;
    }
    const { membership, wasOpen } = this.#host;
    // Only a lease opens the gates of a member, and none once it is lost. It then continues as a node that has not joined.
    if (isLost(context) || (membership.hasJoinedItself && !wasOpen(context.incarnation))) {
      membership.rejoin(context.incarnation, context);
      return;
    }
    const interim = this.#assume(peer, context);
    this.#begin(interim, peer, context);
    this.#events.begin(peer, interim.isOutside, this.#running(context, works), context);
  }

  /** The name of a gate contains the index of the log. If that is the same, the probes find all that the earlier agent has started. */
  #resume(context: NodeContext): void {
    const { membership } = this.#host;
    const peer = onlyVoterOf(context);
    const interim = peer === undefined ? undefined : this.#assume(peer, context);
    if (
      peer === undefined ||
      interim === undefined ||
      interim.incarnation !== membership.formerGate
    )
      return membership.endAlone(context);
    interim.isResumed = true;
    this.#begin(interim, peer, context);
    this.#events.resume(context);
  }

  #begin(interim: InterimPlan, peer: NodeId, context: NodeContext): void {
    this.#interim = interim;
    this.#expected = undefined;
    this.#hasAll = false;
    const { isOutside, incarnation: gate, state } = interim;
    if (isOutside)
      this.#host.membership.beAlone({ gate, keeps: state.member(context.self)?.keeps ?? [] });
    context.emit({ kind: 'note', note: { kind: 'interim', peer } });
    context.changed();
  }

  /** The state without the peer, with the orders for this node. What was made in advance is used if nothing has changed. */
  #assume(peer: NodeId, context: NodeContext): InterimPlan {
    if (this.#expected?.isCurrent(context)) return this.#expected;
    return new InterimPlan(
      peer,
      (instance, state) => this.mayOverlap(instance, state),
      this.#host.switches(),
      context,
    );
  }

  /** When to begin; undefined: the peer is heard, or nothing may overlap. */
  #beginAt(context: NodeContext): Instant | undefined {
    if (this.#silentSince === undefined || onlyVoterOf(context) === undefined) return undefined;
    if (!this.#hasWork(context)) return undefined;
    const since = context.incarnation === 0 ? this.#outsideSince(context) : this.#silentSince;
    if (since === undefined || this.#lookAt !== undefined) return since && this.#lookAt;
    if (context.incarnation === 0 && !this.#wasHeard)
      return addMs(this.#silentSince, PARTNER_WAIT_MS);
    if (!this.#hasLease || this.#hasWay) return latest(since, this.#silentSince);
    // What may overlap does not wait for the longer lease of a costly resource.
    const voter = context.view?.peers.find(({ node }) => node === onlyVoterOf(context));
    return voter && nodePatience(context.state, context.self) && addMs(since, voter.grantMs);
  }

  /** Since when a node that is no member could begin; undefined: it never was one, or the whole cluster was stopped. */
  #outsideSince({ self, state }: NodeContext): Instant | undefined {
    const wasMember = (state.member(self)?.incarnation ?? 0) > 0;
    return wasMember && state.halt === undefined ? this.#host.membership.waitsSince : undefined;
  }

  #hasWork({ state }: NodeContext): boolean {
    const { config, level, disarmed } = state;
    if (config === undefined || disarmed !== undefined) return false;
    return [...this.#settingsIn(config)].some(
      ([id, settings]) => mayOverlap(settings, level) && !state.isReleased(instanceId(id)),
    );
  }

  /** Whether this part may ever start an instance. */
  mayOverlap(instance: InstanceId, state: ClusterState): boolean {
    const { config, level } = state;
    if (config === undefined || state.isReleased(instance)) return false;
    const settings = this.#settingsIn(config).get(primitiveOf(instance));
    return settings !== undefined && mayRunAlone(instance, config, level, settings);
  }

  #settingsIn(config: ClusterConfig): ReadonlyMap<ResourceId, Settings> {
    const known = this.#settings.get(config);
    if (known !== undefined) return known;
    const settings = new Map(allPrimitives(config).map(({ id }) => [id, settingsOf(config, id)]));
    this.#settings.set(config, settings);
    return settings;
  }

  #follow({ state, incarnation, isOutside }: InterimPlan, context: NodeContext): void {
    const isOpen = !isOutside || this.#host.isOpen(incarnation);
    const gate = { gateOpen: isOpen && this.#host.isGuarded(), gateShut: false };
    this.#preparations.advance({ ...context, state, incarnation });
    const duties = dutiesOf(state, context.self, incarnation, gate);
    this.take({ kind: 'duties', duties: this.#ownPart(duties, state) }, context);
  }

  #ownPart(duties: Duties, state: ClusterState): Duties {
    const isOwn = ({ instance }: { readonly instance: InstanceId }): boolean =>
      this.mayOverlap(instance, state);
    return {
      ...duties,
      orders: duties.orders.filter(({ order }) => isOwn(order)),
      owned: duties.owned.filter(isOwn),
      absent: [],
      notices: [],
    };
  }

  /** `isStopped`: the heart stops all that runs here. */
  #end(context: NodeContext, isStopped = false): void {
    const { incarnation } = context;
    const running = isStopped ? this.#running(context, isAlive) : [];
    this.#events.end(running.filter(isExclusive), context);
    const own = isStopped ? [] : (this.#interim?.state.instancesOn(context.self) ?? []);
    for (const { instance, blocked } of own) {
      if (blocked !== undefined && this.takes(instance)) this.#host.appeared(primitiveOf(instance));
    }
    const nothing = { orders: [], owned: [], absent: [], notices: [] };
    const gate = { gateOpen: false, gateShut: false };
    this.take(
      { kind: 'duties', duties: { incarnation, ...gate, operationsMax: 1, ...nothing } },
      context,
    );
    this.executor.abandonOrders();
    this.#preparations.advance({ ...context, incarnation: 0 });
    this.#interim = undefined;
    this.#proposals.clear();
    context.changed();
  }

  #perform(effect: ExecutorEffect, context: NodeContext): void {
    const interim = this.#interim;
    switch (effect.kind) {
      case 'operate':
        return context.emit({ ...effect, operation: { ...effect.operation, isAlone: true } });
      case 'prepare':
      case 'cancel':
      case 'watch':
        return context.emit(effect);
      case 'demoted':
      case 'notified':
      case 'found':
      case 'cleaned-up':
        return; // Only copies of clones are demoted or notified, nothing is looked for here, and each restart has its orders.
    }
    if (interim === undefined) return;
    const assumed = { ...context, state: interim.state, now: context.now, wallMs: context.wallMs };
    switch (effect.kind) {
      case 'answer': {
        // Without a quorum nothing is adopted: what was found running is restarted, unless an earlier agent has started it.
        const result = { ...effect.result, outside: undefined };
        return this.#reports.answer({ ...effect, result }, assumed, interim.isResumed);
      }
      case 'degraded':
        return this.#reports.degraded(effect, interim.incarnation, assumed);
      case 'finished':
        return this.#reports.finished(effect, interim.incarnation, assumed);
      case 'failure': {
        const dated = this.#host.found(effect, assumed);
        return this.#reports.failure(dated, interim.incarnation, assumed);
      }
      default:
        return unreachable(effect);
    }
  }

  /** What would go to the leader is applied to the assumed state. */
  #applyReports(context: NodeContext): void {
    const state = this.#interim?.state;
    if (state === undefined) return;
    for (const command of this.#proposals.due(context.now)) {
      state.assume(command);
      context.changed();
    }
    this.#proposals.settle(state);
    this.#events.follow(state, context);
  }
}
