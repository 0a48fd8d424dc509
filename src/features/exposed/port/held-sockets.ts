import type { PrimitiveConfig } from '../../../model/config.ts';
import { fullUnitOf, unitOf } from '../../../model/kinds/kinds.ts';
import type { Listening } from '../host/listening.ts';

/** Sorts one list by its holders, so that the work for each server does not grow with the number of the others. */
export function heldSockets(
  sockets: readonly Listening[],
  unitsIn: (unit: string) => readonly string[],
): (primitive: PrimitiveConfig) => readonly Listening[] {
  const byHolder = Map.groupBy(sockets, ({ holder }) => holder);
  return ({ id, agent }) => {
    const unit = unitOf(agent);
    const names = new Set([
      id,
      fullUnitOf(agent) ?? id,
      ...(unit === undefined ? [] : unitsIn(unit)),
    ]);
    return [...names].flatMap((name) => byHolder.get(name) ?? []);
  };
}
