import { didYouMean } from '../../../base/nearest-word.ts';
import type { ResourceSetConfig, RoleWord, RuleAction } from '../../config.ts';
import { isName, type ResourceId, resourceId } from '../../ids.ts';
import { describe, isRecord, readFields } from '../fields.ts';
import type { Place } from '../findings.ts';
import { type ResourceNames, reportUnknownName } from '../read-resources.ts';
import { roleWords } from '../shape-parts.ts';
import { shown } from '../shown.ts';
import { checkName } from '../texts.ts';
import { ruleActions, setShape } from './rule-schema.ts';
import { scoreOf } from './score.ts';

/** A resource in a rule, with the word before its name. */
export interface RulePart<Word extends string> {
  readonly resource: ResourceId;
  readonly word: Word | undefined;
}

/** `promoted db` or `db`. */
export function readRolePart(text: string, place: Place, names: ResourceNames): RulePart<RoleWord> {
  return readPart(text, roleWords, place, names);
}

/** `promote db` or `db`. */
export function readActionPart(
  text: string,
  place: Place,
  names: ResourceNames,
): RulePart<RuleAction> {
  return readPart(text, ruleActions, place, names);
}

function readPart<Word extends string>(
  text: string,
  words: readonly Word[],
  place: Place,
  names: ResourceNames,
): RulePart<Word> {
  const match = /^(\S+) +(\S+)$/.exec(text.trim());
  const name = match?.[2] ?? text.trim();
  const before = match?.[1];
  const word = words.find((item) => item === before);
  if (before !== undefined && word === undefined) {
    const hint = didYouMean(before, words) ?? `possible: ${words.join(', ')}`;
    place.add(`'${shown(before)}' cannot be before a name here`, hint);
  } else checkResource(name, place, names);
  return { resource: resourceId(name), word };
}

export function checkResource(name: string, place: Place, names: ResourceNames): void {
  if (!names.has(name)) reportUnknownName(name, place, names.keys());
}

/** The id of a rule: the given one, or one made from its words. */
export function readRuleId(
  given: string | undefined,
  words: readonly (string | undefined)[],
  place: Place,
): string {
  if (given === undefined) return madeId(words);
  if (!isName(given)) checkName(given, place.in('id'), 'rule');
  return given;
}

/** The default name of a rule. */
export function madeId(words: readonly (string | undefined)[]): string {
  const text = words.filter((word) => word !== undefined && word !== '').join('-');
  return text
    .replaceAll(/[^A-Za-z0-9._-]+/g, '-')
    .slice(0, 64)
    .replace(/[-.]+$/, '');
}

/** `sets:`: lists of names, or maps with more about them. */
export function readSets(
  list: readonly unknown[],
  place: Place,
  kind: 'order' | 'colocation',
  names: ResourceNames,
): readonly ResourceSetConfig[] {
  return list.flatMap((item, i): readonly ResourceSetConfig[] => {
    const at = place.in(i);
    if (!Array.isArray(item) && !isRecord(item)) {
      at.add(`must be a list of names or { resources: […] }, not ${describe(item)}`);
      return [];
    }
    const isList = Array.isArray(item);
    const map = isList ? { resources: item } : item;
    const fields = readFields(map, isList ? place : at, setShape, ['resources']);
    for (const key of foreignKeys[kind]) {
      if (!Object.hasOwn(map, key)) continue;
      const subject = kind === 'order' ? 'the order' : 'places';
      at.in(key).addKey(`has no meaning in a rule on ${subject}`);
    }
    if (fields?.resources === undefined) return [];
    const listAt = isList ? at : at.in('resources');
    for (const [k, name] of fields.resources.entries()) {
      checkResource(name, listAt.in(k), names);
    }
    const { role, action, sequential, require, score } = fields;
    return [
      {
        resources: fields.resources.map(resourceId),
        ...(sequential === undefined ? {} : { sequential }),
        ...(require === undefined ? {} : { require }),
        ...(role === undefined ? {} : { role }),
        ...(action === undefined ? {} : { action }),
        ...(score === undefined ? {} : { score: scoreOf(score) }),
      },
    ];
  });
}

/** Keys that sets of the other kind of rule have. */
const foreignKeys: Readonly<Record<'order' | 'colocation', readonly (keyof typeof setShape)[]>> = {
  order: ['role', 'score'],
  colocation: ['action', 'require'],
};
