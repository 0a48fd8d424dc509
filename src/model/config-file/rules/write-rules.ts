import { stringify } from 'yaml';
import {
  type ColocationRule,
  type ColocationSetsRule,
  type ConditionRule,
  INFINITY_SCORE,
  type LocationRule,
  type OnlyRule,
  type OrderRule,
  type OrderSetsRule,
  type ResourceSetConfig,
  type Rule,
  type TicketRule,
} from '../../config.ts';
import { conditionText } from '../../rules/condition-text.ts';
import { utcText } from '../../text/utc-time.ts';
import { type Plain, unless } from '../plain.ts';
import { madeId } from './rule-parts.ts';
import { PREFER_SCORE, writtenScore } from './score.ts';

/** A rule as it is written: one verb and its keys. */
export function ruleBody(rule: Rule): Plain {
  switch (rule.kind) {
    case 'location':
    case 'condition':
      return placeBody(rule);
    case 'only':
      return onlyBody(rule);
    case 'colocation':
    case 'colocation-sets':
      return colocationBody(rule);
    case 'order':
    case 'order-sets':
      return orderBody(rule);
    case 'ticket':
      return ticketBody(rule);
  }
}

export function ruleText(rule: Rule): string {
  return stringify(ruleBody(rule), { collectionStyle: 'flow', lineWidth: 0 }).trim();
}

function placeBody(rule: LocationRule | ConditionRule): Plain {
  const { score } = rule;
  const amount = typeof score === 'number' ? score : 1;
  const isNever = typeof score === 'number' && score <= -INFINITY_SCORE;
  const verb = isNever ? 'never' : amount >= 0 ? 'prefer' : 'avoid';
  const last = rule.kind === 'location' ? rule.node : conditionText(rule.when);
  const written = typeof score === 'number' ? writtenScore(score) : { attribute: score.attribute };
  return {
    [verb]: {
      resource: named(rule.role, rule.resource),
      [rule.kind === 'location' ? 'node' : 'when']: last,
      ...(isNever ? {} : unless('score', written, PREFER_SCORE)),
      ...placeMore(rule, [verb, rule.role, rule.resource, last]),
    },
  };
}

function onlyBody(rule: OnlyRule): Plain {
  const { nodes, when } = rule;
  const last = [...nodes, ...(when === undefined ? [] : [conditionText(when)])];
  return {
    only: {
      resource: named(rule.role, rule.resource),
      ...(nodes.length === 0 ? {} : { nodes }),
      ...(when === undefined ? {} : { when: conditionText(when) }),
      ...placeMore(rule, ['only', rule.role, rule.resource, ...last]),
    },
  };
}

function placeMore(
  { id, probe, untilMs }: Pick<OnlyRule, 'id' | 'probe' | 'untilMs'>,
  words: readonly (string | undefined)[],
): Plain {
  return {
    ...unless('probe', probe, undefined),
    ...unless('id', id, madeId(words)),
    ...(untilMs === undefined ? {} : { until: utcText(untilMs) }),
  };
}

function colocationBody(rule: ColocationRule | ColocationSetsRule): Plain {
  const verb = rule.score < 0 ? 'apart' : 'together';
  const sides =
    rule.kind === 'colocation'
      ? {
          dependent: named(rule.dependentRole, rule.dependent),
          with: named(rule.primaryRole, rule.primary),
        }
      : { sets: rule.sets.map(setBody) };
  const words =
    rule.kind === 'colocation'
      ? [rule.dependentRole, rule.dependent, rule.primaryRole, rule.primary]
      : rule.sets.flatMap((set) => set.resources);
  return {
    [verb]: {
      ...sides,
      ...unless('score', writtenScore(rule.score), 'infinity'),
      ...unless('by', rule.by, undefined),
      ...unless('influence', rule.influence, undefined),
      ...unless('id', rule.id, madeId([verb, ...words])),
    },
  };
}

function orderBody(rule: OrderRule | OrderSetsRule): Plain {
  const isPair = rule.kind === 'order';
  const first = isPair ? { first: named(rule.firstAction, rule.first) } : {};
  const thenWord = isPair ? (rule.thenAction ?? rule.firstAction) : undefined;
  const then = isPair ? { then: named(thenWord, rule.then) } : {};
  const words = isPair
    ? [rule.firstAction, rule.first, thenWord, rule.then]
    : rule.sets.flatMap((set) => set.resources);
  return {
    order: {
      ...first,
      ...then,
      ...(isPair ? {} : { sets: rule.sets.map(setBody) }),
      ...unless('optional', rule.strength === 'optional', false),
      ...unless('serialize', rule.strength === 'serialize', false),
      ...(isPair && rule.restart === false
        ? { restart: false }
        : unless('symmetrical', rule.symmetrical, rule.strength !== 'serialize')),
      ...(isPair ? unless('require', rule.require, undefined) : {}),
      ...unless('id', rule.id, madeId(['order', ...words])),
    },
  };
}

function ticketBody(rule: TicketRule): Plain {
  const texts = rule.resources.map(({ resource, role }) => named(role, resource));
  const words = rule.resources.flatMap(({ resource, role }) => [role, resource]);
  return {
    ticket: {
      name: rule.ticket,
      resource: texts.length === 1 ? texts[0] : texts,
      ...unless('on-loss', rule.onLoss, undefined),
      ...unless('id', rule.id, madeId(['ticket', rule.ticket, ...words])),
    },
  };
}

function setBody(set: ResourceSetConfig): unknown {
  const more = {
    ...unless('sequential', set.sequential, undefined),
    ...unless('require', set.require, undefined),
    ...unless('role', set.role, undefined),
    ...unless('action', set.action, undefined),
    ...(set.score === undefined ? {} : { score: writtenScore(set.score) }),
  };
  return Object.keys(more).length === 0 ? set.resources : { resources: set.resources, ...more };
}

/** `promoted db` */
function named(word: string | undefined, name: string): string {
  return word === undefined ? name : `${word} ${name}`;
}
