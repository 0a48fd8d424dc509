import type { ClusterConfig } from '../config.ts';

/** The feature level from which on nodes exchange their round trips, and read in one of them. */
export const SITES_LEVEL = 12;

/** Voters with a shorter round trip than this, in ms, are as good as in one building. */
export const FAR_MS = 10;

/** The site of a node: its attribute `site`. */
export function siteOf({ nodes }: Pick<ClusterConfig, 'nodes'>, node: string): string | undefined {
  return Object.hasOwn(nodes, node) ? nodes[node]?.attributes.site : undefined;
}
