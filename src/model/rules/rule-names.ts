import type { ClusterConfig, Rule } from '../config.ts';
import type { ResourceId } from '../ids.ts';

/** The rules of resources, and those of tasks. */
export function allRules({ rules, taskRules = [] }: ClusterConfig): readonly Rule[] {
  return [...rules, ...taskRules];
}

/** The resources, tags and templates that a rule speaks of. */
export function ruleNames(rule: Rule): readonly ResourceId[] {
  switch (rule.kind) {
    case 'location':
    case 'condition':
    case 'only':
      return [rule.resource];
    case 'colocation':
      return [rule.dependent, rule.primary];
    case 'order':
      return [rule.first, rule.then];
    case 'colocation-sets':
    case 'order-sets':
      return rule.sets.flatMap((set) => set.resources);
    case 'ticket':
      return rule.resources.map(({ resource }) => resource);
  }
}

/** The id of the rule that `resource ban` writes: by this name the ban is found again. */
export function banId(resource: string, node: string): string {
  return `ban-${resource}-${node}`;
}
