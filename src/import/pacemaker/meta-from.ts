import { scoreOf } from '../../core/scheduler/policy/scores.ts';
import { isFalse, isTrue } from '../../core/scheduler/policy/texts.ts';
import { FOREVER_MS, type MetaConfig, UNLIMITED } from '../../model/config.ts';
import { isTextKey } from '../../model/config-file/texts.ts';
import { cloneSettings } from '../../model/settings/copies.ts';
import { resourceSettings } from '../../model/settings/resources.ts';
import type { Setting, Settings } from '../../model/settings/setting.ts';
import { parseDuration } from '../../model/text/duration.ts';
import type { Place } from '../notes.ts';
import type { Element } from './element.ts';
import { type PairSets, readPairSets, type Texts } from './pairs.ts';
import { roleWord } from './role-word.ts';
import type { Source } from './source.ts';
import { table } from './table.ts';
import { readDuration } from './times.ts';

function byPacemakerName(settings: Settings): ReadonlyMap<string, readonly [string, Setting]> {
  return new Map(
    Object.entries(settings).flatMap(([key, setting]) =>
      setting.pacemaker === undefined ? [] : [[setting.pacemaker, [key, setting]]],
    ),
  );
}

const known = byPacemakerName(resourceSettings);

/** Settings of clones, which also count as defaults for all clones. */
export const cloneNames: ReadonlySet<string> = new Set(byPacemakerName(cloneSettings).keys());

export const guestNames: readonly string[] = [
  'remote-node',
  'remote-addr',
  'remote-port',
  'remote-connect-timeout',
  'remote-allow-migrate',
];

/** Settings that other readers take: those of clones, guests and containers. */
const elsewhere: ReadonlySet<string> = new Set([...cloneNames, ...guestNames, 'container']);

/** Settings that mean something to Pacemaker or its agents, and have no word of their own here. */
const handedOn: ReadonlySet<string> = new Set(['container-attribute-target', 'provides']);

const withoutMeaning: ReadonlyMap<string, string> = table({
  collocated: 'members of a group always run together',
  'resource-discovery': 'belongs in a rule here, as `probe`',
});

/** Values that Pacemaker writes in another way. */
const ownValues: ReadonlyMap<string, (text: string) => unknown> = table({
  'multiple-active': (text) => multiplyActive.get(text.toLowerCase()),
  'migration-threshold': restartsFrom,
  'failure-timeout': windowFrom,
});

const multiplyActive: ReadonlyMap<string, MetaConfig['multiplyActive']> = table({
  stop_start: 'restart',
  stop_only: 'stop',
  block: 'block',
  stop_unexpected: 'stop-unexpected',
});

/** The settings of a resource, under their names of today. */
export function readMetas(element: Element | undefined, source: Source, place: Place): PairSets {
  const sets = readPairSets(element, 'meta_attributes', { index: source.index, place });
  const today = (pairs: Texts): Texts =>
    Object.fromEntries(Object.entries(pairs).map(([name, value]) => [nameOfToday(name), value]));
  return {
    always: today(sets.always),
    sometimes: sets.sometimes.map(({ when, pairs }) => ({ when, pairs: today(pairs) })),
    lines: new Map([...sets.lines].map(([name, line]) => [nameOfToday(name), line])),
  };
}

export function isCloneSetting(name: string): boolean {
  return cloneNames.has(nameOfToday(name));
}

function nameOfToday(name: string): string {
  return name.replace(/^master-(?=(?:node-)?max$)/, 'promoted-');
}

/** The settings of a resource under the names that they have here. */
export function metaFrom(
  pairs: Texts,
  place: Place,
  lines: PairSets['lines'] = new Map(),
): MetaConfig {
  const said: Record<string, unknown> = {};
  const more: Record<string, string> = {};
  for (const [name, value] of Object.entries(pairs)) {
    if (elsewhere.has(name)) continue;
    const here = place.line(lines.get(name));
    const found = oneSetting(name, value);
    if (found !== undefined) {
      if (found.value === undefined) here.leftOut(`${name}=${value} is not known`);
      else said[found.key] = found.value;
      continue;
    }
    const reason = withoutMeaning.get(name);
    if (reason !== undefined) {
      if (name === 'collocated' && isTrue(value)) continue;
      here.leftOut(`${name}=${value} has no counterpart: ${reason}`);
    } else if (!isTextKey(name)) {
      here.leftOut(`setting '${name}' (${value}): that is not a valid name here`);
    } else {
      if (!handedOn.has(name)) {
        here.adapted(`${name} is not a setting of Pacemaker; it is passed to the agent`);
      }
      more[name] = value;
    }
  }
  return { ...said, ...(Object.keys(more).length === 0 ? {} : { more }) };
}

/** Notes the settings that `metaFrom` leaves to other readers, except those that the caller reads. */
export function noteForeign(
  { always, lines }: PairSets,
  place: Place,
  read: readonly string[],
): void {
  for (const [name, line] of lines) {
    if (!elsewhere.has(name) || read.includes(name) || always[name] === undefined) continue;
    const why = cloneNames.has(name) ? 'is a setting of clones only' : 'has no effect there';
    place.line(line).leftOut(`${name}=${always[name]} ${why}`);
  }
}

/** The same as `metaFrom` for settings that hold under a condition, where other readers take none. */
export function conditionalMetaFrom(
  pairs: Texts,
  place: Place,
  lines: PairSets['lines'],
): MetaConfig {
  for (const [name, value] of Object.entries(pairs)) {
    if (!elsewhere.has(name)) continue;
    place.line(lines.get(name)).leftOut(`${name}=${value} cannot depend on a condition`);
  }
  return metaFrom(pairs, place, lines);
}

/** A setting of resources; its value is undefined where the text has no meaning. */
function oneSetting(
  name: string,
  text: string,
): { readonly key: string; readonly value: unknown } | undefined {
  if (name === 'target-role') return { key: 'targetRole', value: roleWord(text) };
  const found = known.get(name);
  if (found === undefined) return undefined;
  const [key, setting] = found;
  return { key, value: (ownValues.get(name) ?? valueReader(setting))(text) };
}

function valueReader(setting: Setting): (text: string) => unknown {
  if ('integer' in setting) return scoreFrom;
  if (!('choice' in setting)) return truth;
  return (text) => setting.choice.find((word) => word === text.toLowerCase());
}

/** Undefined: neither true nor false. */
export function truth(value: string | undefined): boolean | undefined {
  if (isTrue(value)) return true;
  return isFalse(value) ? false : undefined;
}

/** Undefined: it is not a score. */
export function scoreFrom(value: string): number | undefined {
  const score = scoreOf(value, Number.NaN);
  return Number.isNaN(score) ? undefined : score;
}

/** A threshold of n failures is n - 1 restarts in place; none at all is one without end. */
function restartsFrom(value: string): number | undefined {
  const threshold = scoreFrom(value);
  if (threshold === undefined) return undefined;
  return threshold <= 0 || threshold >= UNLIMITED ? UNLIMITED : threshold - 1;
}

function windowFrom(value: string): number | undefined {
  const ms = readDuration(value);
  if (ms === undefined) return undefined;
  const [min = 0, max = ms] = resourceSettings.failureWindowMs.duration.map(parseDuration);
  return ms <= 0 ? FOREVER_MS : Math.min(Math.max(ms, min), max);
}
