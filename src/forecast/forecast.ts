import { type Considered, consider } from '../core/scheduler/live/consider.ts';
import { planOf } from '../core/scheduler/schedule.ts';
import { ClusterState } from '../core/store/cluster-state.ts';
import type { NewOrder } from '../model/command.ts';
import { placedWith } from '../model/health/health-checks.ts';
import {
  type InstanceId,
  instanceId,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../model/ids.ts';
import { mayRunAlone } from '../model/lease/runs-alone.ts';
import { type DataNotice, dataNotices } from '../model/local-data/data-notices.ts';
import type { Plan } from '../model/plan.ts';
import { fileLacks } from '../model/readiness/file-readiness.ts';
import { lacksAbout, lacksOf, type NodeLack } from '../model/readiness/lacks.ts';
import type { Reason } from '../model/reason.ts';
import { chainTo } from '../model/resources/resource-settings.ts';
import { primitivesOf } from '../model/resources/resources.ts';
import { placedByCheck } from '../model/rules/placed-by-check.ts';
import type { SavedState } from '../model/saved-state.ts';
import type { NodeFault } from '../model/standing/fault-kinds.ts';
import { type Change, changesBetween, withRestarts } from './changes.ts';
import { DryRun } from './dry-run.ts';
import { type InstancePlaces, placesIn, placesOf } from './instance-places.ts';
import { askAll, type Question } from './question.ts';
import { type ForecastStep, StepLog } from './steps.ts';
import { type WaitingUpdate, waitingUpdates } from './update-waits.ts';
import { afterTheLeaseEnds, quorumFate } from './without-quorum.ts';

/** Version of the JSON form. */
export const FORECAST_FORMAT = 1;

/** The future actions of a cluster, simulated until it is idle. */
export interface Forecast {
  readonly format: typeof FORECAST_FORMAT;
  readonly cluster: string;
  /** The time for which it holds, ms since 1970. */
  readonly wallMs: number;
  /** What runs where at first, and at the end. */
  readonly before: InstancePlaces;
  readonly after: InstancePlaces;
  /** One for each instance with another place or role, or that is stopped in between. */
  readonly changes: readonly Change[];
  /** The steps, in an order in which they would be done; those of one round run side by side. */
  readonly steps: readonly ForecastStep[];
  /** Resources that should run and actions that should be done, but cannot. */
  readonly unfulfilled: readonly Unfulfilled[];
  /** Why starts among the steps would probably fail, as their nodes report; absent: no such reason is known. */
  readonly lacks?: readonly NodeLack[];
  /** Resources that end on a node where clients would get nothing, for want of a better one; absent: there is none. */
  readonly faults?: readonly (NodeFault & { readonly resource: ResourceId })[];
  /** Resources that move without their data; absent: there is none. */
  readonly withoutData?: readonly ResourceId[] | undefined;
  /** The directories and the remedies for those, and for resources that stop because their data is on one node. */
  readonly dataNotices?: readonly DataNotice[] | undefined;
  /** Updates that would not get to their end; absent: there is none. */
  readonly waiting?: readonly WaitingUpdate[] | undefined;
  readonly end: ForecastEnd;
}

export type ForecastEnd =
  /** The cluster is idle. */
  | { readonly kind: 'rest'; readonly rounds: number }
  /** The same situation came again and again: it would go on forever. */
  | { readonly kind: 'endless'; readonly rounds: number }
  /** Too few voters are left: no quorum, so no more decisions. */
  | {
      readonly kind: 'no-quorum';
      readonly voters: readonly NodeId[];
      readonly left: readonly NodeId[];
      /** The node of a pair that continues with the resources that may overlap. */
      readonly alone?: NodeId;
    };

/** A restart comes through one situation twice before its wish is done; what comes again once more does not end. */
const SITUATION_SEEN_MAX = 2;
/** A guard only: situations that come again end it long before. */
const ROUNDS_MAX = 5000;

/** What should be so and is not, and why. */
interface Unfulfilled {
  readonly instance: InstanceId;
  /** The action that cannot be done; undefined: there is no node for it. */
  readonly action: string | undefined;
  readonly reason: Reason;
}

/** Reasons that are intended, so nothing is missing. */
const wanted: ReadonlySet<Reason['rule']> = new Set([
  'intended-stop',
  'removed',
  'clone-limit',
  'runs-everywhere',
]);

/** With these a copy of a clone is not missing: its own node takes none at present. */
const nodeIsOut: ReadonlySet<Reason['rule']> = new Set([
  'no-node',
  'node-lost',
  'node-left',
  'node-standby',
  'node-leaving',
  'node-unsteady',
  'node-behind',
  'node-maintenance',
  'not-joined',
  'witness',
]);

/**
 * What the cluster of a saved state would do about a question, every operation assumed to succeed. The scheduler and
 * the commands are the live ones, so the forecast is what the cluster would do. Throws a `QuestionError` where the
 * question names what is not there, a `RangeError` where the state is damaged.
 */
export function forecast(saved: SavedState, question: Question): Forecast {
  const state = ClusterState.fromImage(saved.image);
  const mayOrder = saved.isAlone && ordersAlone(saved.node, state);
  const dryRun = new DryRun(state, question.atMs ?? saved.wallMs, mayOrder);
  const before = placesOf(state);
  const foreign = state.runs.filter(({ custody }) => custody === 'foreign');
  askAll(question, dryRun);
  const { wallMs } = dryRun;
  const base = { format: FORECAST_FORMAT, cluster: saved.cluster, wallMs, before } as const;
  const fate = question.fail.length > 0 ? quorumFate(saved.voters, dryRun) : undefined;
  if (fate?.kind === 'lost') {
    const { left, alone } = fate;
    const { steps, ...faults } = alone === undefined ? { steps: [] } : continueAlone(alone, dryRun);
    const after = afterTheLeaseEnds(dryRun, alone);
    const changes = changesBetween(before, after, steps, ({ node }, change) =>
      question.fail.includes(node)
        ? { rule: 'node-lost', node }
        : { rule: 'no-quorum', policy: change === 'demote' ? 'demote' : 'stop' },
    );
    const end = { kind: 'no-quorum', voters: saved.voters, left, ...(alone && { alone }) } as const;
    const troubles = { ...lacksFor(steps, state), ...faults };
    return { ...base, after, changes, steps, ...troubles, unfulfilled: [], end };
  }
  const lasting = fate?.kind === 'regained' ? afterTheLeaseEnds(dryRun) : undefined;
  const log = new StepLog();
  const { plan, end, first, seen } = carryOut(dryRun, log);
  const after = placesOf(state);
  const steps = log.steps();
  // The cluster forgets a removed service that it has only seen, and does not stop it.
  const planned = changesBetween(before, after, steps).filter(
    ({ instance, reason }) =>
      reason !== undefined || foreign.every((it) => it.instance !== instance),
  );
  const changes = lasting === undefined ? planned : withRestarts(planned, after, lasting);
  const unfulfilled = unfulfilledOf(plan, after);
  const waiting = waitingUpdates(plan, dryRun);
  const troubles = {
    ...(waiting.length > 0 && { waiting }),
    ...lacksFor(steps, state),
    ...withoutDataIn(changes, dryRun),
    ...faultsIn(first, seen),
  };
  return { ...base, after, changes, steps, unfulfilled, ...troubles, end };
}

/** A closed port of a standby is a fault only until the address arrives, but the move does not open it. */
function faultsIn(
  first: Considered,
  { faults: table, situation, written }: Considered,
): Pick<Forecast, 'faults'> {
  const closed = first.faults.all.flatMap((it) => {
    const isClosed =
      it.kind === 'no-answer' && it.reason.rule === 'unanswered' && it.reason.isClosed;
    const unit = isClosed && situation.spans.get(it.unit.id)?.unit;
    return unit && table.hindrances(unit, it.node).length === 0 ? { ...it, unit } : [];
  });
  const faults = [
    ...table.all.filter((it) => table.hindrances(it.unit, it.node)[0] === it),
    ...closed,
  ]
    .filter(({ unit, node }) => !unit.clone && table.runs(unit, node))
    .map(({ unit, kind, node, reason }) => written({ resource: unit.id, kind, node, reason }));
  return faults.length > 0 ? { faults } : {};
}

function withoutDataIn(
  changes: readonly Change[],
  { config, state }: DryRun,
): Pick<Forecast, 'withoutData' | 'dataNotices'> {
  const has = (id: ResourceId, kind: Change['change']): boolean =>
    changes.some(({ change, resource }) => change === kind && resource === id);
  const notices = dataNotices(config, state.facts()).filter(({ kind, writers }) =>
    writers.some((id) => has(id, kind === 'moves' ? 'move' : 'stop')),
  );
  const withoutData = notices.flatMap(({ kind, writers }) =>
    writers.filter((id) => kind === 'moves' && has(id, 'move')),
  );
  return {
    ...(withoutData.length > 0 && { withoutData }),
    ...(notices.length > 0 && { dataNotices: notices }),
  };
}

function lacksFor(steps: readonly ForecastStep[], state: ClusterState): Pick<Forecast, 'lacks'> {
  const lacks = lacksAbout(lacksOf(state.members()), (resource, node) =>
    steps.some(
      (step) =>
        step.action === 'start' &&
        step.node === node &&
        step.instance !== undefined &&
        primitiveOf(step.instance) === resource,
    ),
  );
  const all = [...lacks, ...fileLacksFor(steps, state)];
  return all.length > 0 ? { lacks: all } : {};
}

/** Also the nodes that a service avoids, and the copy to which only its address moves. */
function fileLacksFor(steps: readonly ForecastStep[], state: ClusterState): readonly NodeLack[] {
  const { config } = state;
  const begun = steps.flatMap(({ action, instance }) =>
    instance !== undefined && (action === 'start' || action === 'promote')
      ? primitiveOf(instance)
      : [],
  );
  return lacksAbout(fileLacks(config, state.members()), (resource) => {
    const top = config && chainTo(config.resources, resource).at(-1);
    const together =
      config && top ? [top, ...placedWith(config, top), ...placedByCheck(config, resource)] : [];
    return together.flatMap(primitivesOf).some(({ id }) => begun.includes(id));
  });
}

/** Like the live node, it takes its peer for off, and carries out only what may overlap. */
function continueAlone(
  alone: NodeId,
  { state, wallMs }: DryRun,
): Pick<Forecast, 'steps' | 'faults'> {
  const dryRun = new DryRun(state, wallMs, ordersAlone(alone, state));
  for (const { node, incarnation } of state.members()) {
    if (node !== alone) dryRun.apply({ kind: 'down', node, incarnation, proof: 'lease' });
  }
  const log = new StepLog();
  const { first, seen } = carryOut(dryRun, log);
  return { steps: log.steps(), ...faultsIn(first, seen) };
}

/** The orders that a node without a quorum gives itself. The removal of its peer ends that limit. */
function ordersAlone(alone: NodeId, state: ClusterState): (order: NewOrder) => boolean {
  return ({ node, instance }) => {
    const { config, level, memberCount } = state;
    if (config === undefined || node !== alone) return false;
    return memberCount === 1 || mayRunAlone(instance, config, level);
  };
}

/** Plans and carries out the allowed actions repeatedly, until there are none. */
function carryOut(
  dryRun: DryRun,
  log: StepLog,
): {
  readonly plan: Plan;
  readonly end: ForecastEnd;
  readonly first: Considered;
  readonly seen: Considered;
} {
  const counts = new Map<string, number>();
  let first: Considered | undefined;
  for (let rounds = 0; ; rounds += 1) {
    const input = dryRun.input();
    const seen = consider(input);
    first ??= seen;
    const plan = planOf(seen, input);
    log.planned(plan);
    if (!dryRun.hasNews(plan)) return { plan, first, seen, end: { kind: 'rest', rounds } };
    const situation = dryRun.situation();
    const times = counts.get(situation) ?? 0;
    if (times >= SITUATION_SEEN_MAX || rounds >= ROUNDS_MAX) {
      return { plan, first, seen, end: { kind: 'endless', rounds } };
    }
    counts.set(situation, times + 1);
    dryRun.doRound(plan, rounds + 1, log);
  }
}

/** What the last plan would still do, or has no place for. One line an instance. */
function unfulfilledOf(plan: Plan, after: InstancePlaces): readonly Unfulfilled[] {
  const found = new Map<string, Unfulfilled>();
  for (const { instance, node, reason } of plan.assignments) {
    const runs = placesIn(after, instance).length > 0;
    if (node !== undefined || runs || wanted.has(reason.rule)) continue;
    if (nodeIsOut.has(reason.rule) && instance !== String(primitiveOf(instance))) continue;
    found.set(instance, { instance, action: undefined, reason });
  }
  for (const { instance, id, blockedBy } of plan.actions) {
    if (blockedBy === undefined || instance === undefined || found.has(instance)) continue;
    found.set(instance, { instance: instanceId(instance), action: id, reason: blockedBy });
  }
  return [...found.values()];
}
