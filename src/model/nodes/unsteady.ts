import { type ClusterConfig, defaultNode, defaultOptions } from '../config.ts';
import { type NodeId, primitiveOf } from '../ids.ts';
import { primitivesOf } from '../resources/resources.ts';
import { isOutside } from '../runs/run-record.ts';
import { clusterSettings } from '../settings/cluster.ts';
import type { ClusterStatus, MemberStatus } from '../status.ts';

/** Older losses are ignored, and so are those that a wrong clock has dated further ahead. */
export const LOSS_WINDOW_MS = 3_600_000;
/** Number of losses kept for each node: the highest limit that can be configured. */
export const LOSSES_KEPT: number = clusterSettings.lossLimit.integer[1];

/** A member that was lost too often recently: other nodes are better until `untilMs`. */
export interface Unsteady {
  readonly node: NodeId;
  readonly losses: number;
  readonly untilMs: number;
  /** It runs nothing but replicas. A resource may have brought its host down, so it gets no others. */
  readonly isIdle: boolean;
}

/**
 * Nodes that are lost repeatedly soon after they return, for example because a resource crashes them. They keep
 * what they run. If no steady node is left, they are used anyway.
 */
export function unsteadyNodes(
  config: Pick<ClusterConfig, 'options' | 'nodes' | 'resources'>,
  facts: Pick<ClusterStatus, 'members' | 'instances' | 'runs'>,
  wallMs: number,
): ReadonlyMap<NodeId, Unsteady> {
  const { options, nodes, resources } = config;
  const { lossLimit = defaultOptions.lossLimit } = options;
  const workers = facts.members.filter(({ node, presence, behind }) => {
    const { role, standby, maintenance } = nodes[node] ?? defaultNode;
    const isWorking = presence === 'joined' && behind === undefined;
    return isWorking && role !== 'witness' && !standby && !maintenance;
  });
  const found = workers.flatMap((member) => unsteady(member, lossLimit, wallMs) ?? []);
  if (found.length === 0 || found.length === workers.length) return new Map();
  const promotable = resources.filter((it) => it.kind === 'clone' && it.promotable !== undefined);
  const replicas = new Set(promotable.flatMap(primitivesOf).map(({ id }) => id));
  const running = facts.instances.filter((it) => (it.assignment ?? it.outside) !== undefined);
  // What has outlived the loss shows that the host was not down.
  const lasting = facts.runs?.filter((run) => isOutside(run) || run.isUnprobed) ?? [];
  const others = [...running, ...lasting].filter(
    ({ instance }) => !replicas.has(primitiveOf(instance)),
  );
  const busy = new Set(others.map(({ node }) => node));
  return new Map(found.map((item) => [item.node, { ...item, isIdle: !busy.has(item.node) }]));
}

function unsteady(
  { node, lossesMs = [] }: MemberStatus,
  limit: number,
  wallMs: number,
): Omit<Unsteady, 'isIdle'> | undefined {
  const recent = lossesMs.filter((atMs) => Math.abs(wallMs - atMs) < LOSS_WINDOW_MS);
  const first = recent.at(-limit);
  if (limit === 0 || recent.length < limit || first === undefined) return undefined;
  return { node, losses: recent.length, untilMs: first + LOSS_WINDOW_MS };
}
