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
  type RuleAction,
  type TicketRule,
} from '../config.ts';
import { utcText } from '../text/utc-time.ts';
import { conditionText } from './condition-text.ts';

/** A rule as a sentence: what it means, with its direction. */
export function ruleSentence(rule: Rule): string {
  switch (rule.kind) {
    case 'location':
    case 'condition':
      return placeSentence(rule);
    case 'only': {
      const { nodes, when } = rule;
      const where = [
        ...(nodes.length === 0 ? [] : [`on ${listText(nodes, 'or')}`]),
        ...(when === undefined ? [] : [`where ${conditionText(when)}`]),
      ];
      return `${named(rule.role, rule.resource)} runs only ${where.join(', or ')}${untilText(rule)}`;
    }
    case 'colocation':
      return colocationSentence(rule);
    case 'colocation-sets':
      return colocationSetsSentence(rule);
    case 'order':
      return orderSentence(rule);
    case 'order-sets':
      return orderSetsSentence(rule);
    case 'ticket':
      return ticketSentence(rule);
  }
}

function placeSentence(rule: LocationRule | ConditionRule): string {
  const { score } = rule;
  const where = rule.kind === 'location' ? `on ${rule.node}` : `where ${conditionText(rule.when)}`;
  const what = named(rule.role, rule.resource);
  if (typeof score === 'object') {
    const much = `with the score in their attribute ${score.attribute}`;
    return `${what} prefers nodes ${where}, ${much}${untilText(rule)}`;
  }
  const isAbsolute = Math.abs(score) >= INFINITY_SCORE;
  const verb =
    isAbsolute && score < 0
      ? 'never runs'
      : `${isAbsolute ? 'strongly ' : ''}prefers ${score < 0 ? 'not ' : ''}to run`;
  const much = isAbsolute ? '' : ` (score ${score})`;
  const probe = rule.probe === undefined ? '' : `, and is probed ${probeWords[rule.probe]}`;
  return `${what} ${verb} ${where}${probe}${untilText(rule)}${much}`;
}

const probeWords = { never: 'on none of them', exclusive: 'only there' } as const;

function untilText({ untilMs }: Pick<OnlyRule, 'untilMs'>): string {
  return untilMs === undefined ? '' : ` until ${utcText(untilMs)}`;
}

/** `the promoted db` */
function named(role: string | undefined, name: string): string {
  return role === undefined ? name : `the ${role} ${name}`;
}

function colocationSentence(rule: ColocationRule): string {
  const dependent = named(rule.dependentRole, rule.dependent);
  const primary = named(rule.primaryRole, rule.primary);
  const place = rule.by === undefined ? 'where' : `on a node with the same ${rule.by} as where`;
  return `${dependent} ${wouldText(rule.score)} run ${place} ${primary} runs${linkText(rule)}`;
}

function wouldText(score: number): string {
  const must = Math.abs(score) >= INFINITY_SCORE;
  return `${must ? 'must' : 'should'}${score < 0 ? ' not' : ''}`;
}

function linkText({ score, influence }: Pick<ColocationRule, 'score' | 'influence'>): string {
  const say = influence === false ? ', without influence on the choice of that node' : '';
  return `${say}${Math.abs(score) >= INFINITY_SCORE ? '' : ` (score ${score})`}`;
}

function colocationSetsSentence(rule: ColocationSetsRule): string {
  const sets = rule.sets.map((set) => setText(set, 'role'));
  const same = rule.by === undefined ? 'the same node' : `nodes with the same ${rule.by}`;
  return `${sets.join('; with these ')} ${wouldText(rule.score)} run on ${same}${linkText(rule)}`;
}

function setText(set: ResourceSetConfig, kind: 'role' | 'action'): string {
  const word = kind === 'role' ? set.role : set.action;
  const list = listText(set.resources, set.require === 'any' ? 'or' : 'and');
  const free = set.sequential === false && set.resources.length > 1 ? ' (in any order)' : '';
  return `${word === undefined ? '' : `${word} `}${list}${free}`;
}

const verbs: Readonly<Record<RuleAction, string>> = {
  start: 'starts',
  stop: 'stops',
  promote: 'is promoted',
  demote: 'is demoted',
};
const reverse: Readonly<Record<RuleAction, RuleAction>> = {
  start: 'stop',
  stop: 'start',
  promote: 'demote',
  demote: 'promote',
};

function orderSentence(rule: OrderRule): string {
  const firstAction = rule.firstAction ?? 'start';
  const thenAction = rule.thenAction ?? firstAction;
  const { first, then } = rule;
  if (rule.strength === 'serialize') return `${first} and ${then} never start at the same time`;
  const any = rule.require === 'any' ? 'one copy of ' : '';
  if (rule.restart === false) {
    return `${any}${first} starts before ${then}; ${then} keeps running without ${first}, and stops first if both stop`;
  }
  if (firstAction === 'start' && thenAction === 'start') {
    const back = rule.symmetrical ? `; ${then} stops before ${first}` : '';
    return `${any}${first} starts before ${then}${back}${togetherText(rule)}`;
  }
  const forth = `${any}${first} ${verbs[firstAction]} before ${then} ${verbs[thenAction]}`;
  const back = `${then} ${verbs[reverse[thenAction]]} before ${first} ${verbs[reverse[firstAction]]}`;
  const both = rule.symmetrical ? `${forth}; ${back}` : forth;
  return `${both}${togetherText(rule)}`;
}

function togetherText({ strength }: Pick<OrderRule, 'strength'>): string {
  return strength === 'optional' ? ', if both do so at the same time' : '';
}

function orderSetsSentence(rule: OrderSetsRule): string {
  const sets = rule.sets.map((set) => setText(set, 'action'));
  if (rule.strength === 'serialize') return `${sets.join(' and ')} never start at the same time`;
  const back = rule.symmetrical ? '; they stop in reverse order' : '';
  const when = rule.strength === 'optional' ? ', if they start at the same time' : '';
  return `these start one after the other: ${sets.join('; then ')}${back}${when}`;
}

function ticketSentence(rule: TicketRule): string {
  const what = rule.resources.map(({ resource, role }) => named(role, resource));
  const lost = rule.onLoss === undefined ? '' : `; without it: ${rule.onLoss}`;
  return `${listText(what, 'and')} only with the ticket ${rule.ticket}${lost}`;
}

function listText(items: readonly string[], word: string): string {
  return items.length < 2
    ? items.join('')
    : `${items.slice(0, -1).join(', ')} ${word} ${items.at(-1)}`;
}
