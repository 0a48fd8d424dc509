import type { Prng } from '../../src/base/prng.ts';
import { taskSettings } from '../../src/features/tasks/config/settings.ts';
import type { TaskConfig } from '../../src/features/tasks/model.ts';
import type { AgentSpec } from '../../src/model/agents/agent-spec.ts';
import type { Command } from '../../src/model/command.ts';
import {
  type ClusterConfig,
  type ClusterOptions,
  defaultMeta,
  defaultNode,
  defaultOptions,
  type MetaConfig,
  type PrimitiveConfig,
  type ResourceConfig,
  type Rule,
  UNLIMITED,
} from '../../src/model/config.ts';
import { noFencing } from '../../src/model/fencing/fencing.ts';
import { type LinkId, linkId, type NodeId, nodeId, resourceId } from '../../src/model/ids.ts';
import { VOTERS_MAX } from '../../src/model/quorum/survival.ts';
import { complete } from '../../src/model/settings/setting.ts';
import { updateSettings } from '../../src/model/settings/update.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { createdImage, type DiskImage } from './disk-image.ts';
import { sampleFit } from './features/fit.ts';
import { simulatedDevices } from './fence-devices.ts';
import { addressesOf } from './host.ts';
import { dataResource, harmlessResource, keepsData, type Protection } from './simulation.ts';

export const hostNames: readonly NodeId[] = [
  'alpha',
  'bravo',
  'charlie',
  'delta',
  'echo',
  'foxtrot',
  'golf',
  'hotel',
  'india',
  'juliet',
  ...Array.from({ length: 990 }, (_, at) => `node${String(at + 11).padStart(4, '0')}`),
].map((name) => nodeId(name));

export const linkNames: readonly LinkId[] = [linkId('net0'), linkId('net1')];

const START_MS = 1_700_000_000_000;

/** One resource with checks that are short enough to matter within a run. */
export function primitive(
  id: string,
  agent: AgentSpec,
  meta: Partial<MetaConfig> = {},
): PrimitiveConfig {
  return {
    kind: 'primitive',
    id: resourceId(id),
    agent,
    parameters: agent.kind === 'address' ? { ip: '10.0.0.100' } : {},
    operations: {
      startTimeoutMs: 5000,
      stopTimeoutMs: 5000,
      monitors: [{ intervalMs: 5000, timeoutMs: 3000, depth: 0 }],
    },
    meta: { ...defaultMeta, ...meta },
  };
}

/** A floating address with a web server behind it, as a group. */
export function frontGroup(meta: Partial<MetaConfig> = {}, isWarm = false): ResourceConfig {
  return {
    ...(isWarm ? { warmStandby: true } : {}),
    kind: 'group',
    id: resourceId('front'),
    members: [
      primitive('vip', { kind: 'address' }),
      primitive('web', { kind: 'ocf', provider: 'heartbeat', type: 'nginx' }),
    ],
    meta: { ...defaultMeta, ...meta },
  };
}

/** Who votes at the start: at most seven, all but one of an even number, and both of a pair. */
export function firstVoters(names: readonly NodeId[], protection: Protection): readonly NodeId[] {
  if (names.length > VOTERS_MAX) return names.slice(0, VOTERS_MAX);
  const isOdd = names.length % 2 === 1;
  return isOdd || protection === 'pair' ? names : names.slice(0, -1);
}

/** A configuration that has a device for each node, as far as the protection asks for them. */
export function protect(
  config: ClusterConfig,
  protection: Protection,
  names: readonly NodeId[],
): ClusterConfig {
  if (protection === 'none' || protection === 'watchdog') return config;
  const takeover = protection === 'lease' ? 'lease' : 'fencing';
  const isPair = protection === 'pair';
  const onLeaseLost = protection === 'keep' || isPair ? 'keep' : 'stop';
  const [special, needs] =
    protection === 'fencing'
      ? ([harmlessResource, 'quorum'] as const)
      : ([dataResource, 'fencing'] as const);
  const isKept = keepsData(protection, names.length);
  return {
    ...config,
    options: { ...config.options, takeover, onLeaseLost, twoNode: isPair },
    resources: config.resources.map((resource) =>
      resource.id === special
        ? {
            ...resource,
            meta: { ...resource.meta, needs, ...(isKept ? { onLeaseLost: 'keep' } : {}) },
          }
        : resource,
    ),
    fencing: { ...noFencing, devices: simulatedDevices(names), retryAfterMs: 10_000 },
  };
}

export function sampleConfig(
  resources: readonly ResourceConfig[],
  options: Partial<ClusterOptions> = {},
  rules: readonly Rule[] = [],
): ClusterConfig {
  return {
    name: 'simulated',
    options: { ...defaultOptions, ...options },
    nodes: {},
    resources,
    rules,
  };
}

/** Makes the last of three nodes a witness: it votes and runs nothing. */
export function withWitness(config: ClusterConfig, names: readonly NodeId[]): ClusterConfig {
  const [, , last] = names;
  if (last === undefined || names.length !== 3) return config;
  return { ...config, nodes: { ...config.nodes, [last]: { ...defaultNode, role: 'witness' } } };
}

/** A clone: its copies outlive the membership of their node. */
export function cachesClone(): ResourceConfig {
  return {
    kind: 'clone',
    id: resourceId('caches'),
    of: primitive('cache', { kind: 'process' }),
    max: undefined,
    maxPerNode: 1,
    interleave: true,
    notify: true,
    meta: { ...defaultMeta, fit: sampleFit },
  };
}

/** Only runs with updates restart copies one after the other (`users/things.ts`). */
const together: MetaConfig = { update: complete(updateSettings, { copiesMax: UNLIMITED }) };

/** The resources of a run: the group, which may overlap and have a warm standby, two single ones, and sometimes a clone. */
export function drawResources(
  prng: Prng,
  mayOverlap: boolean,
  isWarm = false,
): readonly ResourceConfig[] {
  const resources: ResourceConfig[] = [
    frontGroup({ ...(mayOverlap && { overlap: 'allowed' }), ...(isWarm && together) }, isWarm),
    primitive('db', { kind: 'process' }, { restarts: prng.integer(0, 3) }),
    primitive('backup', { kind: 'systemd', unit: 'backup' }),
  ];
  if (prng.chance(0.3)) resources.push(cachesClone());
  return resources;
}

const plainTask = { ...complete(taskSettings, {}), run: 'true' };

/** Tasks with each policy, due often enough for a run of a minute. */
export const sampleTasks: readonly TaskConfig[] = [
  { ...plainTask, id: resourceId('tick'), schedule: '10s', missed: 'all', retries: 2 },
  { ...plainTask, id: resourceId('dump'), schedule: '15s', overlap: 'wait', interrupted: 'leave' },
  { ...plainTask, id: resourceId('sync'), schedule: '20s', overlap: 'replace' },
  { ...plainTask, id: resourceId('grid'), schedule: '12s', instances: 40, perNode: 3, retries: 1 },
];

/** The log of a cluster that was just created, the same on the disk of each of its nodes. */
export function createdCluster(
  nodes: readonly NodeId[],
  voters: readonly NodeId[],
  config: ClusterConfig,
  level: number = FEATURE_LEVEL,
  watching?: string,
): () => DiskImage {
  const learners = nodes.filter((node) => !voters.includes(node));
  const commands: Command[] = [
    {
      kind: 'bootstrap',
      clusterId: '00000000-0000-4000-8000-000000000000',
      config,
      source: undefined,
      secrets: { datagramKeys: [] },
      node: nodes[0] ?? nodeId('alpha'),
      level,
      ...(watching !== undefined && { watching }),
      atMs: START_MS,
    },
  ];
  nodes.forEach((node, index) => {
    commands.push({
      kind: 'add-node',
      node,
      addresses: addressesOf(index, linkNames),
      tokenId: undefined,
      atMs: START_MS,
    });
  });
  return () => createdImage({ voters, learners }, commands);
}
