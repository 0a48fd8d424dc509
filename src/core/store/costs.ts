import type { ClusterConfig } from '../../model/config.ts';
import { primitiveOf } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { PATIENCE_LEVEL, UNKNOWN_COST_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import {
  type CostCommand,
  costOf,
  type Measurement,
  type RestartCost,
  withMeasurement,
} from '../../model/patience/restart-cost.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { type InstanceStatus, type Order, type OrderAnswer, works } from '../../model/status.ts';
import { changeOf } from './definition-on.ts';
import type { State } from './state.ts';

type Measured = Omit<CostCommand, 'kind'>;

/** Whether a measurement would change the state. */
export function isCostNews(
  { config, level, costs }: Pick<State, 'config' | 'level' | 'costs'>,
  { resource, measurement }: Measured,
): boolean {
  const primitive = primitiveById(config, resource);
  if (level < PATIENCE_LEVEL || !primitive || kindOf(primitive.agent).isInstant) return false;
  const before = costOf(costs, resource);
  return costAfter(before, measurement, level) !== before;
}

/** A start that overload has made useless as a time still shows that the service is not slow. */
function costAfter(before: RestartCost, measurement: Measurement, level: number): RestartCost {
  const after = withMeasurement(before, measurement);
  const isUntimed = measurement.kind === 'start' && after.start === undefined;
  return isUntimed && level >= UNKNOWN_COST_LEVEL ? { ...after, start: [] } : after;
}

export function cost(state: State, measured: Measured): Outcome {
  if (!isCostNews(state, measured)) return unchanged;
  const { resource, measurement } = measured;
  const others = (state.costs ?? []).filter((it) => it.resource !== resource);
  state.costs = [...others, costAfter(costOf(state.costs, resource), measurement, state.level)];
  return applied;
}

/** An order has succeeded. The stop of a failed instance shows nothing about a usual one. */
export function noteDuration(
  state: State,
  { action: kind, instance }: Order,
  before: InstanceStatus | undefined,
  { durationMs: ms, forced, isOverloaded }: OrderAnswer,
): void {
  if (kind !== 'start' && kind !== 'stop') return;
  if (kind === 'stop' && (before === undefined || !works(before) || forced !== undefined)) return;
  const measurement = { kind, ms, isOverloaded: isOverloaded === true };
  cost(state, { resource: primitiveOf(instance), measurement });
}

/** A resource with another agent or other parameters is measured again. */
export function forgetChangedCosts(state: State, before: ClusterConfig | undefined): void {
  state.costs &&= state.costs.filter(({ resource }) => {
    const [former, present] = [before, state.config].map((it) => primitiveById(it, resource));
    return former && present && changeOf(former, present, undefined) !== 'restart';
  });
}
