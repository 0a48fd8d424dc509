import type { Condition } from '../../rules/condition.ts';
import type { Place } from '../findings.ts';
import { parseCondition } from './parse-condition.ts';

/** Names that conditions of defaults know; rules and variants know the attributes of nodes. */
export const defaultNames: readonly string[] = [
  'agent',
  'class',
  'provider',
  'type',
  'operation',
  'every',
];

/** Reads a condition; `names`: the allowed names, if they are limited. */
export function readCondition(
  text: string | undefined,
  place: Place,
  names?: readonly string[],
): Condition | undefined {
  if (text === undefined) return undefined;
  const parsed = parseCondition(text);
  if (parsed.kind === 'fault') {
    place.addWithin(parsed.at, parsed.message);
    return undefined;
  }
  for (const name of namesIn(parsed.condition)) {
    if (names === undefined || names.includes(name)) continue;
    place.add(
      `'${name}' cannot be used in a condition here`,
      `possible: ${names.join(', ')}, date`,
    );
  }
  return parsed.condition;
}

function namesIn(condition: Condition): readonly string[] {
  switch (condition.kind) {
    case 'all':
    case 'any':
      return condition.of.flatMap(namesIn);
    case 'not':
      return namesIn(condition.of);
    case 'defined':
    case 'compare':
      return [condition.name];
    default:
      return [];
  }
}
