import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import { isBehind, isInterrupted, isSilent, type NodeContext } from '../../../core/node/context.ts';
import type { Outage } from '../../../core/node/node-part.ts';
import { isPausedNow } from '../../../core/node/work/instance-work.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { type HealthCheck, questionOf } from '../../../model/health/health-checks.ts';
import {
  currentSightings,
  type HealthNews,
  type HealthStatus,
  healthOf,
  incidentOf,
  isFailing,
  isStopping,
  type Sighting,
  workingCopies,
} from '../../../model/health/health-status.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import {
  type Patience,
  patienceWithMembers,
  patienceWithServer,
} from '../../../model/patience/patience.ts';
import { isPlainStop } from '../../../model/status.ts';
import { awaitsAnswer } from '../../../model/updates/update-status.ts';
import type { Account } from '../model/idle-budget.ts';
import { type HealthAnswer, healthProtocol } from '../model/protocol.ts';
import { Chain, type Link, linksOf } from './chain.ts';
import { CheckSeries, resultOf, STRAIN_FACTOR } from './check-series.ts';
import { configuredHold, Judge, roundMs } from './judge.ts';
import { outageOf } from './outage.ts';
import { RecentSigns } from './recent-signs.ts';
import { RestartGuard } from './restart-guard.ts';
import { StandbyCheck } from './standby-check.ts';
import { startPeriodOf } from './start-period.ts';
import { type Placement, placementOf, type Target, workersOf } from './targets.ts';

/** Something that belongs in the log; `agoMs` as in `HealthCommand`. */
export interface Wanted {
  readonly news: HealthNews;
  readonly agoMs: number;
}

/**
 * A node asks its own server, and that of the node with the address. `trial`: that node asks its server once as if it were a
 * standby, which shows whether the failure of a standby means anything. `last`: a costly server is asked until its stop begins.
 */
type Side = 'own' | 'other' | 'trial' | 'last';
const sides: readonly Side[] = ['own', 'other', 'trial', 'last'];

interface Watch {
  readonly target: Target;
  readonly series: CheckSeries;
  /** The question that the port has; `doubt` is the one that was known when it was put. Only a repeated one has an `account`. */
  asking:
    | { readonly id: number; readonly doubt: number; readonly account: Account | undefined }
    | undefined;
  /** The last doubt after which a check has passed. */
  confirmed: number;
}

/** What this node does for one `health:`: it asks, reports what others need to know, and judges its own server. */
export class CheckWork {
  readonly #nextId: () => number;
  readonly #judge = new Judge();
  readonly #guard = new RestartGuard();
  readonly #watches = new Map<Side, Watch>();
  readonly #standby: StandbyCheck;
  readonly #signs = new RecentSigns();
  #check: HealthCheck;
  #placement: Placement = { servers: [], holder: undefined, observers: [] };
  /** The own server, also after it has failed. */
  #lastOwn: Target | undefined;
  #status: HealthStatus | undefined;
  #sightings: readonly Sighting[] = [];
  /** Index of the newest entry that says that the holder does not answer; 0: there is none. */
  #doubt = 0;
  #doubtedAt: Instant | undefined;
  /** The assignment under which the own server has answered. */
  #answeredUnder: number | undefined;
  /** When systemd has last restarted the own server without an order. */
  #restartedAt: Instant | undefined;
  #suspectUntil: Instant | undefined;
  #deadline: Instant | undefined;

  constructor(check: HealthCheck, nextId: () => number) {
    this.#check = check;
    this.#nextId = nextId;
    this.#standby = new StandbyCheck(`${check.subject} standby`, nextId);
  }

  deadline(): Instant | undefined {
    return this.#deadline;
  }

  /** What is done about an outage also depends on other resources, and on the time of day. */
  get isDown(): boolean {
    return this.#status?.incidents.some(({ isDown }) => isDown) === true;
  }

  suspect(until: Instant): void {
    this.#suspectUntil = until;
  }

  /** The state has changed, or the contact with other nodes. After an interruption all series of checks begin again. */
  follow(check: HealthCheck, state: ClusterState, context: NodeContext): void {
    const { self, now } = context;
    const isRetimed =
      check.everyMs !== this.#check.everyMs || check.timeoutMs !== this.#check.timeoutMs;
    this.#check = check;
    this.#placement = placementOf(check, state);
    this.#status = healthOf(state, check.subject);
    this.#sightings = currentSightings(this.#status, { members: state.members() });
    const { servers, holder, observers } = this.#placement;
    const doubt = this.#presentDoubt();
    const own = servers.find(({ server }) => server.node === self);
    const isAlone = state !== context.state;
    const mayAsk = isAlone
      ? !(own && isPausedNow(own.server.instance, context))
      : !isInterrupted(context);
    const aim = (side: Side, target: Target | undefined): boolean =>
      this.#aim(side, mayAsk ? target : undefined, context);
    this.#lastOwn = own ?? this.#lastOwn;
    const isMoved = aim('own', own);
    const isObserved = holder && observers.includes(self) && !isSilent(context, holder.server.node);
    aim('other', isObserved ? { ...holder, vantage: 'others' } : undefined);
    aim('trial', this.#trial(context));
    aim('last', this.#condemned(state));
    if (!isAlone) this.#standby.follow(check, this.#placement, context);
    if (doubt === 0) this.#doubtedAt = undefined;
    else if (this.#doubt === 0 || isMoved) this.#doubtedAt = now;
    const isNews = doubt !== 0 && doubt !== this.#doubt;
    this.#doubt = doubt;
    if ((this.#suspectUntil ?? now) <= now) this.#suspectUntil = undefined;
    for (const [side, watch] of this.#watches) {
      const account = watch.asking?.account;
      const isOutdated =
        account !== undefined &&
        (isRetimed ||
          account !== this.#account(side, watch, state) ||
          (isNews && this.#isAsked(side, context)));
      if (watch.asking === undefined || isOutdated) this.#ask(side, watch, state, context);
    }
  }

  /** Ends all checks. */
  close(context: NodeContext): void {
    for (const side of sides) this.#aim(side, undefined, context);
    this.#standby.close(context);
  }

  /** Returns whether the answer was for this check. */
  answered(answer: HealthAnswer, state: ClusterState, context: NodeContext): boolean {
    for (const [side, watch] of this.#watches) {
      const { asking, series } = watch;
      const isSignOfLife =
        answer.isLate === true &&
        answer.key === this.#key(side) &&
        series.last?.kind !== 'passing' &&
        answer.agoMs <= msBetween(series.begunAt, context.now);
      if (asking === undefined || (asking.id !== answer.id && !isSignOfLife)) continue;
      series.take(answer, this.#check, context.now);
      if (side === 'own') this.#signs.take(answer.signs, context.now);
      if (answer.finding.kind === 'passed') {
        watch.confirmed = asking.doubt;
        if (side === 'own') this.#answeredUnder = watch.target.server.assignment;
      } else if (answer.restartedAgoMs !== undefined) {
        this.#answeredUnder = undefined;
        this.#restartedAt = addMs(context.now, -answer.restartedAgoMs);
      }
      if (side !== 'trial' || series.seen === undefined) this.#ask(side, watch, state, context);
      return true;
    }
    return this.#standby.answered(answer, context);
  }

  /** What the log lacks, by keys that name the subject of each report. */
  wanted(state: ClusterState, context: NodeContext): ReadonlyMap<string, Wanted> {
    const wanted = new Map<string, Wanted>();
    this.#deadline = this.#suspectUntil;
    for (const side of sides) {
      const watch = this.#watches.get(side);
      const vantage = watch?.series.hasPassed ? watch.target.vantage : undefined;
      if (vantage !== undefined && this.#status?.passed.includes(vantage) !== true) {
        wanted.set(`passed ${side}`, { news: { kind: 'passed', vantage }, agoMs: 0 });
      }
      const sighting =
        side === 'own' || side === 'other' ? this.#sightingNews(side, context) : undefined;
      if (sighting !== undefined) wanted.set(`sighting ${side}`, sighting);
    }
    for (const news of this.#firstAnswers(state))
      wanted.set(`answers ${news.instance}`, { news, agoMs: 0 });
    const standby = this.#standby.news(context);
    if (standby !== undefined) wanted.set('standby', { news: standby, agoMs: 0 });
    const ruling = this.#rule(state, context);
    return ruling === undefined ? wanted : wanted.set('incident', ruling);
  }

  /** Call it after `wanted`. `isUnreported`: the log lacks something that this node has found. */
  outage(isUnreported: boolean, context: NodeContext): Outage | undefined {
    const { self, now, wallMs, state } = context;
    const target = this.#placement.servers.find(({ isCopy }) => !isCopy);
    if (target === undefined || state.actingConfig === undefined) return undefined;
    if (target.server.node === self && (!isUnreported || this.#isStarting(context)))
      return undefined;
    const outage = outageOf({
      self,
      now,
      wallMs,
      target,
      config: state.actingConfig,
      check: this.#check,
      status: this.#status,
      placement: this.#placement,
      sightings: this.#sightings,
      observers: this.#placement.observers.filter((node) => isWorking(context, node)),
      doubtedAt: this.#doubtedAt,
      own: this.#watches.get('own')?.series,
      other: state.memberCount === 2 ? this.#watches.get('other')?.series : undefined,
      patience: (isMoved) => this.#patience(state, target, isMoved),
    });
    if (outage === undefined || outage.dueAt <= now) return outage;
    this.#deadline = earliest(this.#deadline, outage.dueAt);
    return undefined;
  }

  /** The stop of a costly server waits for one more check, and is declined if that passes. */
  vetoes({ state, self }: NodeContext): readonly (readonly [order: number, Veto])[] {
    const instance = this.#condemned(state)?.server.instance;
    const last = this.#watches.get('last')?.series.last;
    if (instance === undefined || (last !== undefined && last.kind !== 'passing')) return [];
    const veto: Veto = last ? { kind: 'refused', reason: 'it answers again' } : { kind: 'wait' };
    return state
      .ordersFor(instance, self)
      .filter(isPlainStop)
      .map(({ id }) => [id, veto]);
  }

  /** The own server, if it is costly and is to be stopped because it did not answer this node. */
  #condemned(state: ClusterState): Target | undefined {
    const target = this.#lastOwn;
    if (target === undefined) return undefined;
    const { instance, node, assignment, role } = target.server;
    const server = state.instance(instance, node);
    if (
      server?.failed?.check !== 'health' ||
      server.assignment !== assignment ||
      server.role !== role
    )
      return undefined;
    const incident = incidentOf(
      healthOf(state, this.#check.subject),
      target.isCopy ? node : undefined,
    );
    if (incident === undefined || !isStopping(incident) || incident.isOutside) return undefined;
    const members = incident.restarted ?? [];
    const patience =
      this.#patience(state, target, incident.step === 'move') ??
      patienceWithMembers(state, members, false);
    return patience && target;
  }

  #patience(state: ClusterState, { server }: Target, isMoved: boolean): Patience | undefined {
    return patienceWithServer(state, this.#check, {
      isPromoted: server.role === 'promoted',
      isMoved,
    });
  }

  /** The copies in their turn of an update that have answered. Those of one node share its ports, so one answers for all. */
  #firstAnswers(state: ClusterState): readonly (HealthNews & { readonly kind: 'answers' })[] {
    const watch = this.#watches.get('own');
    if (state.updates === undefined || watch?.series.hasPassed !== true) return [];
    const facts = state.facts();
    return workingCopies(this.#check.server, facts).flatMap(({ instance, node, assignment }) =>
      node === watch.target.server.node && assignment && awaitsAnswer(facts, instance, assignment)
        ? [{ kind: 'answers', instance, assignment } as const]
        : [],
    );
  }

  #trial({ self }: NodeContext): Target | undefined {
    const { holder } = this.#placement;
    const { passed = [] } = this.#status ?? {};
    const isOpen =
      this.#check.runs !== 'once' && passed.includes('owner') && !passed.includes('own');
    if (!isOpen || holder?.server.node !== self) return undefined;
    return { ...holder, vantage: 'own', address: this.#check.ownAddress };
  }

  #presentDoubt(): number {
    const { holder } = this.#placement;
    if (holder === undefined) return 0;
    const failing = this.#sightings.filter(
      (it) =>
        it.node === holder.server.node &&
        it.run === holder.run &&
        it.result !== 'passed' &&
        (isFailing(it) || it.by === it.node),
    );
    const incident = incidentOf(this.#status);
    return Math.max(incident?.isDown ? incident.index : 0, ...failing.map(({ index }) => index));
  }

  /** Whether this node says so when its check passes, while there is a doubt. Of many standbys only a few do. */
  #isAsked(side: Side, { self }: NodeContext): boolean {
    const { servers, holder } = this.#placement;
    if (side === 'other' || holder?.server.node === self) return true;
    const standbys = servers.filter((target) => target !== holder).slice(0, 3);
    return standbys.some(({ server }) => server.node === self);
  }

  /** Returns whether the target is another one. */
  #aim(side: Side, target: Target | undefined, context: NodeContext): boolean {
    const before = this.#watches.get(side)?.target;
    const keyOf = (item: Target | undefined): string =>
      `${item?.server.node} ${item?.run} ${item?.vantage}`;
    const isSame = keyOf(before) === keyOf(target);
    if (target === undefined) {
      if (this.#watches.delete(side))
        context.emit(healthProtocol.call({ key: this.#key(side), asking: undefined }));
      return !isSame;
    }
    const kept = isSame ? this.#watches.get(side) : undefined;
    const watch = kept ?? { series: new CheckSeries(context.now), asking: undefined, confirmed: 0 };
    this.#watches.set(side, { ...watch, target });
    return !isSame;
  }

  #key(side: Side): string {
    return `${this.#check.subject} ${side}`;
  }

  #ask(side: Side, watch: Watch, state: ClusterState, context: NodeContext): void {
    const { target, series } = watch;
    const doubt = this.#doubt;
    const isUrgent = doubt !== 0 && doubt !== watch.confirmed && this.#isAsked(side, context);
    const { timeoutMs, ...timing } = series.next(this.#check, isUrgent, context.now);
    const question = questionOf({ ...this.#check, timeoutMs }, target.address);
    const peer = side === 'other' ? (state.member(target.server.node)?.addresses ?? []) : undefined;
    const id = this.#nextId();
    const account = timing.repeat && this.#account(side, watch, state);
    watch.asking = { id, doubt, account };
    const instance = side === 'own' ? target.server.instance : undefined;
    const links = linksOf(this.#check, state, target.server.node);
    const lateMs = this.#lateMs(state, target, links.length > 0);
    const members = instance && links.map((it) => it.instance);
    const asking = { id, question, ...timing, account, peer, instance, members, lateMs };
    context.emit(healthProtocol.call({ key: this.#key(side), asking }));
  }

  /** The times of a verdict and of an update assume the full rate, so only a server that nothing is suspected of is asked less often. */
  #account(side: Side, { target }: Watch, state: ClusterState): Account {
    const { server, written, floating } = this.#check;
    const isSuspect =
      this.#doubt !== 0 ||
      this.#sightings.some(isFailing) ||
      this.#suspectUntil !== undefined ||
      (this.#status?.incidents.length ?? 0) > 0 ||
      state.updates?.some(({ primitives }) => primitives.includes(server));
    if (isSuspect || (side !== 'other' && written.everyMs !== undefined)) return 'exempt';
    return side === 'other' || (target.isCopy && floating !== undefined) ? 'others' : 'own';
  }

  /** How long after its timeout an answer is still a sign of life. A written timeout is final. */
  #lateMs(state: ClusterState, target: Target, hasChain: boolean): number | undefined {
    const { written, timeoutMs } = this.#check;
    if (written.timeoutMs !== undefined) return undefined;
    return Math.max(STRAIN_FACTOR * timeoutMs, this.#patience(state, target, hasChain)?.ms ?? 0);
  }

  /** Undefined: the log has what this node gets. */
  #sightingNews(side: Side, context: NodeContext): Wanted | undefined {
    const { self, now } = context;
    const isOwn = side === 'own';
    const logged = this.#sightings.find(({ by, node }) => by === self && (node === self) === isOwn);
    const watch = this.#watches.get(side);
    const isStarting = isOwn && this.#isStarting(context);
    const seen = isStarting ? watch?.series.last : watch?.series.seen;
    const withdrawal = logged && { news: { kind: 'sighting', isOwn } as const, agoMs: 0 };
    if (watch === undefined || seen === undefined) {
      // A server that did not answer counts as such until it does, also through a restart.
      const isKept =
        logged !== undefined && (isOwn ? isFailing(logged) : logged.run === watch?.target.run);
      return isKept ? undefined : withdrawal;
    }
    const { server, vantage, run } = watch.target;
    const result = resultOf(seen, isStarting);
    const isLogged = logged?.result === result && logged.run === run && logged.vantage === vantage;
    if (result === 'passed') {
      const isWanted = this.#doubt !== 0 && vantage !== 'owner' && this.#isAsked(side, context);
      const isCertain =
        watch.series.last?.kind === 'passing' && (isLogged || watch.confirmed === this.#doubt);
      if (!isWanted || !isCertain) return withdrawal;
    }
    if (isLogged) return undefined;
    const cause = seen.kind === 'failing' ? seen.cause : undefined;
    const sighting = { node: server.node, vantage, run, result, cause, text: seen.text };
    return { news: { kind: 'sighting', isOwn, sighting }, agoMs: msBetween(seen.since, now) };
  }

  /** Whether the own server is within its `start-period`, and has not answered yet. */
  #isStarting({ wallMs, now, state }: NodeContext): boolean {
    const server = this.#watches.get('own')?.target.server;
    if (server === undefined || this.#answeredUnder === server.assignment) return false;
    // Only the checks after that time count for `fall`.
    const { startPeriodMs, fall } = this.#check;
    const restartedMs =
      this.#restartedAt === undefined ? Infinity : msBetween(this.#restartedAt, now);
    const periodMs = startPeriodOf(this.#check, this.#status, server, state);
    const graceMs = Math.max(periodMs - (wallMs - server.sinceMs), startPeriodMs - restartedMs);
    const leftMs = graceMs + fall * roundMs(this.#check);
    if (leftMs > 0) this.#deadline = earliest(this.#deadline, addMs(now, Math.ceil(leftMs)));
    return leftMs > 0;
  }

  #chain(
    { target }: Watch,
    state: ClusterState,
    { self: node, wallMs }: NodeContext,
  ): Chain | undefined {
    const config = state.actingConfig;
    const signs = this.#signs.present;
    if (signs === undefined || config === undefined) return undefined;
    const links = linksOf(this.#check, state, node).map((link) => ({
      ...link,
      sign: signs[link.instance],
      isHeld: configuredHold(config, { ...link, node }, wallMs) !== undefined,
    }));
    const isPromoted = target.server.role === 'promoted';
    const worth = (members: readonly Link[]): Patience | undefined =>
      patienceWithMembers(
        state,
        members.map((it) => it.resource),
        isPromoted,
      );
    return links.length === 0 ? undefined : new Chain(links, this.#check.server, worth);
  }

  #rule(state: ClusterState, context: NodeContext): Wanted | undefined {
    const { self, now, wallMs } = context;
    const watch = this.#watches.get('own');
    if (watch === undefined || state.actingConfig === undefined) return undefined;
    const { target, series } = watch;
    const ruling = this.#judge.rule({
      self,
      now,
      wallMs,
      config: state.actingConfig,
      check: this.#check,
      status: this.#status,
      placement: this.#placement,
      target,
      series,
      sightings: this.#sightings.filter(({ by }) => isWorking(context, by)),
      observers: this.#placement.observers.filter((node) => isWorking(context, node)),
      doubtedAt: this.#doubtedAt,
      isConfirmed: watch.confirmed === this.#doubt,
      hasAnswered: this.#answeredUnder === target.server.assignment,
      isStarting: this.#isStarting(context),
      patience: (isMoved) => this.#patience(state, target, isMoved),
      chain: this.#chain(watch, state, context),
      refusal: (members) => this.#guard.refusal(members, state, context),
      hasOtherNode: workersOf(state).some(
        (node) => node !== self && state.config?.nodes[node]?.standby !== true,
      ),
    });
    this.#deadline = earliest(this.#deadline, this.#judge.deadline());
    return ruling;
  }
}

/** The subject of the check that has made a call with this key. */
export function subjectOf(key: string): ResourceId {
  return key.slice(0, key.lastIndexOf(' ')) as ResourceId;
}

/** The reports of a node that is silent or behind may be old. */
function isWorking(context: NodeContext, node: NodeId): boolean {
  return !isSilent(context, node) && !isBehind(context, node);
}
