import type { OwnReport } from '../../../api/view/seen-status.ts';
import { type Instant, msBetween } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import { type InstanceId, isExclusive } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { type InstanceStatus, type Order, works } from '../../../model/status.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { GateWatch } from '../members/gate-watch.ts';
import type { OwnMembership } from '../members/own-membership.ts';
import type { Requests } from '../requests/requests.ts';
import { isPausable, isPausedNow, roleAfter, workOf } from '../work/instance-work.ts';
import type { OwnRun, OwnRuns } from '../work/own-runs.ts';
import type { OwnWork } from '../work/own-work.ts';
import type { RunGaps } from '../work/run-gaps.ts';
import { LATE_MS } from './waiting-starts.ts';

/** The commands that say what runs on this node. */
const newsKinds: readonly Command['kind'][] = ['result', 'failure', 'section', 'seen', 'degraded'];

const ENDED: OwnRun = { role: 'stopped', isSwept: true };

/** The parts of a node that know more about its resources than the log. */
export interface OwnSources {
  readonly runs: Pick<OwnRuns, 'all'>;
  readonly gaps: Pick<RunGaps, 'unknown' | 'isEnded'>;
  readonly gates: Pick<GateWatch, 'isKillingFrozen' | 'stopped' | 'isClosing' | 'pausedAt'>;
  readonly interim: Pick<InterimWork, 'state' | 'takes'>;
  readonly membership: Pick<OwnMembership, 'incarnation' | 'isPuttingDown'>;
  readonly proposals: Pick<PendingProposals, 'waiting'>;
  readonly requests: Pick<Requests, 'reports'>;
  readonly work: Pick<OwnWork, 'stops'>;
}

/** What runs on this node by its own table. Undefined: it has its lease, and the log is right. */
export function ownReport(sources: OwnSources, context: NodeContext): OwnReport | undefined {
  const { runs, gaps, gates, interim, membership, proposals, requests, work } = sources;
  const { state, self, incarnation, view, now } = context;
  const stateOf = (id: InstanceId): ClusterState => (interim.takes(id) && interim.state) || state;
  const stopped = gates.stopped(membership);
  const waiting = proposals.waiting(now);
  const answered = waiting.flatMap(({ command }) =>
    command.kind === 'result' ? command.order : [],
  );
  const isOver = ({ id, instance }: Order): boolean =>
    answered.includes(id) || roleAfter(stopped, instance, 'promoted', context) !== 'promoted';
  const ordersIn = (known: ClusterState | undefined): readonly Order[] =>
    [...(known?.orders() ?? [])].filter(
      ({ node, instance }) => node === self && stateOf(instance) === known,
    );
  const orders = [...ordersIn(state).filter((order) => !isOver(order)), ...ordersIn(interim.state)];

  const logged = state.instancesOn(self).map(({ instance }) => instance);
  const starting = new Set(orders.flatMap((it) => (it.action === 'start' ? it.instance : [])));
  const unknown = gaps.unknown(context).filter((id) => !starting.has(id));
  const instances = [...new Set([...logged, ...runs.all.keys()])].flatMap((id) => {
    const item = stateOf(id).instance(id, self);
    if (starting.has(id) || (item ?? workOf(state, id, self)) === undefined) return item ?? [];
    const run =
      runs.all.get(id) ?? (item?.role !== 'stopped' && gaps.isEnded(id, context) && ENDED);
    if (!run) return item ?? [];
    return item === undefined && run.role === 'stopped' ? [] : seen(id, item, run, context);
  });

  const hasLease = incarnation !== 0 && view?.leaseMs !== undefined && !gates.isClosing;
  const isUsual = hasLease && stopped === 'nothing' && interim.state === undefined;
  const isLate =
    requests.reports.waitMs(now) >= LATE_MS ||
    waiting.some(({ command, forMs }) => forMs >= LATE_MS && newsKinds.includes(command.kind));
  // No report is on its way for what the heart has ended, or for what runs without an order.
  const isUnreported = (item: InstanceStatus): boolean => {
    const known = state.instance(item.instance, self);
    if (known === undefined || known.role === 'stopped')
      return (
        item.role !== 'stopped' &&
        (answered.length === 0 ||
          (known === undefined &&
            !isExclusive(item.instance) &&
            state.ordersFor(item.instance, self).every(({ action }) => action === 'probe')))
      );
    return (
      works(known) && item.role !== known.role && (runs.all.get(item.instance)?.isSwept ?? true)
    );
  };
  const isComplete = unknown.every((id) => state.instance(id, self) !== undefined);
  if (isUsual && !isLate && isComplete && !instances.some(isUnreported)) return undefined;
  // The log forgets the orders of a former incarnation.
  const stops = work.stops.filter(({ instance }) => !logged.includes(instance));
  const report = { instances, orders: [...orders, ...stops] };
  return { ...withPause(report, gates, context), ...(unknown.length > 0 && { unknown }) };
}

/** A paused instance serves no client, so every reader of the role must find it stopped. */
function withPause(
  report: OwnReport,
  { pausedAt, isClosing, isKillingFrozen }: OwnSources['gates'],
  context: NodeContext,
): OwnReport {
  if (pausedAt === undefined && !isKillingFrozen) return report;
  const { instances, orders } = report;
  const sinceMs = Math.round(context.wallMs - msBetween(pausedAt ?? context.now, context.now));
  // Addresses leave immediately, and processes may run until their freeze is confirmed.
  const isStill = (id: InstanceId): boolean => {
    if (isKillingFrozen) return isPausable(id, context);
    const agent = context.state.definition(id, context.self)?.agent;
    return isPausedNow(id, context) && (!isClosing || (!!agent && !!kindOf(agent).setsAddresses));
  };
  const isPaused = (item: InstanceStatus): boolean => works(item) && isStill(item.instance);
  return {
    instances: instances.map((item) =>
      isPaused(item) ? { ...item, role: 'stopped', isPaused: true, sinceMs } : item,
    ),
    orders: orders.filter(({ instance }) => !isStill(instance)),
  };
}

/** The entry of the log, corrected by the table. */
function seen(
  instance: InstanceId,
  item: InstanceStatus | undefined,
  { role, since, isSwept, failure, isStoppedByHand }: OwnRun,
  { self: node, now, wallMs }: NodeContext,
): InstanceStatus {
  const wallOf = (at: Instant): number => Math.round(wallMs - msBetween(at, now));
  const sinceMs = since === undefined ? 0 : wallOf(since);
  const logged = item?.blocked ?? item?.failed;
  const isRepaired = isSwept || (failure === undefined && sinceMs > (logged?.atMs ?? 0));
  if (item !== undefined && (logged === undefined ? item.role === role && !failure : !isRepaired)) {
    if (
      logged !== undefined ||
      role === 'stopped' ||
      item.degraded?.isStoppedByHand === isStoppedByHand
    )
      return item;
    const hold = { reason: 'it was stopped by hand', sinceMs: wallMs, isStoppedByHand };
    return { ...item, degraded: isStoppedByHand && hold };
  }
  const found = failure && { ...failure, instance, node };
  return {
    instance,
    node,
    // As in the log, a failed instance keeps a role until it is stopped.
    role: found !== undefined && role === 'stopped' ? 'started' : role,
    assignment: item?.assignment,
    failed: found?.action === 'stop' ? undefined : found,
    blocked: found?.action === 'stop' ? found : undefined,
    ...(role !== 'stopped' && item?.outside && { outside: item.outside }),
    sinceMs,
  };
}
