import { Prng } from '../../../src/base/prng.ts';
import type { AgentSpec } from '../../../src/model/agents/agent-spec.ts';

export interface GeneratedPrimitive {
  readonly id: string;
  readonly agent: AgentSpec;
  readonly parameters: Readonly<Record<string, string>>;
}

export interface GeneratedCluster {
  readonly nodes: readonly string[];
  /** Groups of three, then single primitives. */
  readonly groups: readonly {
    readonly id: string;
    readonly members: readonly GeneratedPrimitive[];
  }[];
  readonly singles: readonly GeneratedPrimitive[];
  /** Each with as many copies as there are nodes, at most `copiesMax`. */
  readonly clones: readonly GeneratedPrimitive[];
  readonly copiesMax: number;
  readonly locations: readonly {
    readonly resource: string;
    readonly node: string;
    readonly score: number;
  }[];
  readonly orders: readonly { readonly first: string; readonly then: string }[];
  readonly colocations: readonly {
    readonly dependent: string;
    readonly primary: string;
    readonly score: number;
  }[];
}

const COPIES_MAX = 8;
/** A rule between two resources reaches back so far at most. */
const NEAR = 50;
const INFINITY_SCORE = 1_000_000;

/**
 * A cluster as large ones are: 60 % of the resources in groups of three (address, file system, systemd unit), the rest
 * alone, one clone for a hundred of them. Half of what stands at the top prefers a node, one in ten is banned from one;
 * one in eight comes after another and one in eight is placed with or apart from another. Equal seeds give equal clusters.
 */
export function generate(nodeCount: number, resourceCount: number, seed = 1): GeneratedCluster {
  const prng = new Prng(seed);
  const nodes = numbered('node', nodeCount, 3);
  const groups = numbered('g', Math.floor((resourceCount * 0.6) / 3), 4).map(groupOf);
  const singles = numbered('r', resourceCount - groups.length * 3, 5).map(dummy);
  const clones = numbered('c', Math.max(1, Math.floor(resourceCount / 100)), 3).map(dummy);
  const tops = [...groups.map(({ id }) => id), ...singles.map(({ id }) => id)];
  const earlier = (at: number): string => tops[prng.integer(Math.max(0, at - NEAR), at - 1)] ?? '';
  const locations: { resource: string; node: string; score: number }[] = [];
  const orders: { first: string; then: string }[] = [];
  const colocations: { dependent: string; primary: string; score: number }[] = [];
  for (const [at, top] of tops.entries()) {
    if (prng.chance(0.5)) {
      locations.push({ resource: top, node: prng.pick(nodes), score: 100 });
    }
    if (prng.chance(0.1)) {
      locations.push({ resource: top, node: prng.pick(nodes), score: -INFINITY_SCORE });
    }
    if (at > 0 && prng.chance(1 / 8)) orders.push({ first: earlier(at), then: top });
    if (at > 0 && prng.chance(1 / 8)) {
      const score = prng.pick([-500, 500]);
      colocations.push({ dependent: top, primary: earlier(at), score });
    }
  }
  const copiesMax = Math.min(nodeCount, COPIES_MAX);
  return { nodes, groups, singles, clones, copiesMax, locations, orders, colocations };
}

export function primitivesOf(cluster: GeneratedCluster): readonly GeneratedPrimitive[] {
  return [
    ...cluster.groups.flatMap(({ members }) => members),
    ...cluster.singles,
    ...cluster.clones,
  ];
}

function groupOf(id: string, at: number): GeneratedCluster['groups'][number] {
  const ocf = (type: string): AgentSpec => ({ kind: 'ocf', provider: 'heartbeat', type });
  const ip = `10.${(at >> 8) & 255}.${at & 255}.1`;
  const mount = { device: `/dev/vg/${id}`, directory: `/srv/${id}`, fstype: 'ext4' };
  return {
    id,
    members: [
      { id: `${id}-ip`, agent: ocf('IPaddr2'), parameters: { ip } },
      { id: `${id}-fs`, agent: ocf('Filesystem'), parameters: mount },
      { id: `${id}-sv`, agent: { kind: 'systemd', unit: `app@${at}` }, parameters: {} },
    ],
  };
}

function dummy(id: string): GeneratedPrimitive {
  return { id, agent: { kind: 'ocf', provider: 'pacemaker', type: 'Dummy' }, parameters: {} };
}

function numbered(prefix: string, count: number, digits: number): readonly string[] {
  return Array.from({ length: count }, (_, at) => prefix + String(at).padStart(digits, '0'));
}
