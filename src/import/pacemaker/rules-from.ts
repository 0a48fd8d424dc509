import { isFalse, isTrue } from '../../core/scheduler/policy/texts.ts';
import type { OrderStrength, ResourceSetConfig, Rule, RuleAction } from '../../model/config.ts';
import type { Condition } from '../../model/rules/condition.ts';
import { conditionHolds } from '../../model/rules/condition-holds.ts';
import type { Place } from '../notes.ts';
import { attributeName, conditionFrom } from './conditions.ts';
import { childNamed, childrenNamed, type Element } from './element.ts';
import { knownName, type RulesFrom, setMembers, setsOf } from './known-names.ts';
import { placesFrom, scoreFrom } from './places-from.ts';
import { roleFrom } from './role-word.ts';

/** The constraints of a Pacemaker configuration as rules. */
export function rulesFrom(section: Element | undefined, from: RulesFrom): readonly Rule[] {
  const ids = new Set<string>();
  return (section?.children ?? []).flatMap((element) => {
    const { id: written = element.name } = element.attributes;
    const id = from.names.of(written);
    const place = from.notes.at(element, 'rules', id);
    const rules = ruleFrom(element, from, place);
    if (rules.length > 0 && id !== written) {
      place.adapted(`was named '${written}', which is not a valid name here`);
    }
    return rules.map((rule) => ({ ...rule, id: freeId(id, ids) }));
  });
}

/** Rule ids must differ; one constraint may become several rules. */
function freeId(wanted: string, ids: Set<string>): string {
  let id = wanted;
  for (let i = 2; ids.has(id); i += 1) id = `${wanted.slice(0, 60)}-${i}`;
  ids.add(id);
  return id;
}

function ruleFrom(element: Element, from: RulesFrom, place: Place): readonly Rule[] {
  const lifetime = lifetimeOf(element, from, place);
  if (lifetime === 'over') return [];
  switch (element.name) {
    case 'rsc_location':
      return placesFrom(element, lifetime, from, place);
    case 'rsc_colocation':
      return colocationFrom(element, from, place);
    case 'rsc_order':
      return orderFrom(element, from, place);
    case 'rsc_ticket':
      return ticketFrom(element, from, place);
    default:
      return [];
  }
}

/** Under which condition a constraint holds; undefined: always. */
function lifetimeOf(
  element: Element,
  { index, nowS }: RulesFrom,
  place: Place,
): Condition | 'over' | undefined {
  const rules = childrenNamed(childNamed(element, 'lifetime'), 'rule');
  const conditions = rules.map((rule) => conditionFrom(rule, { index, place: place.from(rule) }));
  const [only, second] = conditions;
  if (only === undefined) return undefined;
  const condition: Condition = second === undefined ? only : { kind: 'any', of: conditions };
  if (element.name === 'rsc_location') return condition;
  const holds = conditionHolds(condition, { nowMs: nowS * 1000, valueOf: () => undefined });
  if (holds)
    place.adapted('had a lifetime, which only rules on places may have: now it has no end');
  else place.leftOut('its lifetime, which only rules on places may have, did not include today');
  return holds ? undefined : 'over';
}

/** Names attributes of a constraint that Pacemaker itself gave up long ago. */
function noteOld({ attributes }: Element, names: readonly string[], place: Place): void {
  for (const name of names) {
    const value = attributes[name];
    if (value !== undefined) place.leftOut(`${name}=${value} has no counterpart`);
  }
}

const oldOfColocations = [
  'score-attribute',
  'score-attribute-mangle',
  'rsc-instance',
  'with-rsc-instance',
];

function colocationFrom(element: Element, from: RulesFrom, place: Place): readonly Rule[] {
  const { id = '', rsc, score: scoreText, influence: influenceText } = element.attributes;
  const withRsc = element.attributes['with-rsc'];
  const attribute = element.attributes['node-attribute'];
  noteOld(element, oldOfColocations, place);
  const influence = isTrue(influenceText) ? true : isFalse(influenceText) ? false : undefined;
  const score = scoreFrom(scoreText, place);
  const shared = {
    id,
    score,
    ...(attribute === undefined ? {} : { by: attributeName(attribute) }),
    ...(influence === undefined ? {} : { influence }),
  };
  if (score === 0 && childNamed(element, 'resource_set') === undefined) {
    place.leftOut('a score of 0 has no effect');
    return [];
  }
  if (rsc === undefined || withRsc === undefined) {
    const sets = setsFrom(element, 'role', from, place);
    return sets.length === 0 ? [] : [{ kind: 'colocation-sets', ...shared, sets }];
  }
  const dependent = knownName(rsc, from, place);
  const primary = knownName(withRsc, from, place);
  const dependentRole = roleFrom(element.attributes['rsc-role'], place);
  const primaryRole = roleFrom(element.attributes['with-rsc-role'], place);
  if (dependent === undefined || primary === undefined) return [];
  if (dependent === primary) {
    place.leftOut('it has one resource on both sides');
    return [];
  }
  return [
    {
      kind: 'colocation',
      ...shared,
      dependent,
      primary,
      ...(dependentRole === undefined ? {} : { dependentRole }),
      ...(primaryRole === undefined ? {} : { primaryRole }),
    },
  ];
}

function setsFrom(
  element: Element,
  kind: 'role' | 'action',
  from: RulesFrom,
  above: Place,
): readonly ResourceSetConfig[] {
  return setsOf(element, from).flatMap((set): readonly ResourceSetConfig[] => {
    const place = above.from(set);
    const { sequential, score, ordering } = set.attributes;
    const requireAll = set.attributes['require-all'];
    const isReversed = kind === 'role' && ordering !== undefined && ordering !== 'group';
    const names = setMembers(set).flatMap((id) => knownName(id, from, place) ?? []);
    if (names.length === 0) {
      place.leftOut('a set without members');
      return [];
    }
    if (isReversed) place.adapted(`was listed the other way round (ordering=${ordering})`);
    noteOld(set, kind === 'action' ? [...ofRules, 'role', 'score'] : [...ofRules, 'action'], place);
    const role = kind === 'role' ? roleFrom(set.attributes.role, place) : undefined;
    const action = kind === 'action' ? actionFrom(set.attributes.action, place) : undefined;
    return [
      {
        resources: isReversed ? names.toReversed() : names,
        ...(sequential === undefined ? {} : { sequential: !isFalse(sequential) }),
        ...(kind === 'action' && isFalse(requireAll) ? { require: 'any' as const } : {}),
        ...(role === undefined ? {} : { role }),
        ...(action === undefined ? {} : { action }),
        ...(kind === 'role' && score !== undefined ? { score: scoreFrom(score, place) } : {}),
      },
    ];
  });
}

/** Settings of a set that only a whole rule can have here. */
const ofRules = ['kind', 'symmetrical'];

const actions = ['start', 'stop', 'promote', 'demote'] as const;

function actionFrom(text: string | undefined, place: Place): RuleAction | undefined {
  const found = actions.find((action) => action === text);
  if (text !== undefined && found === undefined) place.leftOut(`action=${text} is not known`);
  return found;
}

/** Mandatory, unless a kind or a score of 0 says otherwise. */
function strengthFrom({ attributes: { kind, score } }: Element, place: Place): OrderStrength {
  const word = kind?.toLowerCase();
  if (word === 'optional' || word === 'serialize') return word;
  if (word !== undefined) {
    if (word !== 'mandatory') place.leftOut(`kind=${kind} is not known: it counts as Mandatory`);
    return 'mandatory';
  }
  return score !== undefined && scoreFrom(score, place) === 0 ? 'optional' : 'mandatory';
}

function orderFrom(element: Element, from: RulesFrom, place: Place): readonly Rule[] {
  const { id = '', first, then, symmetrical: symmetricalText } = element.attributes;
  noteOld(element, ['first-instance', 'then-instance'], place);
  const strength = strengthFrom(element, place);
  const symmetrical =
    symmetricalText === undefined ? strength !== 'serialize' : isTrue(symmetricalText);
  const shared = { id, strength, symmetrical };
  if (first === undefined || then === undefined) {
    const sets = setsFrom(element, 'action', from, place);
    return sets.length === 0 ? [] : [{ kind: 'order-sets', ...shared, sets }];
  }
  const one = knownName(first, from, place);
  const other = knownName(then, from, place);
  if (one === undefined || other === undefined) return [];
  if (one === other) {
    place.leftOut('it has one resource on both sides');
    return [];
  }
  const firstAction = actionFrom(element.attributes['first-action'], place);
  const thenAction = actionFrom(element.attributes['then-action'], place);
  const requireAll = element.attributes['require-all'];
  return [
    {
      kind: 'order',
      ...shared,
      first: one,
      then: other,
      ...(firstAction === undefined ? {} : { firstAction }),
      ...(thenAction === undefined ? {} : { thenAction }),
      ...(requireAll === undefined ? {} : { require: isTrue(requireAll) ? 'all' : 'any' }),
    },
  ];
}

const lossPolicies = ['stop', 'demote', 'fence', 'freeze'] as const;

function ticketFrom(element: Element, from: RulesFrom, place: Place): readonly Rule[] {
  const { id = '', ticket = '', rsc } = element.attributes;
  const loss = element.attributes['loss-policy'];
  const own = rsc === undefined ? [] : [{ id: rsc, role: element.attributes['rsc-role'] }];
  const sets = setsOf(element, from).flatMap((set) =>
    setMembers(set).map((member) => ({ id: member, role: set.attributes.role })),
  );
  const resources = [...own, ...sets].flatMap(({ id: member, role: text }) => {
    const resource = knownName(member, from, place);
    const role = roleFrom(text, place);
    if (resource === undefined) return [];
    return [{ resource, ...(role === undefined ? {} : { role }) }];
  });
  const onLoss = lossPolicies.find((word) => word === loss);
  if (loss !== undefined && onLoss === undefined) place.leftOut(`loss-policy=${loss} is not known`);
  if (resources.length === 0) return [];
  return [
    {
      kind: 'ticket',
      id,
      ticket: from.names.of(ticket),
      resources,
      ...(onLoss === undefined ? {} : { onLoss }),
    },
  ];
}
