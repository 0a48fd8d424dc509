import { instanceId, primitiveOf } from '../model/ids.ts';
import { promotionAttribute } from '../model/status.ts';

/** Promotion scores stand under a name of holdfast's own; agents of before write to Pacemaker's former one. */
export function storedName(name: string): string {
  const resource = /^(?:master|promotion)-(.+)$/.exec(name)?.[1];
  return resource === undefined ? name : promotionAttribute(instanceId(resource));
}

/** The name under which programs look for a stored attribute. */
export function pacemakerName(stored: string): string {
  return stored.replace(/^promotion-(?=.)/, 'master-');
}

/** The promotion score of the resource that an agent works for. */
export function promotionName(
  given: string | undefined,
  fallback: string | undefined,
): string | undefined {
  const resource = given === undefined || given === '' ? fallback : given;
  return resource === undefined ? undefined : promotionAttribute(instanceId(resource));
}

/** The resource of an instance that an agent names: `db` and `db:1` are the same one to it. */
export function resourceOf(name: string): string {
  return primitiveOf(instanceId(name));
}

const SCORE_MAX = 1_000_000;

/**
 * The new value of an attribute if it is given relative to the old one: `value++`, `value+=5`, also with the name of
 * the attribute instead of `value`, or without both. Scores are integers, and other text counts as 0.
 */
export function newValue(name: string, given: string, before: string | undefined): string {
  const prefix = [name, 'value'].find((word) => given.startsWith(word)) ?? '';
  const [, sign, added] = /^\+(\+|=(.+))$/.exec(given.slice(prefix.length)) ?? [];
  if (sign === undefined) return given;
  return String(Math.min(scoreOf(before) + (sign === '+' ? 1 : scoreOf(added)), SCORE_MAX));
}

function scoreOf(text = ''): number {
  const infinity = /^([+-]?)INFINITY$/i.exec(text);
  if (infinity !== null) return infinity[1] === '-' ? -SCORE_MAX : SCORE_MAX;
  const number = Number.parseInt(text, 10);
  return Number.isNaN(number) ? 0 : Math.max(-SCORE_MAX, Math.min(number, SCORE_MAX));
}
