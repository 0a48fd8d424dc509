import type { OwnReport } from '../../../api/seen-status.ts';
import { beyondLease } from '../../../model/beyond-lease.ts';
import { isBound } from '../../../model/clone-shape.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { type InstanceRole, type InstanceStatus, works } from '../../../model/status.ts';
import { ClusterState } from '../../store/cluster-state.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { GateWatch, Stopped } from '../members/gate-watch.ts';
import type { OwnMembership } from '../members/own-membership.ts';
import type { Requests } from '../requests/requests.ts';
import { workOf } from '../work/duties.ts';
import type { OwnWork } from '../work/own-work.ts';

/** The log normally shows a result within milliseconds; the state is not copied for those. */
const LATE_MS = 1000;

/** The parts of a node that know more about its resources than the log. */
export interface OwnSources {
  readonly gates: Pick<GateWatch, 'stopped' | 'isFirstOfBoot' | 'isClosing'>;
  readonly interim: Pick<InterimWork, 'state' | 'takes' | 'leftovers' | 'hasRepaired'>;
  readonly membership: Pick<OwnMembership, 'incarnation' | 'isPuttingDown'>;
  readonly proposals: Pick<PendingProposals, 'waiting'>;
  readonly requests: Pick<Requests, 'reports'>;
  readonly work: Pick<OwnWork, 'runs' | 'startedAhead' | 'stops'>;
}

/**
 * What runs on this node, where the log may be wrong about that: its results have not reached the log, its heart has
 * stopped resources, it continues alone, or its copies have outlived a membership. Undefined: it has its lease, and the log is right.
 */
export function ownReport(
  { gates, interim, membership, proposals, requests, work }: OwnSources,
  context: NodeContext,
): OwnReport | undefined {
  const { self, incarnation, view } = context;
  const stopped = gates.stopped(membership);
  // A former agent may have started copies alone since the boot.
  const stoppedOf = (id: InstanceId): Stopped =>
    stopped === 'everything' && !isExclusive(id) && work.runs.seenRunning.includes(id)
      ? 'incarnation'
      : stopped;
  const state = withLateResults(proposals, context);
  const hasLease = incarnation !== 0 && view?.leaseMs !== undefined && !gates.isClosing;
  const isUsual = hasLease && stopped === 'nothing' && interim.state === undefined;
  const unprobed = (gates.isFirstOfBoot ? [] : state.unprobedCopies())
    .filter(
      ({ node, instance }) =>
        node === self && endBy('incarnation', instance, state, self) !== 'stopped',
    )
    .map(({ instance }) => instance);
  // The assumed state knows nothing of a copy until that is probed.
  const isUnprobed = (instance: InstanceId): boolean =>
    !isExclusive(instance) && interim.state?.instance(instance, self) === undefined;
  const left = interim.leftovers.filter((id) => interim.state === undefined || isUnprobed(id));
  const ending = membership.isPuttingDown ? forgottenByLog(work.runs.seenRunning, context) : [];
  const ahead = work.startedAhead.filter(
    (id) =>
      (state.instance(id, self)?.role ?? 'stopped') === 'stopped' &&
      !interim.takes(id, context) &&
      endBy(stoppedOf(id), id, state, self) !== 'stopped',
  );
  const others = [...new Set([...unprobed, ...left, ...ending, ...ahead])].filter(
    (id) => !work.runs.isStopped(id),
  );
  const isLate = state !== context.state || hasLateNews({ proposals, requests }, context);
  // The failure of such an instance is reported only when the log has its start.
  const isStartLate = (instance: InstanceId): boolean => {
    const late = state.instance(instance, self);
    const logged = context.state.instance(instance, self);
    return late !== undefined && works(late) && late.assignment !== logged?.assignment;
  };
  const endOf = (instance: InstanceId): End => {
    if (work.runs.isStopped(instance) && (incarnation === 0 || isStartLate(instance)))
      return 'stopped';
    const wasShut =
      stopped === 'nothing' && !gates.isClosing && work.runs.isUnseenSinceShut(instance);
    return endBy(wasShut ? 'gate' : stoppedOf(instance), instance, state, self);
  };
  const hasEnded = (item: InstanceStatus): boolean =>
    works(item) && after(endOf(item.instance), item).role !== item.role;
  if (isUsual && !isLate && others.length === 0 && !state.instancesOn(self).some(hasEnded)) {
    return undefined;
  }
  const isInterim = ({ instance }: { readonly instance: InstanceId }): boolean =>
    interim.takes(instance, context) && !isUnprobed(instance);
  const usual = partOf(
    state,
    self,
    (item) => !isInterim(item) && ![...left, ...ahead].includes(item.instance),
  );
  const repaired = (item: InstanceStatus): InstanceStatus =>
    interim.hasRepaired(item) && !work.runs.isStopped(item.instance)
      ? { ...item, failed: undefined }
      : item;
  const alone = partOf(interim.state, self, ({ instance }) => interim.takes(instance, context));
  const endAlone = (instance: InstanceId): End =>
    incarnation !== 0 && stopped === 'incarnation' ? endOf(instance) : 'none';
  return {
    instances: [
      ...usual.instances.map((item) => after(endOf(item.instance), repaired(item))),
      ...alone.instances.map((item) => after(endAlone(item.instance), item)),
      ...others.map((instance) => plain(instance, self, 'started')),
    ],
    orders: [
      ...usual.orders.filter(({ instance }) => endOf(instance) === 'none'),
      ...alone.orders,
      // The log has forgotten the orders of a former incarnation.
      ...work.stops.filter(({ instance }) => others.includes(instance)),
    ],
  };
}

/** A takeover removes the instances of a node that is down from the log, but those that need no lease run until the heart has stopped them. */
function forgottenByLog(
  instances: readonly InstanceId[],
  { state, self }: NodeContext,
): readonly InstanceId[] {
  const { outlasting = [] } = state.member(self) ?? {};
  return instances.filter(
    (id) =>
      isExclusive(id) &&
      outlasting.includes(primitiveOf(id)) &&
      state.instance(id, self) === undefined,
  );
}

/** For example the end of a task, or the report of a balancer. */
function hasLateNews(
  { proposals, requests }: Pick<OwnSources, 'proposals' | 'requests'>,
  { now }: NodeContext,
): boolean {
  if (requests.reports.waitMs(now) >= LATE_MS) return true;
  return proposals
    .waiting(now)
    .some(({ command, forMs }) => command.kind === 'section' && forMs >= LATE_MS);
}

function withLateResults(proposals: OwnSources['proposals'], context: NodeContext): ClusterState {
  const results = proposals
    .waiting(context.now)
    .filter(({ command }) => command.kind === 'result' || command.kind === 'failure');
  if (results.every(({ forMs }) => forMs < LATE_MS)) return context.state;
  const state = ClusterState.restore(context.state.snapshot());
  for (const { command } of results) state.apply(command, state.index + 1);
  return state;
}

function partOf(
  state: ClusterState | undefined,
  self: NodeId,
  isWanted: (item: { readonly instance: InstanceId }) => boolean,
): OwnReport {
  const { instances = [], orders = [] } = state?.facts() ?? {};
  return {
    instances: instances.filter((item) => item.node === self && isWanted(item)),
    orders: orders.filter((item) => item.node === self && isWanted(item)),
  };
}

/** What has become of an instance without an order. */
type End = 'none' | 'demoted' | 'stopped';

function endBy(stopped: Stopped, instance: InstanceId, state: ClusterState, self: NodeId): End {
  if (stopped === 'nothing') return 'none';
  if (stopped === 'everything') return 'stopped';
  const work = workOf(state, instance, self);
  if (work === undefined || !isBound(instance, work.shape)) return 'none';
  if (beyondLease(work.primitive) !== undefined) return 'none';
  if (stopped === 'gate' && work.isKept) return 'none';
  return work.isOnlyDemoted ? 'demoted' : 'stopped';
}

function after(end: End, item: InstanceStatus): InstanceStatus {
  if (end === 'none' || item.role === 'stopped') return item;
  if (end === 'demoted') return { ...item, role: 'started' };
  // That it has ended is no failure of its own.
  const { instance, node, assignment, failed } = item;
  return { ...plain(instance, node, 'stopped'), assignment, sinceMs: failed?.atMs ?? 0 };
}

/** Since when is not known. */
function plain(instance: InstanceId, node: NodeId, role: InstanceRole): InstanceStatus {
  return {
    instance,
    node,
    role,
    assignment: undefined,
    failed: undefined,
    blocked: undefined,
    sinceMs: 0,
  };
}
