import type { FencingReport } from '../../../api/fencing-report.ts';
import {
  API_VERSION,
  type LinkReport,
  type LogTrouble,
  type PeerReport,
  type StatusReport,
} from '../../../api/requests.ts';
import { type Instant, msBetween } from '../../../base/instant.ts';
import { defaultOptions } from '../../../model/config.ts';
import { isAloneBy } from '../../../model/event-order.ts';
import { canFence, mayLookAt, noFencing } from '../../../model/fencing/fencing.ts';
import { certainEndMs } from '../../../model/fencing/watchdog.ts';
import type { NodeId } from '../../../model/ids.ts';
import { AGE_LIMIT_MS } from '../../../model/nodes/progress.ts';
import { firstStarts } from '../../../model/resources/first-start.ts';
import { withUnfitReasons } from '../../../model/resources/fitness.ts';
import { internalParts } from '../../../model/resources/internal-parts.ts';
import { mayHaveUnprobed } from '../../../model/runs/unprobed.ts';
import { heldByStorm } from '../../fencing/fence-step.ts';
import type { PeerView } from '../../membership/heart-protocol.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { RETURN_MS } from '../alone/interim-plan.ts';
import type { NodeContext } from '../context.ts';
import { featureNodes } from '../feature-node.ts';
import { mayStop } from '../leader/leave-check.ts';
import { recentPlan } from '../leader/planning.ts';
import { lastVoters } from '../log/voters-reached.ts';
import { isWitness } from '../witness-role.ts';
import { patientNodes } from '../work/own-patience.ts';
import { assumedReport } from './assumed-report.ts';
import { pairReport } from './pair-status.ts';
import { sparedNodes } from './spared-nodes.ts';

/** Even slow heartbeats name a new incarnation within this time. */
const JOIN_HEARD_MS = 4000;

/** What a node knows beside its applied state. */
export interface OwnKnowledge
  extends Pick<StatusReport, 'twoNode' | 'interim' | 'own' | 'ownReset' | 'progress'> {
  readonly removedBy: NodeId | undefined;
  readonly isOutdated: boolean;
  readonly logTroubles: readonly LogTrouble[];
  readonly refusedEntries: readonly string[];
  readonly peersLateMs: number | undefined;
  /** The state by which it acts while it continues alone. */
  readonly assumed: ClusterState | undefined;
  readonly hearsForMs: (node: NodeId) => number;
}

/** Everything that `status` and similar commands show, from this node's own applied state and its heart's view. */
export function statusReport(
  context: NodeContext,
  incarnation: number,
  trouble: readonly string[],
  {
    twoNode,
    interim,
    own,
    ownReset,
    progress,
    removedBy,
    isOutdated,
    logTroubles,
    refusedEntries,
    peersLateMs,
    hearsForMs,
    assumed,
  }: OwnKnowledge,
): StatusReport {
  const { state, view } = context;
  const planned = recentPlan(context);
  const options = state.actingConfig?.options ?? defaultOptions;
  const patience = patientNodes(state).filter(({ ms }) => ms > options.detectMinMs);
  const metrics = [...state.sections.all].flatMap(
    ({ section, state: own }) => section.metrics?.(own) ?? [],
  );
  const pair = planned && pairReport(context, planned);
  const internal = state.config === undefined ? [] : internalParts(state.config);
  const logged: StatusReport = {
    apiVersion: API_VERSION,
    version: context.version,
    cluster: state.config?.name ?? '',
    clusterId: state.clusterId,
    self: context.self,
    configVersion: state.configVersion,
    raft: { ...raftReport(context), ...(isOutdated ? { outdated: true } : {}) },
    ...(logTroubles.length === 0 ? {} : { logTroubles }),
    ...(refusedEntries.length === 0 ? {} : { refusedEntries }),
    lease: {
      standing: view?.leaseMs !== undefined,
      incarnation,
      leftMs: view?.leaseMs,
    },
    failover: failoverTimes(context, patience),
    ...(patience.length > 0 && { patience }),
    links: linkReports(context),
    peers: peerReports(context, hearsForMs),
    ...(peersLateMs === undefined ? {} : { peersLateMs }),
    progress,
    options,
    nodes: state.config?.nodes ?? {},
    resources: state.config?.resources ?? [],
    ...(internal.length > 0 && { internalParts: internal }),
    ...(state.config?.defaults === undefined ? {} : { defaults: state.config.defaults }),
    facts: withUnfitReasons(state.facts()),
    leaving: state.leaving,
    assignments: planned?.plan.assignments ?? [],
    actions: planned?.plan.actions ?? [],
    bans: planned?.plan.bans ?? [],
    ...(planned?.plan.updates && { updates: planned.plan.updates }),
    ...(planned?.lastNodes.length ? { lastNodes: planned.lastNodes } : {}),
    ...sparedNodes(progress, context),
    ...firstStartReport(context),
    ...unprobedReport(context, planned?.settled === false),
    ...newcomerReport(context),
    fencing: fencingReport(context),
    ...featureReports(context, assumed),
    ...(metrics.length === 0 ? {} : { metrics }),
    ...(context.state.dueVerdicts && { awaitsVerdicts: true }),
    settled: planned?.settled ?? false,
    mayStop: mayStop(context),
    trouble,
    ...(twoNode === undefined ? {} : { twoNode }),
    ...(pair === undefined ? {} : { pair }),
    ...(own === undefined ? {} : { own }),
    ...(ownReset === undefined ? {} : { ownReset }),
    ...(removedBy && { removedBy }),
    wallMs: context.wallMs,
  };
  if (interim === undefined || assumed === undefined) return logged;
  return { ...logged, interim: { ...interim, assumed: assumedReport(logged, assumed) } };
}

function firstStartReport({ state, wallMs }: NodeContext): Pick<StatusReport, 'firstStarts'> {
  const history = () => state.eventsAfter(0, Number.POSITIVE_INFINITY);
  const clones = firstStarts(state.config?.resources ?? [], state.facts(), history, wallMs);
  return clones.length === 0 ? {} : { firstStarts: clones };
}

/** The probes on a member that is behind are in no plan until it has caught up. */
function unprobedReport(
  { state, self }: NodeContext,
  isPlanned: boolean,
): Pick<StatusReport, 'unprobed'> {
  const { runs = [] } = state.facts();
  const places = [...state.unprobedCopies(), ...runs.filter(({ isUnprobed }) => isUnprobed)];
  const unprobed = [...new Set(places.map(({ node }) => node))].filter((node) => {
    const { presence, behind } = state.member(node) ?? {};
    return node !== self && presence === 'joined' && (isPlanned || behind !== undefined);
  });
  return unprobed.length === 0 ? {} : { unprobed };
}

function newcomerReport({ state, self }: NodeContext): Pick<StatusReport, 'newcomers'> {
  if (state.newcomers.size === 0) return {};
  const newcomers = state.members().flatMap((member) => {
    const { node, presence } = member;
    const mayRun =
      presence === 'joined' ||
      node === self ||
      state.disarmed?.unarmed.includes(node) ||
      (member.behind !== undefined && mayHaveUnprobed(member));
    const lacking = mayRun ? state.lackingProbes(node) : [];
    const resources = lacking.filter((id) => state.newcomers.has(id));
    return resources.length === 0 ? [] : { node, resources };
  });
  return newcomers.length === 0 ? {} : { newcomers };
}

function featureReports(
  context: NodeContext,
  assumed: ClusterState | undefined,
): Partial<StatusReport> {
  return Object.assign({}, ...featureNodes.map((feature) => feature.report?.(context, assumed)));
}

function raftReport(context: NodeContext): StatusReport['raft'] {
  const status = context.raft.status(context.now);
  const { voters, learners } = lastVoters(context);
  return {
    role: voters.includes(context.self) ? status.role : 'learner',
    term: status.term,
    leader: status.leader,
    quorate: status.leader !== undefined,
    voters,
    learners,
    commitIndex: status.commit,
    appliedIndex: status.applied,
    lastIndex: status.lastIndex,
    ...(status.leader === undefined && { lastTerm: context.raft.lastTerm }),
    ...(context.stalledMs === undefined ? {} : { stalledMs: context.stalledMs }),
  };
}

/** Computed from the present grants: after which silence a node is lost, and when others may take over. */
function failoverTimes(
  context: NodeContext,
  patience: NonNullable<StatusReport['patience']>,
): StatusReport['failover'] {
  const options = context.state.config?.options ?? defaultOptions;
  const peers = context.view?.peers ?? [];
  const longest = (some: readonly PeerView[]): number =>
    Math.max(options.detectMinMs, ...some.map(({ grantMs }) => grantMs));
  const detectMs = Math.max(longest(peers), ...patience.map(({ ms }) => ms));
  const ends = context.state
    .members()
    .filter(({ presence, node }) => presence === 'joined' && !isWitness(context, node))
    .map(certainEndMs);
  const others = peers.filter(({ node }) => !patience.some((it) => it.node === node));
  const isMixed = patience.length > 0 && patience.length < ends.length;
  const usual = isMixed && { usualDetectMs: longest(others) };
  return { detectMs, takeoverMs: detectMs + Math.max(options.selfStopMs, ...ends), ...usual };
}

export function linkReports(context: NodeContext): readonly LinkReport[] {
  return (context.view?.peers ?? []).flatMap((peer) =>
    peer.links.map((link) => ({ peer: peer.node, ...link })),
  );
}

function peerReports(
  context: NodeContext,
  hearsForMs: OwnKnowledge['hearsForMs'],
): readonly PeerReport[] {
  const { voters } = context.raft.configurationStatus().configuration;
  const isSlow = (node: NodeId): boolean => {
    const both = [context.self, node];
    return both.some((one) => isWitness(context, one)) || !both.some((one) => voters.includes(one));
  };
  // A new heart may hear a peer by its acks, seconds before its first slow heartbeat.
  const isUntold = ({ node, heard, forMs, agent, incarnation, hears }: PeerView): boolean =>
    heard &&
    !agent &&
    incarnation === 0 &&
    hears.length === 0 &&
    forMs <= JOIN_HEARD_MS &&
    isSlow(node);
  return (context.view?.peers ?? []).map((peer) => ({
    ...aheadOf(context, peer.node),
    node: peer.node,
    ...hearing(peer, context.now),
    agent: peer.agent || isUntold(peer),
    hears: peer.hears,
    ...(isSlow(peer.node) ? {} : { hearsForMs: Math.round(hearsForMs(peer.node)) }),
    grantMs: peer.grantMs,
    ...(peer.reportsLate ? { reportsLate: true as const } : {}),
    ...(hasRejoined(context, peer) ? { hasRejoined: true as const } : {}),
    ...(isReturning(context, peer) ? { isReturning: true as const } : {}),
    ...(peer.heard && peer.incarnation === 0 && !isUntold(peer)
      ? { isOutside: true as const }
      : {}),
  }));
}

/**
 * After a stall of this node, or late heartbeats, its heart waits for peers that may have been gone for long. The silence
 * that is shown includes the stall.
 */
function hearing(
  { heard, forMs, overdueMs = 0, lastAt }: PeerView,
  now: Instant,
): Pick<PeerReport, 'heard' | 'forMs'> {
  if (heard && overdueMs < AGE_LIMIT_MS) return { heard, forMs };
  const silentMs = lastAt === undefined ? 0 : msBetween(lastAt, now);
  return { heard: false, forMs: Math.max(heard ? overdueMs : forMs, silentMs) };
}

function hasRejoined({ state }: NodeContext, { node, incarnation }: PeerView): boolean {
  return incarnation > (state.member(node)?.incarnation ?? incarnation);
}

/** The report of the end of its time alone may be lost, so the time is limited. */
function isReturning({ state }: NodeContext, { node, heard, forMs }: PeerView): boolean {
  if (!heard || forMs > RETURN_MS || state.members().length !== 2) return false;
  return isAloneBy(state.eventsAfter(0, Number.POSITIVE_INFINITY), node);
}

/** Undefined if there is no device and no node was ever to be fenced. */
function fencingReport({ state, wallMs }: NodeContext): FencingReport | undefined {
  const { fencing: status, config } = state;
  if (config?.fencing === undefined && status.requests.length === 0) return undefined;
  const fencing = config?.fencing ?? noFencing;
  const members = state.members();
  const nodes = members.map(({ node }) => node);
  return {
    devices: fencing.devices.map((device) => ({
      id: device.id,
      agent: device.agent,
      ...(device.disks === undefined ? {} : { disks: device.disks }),
      nodes: device.targets.map(({ node }) => node),
      runners: nodes.filter((node) => mayLookAt(device, node)),
      checkEveryMs: device.checkEveryMs,
    })),
    action: fencing.action,
    unfenceable: nodes.filter((node) => !fencing.devices.some((device) => canFence(device, node))),
    status,
    held: heldByStorm(status.requests, fencing, members, wallMs).map(({ id }) => id),
  };
}

function aheadOf(context: NodeContext, node: NodeId): Pick<PeerReport, 'clockAheadMs'> {
  const clockAheadMs = context.clockAheadMs(node);
  return clockAheadMs === undefined ? {} : { clockAheadMs };
}
