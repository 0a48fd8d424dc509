import {
  type ClusterConfig,
  type ColocationRule,
  INFINITY_SCORE,
  type LocationRule,
  type OrderRule,
  type ResourceSetConfig,
  type Rule,
} from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import type { Condition } from '../../../model/rules/condition.ts';
import { dateHolds } from '../../../model/rules/condition-holds.ts';
import { conditionText } from '../../../model/rules/condition-text.ts';
import type {
  ConstraintInput,
  LocationInput,
  ResourceSet,
  RuleInput,
  Test,
} from '../policy/input.ts';

/** Names of tags and templates with their resources. */
type Groups = ReadonlyMap<string, readonly string[]>;

/** The rules as input of the policy, without expired ones. */
export function constraintInputs(config: ClusterConfig, nowMs: number): readonly ConstraintInput[] {
  const groups = groupsOf(config);
  return config.rules.flatMap((rule) => {
    const isOver = 'untilMs' in rule && rule.untilMs !== undefined && rule.untilMs <= nowMs;
    return isOver ? [] : constraintInput(rule, groups, nowMs);
  });
}

/** Tags with their members, templates with the resources that are made from them. */
function groupsOf(config: ClusterConfig): Groups {
  const groups = new Map<string, readonly string[]>(Object.entries(config.tags ?? {}));
  const templates = Object.keys(config.templates ?? {});
  if (templates.length === 0) return groups;
  const primitives = allPrimitives(config);
  for (const name of templates) {
    const made = primitives.filter(({ template }) => template === name);
    groups.set(
      name,
      made.map(({ id }) => id),
    );
  }
  return groups;
}

function constraintInput(rule: Rule, groups: Groups, nowMs: number): readonly ConstraintInput[] {
  switch (rule.kind) {
    case 'location':
      return [
        { ...locationBase(rule, groups), node: { name: rule.node, score: rule.score }, rules: [] },
      ];
    case 'condition': {
      const input = byRule(rule, groups, rule.score, testInput(rule.when, nowMs));
      return [{ ...input, condition: conditionText(rule.when) }];
    }
    case 'only': {
      const when = rule.when === undefined ? [] : [testInput(rule.when, nowMs)];
      const allowed: Test = { kind: 'any', tests: [...rule.nodes.map(isNode), ...when] };
      const input = byRule(rule, groups, -INFINITY_SCORE, { kind: 'not', test: allowed });
      if (rule.when === undefined) return [input];
      return [{ ...input, condition: conditionText({ kind: 'not', of: rule.when }) }];
    }
    case 'colocation':
      return colocationInput(rule, groups);
    case 'colocation-sets':
      return [
        {
          ...colocationBase(rule),
          dependent: undefined,
          primary: undefined,
          sets: rule.sets.map((set, i) => setInput(set, `${rule.id}-${i}`, groups)),
        },
      ];
    case 'order':
      return [rule, ...stopOrderOf(rule)].map((order) => orderInput(order, groups));
    case 'order-sets':
      return [
        {
          kind: 'order',
          id: rule.id,
          strength: rule.strength,
          symmetrical: rule.symmetrical,
          requiresAll: undefined,
          first: undefined,
          then: undefined,
          sets: rule.sets.map((set, i) => setInput(set, `${rule.id}-${i}`, groups)),
        },
      ];
    case 'ticket':
      return [
        {
          kind: 'ticket',
          id: rule.id,
          ticket: rule.ticket,
          onLoss: rule.onLoss,
          resources: rule.resources.flatMap(({ resource, role }) =>
            expand(resource, groups).map((id) => ({ resource: id, role })),
          ),
        },
      ];
  }
}

function expand(name: string, groups: Groups): readonly string[] {
  return groups.get(name) ?? [name];
}

function locationBase(
  { id, resource, role, probe }: Pick<LocationRule, 'id' | 'resource' | 'role' | 'probe'>,
  groups: Groups,
): Omit<LocationInput, 'node' | 'rules'> {
  return {
    kind: 'location',
    id,
    resources: expand(resource, groups),
    role,
    discovery: probe ?? 'always',
  };
}

function byRule(
  rule: Pick<LocationRule, 'id' | 'resource' | 'role' | 'probe'>,
  groups: Groups,
  score: RuleInput['score'],
  test: Test,
): LocationInput {
  const rules = [{ score, role: undefined, test }];
  return { ...locationBase(rule, groups), node: undefined, rules };
}

function isNode(name: NodeId): Test {
  return { kind: 'compare', name: '#uname', sign: '=', value: name, from: 'text' };
}

function colocationBase({
  id,
  score,
  by,
  influence,
}: Pick<ColocationRule, 'id' | 'score' | 'by' | 'influence'>) {
  return { kind: 'colocation' as const, id, score, attribute: by, influence };
}

function colocationInput(rule: ColocationRule, groups: Groups): readonly ConstraintInput[] {
  const { dependent, primary, dependentRole, primaryRole } = rule;
  const several = [dependent, primary].filter((name) => groups.has(name)).length;
  // A rule between several resources on both sides has no clear meaning.
  if (several === 2) return [];
  const sets =
    several === 0
      ? []
      : [
          setInput({ resources: [dependent], ...role(dependentRole) }, dependent, groups),
          setInput({ resources: [primary], ...role(primaryRole) }, primary, groups),
        ];
  return [
    {
      ...colocationBase(rule),
      dependent: { resource: dependent, role: dependentRole },
      primary: { resource: primary, role: primaryRole },
      sets,
    },
  ];
}

function role(word: ColocationRule['dependentRole']): Pick<ResourceSetConfig, 'role'> {
  return word === undefined ? {} : { role: word };
}

/** An order with `restart: false` forces no stop. Stops that happen anyway have the reverse order. */
function stopOrderOf({ id, first, then, restart }: OrderRule): readonly OrderRule[] {
  if (restart !== false) return [];
  const manner = { strength: 'optional', symmetrical: false, firstAction: 'stop' } as const;
  return [{ kind: 'order', id, first: then, then: first, thenAction: 'stop', ...manner }];
}

function orderInput(rule: OrderRule, groups: Groups): ConstraintInput {
  const { first, then, firstAction, thenAction } = rule;
  const sets = [first, then].some((name) => groups.has(name))
    ? [
        setInput({ resources: [first], ...action(firstAction) }, first, groups),
        setInput({ resources: [then], ...action(thenAction) }, then, groups),
      ]
    : [];
  return {
    kind: 'order',
    id: rule.id,
    strength: rule.strength,
    symmetrical: rule.symmetrical,
    requiresAll: rule.require === undefined ? undefined : rule.require === 'all',
    first: { resource: first, action: firstAction },
    then: { resource: then, action: thenAction },
    sets,
  };
}

function action(word: OrderRule['firstAction']): Pick<ResourceSetConfig, 'action'> {
  return word === undefined ? {} : { action: word };
}

/** A set. If it contains a tag or template, its members have no order unless the configuration says so. */
function setInput(set: ResourceSetConfig, id: string, groups: Groups): ResourceSet {
  const isGroup = set.resources.length === 1 && set.resources.some((name) => groups.has(name));
  return {
    id,
    resources: set.resources.flatMap((name) => expand(name, groups)),
    isSequential: set.sequential ?? !isGroup,
    saysSequential: set.sequential === true,
    requiresAll: set.require !== 'any',
    action: set.action,
    role: set.role,
    score: set.score,
    kind: undefined,
    symmetrical: undefined,
    withPrevious: true,
  };
}

/** A condition as input of the policy; dates are evaluated at this moment of the wall clock. */
/** A condition with its dates decided for a moment of the wall clock. */
export function testInput(condition: Condition, nowMs: number): Test {
  switch (condition.kind) {
    case 'all':
    case 'any':
      return { kind: condition.kind, tests: condition.of.map((item) => testInput(item, nowMs)) };
    case 'not':
      return { kind: 'not', test: testInput(condition.of, nowMs) };
    case 'defined':
    case 'compare':
      return condition;
    default:
      return { kind: 'constant', value: dateHolds(condition, nowMs) };
  }
}
