import { didYouMean } from '../../base/nearest-word.ts';
import { type AgentSpec, parseAgent } from '../agents/agent-spec.ts';
import {
  type DefaultsConfig,
  type GuestConfig,
  type MonitorConfig,
  NOTIFY_TIMEOUT_MS,
  type OnFail,
  type OperationsConfig,
  type OperationWord,
  type PrimitiveConfig,
  type TemplateConfig,
  type VariantConfig,
} from '../config.ts';
import { isName, nodeId, resourceId } from '../ids.ts';
import { featureKindsText, kindOf, nativeAgents } from '../kinds/kinds.ts';
import { operationTimeoutMs } from '../resources/resource-settings.ts';
import { speaksOfTime } from '../rules/condition.ts';
import { guestSettings, monitorSettings, operationSettings } from '../settings/operations.ts';
import { complete } from '../settings/setting.ts';
import { unwrittenTimeouts, writtenDefaultsOf } from '../written.ts';
import { refuseFiles } from './checks/check-files.ts';
import { refuseHealth } from './checks/check-health.ts';
import { readSettings } from './declared-settings.ts';
import { describe, type FieldsOf, isRecord, readFields } from './fields.ts';
import type { Place } from './findings.ts';
import { requiredKeys } from './known-keys.ts';
import { checkNativeParameters, normalParameters } from './native-parameters.ts';
import { readMeta } from './read-meta.ts';
import {
  metaShape,
  monitorShape,
  primitiveShape,
  templateShape,
  variantShape,
} from './resource-schema.ts';
import { readCondition } from './rules/read-condition.ts';
import { anything } from './shape-parts.ts';
import { shown } from './shown.ts';
import { readNamed, readTexts } from './texts.ts';

export const operationDefaults = {
  notifyTimeoutMs: NOTIFY_TIMEOUT_MS as typeof NOTIFY_TIMEOUT_MS,
  monitor: complete(monitorSettings, {}) as MonitorConfig,
} as const;

/** The time of an operation that does not say its own, ms. */
export type OperationTimes = (name: string, intervalMs: number) => number;

/** The default times of the operations of an agent. */
export function operationTimes(
  defaults: DefaultsConfig | undefined,
  agent: AgentSpec | undefined,
): OperationTimes {
  return (name, intervalMs) =>
    (agent === undefined ? undefined : operationTimeoutMs(defaults, { agent }, name, intervalMs)) ??
    normalTimeoutMs(name);
}

function normalTimeoutMs(name: string): number {
  if (name === 'monitor') return operationDefaults.monitor.timeoutMs;
  return name === 'notify' ? operationDefaults.notifyTimeoutMs : unwrittenTimeouts.startTimeoutMs;
}

type Templates = Readonly<Record<string, TemplateConfig>>;

const baseShape: typeof templateShape = {
  ...templateShape,
  with: anything,
  monitor: anything,
  ...metaShape,
};
type BaseFields = FieldsOf<typeof baseShape>;

/** The other parts of the file that a resource needs. */
export interface PrimitiveSource {
  readonly templates: Templates;
  readonly defaults: DefaultsConfig | undefined;
}

/** Reads `templates:`. */
export function readTemplates(
  value: unknown,
  defaults: DefaultsConfig | undefined,
  root: Place,
): Templates {
  const templates = readNamed(value, root.in('templates'), 'template', (item, place) => {
    const fields = readFields(item, place, baseShape, requiredKeys.template);
    return fields && readBase(fields, place, undefined, defaults);
  });
  return Object.fromEntries(templates);
}

/** Reads one resource of `resources:`; missing settings come from its template. */
export function readPrimitive(
  name: string,
  value: unknown,
  place: Place,
  { templates, defaults }: PrimitiveSource,
): PrimitiveConfig | undefined {
  const shape: typeof primitiveShape = { ...primitiveShape, ...baseShape };
  const usesTemplate = isRecord(value) && Object.hasOwn(value, 'template');
  const required = usesTemplate ? [] : requiredKeys.template;
  const fields = readFields(value, place, shape, required);
  if (fields === undefined) return undefined;
  const template = findTemplate(fields.template, place.in('template'), templates);
  const base = readBase(fields, place, template, defaults);
  const variants = readVariants(fields.variants, place, true);
  const guest = readGuest(fields.guest, place.in('guest'));
  const { inside } = fields;
  if (base === undefined) return undefined;
  checkNativeParameters(base.agent, base.parameters, place);
  return {
    kind: 'primitive',
    id: resourceId(name),
    ...base,
    ...(template === undefined ? {} : { template: resourceId(fields.template ?? '') }),
    ...(variants.length === 0 ? {} : { variants }),
    ...(guest === undefined ? {} : { guest }),
    ...(inside === undefined ? {} : { inside: resourceId(inside) }),
  };
}

function findTemplate(
  name: string | undefined,
  place: Place,
  templates: Templates,
): TemplateConfig | undefined {
  if (name === undefined) return undefined;
  const found = Object.hasOwn(templates, name) ? templates[name] : undefined;
  if (found === undefined) {
    const hint = didYouMean(name, Object.keys(templates));
    place.add(`there is no template '${shown(name)}'`, hint);
  }
  return found;
}

/** Everything that templates have as well; a resource's own words come before those of its template. */
function readBase(
  fields: BaseFields,
  place: Place,
  template: TemplateConfig | undefined,
  defaults: DefaultsConfig | undefined,
): TemplateConfig | undefined {
  const meta = { ...template?.meta, ...readMeta(fields, place) };
  const own = readTexts(fields.with, place.in('with'));
  const agent = readAgent(fields.agent, place.in('agent')) ?? template?.agent;
  const times = operationTimes(defaults, agent);
  const operations = readOperations(fields, place, template?.operations, times, agent);
  if (agent === undefined) return undefined;
  const uses = { ...template?.uses, ...fields.uses };
  return {
    agent,
    parameters: normalParameters(agent, { ...template?.parameters, ...own }),
    operations,
    meta,
    ...(Object.keys(uses).length === 0 ? {} : { uses }),
  };
}

function readAgent(text: string | undefined, place: Place): AgentSpec | undefined {
  if (text === undefined) return undefined;
  const agent = parseAgent(text);
  if (agent !== undefined) return agent;
  const hint =
    didYouMean(text, nativeAgents) ??
    `ocf:PROVIDER:TYPE, systemd:UNIT, lsb:SCRIPT, address, process, ${featureKindsText} or check`;
  place.add(`'${shown(text)}' is not an agent`, hint);
  return undefined;
}

function readOperations(
  fields: BaseFields,
  place: Place,
  template: OperationsConfig | undefined,
  times: OperationTimes,
  agent: AgentSpec | undefined,
): OperationsConfig {
  const written = new Map(
    operationWords.map((word) => [
      word,
      readSettings(operationSettings, Object(fields[word]), place.in(word)),
    ]),
  );
  const timeout = (word: OperationWord | 'notify') => written.get(word)?.timeoutMs;
  const promoteTimeoutMs = timeout('promote') ?? template?.promoteTimeoutMs;
  const demoteTimeoutMs = timeout('demote') ?? template?.demoteTimeoutMs;
  const migrateTimeoutMs = timeout('migrate') ?? template?.migrateTimeoutMs;
  const notifyTimeoutMs =
    timeout('notify') ??
    (template === undefined ? times('notify', 0) : template.notifyTimeoutMs) ??
    operationDefaults.notifyTimeoutMs;
  const onFail: Record<string, OnFail> = { ...template?.onFail };
  for (const [word, operation] of written) if (operation.onFail) onFail[word] = operation.onFail;
  const own = { startTimeoutMs: timeout('start'), stopTimeoutMs: timeout('stop') };
  return {
    ...(agent && kindOf(agent).unit && writtenDefaultsOf(unwrittenTimeouts, own, template)),
    startTimeoutMs: timeout('start') ?? template?.startTimeoutMs ?? times('start', 0),
    stopTimeoutMs: timeout('stop') ?? template?.stopTimeoutMs ?? times('stop', 0),
    monitors:
      fields.monitor === undefined && template !== undefined
        ? template.monitors
        : readMonitors(fields.monitor, place.in('monitor'), times),
    ...(promoteTimeoutMs === undefined ? {} : { promoteTimeoutMs }),
    ...(demoteTimeoutMs === undefined ? {} : { demoteTimeoutMs }),
    ...(migrateTimeoutMs === undefined ? {} : { migrateTimeoutMs }),
    // Left out where it is the usual one, as in configurations that were stored before there was a choice.
    ...(notifyTimeoutMs === operationDefaults.notifyTimeoutMs ? {} : { notifyTimeoutMs }),
    ...(Object.keys(onFail).length === 0 ? {} : { onFail }),
  };
}

const operationWords: readonly (OperationWord | 'notify')[] = [
  'start',
  'stop',
  'promote',
  'demote',
  'migrate',
  'probe',
  'notify',
];

function readMonitors(
  value: unknown,
  place: Place,
  times: OperationTimes,
): readonly MonitorConfig[] {
  if (value === undefined) return [readMonitor({}, place, times)];
  if (value === 'off' || value === false) return [];
  if (!Array.isArray(value)) {
    if (typeof value === 'object') return [readMonitor(value, place, times)];
    place.add(`must be a map with every, timeout, depth, or off, not ${describe(value)}`);
    return [];
  }
  const monitors = value.map((item, i) => readMonitor(item, place.in(i), times));
  const seen = new Set<string>();
  for (const [i, { intervalMs, depth, role }] of monitors.entries()) {
    const key = `${intervalMs}/${depth}/${role}`;
    if (seen.has(key)) place.in(i).add('the same interval and depth occur twice');
    seen.add(key);
  }
  return monitors;
}

function readMonitor(value: unknown, place: Place, times: OperationTimes): MonitorConfig {
  const fields = readFields(value, place, monitorShape) ?? {};
  const written = readSettings(monitorSettings, fields, place);
  const monitor = complete(monitorSettings, written);
  const { timeoutMs = times('monitor', monitor.intervalMs) } = written;
  return { ...monitor, timeoutMs };
}

/** Reads `variants:`; only primitives have parameters. */
export function readVariants(
  list: unknown,
  place: Place,
  hasParameters: boolean,
): readonly VariantConfig[] {
  const shape = { ...variantShape, with: anything, ...metaShape };
  const items: readonly unknown[] = Array.isArray(list) ? list : [];
  return items.flatMap((item, i): readonly VariantConfig[] => {
    const at = place.in('variants', i);
    const fields = readFields(item, at, shape, ['when']);
    if (fields === undefined) return [];
    if (fields.with !== undefined && !hasParameters) {
      at.in('with').addKey('only a primitive has parameters');
    }
    const when = readCondition(fields.when, at.in('when'));
    const parameters = readTexts(fields.with, at.in('with'));
    if (fields.with !== undefined && when !== undefined && speaksOfTime(when)) {
      at.in('when').add('parameters cannot depend on the time');
    }
    const meta = readMeta(fields, at);
    refuseHealth(meta, at);
    refuseFiles(meta, at);
    return when === undefined ? [] : [{ when, parameters, meta }];
  });
}

function readGuest(written: unknown, place: Place): GuestConfig | undefined {
  if (written === undefined) return undefined;
  const read = readSettings(guestSettings, Object(written), place);
  const guest = complete(guestSettings, read);
  const { node } = guest;
  if (!isName(node)) place.in('node').add(`'${shown(node)}' cannot name a node`);
  return { ...guest, node: nodeId(node) };
}
