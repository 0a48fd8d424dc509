import { type ConditionRule, INFINITY_SCORE, type OnlyRule, type Rule } from '../../config.ts';
import { isName, nodeId } from '../../ids.ts';
import { conditionText } from '../../rules/condition-text.ts';
import { parseUtc } from '../../text/utc-time.ts';
import { type FieldsOf, readFields } from '../fields.ts';
import type { Place } from '../findings.ts';
import { requiredKeys } from '../known-keys.ts';
import type { ResourceNames } from '../read-resources.ts';
import { shown } from '../shown.ts';
import { readCondition } from './read-condition.ts';
import { readRolePart, readRuleId } from './rule-parts.ts';
import { type LocationFields, ruleShapes } from './rule-schema.ts';
import { PREFER_SCORE, scoreOf } from './score.ts';

type PlaceVerb = 'prefer' | 'avoid' | 'never';
type Shared = Pick<OnlyRule, 'resource' | 'role' | 'probe' | 'untilMs'>;

/** `prefer`, `avoid` and `never`: a node, or all nodes for which a condition holds. */
export function readPlaceRule(
  verb: PlaceVerb,
  body: unknown,
  place: Place,
  names: ResourceNames,
): Rule | undefined {
  const shape:
    | (typeof ruleShapes)['prefer']
    | (typeof ruleShapes)['avoid']
    | (typeof ruleShapes)['never'] = ruleShapes[verb];
  const fields = readFields(body, place, shape, requiredKeys.only);
  if (fields === undefined) return undefined;
  const shared = readShared(fields, place, names);
  const when = readCondition(fields.when, place.in('when'));
  const { node } = fields;
  if (node !== undefined) checkNode(node, place.in('node'));
  if (!hasOne(body, ['node', 'when'], place) || shared === undefined) return undefined;
  const given = 'score' in fields ? fields.score : undefined;
  const sign = verb === 'prefer' ? 1 : -1;
  const words = [verb, shared.role, shared.resource];
  const id = (last: string) => readRuleId(fields.id, [...words, last], place);
  if (typeof given === 'object') {
    if (when === undefined) {
      place.in('score').add('the score of an attribute needs `when` instead of `node`');
      return undefined;
    }
    const score = { attribute: given.attribute };
    return { kind: 'condition', id: id(conditionText(when)), ...shared, when, score };
  }
  const wish = verb === 'never' ? INFINITY_SCORE : scoreOf(given ?? PREFER_SCORE);
  const score = wish === 0 ? 0 : sign * wish;
  if (when !== undefined) {
    const rule: ConditionRule = {
      kind: 'condition',
      id: id(conditionText(when)),
      ...shared,
      when,
      score,
    };
    return rule;
  }
  if (node === undefined) return undefined;
  return { kind: 'location', id: id(node), ...shared, node: nodeId(node), score };
}

/** `only`: nowhere but there. */
export function readOnlyRule(body: unknown, place: Place, names: ResourceNames): Rule | undefined {
  const fields = readFields(body, place, ruleShapes.only, requiredKeys.only);
  if (fields === undefined) return undefined;
  const shared = readShared(fields, place, names);
  const when = readCondition(fields.when, place.in('when'));
  const nodes = fields.nodes ?? [];
  for (const [i, node] of nodes.entries()) checkNode(node, place.in('nodes', i));
  const isSaid = hasSome(body, ['nodes', 'when'], place);
  if (!isSaid || shared === undefined) return undefined;
  const last = [...nodes, ...(when === undefined ? [] : [conditionText(when)])];
  return {
    kind: 'only',
    id: readRuleId(fields.id, ['only', shared.role, shared.resource, ...last], place),
    ...shared,
    nodes: nodes.map(nodeId),
    ...(when === undefined ? {} : { when }),
  };
}

function readShared(
  fields: FieldsOf<Pick<(typeof ruleShapes)['never'], 'resource' | 'until' | 'probe'>>,
  place: Place,
  names: ResourceNames,
): Shared | undefined {
  if (fields.resource === undefined) return undefined;
  const at = place.in('resource');
  const { resource, word: role } = readRolePart(fields.resource, at, names);
  const untilMs = readUntil(fields.until, place.in('until'));
  const probe: LocationFields['probe'] | undefined = fields.probe;
  return {
    resource,
    ...(role === undefined ? {} : { role }),
    ...(probe === undefined ? {} : { probe }),
    ...(untilMs === undefined ? {} : { untilMs }),
  };
}

function readUntil(text: string | undefined, place: Place): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseUtc(text);
  if (ms === undefined) {
    place.add(`'${shown(text)}' is not a time`, 'such as 2026-11-20T14:00:00Z');
  }
  return ms;
}

function checkNode(name: string, place: Place): void {
  if (!isName(name)) place.add(`'${shown(name)}' cannot name a node`);
}

function saidOf(body: unknown, keys: readonly string[]): readonly string[] {
  return keys.filter((key) => typeof body === 'object' && body !== null && key in body);
}

function hasSome(body: unknown, keys: readonly string[], place: Place): boolean {
  if (saidOf(body, keys).length > 0) return true;
  place.addKey(`needs the key '${keys.join("' or '")}'`);
  return false;
}

function hasOne(body: unknown, keys: readonly string[], place: Place): boolean {
  const [, second] = saidOf(body, keys);
  if (second !== undefined) {
    place.in(second).addKey(`use only one of ${keys.join(', ')}`);
    return false;
  }
  return hasSome(body, keys, place);
}
