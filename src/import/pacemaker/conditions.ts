import { isTextKey } from '../../model/config-file/texts.ts';
import {
  type ComparisonSign,
  type Condition,
  type DateUnit,
  dateUnits,
  type NumberRange,
} from '../../model/rules/condition.ts';
import { durationText } from '../../model/text/duration.ts';
import type { Place } from '../notes.ts';
import { agentClass } from './agent-class.ts';
import { childNamed, dereference, type Element } from './element.ts';
import { table } from './table.ts';
import { addDuration, type Moment, readDuration, readMoment } from './times.ts';

const signs: ReadonlyMap<string, ComparisonSign> = table({
  eq: '=',
  ne: '!=',
  lt: '<',
  lte: '<=',
  gt: '>',
  gte: '>=',
});

const always: Condition = { kind: 'range', fromMs: 0 };
const never: Condition = { kind: 'not', of: always };

/** The context of a rule: the targets of its references, and the place for notes. */
export interface RulePlace {
  readonly index: ReadonlyMap<string, Element>;
  readonly place: Place;
}

export function conditionFrom(rule: Element, at: RulePlace): Condition {
  const actual = dereference(rule, at.index);
  const parts = actual.children.flatMap((child): readonly Condition[] => {
    const here = { ...at, place: at.place.from(child) };
    switch (child.name) {
      case 'rule':
        return [conditionFrom(child, at)];
      case 'expression':
        return [comparisonFrom(child, here.place)];
      case 'date_expression':
        return [dateFrom(child, here.place)];
      case 'rsc_expression':
        return [kindFrom(child)];
      case 'op_expression':
        return [operationFrom(child)];
      default:
        return [];
    }
  });
  const word = actual.attributes['boolean-op'];
  if (word !== undefined && word !== 'or' && word !== 'and') {
    at.place.from(rule).leftOut(`boolean-op=${word} is not known: it counts as 'and'`);
  }
  return joined(word === 'or' ? 'any' : 'all', parts);
}

/** One condition of several; nested ones of the same kind become one. */
function joined(kind: 'all' | 'any', parts: readonly Condition[]): Condition {
  const [first, second] = parts;
  if (first !== undefined && second === undefined) return first;
  // An empty list: `all` is true, `any` is false.
  if (first === undefined) return kind === 'all' ? always : never;
  return { kind, of: parts.flatMap((part) => (part.kind === kind ? part.of : [part])) };
}

function comparisonFrom({ attributes }: Element, place: Place): Condition {
  const { attribute = '', operation = '', type, value } = attributes;
  const name = attributeName(attribute);
  if (name === '') {
    place.leftOut('a condition without an attribute never holds');
    return never;
  }
  if (operation === 'defined') return { kind: 'defined', name };
  const undefinedHere: Condition = { kind: 'not', of: { kind: 'defined', name } };
  if (operation === 'not_defined') return undefinedHere;
  const sign = signs.get(operation);
  if (sign === undefined) {
    place.leftOut(`operation=${operation} is not known: the condition never holds`);
    return never;
  }
  if (value === undefined) return sign === '!=' ? { kind: 'defined', name } : undefinedHere;
  const source = attributes['value-source'];
  const isNamed = source === 'param' || source === 'meta';
  if (isNamed && !isTextKey(value)) {
    place.leftOut(`value=${value} cannot name a parameter or setting: the condition never holds`);
    return never;
  }
  const as = type === 'string' ? 'text' : type;
  const isKnown = as === 'text' || as === 'integer' || as === 'number' || as === 'version';
  if (type !== undefined && !isKnown) place.leftOut(`type=${type} is not known`);
  return {
    kind: 'compare',
    name,
    sign,
    value,
    from: source === 'param' ? 'with' : source === 'meta' ? 'meta' : 'text',
    ...(isKnown ? { as } : {}),
  };
}

/** Promotion scores go by another prefix here. */
export function attributeName(name: string): string {
  return name.replace(/^master-/, 'promotion-');
}

const rangeWords = new Set(['in_range', 'gt', 'lt', 'eq']);

function dateFrom(element: Element, place: Place): Condition {
  const { operation = 'in_range' } = element.attributes;
  const spec = childNamed(element, 'date_spec');
  if (operation === 'date_spec') return spec === undefined ? never : patternFrom(spec, place);
  if (!rangeWords.has(operation)) {
    place.leftOut(`operation=${operation} is not known: it counts as in_range`);
  }
  const { from: start, to: end } = boundsOf(element, place);
  const from = operation === 'gt' && start !== undefined ? start + 1 : start;
  const to = operation === 'lt' && end !== undefined ? end - 1 : operation === 'eq' ? start : end;
  const useFrom = operation !== 'lt' && from !== undefined;
  const useTo = operation !== 'gt' && to !== undefined;
  if (!(useFrom || useTo)) return never;
  return {
    kind: 'range',
    ...(useFrom ? { fromMs: from * 1000 } : {}),
    ...(useTo ? { untilMs: to * 1000 } : {}),
  };
}

/** Start and end, seconds since 1970. */
function boundsOf(
  element: Element,
  place: Place,
): { readonly from: number | undefined; readonly to: number | undefined } {
  const momentOf = (name: 'start' | 'end'): Moment | undefined => {
    const text = element.attributes[name];
    if (text === undefined) return undefined;
    const moment = readMoment(text);
    if (moment === undefined) place.leftOut(`${name}=${text} is not a time`);
    if (moment?.isLocal === true) place.adapted(`${name}=${text} ${localWords}`);
    return moment;
  };
  const from = momentOf('start')?.atS;
  const to = momentOf('end')?.atS;
  const duration = childNamed(element, 'duration');
  if (to !== undefined || from === undefined || duration === undefined) return { from, to };
  return { from, to: addDuration(from, duration) };
}

/** Pacemaker uses the local time of the deciding node, which the file does not contain. */
const localWords = 'was the local time of the nodes; here times are UTC';

function patternFrom({ attributes }: Element, place: Place): Condition {
  const parts: Partial<Record<DateUnit, NumberRange>> = {};
  for (const unit of dateUnits) {
    const range = rangeFrom(attributes[unit]);
    if (range !== undefined) parts[unit] = range;
  }
  for (const [name, text] of Object.entries(attributes)) {
    if (name !== 'id' && !Object.hasOwn(parts, name)) {
      place.leftOut(`${name}=${text} has no counterpart`);
    }
  }
  const units = Object.keys(parts);
  if (units.length === 0) return always;
  const dependsOnZone = units.some((unit) => unit !== 'minutes' && unit !== 'seconds');
  const text = units.map((unit) => `${unit}=${attributes[unit]}`).join(' ');
  if (dependsOnZone) place.adapted(`${text} ${localWords}`);
  return { kind: 'pattern', parts };
}

/** `5`, `1-5`, `9-`, `-5`. */
function rangeFrom(text: string = ''): NumberRange | undefined {
  const match = /^\s*(\d*)\s*(-?)\s*(\d*)\s*$/.exec(text);
  if (match === null || !/\d/.test(text)) return undefined;
  const [, low = '', dash, high = ''] = match;
  const end = dash === '' ? low : high;
  return { low: Number(low || 0), high: end === '' ? undefined : Number(end) };
}

function kindFrom({ attributes }: Element): Condition {
  const { class: standard, provider, type } = attributes;
  const wanted = { class: standard && agentClass(standard), provider, type };
  return joined(
    'all',
    Object.entries(wanted).flatMap(([name, value]) =>
      value === undefined ? [] : [equals(name, value)],
    ),
  );
}

function operationFrom({ attributes }: Element): Condition {
  const { name, interval } = attributes;
  const everyMs = readDuration(interval);
  return joined('all', [
    ...(name === undefined ? [] : [equals('operation', name)]),
    ...(everyMs === undefined ? [] : [equals('every', durationText(everyMs))]),
  ]);
}

function equals(name: string, value: string): Condition {
  return { kind: 'compare', name, sign: '=', value, from: 'text' };
}
