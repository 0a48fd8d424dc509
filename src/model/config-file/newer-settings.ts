import { parseDocument } from 'yaml';
import { isNewerReady } from '../health/ready-check.ts';
import { kindNamed } from '../kinds/kinds.ts';
import { hasShortTimes } from '../lease/short-times.ts';
import { CHECK_LINE_LEVEL, LINK_LOCAL_LEVEL, SHORT_TIMES_LEVEL } from '../levels.ts';
import { repeatedLinkLocals } from '../network/link-local-uses.ts';
import { parseDuration } from '../text/duration.ts';
import { FEATURE_LEVEL } from '../version.ts';
import { featureConfigs, type NewerValue } from './feature-config.ts';
import { entriesOf, fieldOf } from './fields.ts';
import type { Path } from './findings.ts';
import { configJsonSchema } from './json-schema.ts';
import type { LateProblem } from './problem-at.ts';
import { readConfig } from './read-config.ts';
import { LEVEL_KEYWORD } from './shape-parts.ts';

/** The parts of a JSON schema that lead to its keys and words. */
interface Schema {
  readonly [LEVEL_KEYWORD]?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
}

interface Levels {
  /** The cluster's feature level; undefined: 1. */
  readonly level?: number | undefined;
  /** The highest one that the programs of all its nodes know; undefined: the same. */
  readonly knownLevel?: number | undefined;
  readonly source?: string | undefined;
}

/**
 * The settings of a valid text that a node of the cluster's feature level may not know. Every change by a command edits
 * the stored text and reads it again, so such a node could change nothing any more, not even remove the setting.
 * Settings that the present text (`source`) has already are no obstacle: an earlier release has accepted them.
 */
export function newerSettings(
  text: string,
  { level = 1, knownLevel = level, source }: Levels,
): readonly LateProblem[] {
  if (level >= FEATURE_LEVEL) return [];
  const needs = needsAbove(level, text).filter((it) => it.level > knownLevel || !isEarly(it.path));
  if (needs.length === 0) return [];
  const present = source === undefined ? [] : needsAbove(level, source);
  const accepted = new Set(present.map(({ path }) => path.join('\n')));
  return needs
    .filter(({ path }) => !accepted.has(path.join('\n')))
    .map(({ path, level: needed }) => ({
      path,
      message: `needs feature level ${needed}, and the cluster has level ${level}`,
      hint: isEarly(path)
        ? 'first upgrade all nodes, by holdfast cluster upgrade with --keep-level'
        : 'upgrade all nodes, then: holdfast cluster upgrade --finish',
    }));
}

function isEarly(path: Path): boolean {
  return featureConfigs.some(({ earlySettings }) => earlySettings?.includes(path.join('.')));
}

/** The keys below a key that is too new are not listed. */
function needsAbove(level: number, text: string): readonly NewerValue[] {
  const file: unknown = parseDocument(text, { logLevel: 'silent', uniqueKeys: false }).toJS();
  const keys = keysAbove(level, configJsonSchema() as Schema, file, []);
  const isBelowKey = ({ path }: NewerValue): boolean =>
    keys.some((key) => key.path.every((part, at) => path[at] === part));
  const values = [
    ...featureConfigs.flatMap((feature) => feature.newerValues?.(file) ?? []),
    ...parameterNeeds(file),
    ...timeNeeds(file),
    ...linkLocalNeeds(text),
  ];
  return [...keys, ...values.filter((need) => need.level > level && !isBelowKey(need))];
}

function keysAbove(
  level: number,
  schema: Schema,
  value: unknown,
  path: Path,
): readonly NewerValue[] {
  const words = schema.enum ?? (schema.const === undefined ? undefined : [schema.const]);
  if (value === undefined || words?.includes(value) === false) return [];
  const needed = schema[LEVEL_KEYWORD] ?? 1;
  if (needed > level) return [{ path, level: needed }];
  const { anyOf = [], items, properties = {}, additionalProperties: others } = schema;
  if (anyOf.length > 0) return anyOf.flatMap((form) => keysAbove(level, form, value, path));
  if (Array.isArray(value)) {
    if (items === undefined) return [];
    return value.flatMap((item, at) => keysAbove(level, items, item, [...path, at]));
  }
  return entriesOf(value).flatMap(([key, item]) => {
    const inner = Object.hasOwn(properties, key) ? properties[key] : others;
    return typeof inner === 'object' ? keysAbove(level, inner, item, [...path, key]) : [];
  });
}

/** An older heart removes a link-local address from all devices. Templates count, so a text that has one is read as a whole. */
function linkLocalNeeds(text: string): readonly NewerValue[] {
  const read = /fe[89ab][\da-f]:/i.test(text) ? readConfig(text) : undefined;
  if (read?.kind !== 'valid') return [];
  const ids = new Set(repeatedLinkLocals(read.config).map(({ id }) => id));
  return [...ids].map((id) => ({ path: ['resources', id, 'with', 'ip'], level: LINK_LOCAL_LEVEL }));
}

function timeNeeds(file: unknown): readonly NewerValue[] {
  const path = ['options', 'detect', 'min'];
  const detectMinMs = parseDuration(String(path.reduce(fieldOf, file)));
  const isShort = detectMinMs !== undefined && hasShortTimes({ detectMinMs });
  return isShort ? [{ path, level: SHORT_TIMES_LEVEL }] : [];
}

/** Parameters of the agents that are part of holdfast: the reader refuses those that it does not know. */
function parameterNeeds(file: unknown): readonly NewerValue[] {
  return ['templates', 'resources'].flatMap((section) =>
    entriesOf(fieldOf(file, section)).flatMap(([id, resource]) => {
      const template = fieldOf(fieldOf(file, 'templates'), String(fieldOf(resource, 'template')));
      const agent = fieldOf(resource, 'agent') ?? fieldOf(template, 'agent');
      const { parameters = [], checkParameter } = kindNamed(String(agent)) ?? {};
      return parameters.flatMap(({ name, level = 1 }) => {
        const value = fieldOf(fieldOf(resource, 'with'), name);
        if (value === undefined) return [];
        const isNewer = name === checkParameter?.name && isNewerReady(String(value));
        return [{ path: [section, id, 'with', name], level: isNewer ? CHECK_LINE_LEVEL : level }];
      });
    }),
  );
}
