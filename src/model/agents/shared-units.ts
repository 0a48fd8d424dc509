import type { ClusterConfig } from '../config.ts';
import type { LateProblem } from '../config-file/problem-at.ts';
import type { ResourceId } from '../ids.ts';
import { kindOf, unitOf } from '../kinds/kinds.ts';
import { allPrimitives } from '../resources/resources.ts';
import { unitRefusal } from './refused-units.ts';

type Resources = Pick<ClusterConfig, 'resources'>;

/** A resource whose systemd unit or init script is also that of an earlier one. */
export interface SharedUnit {
  readonly resource: ResourceId;
  readonly first: ResourceId;
  /** `job.service`, or the name of the script. */
  readonly unit: string;
}

/** Such resources start the unit on two nodes, and each one stops what the other one has started. */
export function sharedUnits(config: Resources): readonly SharedUnit[] {
  const firsts = new Map<string, ResourceId>();
  return allPrimitives(config).flatMap(({ id, agent }) => {
    const unit = kindOf(agent).service?.(agent);
    if (unit === undefined) return [];
    const first = firsts.get(unit) ?? id;
    firsts.set(unit, first);
    return first === id ? [] : [{ resource: id, first, unit }];
  });
}

/**
 * The refused and the shared units that a change brings. Not a part of `readConfig`, and not checked by the agent: a stored configuration, a backup and
 * an earlier revision must still be accepted. What `before` has already is no obstacle to other changes.
 */
export function unitProblems(
  config: Resources,
  before: Resources | undefined,
): readonly LateProblem[] {
  const refused = newRefusedUnits(config, before);
  return refused.length > 0 ? refused : newSharedUnits(config, before);
}

function newRefusedUnits(config: Resources, before: Resources | undefined): readonly LateProblem[] {
  const known = new Map(
    before && allPrimitives(before).map(({ id, agent }) => [id, unitOf(agent)]),
  );
  return allPrimitives(config).flatMap(({ id, agent }) => {
    const unit = unitOf(agent);
    const refusal = unit === undefined || unit === known.get(id) ? undefined : unitRefusal(unit);
    return refusal === undefined ? [] : [{ path: ['resources', id, 'agent'], ...refusal }];
  });
}

function newSharedUnits(config: Resources, before: Resources | undefined): readonly LateProblem[] {
  const keysOf = ({ resource, first, unit }: SharedUnit): readonly string[] => [
    `${unit} ${resource}`,
    `${unit} ${first}`,
  ];
  const known = new Set(before === undefined ? [] : sharedUnits(before).flatMap(keysOf));
  return sharedUnits(config)
    .filter((shared) => !keysOf(shared).every((key) => known.has(key)))
    .map(({ resource, first, unit }) => ({
      path: ['resources', resource, 'agent'],
      message: `${unit} is also the unit of the resource ${first}`,
      hint: 'a unit can be in one resource only; to run it on several nodes, make a clone of that',
    }));
}
