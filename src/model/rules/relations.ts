import { type ClusterConfig, INFINITY_SCORE, type ResourceConfig, type Rule } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { isIndependent, neededMembers } from '../resources/independent-members.ts';
import { addressesOf, isWarm, serversOf } from '../resources/warm-standby.ts';
import { ruleSentence } from './rule-text.ts';

/** One resource has to do with another one: it follows it, or keeps away from it. */
export interface Relation {
  /** The resource that waits, follows or gives way. */
  readonly dependent: ResourceId;
  readonly primary: ResourceId;
  readonly kind: 'needs' | 'prefers' | 'avoids';
  /** The meaning as a sentence. */
  readonly text: string;
  /** Id of the rule that says so; undefined: the order of a group does. */
  readonly rule: string | undefined;
}

type Configured = Pick<ClusterConfig, 'resources' | 'rules'>;

/** Everything that the configuration says of two resources, groups of theirs first. */
export function relationsOf({ resources, rules }: Configured): readonly Relation[] {
  return [...resources.flatMap(groupRelations), ...rules.flatMap(ruleRelations)];
}

/** Each member follows the one that it needs; the addresses of a warm standby come last. */
function groupRelations(resource: ResourceConfig): readonly Relation[] {
  if (resource.kind === 'clone') return groupRelations(resource.of);
  if (resource.kind !== 'group') return [];
  const members = isWarm(resource)
    ? [...serversOf(resource), ...addressesOf(resource)]
    : resource.members;
  const needed = neededMembers(members, (member) => isIndependent(member, resource));
  return members.flatMap(({ id: dependent }, i) => {
    const primary = needed[i]?.id;
    if (primary === undefined) return [];
    const text = `${dependent} starts after ${primary}, on the same node (group ${resource.id})`;
    return [{ dependent, primary, kind: 'needs', text, rule: undefined }];
  });
}

function ruleRelations(rule: Rule): readonly Relation[] {
  const relation = (
    dependent: ResourceId,
    primary: ResourceId,
    kind: Relation['kind'],
  ): Relation => ({ dependent, primary, kind, text: ruleSentence(rule), rule: rule.id });
  switch (rule.kind) {
    case 'colocation':
      return [relation(rule.dependent, rule.primary, kindOf(rule.score))];
    case 'order': {
      const kind = rule.strength === 'mandatory' ? 'needs' : 'prefers';
      return [relation(rule.then, rule.first, kind)];
    }
    case 'colocation-sets':
    case 'order-sets': {
      const kind =
        rule.kind === 'colocation-sets'
          ? kindOf(rule.score)
          : rule.strength === 'mandatory'
            ? 'needs'
            : 'prefers';
      // Both kinds are read from the left: later items follow earlier ones.
      return pairsOf(rule.sets).map(([first, then]) => relation(then, first, kind));
    }
    case 'location':
    case 'condition':
    case 'only':
    case 'ticket':
      return [];
  }
}

function kindOf(score: number): Relation['kind'] {
  if (score < 0) return 'avoids';
  return score >= INFINITY_SCORE ? 'needs' : 'prefers';
}

/** Neighbours within a set that has an order, and each of a set with each of the next one. */
function pairsOf(
  sets: readonly { readonly resources: readonly ResourceId[]; readonly sequential?: boolean }[],
): readonly (readonly [ResourceId, ResourceId])[] {
  const within = sets.flatMap(({ resources, sequential }) =>
    sequential === false ? [] : neighbours(resources),
  );
  const between = neighbours(sets).flatMap(([before, after]) =>
    before.resources.flatMap((first) =>
      after.resources.map((then): readonly [ResourceId, ResourceId] => [first, then]),
    ),
  );
  return [...within, ...between];
}

function neighbours<T>(items: readonly T[]): readonly (readonly [T, T])[] {
  return items.slice(1).flatMap((item, i) => {
    const before = items[i];
    return before === undefined ? [] : [[before, item] as const];
  });
}
