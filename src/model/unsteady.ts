import { type ClusterConfig, defaultNode, defaultOptions } from './config.ts';
import type { NodeId } from './ids.ts';
import { isOutside } from './runs/run-record.ts';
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
  facts: Pick<ClusterStatus, 'members' | 'instances' | 'runs'>,
  wallMs: number,
): ReadonlyMap<NodeId, Unsteady> {
  const { lossLimit = defaultOptions.lossLimit } = options;
  const workers = facts.members.filter(({ node, presence, behind }) => {
    const { role, standby, maintenance } = nodes[node] ?? defaultNode;
    const isWorking = presence === 'joined' && behind === undefined;
    return isWorking && role !== 'witness' && !standby && !maintenance;
  });
  const found = workers.flatMap((member) => unsteady(member, lossLimit, wallMs) ?? []);
  if (found.length === workers.length) return new Map();
  const running = facts.instances.filter((it) => (it.assignment ?? it.outside) !== undefined);
  const released = facts.runs?.filter(isOutside) ?? [];
  const busy = new Set([...running, ...released].map(({ node }) => node));
  const idle = found.filter(({ node }) => !busy.has(node));
  return new Map(idle.map((item) => [item.node, item]));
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
