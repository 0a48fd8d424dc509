import type { ClusterConfig } from '../../../model/config.ts';
import { pendingReleases } from '../../../model/lease/released.ts';
import type { Plan, Snapshot } from '../../../model/plan.ts';
import type { LastNode } from '../../../model/standing/harm.ts';
import { Guard } from '../../scheduler/faults/guard.ts';
import { consider } from '../../scheduler/live/consider.ts';
import { planOf, schedule } from '../../scheduler/schedule.ts';
import { assumeAdoption } from '../../store/armed-copy.ts';
import { ClusterState } from '../../store/cluster-state.ts';
import { isSettled } from '../../transition/next-orders.ts';
import { isLarge, type NodeContext } from '../context.ts';

export interface Planned {
  readonly plan: Plan;
  readonly settled: boolean;
  readonly lastNodes: readonly LastNode[];
}

/** A plan of an unchanged state is shown for this long. */
const REUSE_MS = 500;

const lastPlans = new WeakMap<
  ClusterState,
  { readonly index: number; readonly atMs: number; readonly planned: Planned }
>();

/** For screens. A command with `--wait` asks ten times a second, and must not slow the work that it waits for. */
export function recentPlan(context: NodeContext): Planned | undefined {
  const { state, wallMs } = context;
  const last = lastPlans.get(state);
  if (last?.index !== state.index || wallMs < last.atMs) return planNow(context);
  const untilMs = Math.min(last.atMs + REUSE_MS, last.planned.plan.recheckAtMs ?? Infinity);
  return wallMs < untilMs ? last.planned : planNow(context);
}

/** The scheduler's plan for the applied state. Any node can ask for it; only the leader acts on it. */
export function planNow(context: NodeContext): Planned | undefined {
  const input = snapshotNow(context);
  if (input === undefined) return undefined;
  const considered = consider(input);
  const plan = planOf(considered, input);
  const { awaitingAdoption, disarmed, dueVerdicts } = context.state;
  const isArming =
    awaitingAdoption.size > 0 || dueVerdicts !== undefined || disarmed?.phase === 'ending';
  const isReleasing = pendingReleases(input.status).length > 0;
  const planned = {
    plan,
    settled: isSettled(plan) && !isArming && !isReleasing,
    lastNodes: new Guard(considered).lastNodes(),
  };
  // The plan of a large cluster is too big to keep.
  if (isLarge(context)) return planned;
  lastPlans.set(context.state, { index: context.state.index, atMs: context.wallMs, planned });
  return planned;
}

/**
 * The plan after a change of the configuration. That changes more of the input than the configuration, such as the
 * instances that run with an old definition, so it is applied to a copy of the state.
 */
export function planWith({ state, wallMs }: NodeContext, config: ClusterConfig): Plan | undefined {
  const copy = ClusterState.fromImage(state.image());
  const change = { config, ifVersion: state.configVersion, source: undefined, by: '', what: '' };
  copy.assume({ kind: 'configure', ...change, atMs: wallMs });
  if (state.facts().released) assumeAdoption(copy, wallMs);
  // It includes the restarts of single resources, which follow as soon as their nodes are prepared.
  const first = copy.facts().updates && copy.schedulerInput(wallMs);
  for (const command of (first && schedule({ ...first, isForecast: true }).updateCommands) ?? []) {
    if (command.steps[0]?.kind === 'release')
      copy.apply({ ...command, atMs: wallMs }, copy.index + 1);
  }
  const input = copy.schedulerInput(wallMs);
  return input && schedule(input);
}

/** The complete input of the scheduler; undefined before the cluster has a configuration. */
export function snapshotNow({ state, wallMs }: NodeContext): Snapshot | undefined {
  return state.schedulerInput(wallMs);
}
