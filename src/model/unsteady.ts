import { type ClusterConfig, defaultNode, defaultOptions } from './config.ts';
import type { NodeId } from './ids.ts';
import { clusterSettings } from './settings/cluster.ts';
import type { ClusterStatus, MemberStatus } from './status.ts';

/** Older losses are ignored, and so are those that a wrong clock has dated further ahead. */
export const LOSS_WINDOW_MS = 3_600_000;
/** Number of losses kept for each node: the highest limit that can be configured. */
export const LOSSES_KEPT: number = clusterSettings.lossLimit.integer[1];

/** A member that was lost too often recently: it gets no resources before `untilMs`. */
export interface Unsteady {
  readonly node: NodeId;
  readonly losses: number;
  readonly untilMs: number;
}

/**
 * Nodes that are lost repeatedly soon after they return, for example because a resource crashes them. They get no
 * resources for a while, but keep those that they run. If no steady node is left, they are used anyway.
 */
export function unsteadyNodes(
  { options, nodes }: Pick<ClusterConfig, 'options' | 'nodes'>,
  { members, instances }: Pick<ClusterStatus, 'members' | 'instances'>,
  wallMs: number,
): ReadonlyMap<NodeId, Unsteady> {
  const { lossLimit = defaultOptions.lossLimit } = options;
  const workers = members.filter(({ node, presence, behind }) => {
    const { role, standby, maintenance } = nodes[node] ?? defaultNode;
    const isWorking = presence === 'joined' && behind === undefined;
    return isWorking && role !== 'witness' && !standby && !maintenance;
  });
  const found = workers.flatMap((member) => unsteady(member, lossLimit, wallMs) ?? []);
  if (found.length === workers.length) return new Map();
  const busy = new Set(
    instances.filter((item) => item.assignment !== undefined).map((item) => item.node),
  );
  return new Map(found.filter(({ node }) => !busy.has(node)).map((item) => [item.node, item]));
}

function unsteady(
  { node, lossesMs = [] }: MemberStatus,
  limit: number,
  wallMs: number,
): Unsteady | undefined {
  const recent = lossesMs.filter((atMs) => Math.abs(wallMs - atMs) < LOSS_WINDOW_MS);
  const first = recent.at(-limit);
  if (limit === 0 || recent.length < limit || first === undefined) return undefined;
  return { node, losses: recent.length, untilMs: first + LOSS_WINDOW_MS };
}
