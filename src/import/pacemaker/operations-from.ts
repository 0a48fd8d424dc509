import { isFalse } from '../../core/scheduler/policy/texts.ts';
import type { AgentSpec } from '../../model/agents/agent-spec.ts';
import type { MonitorConfig, OnFail, OperationsConfig, OperationWord } from '../../model/config.ts';
import { operationDefaults } from '../../model/config-file/read-primitives.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { monitorSettings, operationSettings } from '../../model/settings/operations.ts';
import { unwrittenTimeouts, writtenDefaultsOf } from '../../model/written.ts';
import type { Place } from '../notes.ts';
import { childrenNamed, dereference, type Element } from './element.ts';
import { readPairSets } from './pairs.ts';
import { roleWord } from './role-word.ts';
import { table } from './table.ts';
import { allowedMs, readDuration } from './times.ts';

type Index = ReadonlyMap<string, Element>;

/** The time of an operation that does not say its own, ms. */
export type TimeoutOf = (name: string, intervalMs: number) => number;

/** Operations that are done once, and the words for them. */
const words: ReadonlyMap<string, OperationWord> = table({
  start: 'start',
  stop: 'stop',
  promote: 'promote',
  demote: 'demote',
  migrate_to: 'migrate',
  migrate_from: 'migrate',
  monitor: 'probe',
});

/** Operations whose times are the agent's own business here. */
const withoutTimes = new Set(['reload', 'reload-agent', 'meta-data', 'validate-all']);

const onFailWords: ReadonlyMap<string, OnFail> = table({
  restart: 'restart',
  ignore: 'ignore',
  nothing: 'ignore',
  block: 'block',
  stop: 'stop',
  demote: 'demote',
  standby: 'standby',
  fence: 'fence',
  migrate: 'move',
  'restart-container': 'restart-container',
});

export function onFailFrom(text: string | undefined, place: Place): OnFail | undefined {
  if (text === undefined) return undefined;
  const found = onFailWords.get(text.toLowerCase());
  if (found === undefined) place.leftOut(`on-fail=${text} is not known`);
  return found;
}

/** The time that an operation has, ms; undefined where none is written that Pacemaker understands. */
export function timeoutFrom(
  text: string | undefined,
  name: string,
  place: Place,
): number | undefined {
  if (text === undefined) return undefined;
  const ms = readDuration(text);
  if (ms === undefined) {
    place.leftOut(`timeout=${text} of ${name} is not a time: Pacemaker takes its default for it`);
    return undefined;
  }
  const allowed = allowedMs(operationSettings.timeoutMs, ms);
  if (ms > allowed) place.adapted(`timeout=${text} of ${name} is longer than a day, the most here`);
  return ms > 0 ? allowed : undefined;
}

/** The operations of a primitive (with those of its template). */
export function operationsFrom(
  primitive: Element,
  agent: AgentSpec,
  index: Index,
  timeoutOf: TimeoutOf,
  place: Place,
): OperationsConfig {
  const times = new Map<string, number>();
  const onFail: Partial<Record<OperationWord, OnFail>> = {};
  const monitors: MonitorConfig[] = [];
  for (const operation of operationsOf(primitive, index)) {
    const here = place.from(operation);
    const facts = readOperation(operation, index, here);
    const { name, intervalMs } = facts;
    if (name === 'monitor' && intervalMs > 0) {
      addMonitor(monitors, facts, timeoutOf, here);
      continue;
    }
    const word = name === 'notify' ? name : words.get(name);
    if (word === undefined || intervalMs > 0) {
      if (!withoutTimes.has(name)) {
        here.leftOut(`operation ${name} every ${facts.interval} has no counterpart`);
      }
      continue;
    }
    if (facts.timeoutMs !== undefined) {
      times.set(word, Math.max(times.get(word) ?? 0, facts.timeoutMs));
      if (word === 'probe') here.leftOut('timeout of probes: they have that of the first monitor');
    }
    if (facts.isOff) here.leftOut(`enabled=false of ${name} has no counterpart`);
    if (facts.role !== undefined) here.leftOut(`role=${facts.role} of ${name} has no counterpart`);
    if (facts.onFail !== undefined && word !== 'notify') onFail[word] ??= facts.onFail;
  }
  const time = (word: 'promote' | 'demote' | 'migrate') => {
    const ms = times.get(word);
    return ms === undefined ? {} : { [`${word}TimeoutMs`]: ms };
  };
  const notifyTimeoutMs = times.get('notify') ?? timeoutOf('notify', 0);
  const own = { startTimeoutMs: times.get('start'), stopTimeoutMs: times.get('stop') };
  return {
    ...(kindOf(agent).unit && writtenDefaultsOf(unwrittenTimeouts, own)),
    startTimeoutMs: times.get('start') ?? timeoutOf('start', 0),
    stopTimeoutMs: times.get('stop') ?? timeoutOf('stop', 0),
    monitors,
    ...time('promote'),
    ...time('demote'),
    ...time('migrate'),
    ...(notifyTimeoutMs === operationDefaults.notifyTimeoutMs ? {} : { notifyTimeoutMs }),
    ...(Object.keys(onFail).length === 0 ? {} : { onFail }),
  };
}

/** The operations of a primitive or template, wherever they are written. */
export function operationsOf(element: Element, index: Index): readonly Element[] {
  return childrenNamed(element, 'operations').flatMap((list) =>
    childrenNamed(dereference(list, index), 'op').map((item) => dereference(item, index)),
  );
}

interface OperationFacts {
  readonly name: string;
  readonly interval: string;
  readonly intervalMs: number;
  readonly timeoutMs: number | undefined;
  readonly onFail: OnFail | undefined;
  readonly role: string | undefined;
  readonly isOff: boolean;
  readonly depth: string | undefined;
}

function readOperation(element: Element, index: Index, place: Place): OperationFacts {
  const { id: _, name = '', interval = '0', description: __, ...own } = element.attributes;
  const at = { index, place };
  const metas = readPairSets(element, 'meta_attributes', at);
  const parameters = readPairSets(element, 'instance_attributes', at);
  for (const { pairs } of [...metas.sometimes, ...parameters.sometimes]) {
    const names = Object.keys(pairs).join(', ');
    place.leftOut(`${names} of ${name} under a condition has no counterpart`);
  }
  const pairs = { ...metas.always, ...own };
  const { timeout, 'on-fail': onFail, role, enabled, 'record-pending': ___, ...rest } = pairs;
  const { OCF_CHECK_LEVEL: depth, ...more } = parameters.always;
  for (const [key, value] of Object.entries({ ...rest, ...more })) {
    if (key === 'id-ref' || (key === 'start-delay' && readDuration(value) === 0)) continue;
    place.leftOut(`${key}=${value} of ${name} has no counterpart`);
  }
  const isKnownRole = role === undefined || roleWord(role) !== undefined;
  if (!isKnownRole) place.leftOut(`role=${role} of ${name} is not known`);
  if (readDuration(interval) === undefined) {
    place.leftOut(
      `interval=${interval} of ${name} is not a time: Pacemaker takes it as 0 and never repeats the operation; its units are ms, s, min and h`,
    );
  }
  return {
    name,
    interval,
    intervalMs: readDuration(interval) ?? 0,
    timeoutMs: timeoutFrom(timeout, name, place),
    onFail: onFailFrom(onFail, place),
    role,
    isOff: isFalse(enabled),
    depth,
  };
}

function addMonitor(
  monitors: MonitorConfig[],
  facts: OperationFacts,
  timeoutOf: TimeoutOf,
  place: Place,
): void {
  const role = roleWord(facts.role);
  const depth = Number(facts.depth ?? 0);
  const isKnownDepth = depth === 0 || depth === 10 || depth === 20;
  if (!isKnownDepth) place.leftOut(`OCF_CHECK_LEVEL=${facts.depth} is not 0, 10 or 20`);
  const intervalMs = allowedMs(monitorSettings.intervalMs, facts.intervalMs);
  if (intervalMs !== facts.intervalMs) {
    place.adapted(`interval=${facts.interval} of monitor is outside of 100ms to 1d`);
  }
  const monitor: MonitorConfig = {
    intervalMs,
    timeoutMs: facts.timeoutMs ?? timeoutOf('monitor', intervalMs),
    depth: isKnownDepth ? depth : 0,
    ...(role === undefined ? {} : { role }),
    ...(facts.onFail === undefined ? {} : { onFail: facts.onFail }),
    ...(facts.isOff ? { off: true } : {}),
  };
  const isSame = (other: MonitorConfig) =>
    other.intervalMs === intervalMs && other.depth === monitor.depth && other.role === role;
  if (monitors.some(isSame)) {
    place.leftOut(`a second monitor every ${facts.interval}: one interval can be there once only`);
  } else monitors.push(monitor);
}
