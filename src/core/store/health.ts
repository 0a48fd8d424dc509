import type { ClusterConfig } from '../../model/config.ts';
import { type HealthCheck, healthChecks, questionKey } from '../../model/health/health-checks.ts';
import {
  type HealthCommand,
  type HealthNews,
  type HealthStatus,
  healthOf,
  type Incident,
  type IncidentNews,
  incidentOf,
  isStopping,
  mustBeOpen,
  ofMembers,
  type StandbyPort,
  type StoppedMember,
} from '../../model/health/health-status.ts';
import { instanceId, type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { runNumberOf } from '../../model/lease/released.ts';
import { CHAIN_LEVEL, CLOSED_PORTS_LEVEL, NEVER_OPEN_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { chainTo, settingsOf } from '../../model/resources/resource-settings.ts';
import { primitivesOf, resourceContains } from '../../model/resources/resources.ts';
import { type Failure, type InstanceStatus, works } from '../../model/status.ts';
import { record } from './event-log.ts';
import { instanceKey } from './instance-key.ts';
import type { State } from './state.ts';
import { noteUpdateCheck } from './updates/update-turns.ts';

type Report<News = HealthNews> = HealthCommand & { readonly news: News; readonly atMs: number };
type Down = IncidentNews & { readonly kind: 'down' };

/** A node reports on a check. The store only keeps the books; `features/health` decides. Late and repeated reports change nothing. */
export function health(state: State, command: Report): Outcome {
  const { node, incarnation, resource, configVersion } = command;
  const member = state.members.get(node);
  const isCurrent = member?.presence === 'joined' && member.incarnation === incarnation;
  const check = checkIn(state.config, resource);
  if (!isCurrent || check === undefined || configVersion !== state.configVersion) return unchanged;
  if (noteUpdateCheck(state, command)) return applied;
  const next = statusAfter(state, healthOf(state, resource) ?? firstStatus(check), command);
  if (next === undefined) return unchanged;
  const facts = { members: state.members.list };
  const sightings = ofMembers(next.sightings, ({ by }) => by, facts);
  const incidents = next.incidents.filter((it) => !it.isCopy || state.members.has(it.node));
  const others = (state.health ?? []).filter((status) => status.resource !== resource);
  state.health = [...others, { ...next, sightings, incidents }];
  return applied;
}

function checkIn(config: ClusterConfig | undefined, resource: ResourceId): HealthCheck | undefined {
  return config && healthChecks(config).find(({ subject }) => subject === resource);
}

function firstStatus({ subject: resource, server, floating }: HealthCheck): HealthStatus {
  const lists = { passed: [], sightings: [], incidents: [], avoided: [] };
  return { resource, server, address: floating?.resource, ...lists, outages: 0, downMs: 0 };
}

function statusAfter(
  state: State,
  status: HealthStatus,
  command: Report,
): HealthStatus | undefined {
  const { node, incarnation, news } = command;
  if (news.kind === 'answers') return undefined;
  if (news.kind === 'standby') return afterStandby(state, status, news);
  if (news.kind === 'passed') {
    const { passed } = status;
    return passed.includes(news.vantage)
      ? undefined
      : { ...status, passed: [...passed, news.vantage] };
  }
  if (news.kind === 'sighting') {
    const others = status.sightings.filter(
      (it) => it.by !== node || (it.node === node) !== news.isOwn,
    );
    const sinceMs = command.atMs - (command.agoMs ?? 0);
    const own = news.sighting && {
      ...news.sighting,
      by: node,
      incarnation,
      sinceMs,
      index: state.index,
    };
    return { ...status, sightings: own === undefined ? others : [...others, own] };
  }
  const before = incidentOf(status, news.isCopy ? node : undefined);
  if ((before?.index ?? 0) !== news.follows) return undefined;
  const rest = { ...status, incidents: status.incidents.filter((incident) => incident !== before) };
  if (news.kind === 'down') return afterVerdict(state, rest, before, { ...command, news });
  if (before === undefined) return undefined;
  if (news.kind === 'up') return afterAnswer(state, rest, before, command);
  if (before.isBraked && !before.isDown) {
    record(state, command.atMs, { kind: 'brake-released', resource: status.resource, node });
  }
  return rest;
}

function afterStandby(
  state: State,
  status: HealthStatus,
  { node, failure }: StandbyPort,
): HealthStatus | undefined {
  if (!state.members.has(node)) return undefined;
  if (failure !== undefined && !mustBeOpen(status, node, state.level)) return undefined;
  const others = (status.standbys ?? []).filter((it) => it.node !== node);
  const avoided = status.avoided.map((it) =>
    it.node === node && failure === undefined ? { ...it, isClosed: undefined } : it,
  );
  return { ...status, standbys: [...others, { node, failure }], avoided };
}

function afterVerdict(
  state: State,
  status: HealthStatus,
  before: Incident | undefined,
  { node, incarnation, news, atMs, agoMs = 0 }: Report<Down>,
): HealthStatus | undefined {
  const { instance, assignment, verdict, isCopy, stop } = news;
  const server = state.instances.get(instanceKey(instance, node));
  if (server === undefined || runNumberOf(server) !== assignment || !works(server))
    return undefined;
  const { step, text } = verdict;
  const sinceMs = before?.isDown ? before.sinceMs : atMs - agoMs;
  const incident: Incident = {
    ...verdict,
    isCopy,
    node,
    firstNode: before?.firstNode ?? node,
    isDown: true,
    sinceMs,
    restartedOn: [...(before?.restartedOn ?? []), ...(stop === undefined ? [] : [node])],
    isMoveTried: before?.isMoveTried === true || step === 'move',
    ...((before?.isChainTried || news.isChainTried) && { isChainTried: true }),
    isBraked: before?.isBraked === true || step === 'brake',
    index: state.index,
  };
  const { resource } = status;
  record(state, atMs, {
    kind: 'unanswered',
    resource,
    node,
    isCopy,
    forMs: atMs - sinceMs,
    ...verdict,
  });
  if (stop !== undefined) {
    const what = { instance, node, action: 'monitor', exitCode: 1 } as const;
    const failed: Failure = {
      ...what,
      reason: text,
      atMs,
      check: 'health',
      stopWithinMs: stop.withinMs,
    };
    // It is not among `failures`: their limits would move it again, and leave it stopped in the end.
    state.instances.set(instanceKey(instance, node), { ...server, failed });
    record(state, atMs, { kind: 'failed', ...what, text, uncheckedMs: agoMs });
    for (const other of news.others ?? []) failWith(state, other, failed);
  }
  const isClosed = state.level >= CLOSED_PORTS_LEVEL && news.isClosed;
  const left = { node, incarnation, sinceMs: atMs, text, ...(isClosed && { isClosed }) };
  const avoided = step === 'move' ? [...without(status, node), left] : status.avoided;
  return { ...status, incidents: [...status.incidents, incident], avoided };
}

/** Marks another member of the server's group as failed, unless it has changed since the verdict. */
function failWith(state: State, member: StoppedMember, { node, ...rest }: Failure): void {
  const { instance, assignment, withinMs: stopWithinMs } = member;
  const row = state.instances.get(instanceKey(instance, node));
  if (row === undefined || runNumberOf(row) !== assignment || !works(row)) return;
  const failed = { ...rest, instance, node, stopWithinMs };
  state.instances.set(instanceKey(instance, node), { ...row, failed });
}

function afterAnswer(
  state: State,
  status: HealthStatus,
  before: Incident,
  { node, atMs, agoMs = 0 }: Pick<Report, 'node' | 'atMs' | 'agoMs'>,
): HealthStatus {
  const { isCopy, firstNode } = before;
  const sinceMs = Math.max(before.sinceMs, atMs - agoMs);
  const downMs = sinceMs - before.sinceMs;
  record(state, atMs, { kind: 'answered', resource: status.resource, node, isCopy, downMs, agoMs });
  // A move that has found no node is not needed any more.
  const isMoveTried = before.isMoveTried && node !== firstNode;
  const incident = { ...before, node, isDown: false, sinceMs, isMoveTried, index: state.index };
  const next = { ...status, incidents: [...status.incidents, incident] };
  if (isCopy) return next;
  const counted = {
    outages: status.outages + 1,
    downMs: status.downMs + downMs,
    lastDownMs: downMs,
  };
  return { ...next, ...counted, avoided: without(status, node) };
}

/** A node has declined a stop. If a check had caused it, the server answers again, and the incident has not used its restart. */
export function noteReprieve(state: State, server: InstanceStatus | undefined, atMs: number): void {
  if (server?.failed?.check !== 'health') return;
  const { instance, node } = server;
  state.instances.set(instanceKey(instance, node), { ...server, failed: undefined });
  state.health &&= state.health.map((status) => {
    const before = status.incidents.find((it) => it.node === node && isStopping(it));
    if (status.server !== primitiveOf(instance) || before === undefined) return status;
    if (state.level >= CHAIN_LEVEL) reprieveMembers(state, server);
    const rest = { ...status, incidents: status.incidents.filter((it) => it !== before) };
    const restartedOn = before.restartedOn.filter((it) => it !== node);
    const { isChainTried: _, ...untried } = before;
    return afterAnswer(state, rest, { ...untried, restartedOn }, { node, atMs });
  });
}

/** The members that one verdict has marked share its time. */
function reprieveMembers(state: State, { instance, node, failed }: InstanceStatus): void {
  const group = chainTo(state.config?.resources ?? [], primitiveOf(instance))[1];
  const members = group === undefined ? [] : primitivesOf(group).map(({ id }) => id);
  for (const row of [...state.instances.values()]) {
    const isMarked = row.failed?.check === 'health' && row.failed.atMs === failed?.atMs;
    if (isMarked && row.node === node && members.includes(primitiveOf(row.instance)))
      state.instances.set(instanceKey(row.instance, node), { ...row, failed: undefined });
  }
}

function without({ avoided }: HealthStatus, node: NodeId): HealthStatus['avoided'] {
  return avoided.filter((item) => item.node !== node);
}

/** After a change of the configuration: another question has never passed, and a service that is stopped has no outage. */
export function forgetChangedChecks(state: State, before: ClusterConfig | undefined): void {
  const { config } = state;
  if (state.health === undefined || config === undefined) return;
  const keyOf = (check: HealthCheck | undefined): string | undefined =>
    check && `${check.server} ${check.floating?.resource} ${questionKey(check)}`;
  state.health = state.health
    .filter(({ resource }) => keyOf(checkIn(before, resource)) === keyOf(checkIn(config, resource)))
    .map((status) => {
      const parts = [status.server, status.address ?? status.server];
      const isStopped = parts.some((id) => settingsOf(config, id).targetRole === 'stopped');
      return isStopped ? { ...status, incidents: [] } : status;
    });
}

/** The whole cluster stops, which is no outage. */
export function forgetIncidents(state: State): void {
  state.health &&= state.health.map((status) => ({ ...status, incidents: [] }));
}

/** A node was removed. A new one with the same name must not inherit its faults. */
export function forgetChecksOn(state: State, node: NodeId): void {
  if (state.level < CLOSED_PORTS_LEVEL) return;
  const isElsewhere = (item: { readonly node: NodeId }): boolean => item.node !== node;
  const withoutRestart = (it: Incident): Incident =>
    state.level < NEVER_OPEN_LEVEL
      ? it
      : { ...it, restartedOn: it.restartedOn.filter((on) => on !== node) };
  state.health &&= state.health.map((status) => ({
    ...status,
    sightings: status.sightings.filter((it) => isElsewhere(it) && it.by !== node),
    incidents: status.incidents.filter(isElsewhere).map(withoutRestart),
    avoided: status.avoided.filter(isElsewhere),
    standbys: status.standbys?.filter(isElsewhere),
  }));
}

interface Asked {
  readonly resource: ResourceId | undefined;
  readonly node: NodeId | undefined;
}

/**
 * A cleanup: all repairs may be tried again. An outage keeps its beginning. One that names a node also accepts that its port is
 * closed to the other nodes. Returns whether there was anything to clear.
 */
export function releaseBrakes(state: State, asked: Asked): boolean {
  const isHere = ({ node }: { readonly node: NodeId }): boolean => (asked.node ?? node) === node;
  const isAccepted = ({ node, failure }: StandbyPort): boolean =>
    node === asked.node && failure !== undefined;
  const isTouched = (status: HealthStatus): boolean =>
    isMeant(state, status, asked) &&
    ([...status.incidents, ...status.avoided].some(isHere) ||
      (status.standbys ?? []).some(isAccepted));
  if (!state.health?.some(isTouched)) return false;
  const released = (incident: Incident, status: HealthStatus): readonly Incident[] => {
    if (!isHere(incident)) return [incident];
    const untried = { restartedOn: [], isMoveTried: false, isBraked: false };
    const firstNode = (incident.isCopy ? undefined : holderOf(state, status)) ?? incident.node;
    const { isChainTried: _, ...rest } = incident;
    return incident.isDown ? [{ ...rest, ...untried, firstNode, index: state.index }] : [];
  };
  state.health = state.health.map((status) => {
    if (!isTouched(status)) return status;
    const avoided = status.avoided.filter((item) => !isHere(item));
    const standbys = status.standbys?.flatMap((it): readonly StandbyPort[] => {
      if (!isAccepted(it)) return [it];
      return state.level >= NEVER_OPEN_LEVEL ? [{ node: it.node, isAccepted: true }] : [];
    });
    const incidents = status.incidents.flatMap((it) => released(it, status));
    return { ...status, incidents, avoided, standbys };
  });
  return true;
}

/** The node that has the service or is starting it. After a move, that one may not have reported yet. */
function holderOf(state: State, { address, server }: HealthStatus): NodeId | undefined {
  if (state.level < NEVER_OPEN_LEVEL) return undefined;
  const starts = [...state.orders.values()].filter(({ action }) => action === 'start');
  const owned = [...state.instances.values()].filter(({ assignment }) => assignment !== undefined);
  return [...starts, ...owned].find(({ instance }) => instance === instanceId(address ?? server))
    ?.node;
}

/** A person moves a service to a node that it has left: it must not leave again for the old reason. */
export function trustNode(state: State, resource: ResourceId, node: NodeId): void {
  state.health &&= state.health.map((status) =>
    isMeant(state, status, { resource, node })
      ? { ...status, avoided: without(status, node) }
      : status,
  );
}

function isMeant({ config }: State, status: HealthStatus, { resource }: Asked): boolean {
  if (resource === undefined || resource === status.resource) return true;
  const parts = [status.server, status.address ?? status.server];
  return config !== undefined && parts.some((id) => resourceContains(config, resource, id));
}
