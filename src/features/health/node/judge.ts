import { addMs, earliest, type Instant, latest, msBetween } from '../../../base/instant.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { HealthCheck } from '../../../model/health/health-checks.ts';
import {
  type HealthHold,
  type HealthStatus,
  type HealthVerdict,
  type Incident,
  type IncidentNews,
  incidentOf,
  type Sighting,
  standbyPortOf,
} from '../../../model/health/health-status.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Patience } from '../../../model/patience/patience.ts';
import { onFailOf } from '../../../model/resources/on-fail.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { isSpared } from './alike-copies.ts';
import type { Chain } from './chain.ts';
import type { CheckSeries } from './check-series.ts';
import { type Repair, repairOf } from './repair.ts';
import type { Placement, Target } from './targets.ts';
import { diagnose, type Evidence, type Fault, type Means, remedy } from './verdict.ts';

/** Time for a report to pass through the log. */
const REPORT_MS = 300;
/** A move that has not begun after this time has found no node. */
const MOVE_MS = 2000;
/** A server that the cluster cannot repair counts as answering only after this time, so that it does not fill the history. */
const RISE_MS = 5000;
/** An incident ends after answers for this time: the repair has helped. */
export const HEALTHY_MS = 60_000;
/** The same with the brake on, because an overload comes in waves. */
export const BRAKED_MS = 300_000;

/** All that the node of a server knows. */
export interface Case {
  readonly self: NodeId;
  readonly now: Instant;
  readonly wallMs: number;
  readonly config: ClusterConfig;
  readonly check: HealthCheck;
  readonly status: HealthStatus | undefined;
  readonly placement: Placement;
  readonly target: Target;
  readonly series: CheckSeries;
  /** The reports of the nodes that work. */
  readonly sightings: readonly Sighting[];
  /** The observers that work. */
  readonly observers: readonly NodeId[];
  /** Since when the nodes are asked for their opinion; undefined: no check fails. */
  readonly doubtedAt: Instant | undefined;
  /** A check of this node has passed that began after the last report of a failure. */
  readonly isConfirmed: boolean;
  readonly hasAnswered: boolean;
  readonly isStarting: boolean;
  readonly hasOtherNode: boolean;
  /** The wait before a restart of the server, or before a move that stops it. */
  readonly patience: (isMoved: boolean) => Patience | undefined;
  /** Undefined: the last check has not failed, or the server has no group with other services. */
  readonly chain: Chain | undefined;
  /** Why the guard does not let these members be stopped. */
  readonly refusal: (members: readonly ResourceId[]) => string | undefined;
}

export interface Ruling {
  readonly news: IncidentNews;
  readonly agoMs: number;
}

/** Applies the rules of `verdict.ts` to the server on this node, and keeps the times that they need. */
export class Judge {
  #deadline: Instant | undefined;
  #incident: { readonly index: number; readonly seenAt: Instant } | undefined;

  /** When the ruling may change although nothing else does. */
  deadline(): Instant | undefined {
    return this.#deadline;
  }

  /** What belongs in the log now. */
  rule(known: Case): Ruling | undefined {
    const { self, now, check, status, target, series } = known;
    this.#deadline = undefined;
    const { isCopy } = target;
    // A copy that has got the address continues in the incident of the service.
    const former = isCopy ? undefined : incidentOf(status, self);
    if (former !== undefined)
      return { news: { kind: 'over', isCopy: true, follows: former.index }, agoMs: 0 };
    const incident = incidentOf(status, isCopy ? self : undefined);
    // A server that listens on the floating address alone cannot be checked as a standby.
    if (isCopy && check.floating !== undefined && !status?.passed.includes('own')) return undefined;
    const follows = incident?.index ?? 0;
    if (this.#incident?.index !== follows) this.#incident = { index: follows, seenAt: now };
    const { seenAt } = this.#incident;
    const diagnosis = diagnose(this.#evidence(known, incident, seenAt));
    if (diagnosis === 'open') return undefined;
    if (diagnosis !== 'up') return this.#down(diagnosis, isCopy, incident, seenAt, known);
    if (incident === undefined) return undefined;
    const { last } = series;
    // Other nodes get answers, although this one may not.
    const since = last?.kind === 'passing' ? last.since : seenAt;
    if (incident.isDown) {
      const isRepaired = incident.step === 'restart' || incident.step === 'move';
      if (!isRepaired && !this.#hasLasted(since, RISE_MS, now)) return undefined;
      const isMeasured = last?.kind === 'passing' && !incident.isOutside;
      return {
        news: { kind: 'up', isCopy, follows },
        agoMs: isMeasured ? msBetween(since, now) : 0,
      };
    }
    const isOver = this.#hasLasted(
      latest(since, seenAt),
      incident.isBraked ? BRAKED_MS : HEALTHY_MS,
      now,
    );
    return isOver ? { news: { kind: 'over', isCopy, follows }, agoMs: 0 } : undefined;
  }

  #evidence(known: Case, incident: Incident | undefined, seenAt: Instant): Evidence {
    const { self, status, target, sightings, observers, series } = known;
    const isHolder = target.vantage === 'owner';
    const others = sightings.filter(
      ({ by, node, run }) =>
        isHolder && observers.includes(by) && node === self && run === target.run,
    );
    const own = this.#own(known);
    // An answer on this node ends an outage, unless this node had answers during it.
    const isAsking =
      own.kind !== 'passing' ||
      others.length > 0 ||
      (incident?.isDown === true && incident.isOutside);
    const isMissing = isHolder && isAsking && others.length < observers.length;
    const askedAt =
      series.seen?.kind === 'passing' && incident?.isDown
        ? latest(seenAt, series.seen.since)
        : seenAt;
    return {
      self,
      own,
      others,
      isAwaited: isMissing && !this.#isWaitOver(known, askedAt),
      wasReached: status?.passed.includes('others') === true,
    };
  }

  #own({ series, check, now, isStarting, isConfirmed, doubtedAt }: Case): Evidence['own'] {
    const { seen, last } = series;
    if (seen === undefined || seen.kind !== last?.kind || seen.kind === 'slow')
      return { kind: 'unsure' };
    if (isStarting) return { kind: 'starting' };
    if (seen.kind === 'failing') return seen;
    if (seen.kind === 'blind') return { kind: 'blind' };
    // The others need this long to find an outage that has ended, and to take their reports back.
    const settleMs = (check.fall + 1) * roundMs(check) + REPORT_MS;
    const isSteady =
      doubtedAt !== undefined && isConfirmed && this.#hasLasted(seen.since, settleMs, now);
    return { kind: 'passing', isSteady, isSlow: series.isStrained(now) };
  }

  /** Whether the other nodes have had the time for a whole series of checks. */
  #isWaitOver({ check, doubtedAt, now, series: { seen } }: Case, askedAt: Instant): boolean {
    if (doubtedAt === undefined) return false;
    // Their reports are withdrawn between two waves of one outage, so each wave has its own wait.
    const since = seen?.kind === 'failing' ? latest(askedAt, seen.since) : askedAt;
    return this.#hasLasted(latest(doubtedAt, since), seriesMs(check), now);
  }

  #down(
    fault: Fault,
    isCopy: boolean,
    incident: Incident | undefined,
    seenAt: Instant,
    known: Case,
  ): Ruling | undefined {
    const { self, now, check, target, series, config } = known;
    const isSame = incident?.isDown === true && incident.node === self;
    if (
      isSame &&
      incident.step === 'move' &&
      incident.isMoveTried &&
      !this.#hasLasted(seenAt, MOVE_MS, now)
    )
      return undefined;
    // Of copies that fail simultaneously, the last in the log then knows of all others.
    if (isCopy && !known.sightings.some((it) => it.by === self && it.node === self))
      return undefined;
    const refuge = isCopy ? 'none' : this.#refuge(known, isSame, seenAt);
    if (refuge === undefined) return undefined;
    const { instance, assignment } = target.server;
    const onFail = onFailOf(config, { instance, action: 'monitor' });
    const isProven = fault.isOutside || known.status?.passed.includes(target.vantage) === true;
    const chain = fault.isOutside ? undefined : known.chain;
    const holdOf = (
      member: Pick<Target['server'], 'instance'> | undefined,
    ): HealthHold | undefined =>
      member && configuredHold(config, { ...member, node: self }, known.wallMs);
    const hold = isProven ? (holdOf(target.server) ?? holdOf(chain?.suspect)) : 'never-passed';
    const means = {
      self,
      hold,
      refuge,
      isSpared: isSpared(known, fault),
      movesFirst: onFail === 'move',
      hasAnswered: known.hasAnswered,
      hasBackEnds: chain?.hasBackEnds,
    } as const;
    const agoMs = fault.isOutside ? outsideMs(known) : msBetween(series.seen?.since ?? now, now);
    // The times of other nodes depend on wall clocks, so they count from the arrival of their report.
    const knownAt = (fault.isOutside ? known.doubtedAt : undefined) ?? series.begunAt;
    const since = latest(addMs(now, -Math.ceil(agoMs)), knownAt);
    const wanted = remedy(fault, incident, means);
    const repair = repairOf(wanted, fault, refuge, { ...known, chain });
    const delay = repair && this.#delay(repair, since, known);
    const next = delay ?? { step: wanted.step, hold: wanted.hold, restarted: repair?.restarted };
    const { cause, ...found } = fault;
    const verdict: HealthVerdict = { ...found, ...next, backEnd: chain?.backEnd };
    if (isSame && isRepeated(verdict, incident)) return undefined;
    // A copy that keeps running finds a firewall for all packets by its own check.
    const isClosed = fault.isOutside || (cause === 'no-connection' && check.runs === 'once');
    const news = {
      kind: 'down',
      isCopy,
      follows: incident?.index ?? 0,
      verdict,
      instance,
      assignment,
      ...(delay === undefined && repair?.stops),
      isClosed: isClosed || undefined,
    } as const;
    return { news, agoMs };
  }

  /** A step that stops the server waits until the fault has outlasted the patience, and for the guard. */
  #delay(
    { patience, members }: Repair,
    since: Instant,
    known: Case,
  ): Pick<HealthVerdict, 'step' | 'hold' | 'patience' | 'refusal'> | undefined {
    if (patience !== undefined && !this.#hasLasted(since, patience.ms, known.now))
      return { step: 'watch', hold: 'patience', patience };
    const refusal = known.refusal(members);
    return refusal === undefined ? undefined : { step: 'watch', hold: 'last-copy', refusal };
  }

  /** Undefined: a standby still has time to report. */
  #refuge(known: Case, isDown: boolean, seenAt: Instant): Means['refuge'] | undefined {
    const { self, now, wallMs, check, status, placement, sightings, target } = known;
    if (check.runs === 'once') return known.hasOtherNode ? 'cold' : 'none';
    const standbys = placement.servers
      .map(({ server }) => server.node)
      .filter((node) => node !== self);
    if (standbys.length === 0 || check.floating === undefined) return 'none';
    // The address follows the promoted copy, so a restart of that must come first.
    const refuge = target.server.role === 'promoted' ? 'cold' : 'standby';
    const open = standbys.filter((node) => standbyPortOf(status, node)?.failure === undefined);
    if (open.length === 0) return 'silent-standbys';
    if (status?.passed.includes('own') !== true) return refuge;
    const reports = open.map((node) => sightings.find((it) => it.by === node && it.node === node));
    const passed = reports.flatMap((it) => (it?.result === 'passed' ? [wallMs - it.sinceMs] : []));
    if (isDown && passed.length > 0) {
      // After a fault of all copies the standby may just be the first to recover.
      const since = addMs(now, -Math.max(...passed));
      return this.#hasLasted(since, 2 * roundMs(check), now) ? refuge : undefined;
    }
    if (passed.length > 0) return refuge;
    if (!reports.includes(undefined)) return 'silent-standbys';
    if (!this.#isWaitOver(known, seenAt)) return undefined;
    // A standby that has not reported a failure by then answers, or is too busy to report.
    return isDown ? 'silent-standbys' : refuge;
  }

  #hasLasted(since: Instant, ms: number, now: Instant): boolean {
    const end = addMs(since, ms);
    if (now < end) this.#deadline = earliest(this.#deadline, end);
    return now >= end;
  }
}

/** Whether the log has this reason for doing nothing already. */
function isRepeated({ hold, patience, backEnd }: HealthVerdict, before: Incident): boolean {
  const isSameWait =
    patience?.why === before.patience?.why && backEnd?.resource === before.backEnd?.resource;
  return (
    hold !== undefined &&
    hold === before.hold &&
    (hold !== 'patience' || backEnd === undefined || isSameWait)
  );
}

/** The time from the beginning of a failed check to that of the next. */
export function roundMs({ everyMs, timeoutMs }: HealthCheck): number {
  return Math.max(everyMs, timeoutMs);
}

/** For how long the checks of other nodes have failed. */
function outsideMs({ sightings, self, wallMs }: Case): number {
  const times = sightings.filter(
    ({ by, node, result }) => by !== self && node === self && result !== 'blind',
  );
  return Math.max(0, ...times.map(({ sinceMs }) => wallMs - sinceMs));
}

/** The time in which another node makes a whole series of checks, and reports it. */
export function seriesMs(check: HealthCheck): number {
  return check.fall * roundMs(check) + REPORT_MS;
}

/** Why the configuration forbids every repair of a server. */
export function configuredHold(
  config: ClusterConfig,
  { instance, node }: Pick<Target['server'], 'instance' | 'node'>,
  wallMs: number,
): HealthHold | undefined {
  const { managed, maintenance } = settingsOf(config, primitiveOf(instance), wallMs);
  const isFrozen = config.options.maintenance || config.nodes[node]?.maintenance === true;
  if (isFrozen || maintenance || !managed) return 'unmanaged';
  const onFail = onFailOf(config, { instance, action: 'monitor' });
  return onFail === 'ignore' || onFail === 'block' || onFail === 'stop' ? 'on-fail' : undefined;
}
