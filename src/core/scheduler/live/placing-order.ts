/**
 * The order in which units choose their nodes. A stop for a move must not change it where it decides about the node: the unit
 * would start where it was, and be moved again for ever.
 */

import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { currentPlaces, placesOf } from '../places.ts';
import type { ConstraintInput, ResourceInput } from '../policy/input.ts';
import { nodeAt, type Situation } from '../situation.ts';
import type { Instance, Unit } from '../units.ts';

/** The units that have a place, also between a stop and the next start. A group without room for all its members has none yet. */
export function settledUnits(situation: Situation): ReadonlySet<string> {
  const placesIn = (instance: Instance): readonly number[] => allowedPlaces(situation, instance);
  const settled = situation.units.filter((unit) => isPlaced(situation, unit, placesIn));
  return new Set(settled.map(({ id }) => id));
}

/**
 * Units that stay come first, so that the load of each node is known when the others are placed. The order decides about the
 * node of a unit without stickiness, and of a colocated one, because a dependent pulls at its primary only until it is placed.
 */
export function stayingFirst(
  situation: Situation,
  resources: readonly ResourceInput[],
  settled: ReadonlySet<string>,
  constraints: readonly ConstraintInput[],
): readonly ResourceInput[] {
  const colocated = new Set(
    constraints.flatMap(colocatedBy).map((id) => situation.spans.get(id as ResourceId)?.unit),
  );
  const isFirst = (unit: Unit): boolean =>
    unit.parts.every(({ stickiness }) => stickiness <= 0) ||
    isPlaced(situation, unit, placesOf) ||
    (colocated.has(unit) && settled.has(unit.id));
  const first = new Set<string>(situation.units.filter(isFirst).map(({ id }) => id));
  return resources.toSorted((a, b) => Number(first.has(b.id)) - Number(first.has(a.id)));
}

function colocatedBy(constraint: ConstraintInput): readonly string[] {
  if (constraint.kind !== 'colocation') return [];
  const { dependent, primary, sets } = constraint;
  const pair = [dependent, primary].flatMap((side) => side?.resource ?? []);
  return [...pair, ...sets.flatMap(({ resources }) => resources)];
}

/** Whether each instance has exactly one place, on a node that accepts resources. */
function isPlaced(
  situation: Situation,
  { parts }: Unit,
  placesIn: (instance: Instance) => readonly number[],
): boolean {
  return parts.every((part) =>
    part.instances.every((instance) => {
      const [place, ...others] = placesIn(instance);
      if (place === undefined || others.length > 0) return false;
      return nodeAt(situation, place).refusal === undefined;
    }),
  );
}

/** A node that a failure has banned is not its place: it must not choose a new one before units with a better claim. */
function allowedPlaces(situation: Situation, instance: Instance): readonly number[] {
  const places = currentPlaces(instance);
  const isBanned = situation.limits.some(
    ({ kind, primitive, node }) =>
      kind === 'ban' &&
      primitive === primitiveOf(instance.id) &&
      places.some((place) => nodeAt(situation, place).id === node),
  );
  return isBanned ? [] : places;
}
