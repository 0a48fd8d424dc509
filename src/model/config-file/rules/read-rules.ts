import { Document, LineCounter } from 'yaml';
import type { OrderRule, ResourceConfig, Rule } from '../../config.ts';
import { isIndependent } from '../../resources/independent-members.ts';
import { partsOf } from '../../resources/resource-settings.ts';
import { describe, isRecord, reportUnknownKey } from '../fields.ts';
import { Findings, Place } from '../findings.ts';
import type { ResourceNames } from '../read-resources.ts';
import { readColocation, readOrder, readTicket } from './read-link-rules.ts';
import { readOnlyRule, readPlaceRule } from './read-place-rules.ts';
import { type RuleVerb, ruleShapes } from './rule-schema.ts';

const verbs = Object.keys(ruleShapes) as readonly RuleVerb[];

/** A rule and where it is written. */
interface ReadRule {
  readonly rule: Rule;
  readonly place: Place;
}

/** What comes directly after each moment; a moment is `begin NAME` or `end NAME`. */
type Sequence = Map<string, string[]>;

/** Reads `rules:`: a list of maps with one verb each. */
export function readRules(
  value: unknown,
  names: ResourceNames,
  resources: readonly ResourceConfig[],
  root: Place,
): readonly Rule[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) {
    root.in('rules').add(`must be a list of rules, not ${describe(value)}`);
    return [];
  }
  const read: ReadRule[] = [];
  for (const [i, item] of value.entries()) {
    const place = root.in('rules', i);
    const rule = readRule(item, place, names);
    if (rule !== undefined) read.push({ rule, place });
  }
  checkDuplicates(read);
  checkOrders(read, resources);
  return read.map(({ rule }) => rule);
}

/** The id of one entry of `rules:`, whether its resources exist or not; undefined: it is too wrong to have one. */
export function ruleIdOf(value: unknown): string | undefined {
  const unread = new Findings(new Document(), new LineCounter(), undefined);
  return readRule(value, new Place(unread), new Map())?.id;
}

function readRule(value: unknown, place: Place, names: ResourceNames): Rule | undefined {
  if (!isRecord(value)) {
    place.add(`must be a rule such as 'prefer: {…}', not ${describe(value)}`);
    return undefined;
  }
  const known = verbs.filter((verb) => Object.hasOwn(value, verb));
  for (const key of Object.keys(value)) {
    if (!(verbs as readonly string[]).includes(key)) {
      reportUnknownKey(place.in(key), verbs);
    }
  }
  const [verb, second] = known;
  if (verb === undefined) return undefined;
  if (second !== undefined) {
    place.in(second).addKey(`a rule has only one kind; this one already has '${verb}'`);
    return undefined;
  }
  return readBody(verb, value[verb], place.in(verb), names);
}

function readBody(
  verb: RuleVerb,
  body: unknown,
  place: Place,
  names: ResourceNames,
): Rule | undefined {
  switch (verb) {
    case 'order':
      return readOrder(body, place, names);
    case 'together':
    case 'apart':
      return readColocation(verb, body, place, names);
    case 'only':
      return readOnlyRule(body, place, names);
    case 'ticket':
      return readTicket(body, place, names);
    default:
      return readPlaceRule(verb, body, place, names);
  }
}

function checkDuplicates(rules: readonly ReadRule[]): void {
  const seen = new Map<string, Place>();
  for (const { rule, place } of rules) {
    const first = seen.get(rule.id);
    if (first === undefined) seen.set(rule.id, place);
    else place.add(`rule '${rule.id}' occurs twice (first as rules.${first.key})`);
  }
}

/**
 * Refuses mandatory orders that wait for each other in a circle, also through the order within a
 * group: nothing in it could ever start.
 */
function checkOrders(rules: readonly ReadRule[], resources: readonly ResourceConfig[]): void {
  const sequence: Sequence = new Map();
  for (const resource of resources) addParts(resource, sequence);
  for (const { rule, place } of rules) {
    if (rule.kind !== 'order' || !isStartOrder(rule) || rule.first === rule.then) continue;
    const way = wayFrom(`begin ${rule.then}`, `end ${rule.first}`, sequence);
    if (way === undefined) follow(sequence, `end ${rule.first}`, `begin ${rule.then}`);
    else place.add(`this order rule closes a cycle: ${circleText(rule.first, way)}`);
  }
}

/** Orders of promotions and stops are of other moments. */
function isStartOrder(rule: OrderRule): boolean {
  const { strength, firstAction = 'start', thenAction = firstAction } = rule;
  return strength === 'mandatory' && firstAction === 'start' && thenAction === 'start';
}

function follow(sequence: Sequence, before: string, after: string): void {
  sequence.set(before, [...(sequence.get(before) ?? []), after]);
}

function addParts(resource: ResourceConfig, sequence: Sequence): void {
  const { id } = resource;
  let last = `begin ${id}`;
  for (const part of partsOf(resource)) {
    follow(sequence, last, `begin ${part.id}`);
    addParts(part, sequence);
    if (resource.kind === 'group' && isIndependent(part, resource)) {
      follow(sequence, `end ${part.id}`, `end ${id}`);
    } else last = `end ${part.id}`;
  }
  follow(sequence, last, `end ${id}`);
}

/** The moments on the way from one to another, both included; undefined where none leads there. */
function wayFrom(from: string, to: string, sequence: Sequence): readonly string[] | undefined {
  const cameFrom = new Map<string, string | undefined>([[from, undefined]]);
  const queue = [from];
  for (let at = queue.shift(); at !== undefined; at = queue.shift()) {
    if (at === to) return unwind(at, cameFrom);
    for (const step of sequence.get(at) ?? []) {
      if (cameFrom.has(step)) continue;
      cameFrom.set(step, at);
      queue.push(step);
    }
  }
  return undefined;
}

function unwind(end: string, cameFrom: ReadonlyMap<string, string | undefined>): readonly string[] {
  const way = [end];
  for (let at = cameFrom.get(end); at !== undefined; at = cameFrom.get(at)) way.unshift(at);
  return way;
}

function circleText(first: string, way: readonly string[]): string {
  const names = [first, ...way.map((moment) => moment.split(' ')[1] ?? moment)];
  return names.filter((name, i) => name !== names[i - 1]).join(' → ');
}
