import {
  INFINITY_SCORE,
  type OrderStrength,
  type ResourceSetConfig,
  type Rule,
  type TicketRule,
} from '../../config.ts';
import { type FieldsOf, readFields } from '../fields.ts';
import type { Place } from '../findings.ts';
import { requiredKeys } from '../known-keys.ts';
import type { ResourceNames } from '../read-resources.ts';
import { shown } from '../shown.ts';
import { readActionPart, readRolePart, readRuleId, readSets } from './rule-parts.ts';
import { ruleShapes } from './rule-schema.ts';
import { scoreOf } from './score.ts';

/** `together` and `apart`: of two resources, or of several in sets. */
export function readColocation(
  verb: 'together' | 'apart',
  body: unknown,
  place: Place,
  names: ResourceNames,
): Rule | undefined {
  const fields = readFields(body, place, ruleShapes[verb]);
  if (fields === undefined) return undefined;
  const size = fields.score === undefined ? INFINITY_SCORE : scoreOf(fields.score);
  const shared = {
    score: verb === 'together' || size === 0 ? size : -size,
    ...(fields.by === undefined ? {} : { by: fields.by }),
    ...(fields.influence === undefined ? {} : { influence: fields.influence }),
  };
  if (!checkSides(body, ['dependent', 'with'], place)) return undefined;
  if (fields.sets !== undefined) {
    const sets = readSets(fields.sets, place.in('sets'), 'colocation', names);
    const id = readRuleId(fields.id, [verb, ...setWords(sets)], place);
    return { kind: 'colocation-sets', id, ...shared, sets };
  }
  if (fields.dependent === undefined || fields.with === undefined) return undefined;
  const dependent = readRolePart(fields.dependent, place.in('dependent'), names);
  const primary = readRolePart(fields.with, place.in('with'), names);
  checkDifferent(dependent.resource, primary.resource, place.in('with'));
  const words = [verb, dependent.word, dependent.resource, primary.word, primary.resource];
  return {
    kind: 'colocation',
    id: readRuleId(fields.id, words, place),
    dependent: dependent.resource,
    primary: primary.resource,
    ...shared,
    ...(dependent.word === undefined ? {} : { dependentRole: dependent.word }),
    ...(primary.word === undefined ? {} : { primaryRole: primary.word }),
  };
}

/** `order`: of two resources, or of several in sets. */
export function readOrder(body: unknown, place: Place, names: ResourceNames): Rule | undefined {
  const fields = readFields(body, place, ruleShapes.order);
  if (fields === undefined) return undefined;
  const strength = readStrength(fields, place);
  const symmetrical = fields.symmetrical ?? strength !== 'serialize';
  const shared = { strength, symmetrical };
  if (!checkSides(body, ['first', 'then'], place)) return undefined;
  for (const key of ['sets', 'optional', 'serialize', 'symmetrical'] as const) {
    if (fields[key] !== undefined) refuseRestart(fields, `\`${key}\``, place);
  }
  if (fields.sets !== undefined) {
    if (fields.require !== undefined) {
      place.in('require').addKey('belongs in the sets');
    }
    const sets = readSets(fields.sets, place.in('sets'), 'order', names);
    const id = readRuleId(fields.id, ['order', ...setWords(sets)], place);
    return { kind: 'order-sets', id, ...shared, sets };
  }
  if (fields.first === undefined || fields.then === undefined) return undefined;
  const first = readActionPart(fields.first, place.in('first'), names);
  const then = readActionPart(fields.then, place.in('then'), names);
  checkDifferent(first.resource, then.resource, place.in('then'));
  if ([first, then].some(({ word = 'start' }) => word !== 'start')) {
    refuseRestart(fields, 'an action other than start', place);
  }
  const words = ['order', first.word, first.resource, then.word, then.resource];
  return {
    kind: 'order',
    id: readRuleId(fields.id, words, place),
    first: first.resource,
    then: then.resource,
    ...shared,
    ...(fields.restart === false ? { symmetrical: false, restart: false } : {}),
    ...(first.word === undefined ? {} : { firstAction: first.word }),
    // A name alone is a start, whatever is said of the other.
    ...(then.word === undefined && first.word === undefined
      ? {}
      : { thenAction: then.word ?? 'start' }),
    ...(fields.require === undefined ? {} : { require: fields.require }),
  };
}

function refuseRestart(
  { restart }: FieldsOf<typeof ruleShapes.order>,
  other: string,
  place: Place,
): void {
  if (restart === undefined) return;
  place.in('restart').addKey(`\`restart\` cannot be combined with ${other}`);
}

function readStrength(
  { optional, serialize }: FieldsOf<typeof ruleShapes.order>,
  place: Place,
): OrderStrength {
  if (optional === true && serialize === true) {
    place.in('serialize').addKey('`optional` and `serialize` cannot be combined');
  }
  if (serialize === true) return 'serialize';
  return optional === true ? 'optional' : 'mandatory';
}

/** `ticket`: what runs only while the cluster holds a ticket. */
export function readTicket(
  body: unknown,
  place: Place,
  names: ResourceNames,
): TicketRule | undefined {
  const fields = readFields(body, place, ruleShapes.ticket, requiredKeys.ticket);
  if (fields?.name === undefined || fields.resource === undefined) return undefined;
  const isList = typeof fields.resource !== 'string';
  const texts = typeof fields.resource === 'string' ? [fields.resource] : fields.resource;
  const at = place.in('resource');
  const parts = texts.map((text, i) => readRolePart(text, isList ? at.in(i) : at, names));
  const onLoss = fields['on-loss'];
  const words = ['ticket', fields.name, ...parts.flatMap(({ word, resource }) => [word, resource])];
  return {
    kind: 'ticket',
    id: readRuleId(fields.id, words, place),
    ticket: fields.name,
    resources: parts.map(({ resource, word }) => ({
      resource,
      ...(word === undefined ? {} : { role: word }),
    })),
    ...(onLoss === undefined ? {} : { onLoss }),
  };
}

function setWords(sets: readonly ResourceSetConfig[]): readonly string[] {
  return sets.flatMap((set) => set.resources);
}

/** Either both sides, or sets. */
function checkSides(body: unknown, sides: readonly [string, string], place: Place): boolean {
  const has = (key: string) => typeof body === 'object' && body !== null && key in body;
  if (has('sets')) {
    const side = sides.find(has);
    if (side === undefined) return true;
    place.in(side).addKey("cannot be combined with 'sets'");
    return false;
  }
  for (const side of sides) if (!has(side)) place.addKey(`needs the key '${side}'`);
  return true;
}

function checkDifferent(a: string, b: string, place: Place): void {
  if (a === b) place.add(`'${shown(a)}' cannot be on both sides of a rule`);
}
