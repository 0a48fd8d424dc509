import type { ClusterConfig } from '../model/config.ts';
import { instanceId, type ResourceId } from '../model/ids.ts';
import { fullUnitOf, unitOf } from '../model/kinds/kinds.ts';
import { gateNumber } from '../model/lease/gate-number.ts';
import { isKept } from '../model/lease/lease-lost.ts';
import { cloneShapeOf, isBound } from '../model/resources/clone-shape.ts';
import { allPrimitives } from '../model/resources/resources.ts';
import type { GatedUnit } from '../runtime/systemd/systemd-units.ts';

/** The systemd units of a configuration, with the gates that bound their starts on a node. */
export function clusterUnits(
  config: ClusterConfig | undefined,
  incarnation: number,
  isMeant: (resource: ResourceId) => boolean = () => true,
): readonly GatedUnit[] {
  if (config === undefined) return [];
  const gates = new Map<string, GatedUnit['gate']>();
  for (const { id, agent } of allPrimitives(config)) {
    const unit = unitOf(agent);
    if (unit === undefined || !isMeant(id)) continue;
    const shape = cloneShapeOf(config, id);
    const instance = instanceId(shape === undefined ? id : `${id}:0`);
    const gate = isBound(instance, shape) ? gateNumber(incarnation, isKept(config, id)) : undefined;
    gates.set(unit, gates.get(unit) ?? gate);
  }
  return [...gates].map(([unit, gate]) => ({ unit, gate }));
}

/** The resources that are a unit, which systemd calls by its full name. */
export function resourcesOfUnit(
  config: ClusterConfig | undefined,
  unit: string,
): readonly ResourceId[] {
  if (config === undefined) return [];
  return allPrimitives(config)
    .filter(({ agent }) => fullUnitOf(agent) === unit)
    .map(({ id }) => id);
}
