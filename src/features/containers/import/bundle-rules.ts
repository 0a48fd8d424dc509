import type { Place } from '../../../import/notes.ts';
import type {
  ColocationRule,
  OrderRule,
  RoleWord,
  Rule,
  RuleAction,
} from '../../../model/config.ts';
import type { ResourceId } from '../../../model/ids.ts';

/** What a bundle has become. */
export interface FormerBundle {
  /** The resource, clone or tag that rules name now. */
  readonly id: ResourceId;
  /** The members of that tag; empty if it is no tag. */
  readonly replicas: readonly ResourceId[];
}

export interface RuleContext {
  /** By the names of the bundles and of the resources that were inside them. */
  readonly bundles: ReadonlyMap<string, FormerBundle>;
  readonly place: Place;
  /** A free id for a further rule. */
  readonly anotherId: () => string;
}

/** A rule for the containers that have replaced bundles. Containers are never promoted. */
export function rulesForContainers(rule: Rule, context: RuleContext): readonly Rule[] {
  const { bundles, place } = context;
  const now = (name: ResourceId): ResourceId => bundles.get(name)?.id ?? name;
  const hasLostRole = (name: ResourceId, word: RoleWord | RuleAction | undefined): boolean =>
    bundles.has(name) && isOfPromotion(word);
  const leftOut = (): readonly Rule[] => {
    place.leftOut('it is about the promotion of a resource inside a bundle');
    return [];
  };
  switch (rule.kind) {
    case 'location':
    case 'condition':
    case 'only':
      return hasLostRole(rule.resource, rule.role)
        ? leftOut()
        : [{ ...rule, resource: now(rule.resource) }];
    case 'ticket':
      // Without its role a resource needs the ticket to run at all, which is the safe side.
      return [
        {
          ...rule,
          resources: rule.resources.map(({ resource, role }) => {
            if (!hasLostRole(resource, role))
              return { resource: now(resource), ...(role ? { role } : {}) };
            place.adapted(`${now(resource)} is never promoted, so it needs the ticket to run`);
            return { resource: now(resource) };
          }),
        },
      ];
    case 'order':
      return now(rule.first) === now(rule.then) && bundles.has(rule.first)
        ? leftOut()
        : [order(rule, context)];
    case 'colocation': {
      const isApart = rule.score < 0 && hasLostRole(rule.primary, rule.primaryRole);
      return isApart || hasLostRole(rule.dependent, rule.dependentRole)
        ? leftOut()
        : colocations(rule, context);
    }
    case 'colocation-sets':
    case 'order-sets': {
      const isLost = rule.sets.some(({ resources, role, action }) =>
        resources.some((name) => hasLostRole(name, role) || hasLostRole(name, action)),
      );
      if (isLost) return leftOut();
      const isTogether = rule.kind === 'colocation-sets' && rule.score > 0;
      const members = (name: ResourceId): readonly ResourceId[] => {
        const { replicas = [] } = bundles.get(name) ?? {};
        if (replicas.length === 0) return [now(name)];
        if (isTogether)
          place.adapted(`holds for ${replicas[0]} only, not for each replica of ${name}`);
        return isTogether ? replicas.slice(0, 1) : replicas;
      };
      const sets = rule.sets.map((set) => ({ ...set, resources: set.resources.flatMap(members) }));
      return [{ ...rule, sets }];
    }
  }
}

function isOfPromotion(word: RoleWord | RuleAction | undefined): boolean {
  return ['promoted', 'unpromoted', 'promote', 'demote'].includes(word ?? '');
}

function order(rule: OrderRule, { bundles, place }: RuleContext): OrderRule {
  let changed = rule;
  for (const side of ['first', 'then'] as const) {
    const bundle = bundles.get(rule[side]);
    if (bundle === undefined) continue;
    const action = rule[`${side}Action`];
    changed = { ...changed, [side]: bundle.id };
    if (!isOfPromotion(action)) continue;
    const instead = action === 'promote' ? 'start' : 'stop';
    place.adapted(`${instead} of ${bundle.id} takes the place of ${action}`);
    changed = { ...changed, [`${side}Action`]: instead };
  }
  return changed;
}

/** A tag as the primary would mean all its members simultaneously, so each replica gets its own rule. */
function colocations(rule: ColocationRule, context: RuleContext): readonly ColocationRule[] {
  const { bundles, place, anotherId } = context;
  const { primaryRole, ...withoutRole } = rule;
  const losesRole = bundles.has(rule.primary) && isOfPromotion(primaryRole);
  if (losesRole) place.adapted(`holds for a running container, because none is ${primaryRole}`);
  const [dependents = [], primaries = []] = [rule.dependent, rule.primary].map((name) => {
    const { id = name, replicas = [] } = bundles.get(name) ?? {};
    return replicas.length === 0 ? [id] : replicas;
  });
  const isTogether = rule.score > 0;
  if (isTogether && primaries.length > 1) {
    place.adapted(`each dependent follows one certain replica of ${rule.primary}, not any of them`);
  }
  return dependents
    .flatMap((dependent, i) =>
      primaries
        .filter((_, at) => !isTogether || at === i % primaries.length)
        .map((primary) => ({ ...(losesRole ? withoutRole : rule), dependent, primary })),
    )
    .map((each, i) => (i === 0 ? each : { ...each, id: anotherId() }));
}
