import { scoreOf } from '../../core/scheduler/policy/scores.ts';
import type { ConditionRule, LocationRule, Rule } from '../../model/config.ts';
import { nodeId, type ResourceId } from '../../model/ids.ts';
import type { Condition } from '../../model/rules/condition.ts';
import type { Place } from '../notes.ts';
import { attributeName, conditionFrom } from './conditions.ts';
import { childrenNamed, dereference, type Element } from './element.ts';
import { knownName, type RulesFrom, setMembers, setsOf } from './known-names.ts';
import { roleFrom } from './role-word.ts';

interface Target {
  readonly resource: ResourceId;
  /** The match of a pattern in the id. */
  readonly match?: RegExpExecArray | undefined;
  readonly role?: string | undefined;
}

/** A constraint on places as rules: one for each resource, and for each of its own rules. */
export function placesFrom(
  element: Element,
  lifetime: Condition | undefined,
  from: RulesFrom,
  place: Place,
): readonly Rule[] {
  const { id = '', node, score, role: roleText } = element.attributes;
  const discovery = element.attributes['resource-discovery'];
  const found = (['never', 'exclusive'] as const).find((word) => word === discovery);
  if (discovery !== undefined && found === undefined && discovery !== 'always') {
    place.leftOut(`resource-discovery=${discovery} is not known`);
  }
  const probe = found === undefined ? {} : { probe: found };
  const rules = childrenNamed(element, 'rule');
  const targets = targetsOf(element, from, place);
  if (node === undefined && rules.length === 0) place.leftOut('it names neither a node nor a rule');
  if (targets.length === 0) place.leftOut('it is for no resource');
  return targets.flatMap(({ resource, match, role: setRole }) => {
    const base = (text: string | undefined) => {
      const role = roleFrom(text, place);
      return { id, resource, ...probe, ...(role === undefined ? {} : { role }) } as const;
    };
    if (node !== undefined) {
      const name = nodeId(from.nodeNames.of(from.nodeNamesById.get(node) ?? node));
      const rule = { ...base(setRole ?? roleText), score: scoreFrom(score, place) };
      return [simpleRule({ ...rule, kind: 'location', node: name }, lifetime)];
    }
    return rules.map((written): Rule => {
      const rule = dereference(written, from.index);
      const here = place.from(written);
      const when = withMatch(conditionFrom(rule, { index: from.index, place: here }), match);
      const attribute = rule.attributes['score-attribute'];
      const own = base(rule.attributes.role ?? setRole ?? roleText);
      const only = attribute === undefined ? onlyNode(when) : undefined;
      if (only !== undefined && lifetime === undefined) {
        const name = nodeId(from.nodeNames.of(only));
        return {
          ...own,
          kind: 'location',
          node: name,
          score: scoreFrom(rule.attributes.score, here),
        };
      }
      return {
        ...own,
        kind: 'condition',
        when: lifetime === undefined ? when : { kind: 'all', of: [lifetime, when] },
        score:
          attribute === undefined
            ? scoreFrom(rule.attributes.score, here)
            : { attribute: attributeName(substitute(attribute, match)) },
      };
    });
  });
}

/** A score as Pacemaker reads it: none at all, and what is no number, is 0. */
export function scoreFrom(text: string | undefined, place: Place): number {
  const score = scoreOf(text, Number.NaN);
  if (!Number.isNaN(score)) return score;
  if (text !== undefined) place.leftOut(`score=${text} is not a score: it counts as 0`);
  return 0;
}

function targetsOf(element: Element, from: RulesFrom, place: Place): readonly Target[] {
  const { rsc } = element.attributes;
  const pattern = element.attributes['rsc-pattern'];
  const found = [
    ...(rsc === undefined ? [] : [{ id: rsc }]),
    ...(pattern === undefined ? [] : matchPattern(pattern, from.tops, place)),
    ...setsOf(element, from).flatMap((set) =>
      setMembers(set).map((id) => ({ id, role: set.attributes.role })),
    ),
  ];
  return found.flatMap(({ id, ...more }) => {
    const resource = knownName(id, from, place);
    return resource === undefined ? [] : [{ resource, ...more }];
  });
}

/** The ids that a pattern fits. */
function matchPattern(
  pattern: string,
  ids: readonly string[],
  place: Place,
): readonly { readonly id: string; readonly match?: RegExpExecArray }[] {
  const isInverse = pattern.startsWith('!');
  const expression = regularExpression(isInverse ? pattern.slice(1) : pattern);
  if (expression === undefined) {
    place.leftOut(`rsc-pattern=${pattern} is not a regular expression`);
    return [];
  }
  place.adapted(`was for the pattern ${pattern}: now for each resource that fits it`);
  return ids.flatMap((id) => {
    const match = expression.exec(id);
    if (isInverse) return match === null ? [{ id }] : [];
    return match === null ? [] : [{ id, match }];
  });
}

/** Undefined: the text is not a valid regular expression. */
export function regularExpression(text: string): RegExp | undefined {
  try {
    return new RegExp(text);
  } catch {
    return undefined;
  }
}

/** Inserts the matched parts of a pattern into a name. */
function substitute(text: string, match: RegExpExecArray | undefined): string {
  if (match === undefined) return text;
  return text.replaceAll(/%(\d)/g, (_whole, digit: string) => match[Number(digit)] ?? '');
}

/** The node, if the condition matches only its name. */
function onlyNode(when: Condition): string | undefined {
  const isName = when.kind === 'compare' && when.name === '#uname' && when.sign === '=';
  return isName && when.from === 'text' ? when.value : undefined;
}

/** Names of attributes may contain matched parts of the pattern. */
function withMatch(condition: Condition, match: RegExpExecArray | undefined): Condition {
  switch (condition.kind) {
    case 'all':
    case 'any':
      return { ...condition, of: condition.of.map((item) => withMatch(item, match)) };
    case 'not':
      return { ...condition, of: withMatch(condition.of, match) };
    case 'defined':
    case 'compare':
      return { ...condition, name: substitute(condition.name, match) };
    default:
      return condition;
  }
}

/** A place with an end is a rule with `until`; one with another lifetime holds on condition. */
function simpleRule(
  rule: LocationRule,
  lifetime: Condition | undefined,
): LocationRule | ConditionRule {
  if (lifetime === undefined) return rule;
  if (lifetime.kind === 'range' && lifetime.fromMs === undefined) {
    return { ...rule, untilMs: (lifetime.untilMs ?? 0) + 1000 };
  }
  const { node, ...rest } = rule;
  const here: Condition = { kind: 'compare', name: '#uname', sign: '=', value: node, from: 'text' };
  return { ...rest, kind: 'condition', when: { kind: 'all', of: [here, lifetime] } };
}
