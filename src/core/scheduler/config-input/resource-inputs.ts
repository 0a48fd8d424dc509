import { type AgentSpec, agentName } from '../../../model/agents/agent-spec.ts';
import {
  type BundleConfig,
  type CloneConfig,
  type ClusterConfig,
  defaultSettings,
  type OnFail,
  type OperationWord,
  type PrimitiveConfig,
  type ResourceConfig,
} from '../../../model/config.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import {
  defaultApplies,
  defaultMetas,
  partsOf,
  variantMetas,
} from '../../../model/resources/resource-settings.ts';
import { conditionHolds } from '../../../model/rules/condition-holds.ts';
import type {
  AgentInput,
  BundleInput,
  MetaInput,
  OperationInput,
  ResourceInput,
} from '../policy/input.ts';
import { mergeMeta } from '../policy/merge-meta.ts';
import { testInput } from './constraint-inputs.ts';

type Texts = Readonly<Record<string, string>>;

/** Names of operations in the input of the policy; a probe is a monitor that runs once. */
const names: Readonly<Record<OperationWord, readonly string[]>> = {
  start: ['start'],
  stop: ['stop'],
  promote: ['promote'],
  demote: ['demote'],
  migrate: ['migrate_to', 'migrate_from'],
  probe: ['monitor'],
};

/** The resources as input of the policy, at a moment of the wall clock. */
export function resourceInputs(config: ClusterConfig, nowMs: number): readonly ResourceInput[] {
  return config.resources.map((resource) => resourceInput(config, resource, nowMs));
}

function resourceInput(
  config: ClusterConfig,
  resource: ResourceConfig,
  nowMs: number,
): ResourceInput {
  const primitive = resource.kind === 'primitive' ? resource : undefined;
  return {
    id: resource.id,
    kind: resource.kind,
    agent: agentInput(primitive?.agent),
    meta: mergeMeta([shapeMeta(resource), ...variantMetas(resource, nowMs), resource.meta]),
    defaults: defaultsInput(config, primitive, nowMs),
    parameters: primitive === undefined ? {} : parametersInput(primitive, nowMs),
    variants: (primitive?.variants ?? []).map(({ when, parameters = {} }) => ({
      test: testInput(when, nowMs),
      parameters,
    })),
    operations: primitive === undefined ? [] : operationInputs(config, primitive, nowMs),
    utilization: primitive?.uses ?? {},
    children: partsOf(resource).map((part) => resourceInput(config, part, nowMs)),
    bundle: resource.kind === 'bundle' ? bundleInput(resource) : undefined,
  };
}

export function agentInput(agent: AgentSpec | undefined): AgentInput {
  const [standard = '', second = '', third] =
    agent === undefined ? [] : agentName(agent).split(':');
  const provider = third === undefined ? '' : second;
  const type = third ?? second;
  return {
    standard,
    provider,
    type,
    isFenceDevice: agent !== undefined && kindOf(agent).fenceAgent !== undefined,
    isConnection: standard === 'ocf' && provider === 'pacemaker' && type === 'remote',
  };
}

/** The defaults of a resource, with the cluster's stickiness if it has one. */
function defaultsInput(
  config: ClusterConfig,
  primitive: PrimitiveConfig | undefined,
  nowMs: number,
): MetaInput {
  const { stickiness } = config.options;
  const { restarts, failureWindowMs } = defaultSettings;
  const builtin = { restarts, failureWindowMs, ...(stickiness === 0 ? {} : { stickiness }) };
  return mergeMeta([...defaultMetas(config, primitive, nowMs), builtin]);
}

/** Parameters that apply on every node at that time. Those that differ by node are resolved on the node. */
function parametersInput(primitive: PrimitiveConfig, nowMs: number): Texts {
  const facts = { nowMs, valueOf: () => undefined };
  const variants = (primitive.variants ?? [])
    .filter(({ when }) => conditionHolds(when, facts))
    .map(({ parameters }) => parameters);
  return Object.assign({}, primitive.parameters, ...variants.toReversed());
}

/** The settings that only one kind of resource has. */
function shapeMeta(resource: ResourceConfig): MetaInput {
  switch (resource.kind) {
    case 'primitive':
      return { guest: resource.guest, inside: resource.inside };
    case 'group':
      return { inside: resource.inside };
    case 'bundle':
      return { interleave: resource.interleave, ...(resource.notify ? { notify: true } : {}) };
    case 'clone':
      return cloneMeta(resource);
  }
}

function cloneMeta(clone: CloneConfig): MetaInput {
  const { max, maxPerNode, min, interleave, unique, promotable } = clone;
  return {
    max,
    maxPerNode,
    min,
    interleave,
    unique,
    ...(clone.ordered === true ? { ordered: true } : {}),
    ...(clone.notify === true ? { notify: true } : {}),
    ...(promotable === undefined
      ? {}
      : {
          promotable: true,
          promotedMax: promotable.max,
          promotedMaxPerNode: promotable.maxPerNode,
        }),
  };
}

function bundleInput(bundle: BundleConfig): BundleInput {
  return {
    engine: bundle.engine,
    replicas: bundle.replicas,
    replicasPerHost: bundle.maxPerNode,
    promotedMax: bundle.promotedMax,
    firstAddress: bundle.network.firstAddress,
    hasControlPort: bundle.network.controlPort !== undefined,
  };
}

/** The operations of a primitive that matter to the policy. */
function operationInputs(
  config: ClusterConfig,
  primitive: PrimitiveConfig,
  nowMs: number,
): readonly OperationInput[] {
  const { operations } = primitive;
  const onFailOf = (name: string, intervalMs: number, own: OnFail | undefined) => {
    const operation = { name, intervalMs };
    const found = config.defaults?.operations.find(
      ({ when, onFail }) =>
        onFail !== undefined && defaultApplies(when, { primitive, operation, nowMs }),
    );
    return own ?? found?.onFail;
  };
  const single = Object.entries(names).flatMap(([word, all]) =>
    all.map((name): OperationInput => {
      const onFail = onFailOf(name, 0, operations.onFail?.[word as OperationWord]);
      return { name, intervalMs: 0, role: undefined, isEnabled: true, onFail };
    }),
  );
  const recurring = operations.monitors.map(
    (monitor): OperationInput => ({
      name: 'monitor',
      intervalMs: monitor.intervalMs,
      role: monitor.role,
      isEnabled: monitor.off !== true,
      onFail: onFailOf('monitor', monitor.intervalMs, monitor.onFail),
    }),
  );
  return [...single.filter(({ onFail }) => onFail !== undefined), ...recurring];
}
