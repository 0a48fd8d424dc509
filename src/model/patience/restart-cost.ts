import type { ResourceId } from '../ids.ts';

/** The parts of a restart. `answer` lasts from the end of the start until the service answers or listens. */
const phases = ['stop', 'start', 'answer'] as const;
type Phase = (typeof phases)[number];

/**
 * What the cluster has measured of a primitive: for each phase its last times in ms, oldest first.
 * An empty `start` means that every start was quick for an overloaded host.
 */
export interface RestartCost extends Readonly<Partial<Record<Phase, readonly number[]>>> {
  readonly resource: ResourceId;
  /** The assignment of the last `answer`, so that a repeated report counts once. */
  readonly answeredUnder?: number | undefined;
  /** Its processes have held `LARGE_BYTES` since its last start. */
  readonly isLarge?: true | undefined;
}

export type Measurement =
  | ({ readonly kind: 'stop' | 'start' } & Time)
  | ({ readonly kind: 'answer'; readonly assignment: number } & Time)
  | { readonly kind: 'large' };

interface Time {
  readonly ms: number;
  readonly isOverloaded: boolean;
}

/** A node has measured what the result of an order does not show. Since feature level 18. */
export interface CostCommand {
  readonly kind: 'cost';
  readonly resource: ResourceId;
  readonly measurement: Measurement;
}

/** A restart loses the memory of a resource, which is costly from this size on. */
export const LARGE_BYTES: number = 2 ** 30;
/** The median of three ignores one exception. */
const TIMES_KEPT = 3;
const STEP_MS = 100;
/** An overloaded host alone can make a quick phase take this long. */
const OVERLOAD_MS = 5000;

/** Made once for each list, which never changes. */
const known = new WeakMap<object, ReadonlyMap<ResourceId, RestartCost>>();

export function costOf(
  costs: readonly RestartCost[] | undefined,
  resource: ResourceId,
): RestartCost {
  if (costs === undefined) return { resource };
  const byName = known.get(costs) ?? new Map(costs.map((cost) => [cost.resource, cost]));
  known.set(costs, byName);
  return byName.get(resource) ?? { resource };
}

/** The usual time from the beginning of a stop to the first answer. */
export function restartMs(cost: RestartCost): number {
  return phases.reduce((sum, phase) => sum + lowerMedian(cost[phase] ?? []), 0);
}

/** The usual time from the end of a start to the first answer. Undefined: it has not been measured. */
export function firstAnswerMs({ answer }: RestartCost): number | undefined {
  return answer && lowerMedian(answer);
}

function lowerMedian(times: readonly number[]): number {
  return times.toSorted((a, b) => a - b)[Math.floor((times.length - 1) / 2)] ?? 0;
}

/** Returns `cost` itself if the measurement is no news. */
export function withMeasurement(cost: RestartCost, measurement: Measurement): RestartCost {
  const { kind } = measurement;
  if (kind === 'large') return cost.isLarge ? cost : { ...cost, isLarge: true };
  if (kind === 'start' && cost.isLarge)
    return withMeasurement({ ...cost, isLarge: undefined }, measurement);
  if (kind === 'answer' && measurement.assignment <= (cost.answeredUnder ?? 0)) return cost;
  if (measurement.isOverloaded && measurement.ms < OVERLOAD_MS) return cost;
  const ms = Math.floor(measurement.ms / STEP_MS) * STEP_MS;
  const times = cost[kind] ?? [];
  const isNear = (other: number): boolean => Math.abs(other - ms) <= Math.max(STEP_MS, ms / 5);
  if (times.length > 1 && times.every(isNear)) return cost;
  const run = kind === 'answer' && { answeredUnder: measurement.assignment };
  return { ...cost, ...run, [kind]: [...times, ms].slice(-TIMES_KEPT) };
}
