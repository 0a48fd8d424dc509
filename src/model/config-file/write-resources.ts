import { canonicalJson } from '../../base/canonical-json.ts';
import { agentName } from '../agents/agent-spec.ts';
import type {
  BundleConfig,
  CloneConfig,
  ClusterConfig,
  DefaultsConfig,
  MetaConfig,
  MonitorConfig,
  OnFail,
  OperationsConfig,
  PrimitiveConfig,
  ResourceConfig,
  TemplateConfig,
  VariantConfig,
} from '../config.ts';
import { conditionText } from '../rules/condition-text.ts';
import { bundleSettings, cloneSettings, groupSettings } from '../settings/copies.ts';
import { guestSettings, monitorSettings, operationSettings } from '../settings/operations.ts';
import { resourceSettings } from '../settings/resources.ts';
import { usualValues } from '../settings/setting.ts';
import { durationText } from '../text/duration.ts';
import { omissible } from '../written.ts';
import { settingsBody } from './declared-settings.ts';
import { type Plain, some, unless } from './plain.ts';
import { type OperationTimes, operationDefaults, operationTimes } from './read-primitives.ts';

export function resourceSections(config: ClusterConfig): Plain {
  const resources: Record<string, Plain> = {};
  const groups: Record<string, Plain> = {};
  const clones: Record<string, Plain> = {};
  const bundles: Record<string, Plain> = {};
  const put = (resource: ResourceConfig): void => {
    const { id } = resource;
    switch (resource.kind) {
      case 'primitive':
        resources[id] = primitiveBody(resource, config);
        return;
      case 'group':
        for (const member of resource.members) put(member);
        groups[id] = {
          members: resource.members.map((member) => member.id),
          ...unless('inside', resource.inside, undefined),
          ...metaBody(resource.meta),
          ...settingsBody(groupSettings, resource, usualValues(groupSettings)),
          ...variantsBody(resource.variants),
        };
        return;
      case 'clone':
        put(resource.of);
        clones[id] = cloneBody(resource);
        return;
      case 'bundle':
        if (resource.of !== undefined) put(resource.of);
        bundles[id] = bundleBody(resource);
    }
  };
  for (const resource of config.resources) put(resource);
  const templates = Object.entries(config.templates ?? {}).map(([name, template]) => [
    name,
    baseBody(template, undefined, config.defaults),
  ]);
  return {
    ...some('templates', Object.fromEntries(templates)),
    ...some('resources', resources),
    ...some('groups', groups),
    ...some('clones', clones),
    ...some('bundles', bundles),
    ...some('tags', config.tags ?? {}),
  };
}

function primitiveBody(primitive: PrimitiveConfig, config: ClusterConfig): Plain {
  const { template: name, guest, inside } = primitive;
  const template = name === undefined ? undefined : config.templates?.[name];
  return {
    ...(template === undefined ? {} : { template: name }),
    ...baseBody(primitive, template, config.defaults),
    ...(guest === undefined ? {} : { guest: settingsBody(guestSettings, guest) }),
    ...(inside === undefined ? {} : { inside }),
    ...variantsBody(primitive.variants),
  };
}

/** The keys that templates can have as well: all of them, or those that differ from the template. */
function baseBody(
  of: TemplateConfig,
  template: TemplateConfig | undefined,
  defaults: DefaultsConfig | undefined,
): Plain {
  const times = operationTimes(defaults, of.agent);
  if (template !== undefined) return templatedBody(of, template, times);
  return wholeBody(of, times);
}

/** The settings that differ from the template. */
function templatedBody(of: TemplateConfig, template: TemplateConfig, times: OperationTimes): Plain {
  const whole = wholeBody(of, times);
  const inherited = wholeBody(template, times);
  const left: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(whole)) {
    const other = inherited[key];
    if (canonicalJson(value) === canonicalJson(other)) continue;
    left[key] = key === 'with' || key === 'uses' ? without(value, other) : value;
  }
  // A setting that only the template has must be reset explicitly.
  if (inherited.monitor !== undefined && whole.monitor === undefined) left.monitor = {};
  for (const word of ['start', 'stop'] as const) {
    if (inherited[word] !== undefined && whole[word] === undefined) {
      left[word] = { timeout: durationText(times(word, 0)) };
    }
  }
  return left;
}

function without(value: unknown, other: unknown): unknown {
  const inherited = Object.entries(other ?? {});
  return Object.fromEntries(
    Object.entries(value ?? {}).filter(
      ([key, item]) => !inherited.some(([name, same]) => name === key && same === item),
    ),
  );
}

function wholeBody(of: TemplateConfig, times: OperationTimes): Plain {
  const { agent, parameters, operations, meta, uses } = of;
  const { migrate, ...more } = metaBody(meta);
  const { migrateTimeoutMs: timeoutMs, onFail } = operations;
  const migration = settingsBody(operationSettings, { timeoutMs, onFail: onFail?.migrate });
  const isDetailed = migrate === true && Object.keys(migration).length > 0;
  return {
    agent: agentName(agent),
    ...some('with', parameters),
    ...some('uses', uses ?? {}),
    ...operationsBody(operations, times),
    ...monitorsBody(operations.monitors, times),
    ...(migrate === undefined ? {} : { migrate: isDetailed ? migration : migrate }),
    ...more,
  };
}

function operationsBody(operations: OperationsConfig, times: OperationTimes): Plain {
  const { startTimeoutMs, stopTimeoutMs, promoteTimeoutMs, demoteTimeoutMs, onFail } = operations;
  const { notifyTimeoutMs = operationDefaults.notifyTimeoutMs } = operations;
  const unwritten = { startTimeoutMs: times('start', 0), stopTimeoutMs: times('stop', 0) };
  const usual = omissible(unwritten, operations);
  const one = (timeoutMs: number | undefined, usualMs?: number, reaction?: OnFail): Plain =>
    settingsBody(operationSettings, { timeoutMs, onFail: reaction }, { timeoutMs: usualMs });
  return {
    ...some('start', one(startTimeoutMs, usual.startTimeoutMs, onFail?.start)),
    ...some('stop', one(stopTimeoutMs, usual.stopTimeoutMs, onFail?.stop)),
    ...some('promote', one(promoteTimeoutMs, undefined, onFail?.promote)),
    ...some('demote', one(demoteTimeoutMs, undefined, onFail?.demote)),
    ...some('probe', one(undefined, undefined, onFail?.probe)),
    ...some('notify', one(notifyTimeoutMs, times('notify', 0))),
  };
}

function monitorsBody(monitors: readonly MonitorConfig[], times: OperationTimes): Plain {
  const [first, second] = monitors;
  if (first === undefined) return { monitor: 'off' };
  if (second === undefined) return some('monitor', monitorBody(first, times));
  return { monitor: monitors.map((monitor) => monitorBody(monitor, times)) };
}

function monitorBody(monitor: MonitorConfig, times: OperationTimes): Plain {
  const timeoutMs = times('monitor', monitor.intervalMs);
  return settingsBody(monitorSettings, monitor, { ...usualValues(monitorSettings), timeoutMs });
}

function cloneBody({ of, promotable, meta, variants, ...copies }: CloneConfig): Plain {
  const promotion = promotable && {
    promotable: true,
    promotedMax: promotable.max,
    promotedMaxPerNode: promotable.maxPerNode,
  };
  return {
    of: of.id,
    ...settingsBody(cloneSettings, { ...copies, ...promotion }, usualValues(cloneSettings)),
    ...metaBody(meta),
    ...variantsBody(variants),
  };
}

function bundleBody(bundle: BundleConfig): Plain {
  const replicas = Math.max(1, bundle.promotedMax);
  return {
    ...unless('of', bundle.of?.id, undefined),
    ...settingsBody(bundleSettings, bundle, { ...usualValues(bundleSettings), replicas }),
    ...metaBody(bundle.meta),
    ...variantsBody(bundle.variants),
  };
}

function variantsBody(variants: readonly VariantConfig[] | undefined): Plain {
  if (variants === undefined || variants.length === 0) return {};
  return {
    variants: variants.map(({ when, parameters, meta }) => ({
      when: conditionText(when),
      ...some('with', parameters),
      ...metaBody(meta),
    })),
  };
}

export function metaBody({ targetRole, ...meta }: MetaConfig): Plain {
  const target = targetRole === undefined ? {} : targetSettings[targetRole];
  return settingsBody(resourceSettings, { ...target, ...meta });
}

const targetSettings = {
  stopped: { stopped: true },
  started: { stopped: false },
  promoted: { promoted: true },
  unpromoted: { promoted: false },
} as const;
