import {
  type ClusterConfig,
  INFINITY_SCORE,
  type LocationRule,
  type OnlyRule,
  type ResourceConfig,
  type Rule,
} from '../config.ts';
import type { NodeId } from '../ids.ts';
import { primitivesOf } from '../resources/resources.ts';

/**
 * The members on which a resource may run permanently: no witnesses, and none that a permanent rule excludes. Temporary
 * obstacles (standby, a ban with an end, a condition) are ignored.
 */
export function nodesThatMayRun(
  { nodes, rules, tags = {} }: ClusterConfig,
  resource: ResourceConfig,
  members: readonly NodeId[],
): readonly NodeId[] {
  const primitives = primitivesOf(resource);
  const own = new Set<string>([
    resource.id,
    ...primitives.flatMap(({ id, template }) => (template === undefined ? [id] : [id, template])),
  ]);
  const tagged = Object.keys(tags).filter((tag) => tags[tag]?.some((name) => own.has(name)));
  const names = new Set([...own, ...tagged]);
  const exclusions = rules.filter((rule): rule is Exclusion => isExclusion(rule, names));
  return members.filter(
    (node) =>
      nodes[node]?.role !== 'witness' &&
      exclusions.every((rule) =>
        rule.kind === 'only' ? rule.nodes.includes(node) : rule.node !== node,
      ),
  );
}

type Exclusion = LocationRule | OnlyRule;

function isExclusion(rule: Rule, resources: ReadonlySet<string>): boolean {
  if (rule.kind !== 'location' && rule.kind !== 'only') return false;
  const isLasting = rule.role === undefined && rule.untilMs === undefined;
  if (!isLasting || !resources.has(rule.resource)) return false;
  return rule.kind === 'only' ? rule.when === undefined : rule.score <= -INFINITY_SCORE;
}
