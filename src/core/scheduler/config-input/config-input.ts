import {
  type ClusterConfig,
  type ClusterOptions,
  FOREVER_MS,
  type NodeConfig,
  type ResourceConfig,
} from '../../../model/config.ts';
import { type FencingConfig, fenceDefaults } from '../../../model/fencing/fencing.ts';
import { partsOf } from '../../../model/resources/resource-settings.ts';
import type { Condition } from '../../../model/rules/condition.ts';
import { nextChangeMs } from '../../../model/rules/condition-change.ts';
import type { NodeInput, PolicyInput, PolicyOptions } from '../policy/input.ts';
import { constraintInputs } from './constraint-inputs.ts';
import { resourceInputs } from './resource-inputs.ts';

export interface ConfigInput {
  readonly input: Pick<PolicyInput, 'options' | 'nodes' | 'resources' | 'constraints'>;
  /** Wall clock, ms; undefined: no rule depends on the time. */
  readonly recheckAtMs: number | undefined;
}

/** A cache: a configuration object never changes, and the time changes its meaning only at known moments. */
const known = new WeakMap<ClusterConfig, ConfigInput & { readonly sinceMs: number }>();

/** The configured part of the policy's input at a moment of the wall clock. */
export function configInput(config: ClusterConfig, nowMs: number): ConfigInput {
  const last = known.get(config);
  if (last !== undefined && last.sinceMs <= nowMs && nowMs < (last.recheckAtMs ?? Infinity)) {
    return last;
  }
  const found = { ...readConfig(config, nowMs), sinceMs: nowMs };
  known.set(config, found);
  return found;
}

function readConfig(config: ClusterConfig, nowMs: number): ConfigInput {
  return {
    input: {
      options: optionsInput(config.options, config.fencing),
      nodes: nodeInputs(config.nodes),
      resources: resourceInputs(config, nowMs),
      constraints: constraintInputs(config, nowMs),
    },
    recheckAtMs: nextRecheckMs(config, nowMs),
  };
}

function nextRecheckMs(config: ClusterConfig, nowMs: number): number | undefined {
  const ends = config.rules.flatMap((rule) => {
    const untilMs = 'untilMs' in rule ? rule.untilMs : undefined;
    return untilMs === undefined || untilMs <= nowMs ? [] : [untilMs];
  });
  const changes = conditionsOf(config).flatMap((condition) => nextChangeMs(condition, nowMs) ?? []);
  const times = [...ends, ...changes];
  return times.length === 0 ? undefined : Math.min(...times);
}

function conditionsOf(config: ClusterConfig): readonly Condition[] {
  const { resources = [], operations = [] } = config.defaults ?? {};
  const ofRules = config.rules.map((rule) => ('when' in rule ? rule.when : undefined));
  const ofDefaults = [...resources, ...operations].map(({ when }) => when);
  return [...ofRules, ...ofDefaults, ...config.resources.flatMap(variantConditions)].filter(
    (condition) => condition !== undefined,
  );
}

function variantConditions(resource: ResourceConfig): readonly Condition[] {
  const own = (resource.variants ?? []).map(({ when }) => when);
  return [...own, ...partsOf(resource).flatMap(variantConditions)];
}

function nodeInputs(nodes: Readonly<Record<string, NodeConfig>>): readonly NodeInput[] {
  return Object.entries(nodes).map(([name, node]) => nodeInput(name, node));
}

function nodeInput(name: string, node: NodeConfig): NodeInput {
  return {
    id: name,
    name,
    kind: node.kind ?? 'member',
    attributes: {
      ...node.attributes,
      ...(node.standby || node.role === 'witness' ? { standby: 'on' } : {}),
      ...(node.maintenance ? { maintenance: 'true' } : {}),
      ...(node.probes === false ? { 'resource-discovery-enabled': 'false' } : {}),
    },
    utilization: node.capacity ?? {},
  };
}

function optionsInput(options: ClusterOptions, fencing: FencingConfig | undefined): PolicyOptions {
  const { withoutQuorum, shutdownLockMs, takeover } = options;
  const isFencing = takeover === 'fencing';
  return {
    isSymmetric: options.symmetric,
    isMaintenance: options.maintenance,
    stopsAll: options.stopAll,
    stopsRemoved: options.stopRemoved,
    fencing: isFencing ? 'on' : 'off',
    fenceAction: fencing?.action ?? fenceDefaults.action,
    fencesUnseen: options.fenceUnseen,
    fencesTogether: options.fenceTogether,
    hasWatchdogFencing: options.fenceByWatchdog,
    withoutQuorum: withoutQuorum === 'fence' && !isFencing ? 'stop' : withoutQuorum,
    startFailureIsFatal: options.startFailure === 'ban',
    placement: options.placement,
    probes: options.probes,
    health: options.health,
    locksOnShutdown: shutdownLockMs > 0,
    lockLimitS: shutdownLockMs >= FOREVER_MS ? 0 : Math.ceil(shutdownLockMs / 1000),
  };
}
