import { sortedTexts } from '../base/order.ts';
import { type InstanceId, instanceId, primitiveOf, type ResourceId } from '../model/ids.ts';
import type { Reason } from '../model/reason.ts';
import { type InstancePlaces, type Place, placesIn, samePlaces } from './instance-places.ts';
import type { ForecastStep } from './steps.ts';

export interface Change {
  readonly instance: InstanceId;
  readonly resource: ResourceId;
  readonly change:
    | 'start'
    | 'stop'
    | 'move'
    | 'migrate'
    | 'restart'
    | 'reload'
    | 'promote'
    | 'demote';
  readonly from: readonly Place[];
  readonly to: readonly Place[];
  /** The reason for the first action on it, or for the loss of its node; undefined if unknown. */
  readonly reason: Reason | undefined;
}

/**
 * The net changes between two pictures, and what was stopped and started or loaded again in place. `otherwise`: why
 * something left a place without a step that says so.
 */
export function changesBetween(
  before: InstancePlaces,
  after: InstancePlaces,
  steps: readonly ForecastStep[],
  otherwise?: (place: Place, change: Change['change']) => Reason,
): readonly Change[] {
  const stepsOf = new Map<string, ForecastStep[]>();
  const fallen = new Map<string, Reason>();
  for (const step of steps) {
    if (step.action === 'node-down') fallen.set(step.node, step.reason);
    if (step.instance === undefined || step.action === 'probe') continue;
    const known = stepsOf.get(step.instance);
    if (known === undefined) stepsOf.set(step.instance, [step]);
    else known.push(step);
  }
  const names = new Set([...Object.keys(before), ...Object.keys(after), ...stepsOf.keys()]);
  return sortedTexts(names).flatMap((name): readonly Change[] => {
    const from = placesIn(before, name);
    const to = placesIn(after, name);
    const own = stepsOf.get(name) ?? [];
    const change = changeOf(from, to, own);
    if (change === undefined) return [];
    const instance = instanceId(name);
    const [place] = from;
    const lost = place && (fallen.get(place.node) ?? otherwise?.(place, change));
    const reason = own[0]?.reason ?? lost;
    return [{ instance, resource: primitiveOf(instance), change, from, to, reason }];
  });
}

/** Adds what ends where it began, but is not among what lasts without a lease. */
export function withRestarts(
  changes: readonly Change[],
  after: InstancePlaces,
  lasting: InstancePlaces,
): readonly Change[] {
  const restarts = Object.entries(after).flatMap(([name, to]): readonly Change[] => {
    const instance = instanceId(name);
    const isKnown = changes.some((change) => change.instance === instance);
    if (isKnown || placesIn(lasting, name).length > 0) return [];
    const reason = { rule: 'no-quorum', policy: 'stop' } as const;
    return [{ instance, resource: primitiveOf(instance), change: 'restart', from: to, to, reason }];
  });
  return [...changes, ...restarts];
}

function changeOf(
  from: readonly Place[],
  to: readonly Place[],
  steps: readonly ForecastStep[],
): Change['change'] | undefined {
  const does = (action: ForecastStep['action']): boolean =>
    steps.some((step) => step.action === action);
  if (from.length === 0 && to.length === 0) return undefined;
  if (from.length === 0) return 'start';
  if (to.length === 0) return 'stop';
  if (samePlaces(from, to)) {
    if (does('stop')) return 'restart';
    return does('reload') ? 'reload' : undefined;
  }
  if (!sameNodes(from, to)) return does('migrate-to') ? 'migrate' : 'move';
  return to.some(({ role }) => role === 'promoted') ? 'promote' : 'demote';
}

function sameNodes(a: readonly Place[], b: readonly Place[]): boolean {
  return a.length === b.length && a.every(({ node }, at) => node === b[at]?.node);
}
