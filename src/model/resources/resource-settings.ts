import { agentName } from '../agents/agent-spec.ts';
import {
  type ClusterConfig,
  defaultSettings,
  type MetaConfig,
  type PrimitiveConfig,
  type ResourceConfig,
  type Settings,
} from '../config.ts';
import type { ResourceId } from '../ids.ts';
import type { Condition } from '../rules/condition.ts';
import { type ConditionFacts, conditionHolds } from '../rules/condition-holds.ts';
import { durationText } from '../text/duration.ts';

/**
 * The effective settings of a resource: its own, then those of its group and clone, then the defaults. `nowMs` is for
 * defaults and variants that depend on the time.
 */
export function settingsOf(
  config: Pick<ClusterConfig, 'resources' | 'defaults'>,
  id: ResourceId,
  nowMs: number = 0,
): Settings {
  if (nowMs !== 0) return chainSettings(config, chainTo(config.resources, id), nowMs);
  const known = knownSettings.get(config) ?? new Map<ResourceId, Settings>();
  const settings = known.get(id) ?? chainSettings(config, chainTo(config.resources, id));
  knownSettings.set(config, known.set(id, settings));
  return settings;
}

/** A node asks for the settings of all its resources after each entry of the log. A configuration never changes. */
const knownSettings = new WeakMap<object, Map<ResourceId, Settings>>();

/** The same for a resource with all that it is part of, innermost first. */
export function chainSettings(
  config: Pick<ClusterConfig, 'defaults'>,
  chain: readonly ResourceConfig[],
  nowMs: number = 0,
): Settings {
  const [own] = chain;
  const agent = own?.kind === 'primitive' ? own : undefined;
  const said = chain.flatMap((resource) => [...variantMetas(resource, nowMs), resource.meta]);
  return merge([...said, ...defaultMetas(config, agent, nowMs)]);
}

/** A resource and whatever it is part of, innermost first; empty where none has the name. */
export function chainTo(
  resources: readonly ResourceConfig[],
  id: ResourceId,
): readonly ResourceConfig[] {
  for (const resource of resources) {
    if (resource.id === id) return [resource];
    const inner = chainTo(partsOf(resource), id);
    if (inner.length > 0) return [...inner, resource];
  }
  return [];
}

/** The direct members of a resource. */
export function partsOf(resource: ResourceConfig): readonly ResourceConfig[] {
  switch (resource.kind) {
    case 'primitive':
      return [];
    case 'group':
      return resource.members;
    case 'clone':
      return [resource.of];
    case 'bundle':
      return resource.of === undefined ? [] : [resource.of];
  }
}

/** The settings of variants that hold at that time; those on nodes hold for no setting. */
export function variantMetas(resource: ResourceConfig, nowMs: number): readonly MetaConfig[] {
  const facts: ConditionFacts = { nowMs, valueOf: () => undefined };
  return (resource.variants ?? [])
    .filter((variant) => conditionHolds(variant.when, facts))
    .map((variant) => variant.meta);
}

/** The resource, or the group with which it moves. A later member has no node to choose but that of the first one. */
export function movedWhole(
  resources: readonly ResourceConfig[],
  id: ResourceId,
): ResourceConfig | undefined {
  const chain = chainTo(resources, id);
  return chain.at(-1)?.kind === 'group' ? chain.at(-1) : chain[0];
}

/** The parameters of a primitive on a node with these attributes. */
export function parametersOn(
  primitive: Pick<PrimitiveConfig, 'parameters' | 'variants'>,
  node: string,
  attributes: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const facts: ConditionFacts = {
    nowMs: 0,
    valueOf: (name) => (name === '#uname' ? node : attributes[name]),
    settingOf: (from, name) => (from === 'with' ? primitive.parameters[name] : undefined),
  };
  const variants = (primitive.variants ?? [])
    .filter(({ when }) => conditionHolds(when, facts))
    .map(({ parameters }) => parameters);
  return Object.assign({}, ...[...variants, primitive.parameters].toReversed());
}

/** The defaults for a resource, the first that says a thing first. */
export function defaultMetas(
  { defaults }: Pick<ClusterConfig, 'defaults'>,
  primitive: Pick<PrimitiveConfig, 'agent'> | undefined,
  nowMs: number,
): readonly MetaConfig[] {
  return (defaults?.resources ?? [])
    .filter(({ when }) => defaultApplies(when, { primitive, nowMs }))
    .map(({ meta }) => meta);
}

export function defaultApplies(
  when: Condition | undefined,
  of: {
    readonly primitive: Pick<PrimitiveConfig, 'agent'> | undefined;
    readonly nowMs: number;
    readonly operation?: { readonly name: string; readonly intervalMs: number };
  },
): boolean {
  if (when === undefined) return true;
  const { primitive, operation, nowMs } = of;
  const agent = primitive === undefined ? '' : agentName(primitive.agent);
  const [kind = '', second, third] = agent.split(':');
  const values: Readonly<Record<string, string | undefined>> = {
    agent,
    class: kind,
    provider: third === undefined ? undefined : second,
    type: third ?? second,
    operation: operation?.name,
    every: operation === undefined ? undefined : durationText(operation.intervalMs),
  };
  return conditionHolds(when, { nowMs, valueOf: (name) => values[name] });
}

/** The time that the defaults give an operation, ms; undefined: they give none. */
export function operationTimeoutMs(
  defaults: ClusterConfig['defaults'],
  primitive: Pick<PrimitiveConfig, 'agent'>,
  name: string,
  intervalMs: number,
): number | undefined {
  const operation = { name, intervalMs };
  return defaults?.operations.find(
    ({ when, timeoutMs }) =>
      timeoutMs !== undefined && defaultApplies(when, { primitive, operation, nowMs: 0 }),
  )?.timeoutMs;
}

/** Merges settings; the first that has a value wins. */
function merge(said: readonly MetaConfig[]): Settings {
  const merged: Record<string, unknown> = { ...defaultSettings };
  for (const meta of said.toReversed()) {
    for (const [name, value] of Object.entries(meta)) if (value !== undefined) merged[name] = value;
  }
  const settings = merged as unknown as Settings;
  // What continues without a lease ends for certain only with its node.
  const isKept = settings.onLeaseLost === 'keep' && settings.needs !== 'unfencing';
  return isKept ? { ...settings, needs: 'fencing' } : settings;
}
