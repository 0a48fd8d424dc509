/** What changes with the number of nodes of a cluster (ADR 78). Witnesses count as nodes. */

import type { ClusterOptions } from '../config.ts';
import { LARGE_LEVEL } from '../levels.ts';

/** Up to this number of nodes, each one exchanges heartbeats with all others. */
export const MESH_NODES_MAX = 16;
/** The shortest lease grows by a step with each group of nodes, so that a voter gets about 2000 heartbeats a second. */
const STEP = { nodes: 50, detectMs: 100 } as const;

/** A heartbeat between two voters names up to half of the nodes, below level 12 all of them, and must fit into a datagram. */
export function nodesMax(level: number): number {
  return level >= LARGE_LEVEL ? 1000 : 500;
}

/** Whether nodes without a vote have contact only with the voters. */
export function isLargeCluster(level: number, nodes: number): boolean {
  return level >= LARGE_LEVEL && nodes > MESH_NODES_MAX;
}

/** `detect.min` as it is in force: longer than configured if the voters would get too many heartbeats. */
export function detectMinMsOf(
  { detectMinMs, detectMaxMs }: Pick<ClusterOptions, 'detectMinMs' | 'detectMaxMs'>,
  level: number,
  nodes: number,
): number {
  if (!isLargeCluster(level, nodes)) return detectMinMs;
  const neededMs = Math.floor(nodes / STEP.nodes) * STEP.detectMs;
  return Math.max(detectMinMs, Math.min(neededMs, detectMaxMs));
}
