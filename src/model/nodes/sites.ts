import type { ClusterConfig } from '../config.ts';

/** Voters with a shorter round trip than this, in ms, are as good as in one building. */
export const FAR_MS = 10;

/** The site of a node: its attribute `site`. */
export function siteOf({ nodes }: Pick<ClusterConfig, 'nodes'>, node: string): string | undefined {
  return Object.hasOwn(nodes, node) ? nodes[node]?.attributes.site : undefined;
}
