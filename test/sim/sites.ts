import { type ClusterConfig, defaultNode } from '../../src/model/config.ts';
import type { NodeId } from '../../src/model/ids.ts';

/** Hosts on several sites, with slow lines between the sites. */
export interface Sites {
  /** The number of hosts on each site; the first hosts are on the first one. */
  readonly sizes: readonly number[];
  /** In ms. A list has the distance of each site from a common centre: two sites are the sum of theirs apart. */
  readonly roundTripMs: number | readonly number[];
}

export const siteNames: readonly string[] = ['north', 'south', 'west', 'east', 'centre'];

export function siteOfHost({ sizes }: Sites, host: number): number {
  let before = 0;
  return sizes.findIndex((size) => {
    before += size;
    return host < before;
  });
}

/** The time of a packet from one host to another, in ms, beyond that within a site. */
export function oneWayMs(sites: Sites, from: number, to: number): number {
  const a = siteOfHost(sites, from);
  const b = siteOfHost(sites, to);
  const { roundTripMs } = sites;
  if (a === b) return 0;
  if (typeof roundTripMs === 'number') return roundTripMs / 2;
  return ((roundTripMs[a] ?? 0) + (roundTripMs[b] ?? 0)) / 2;
}

export function longestRoundTripMs(sites: Sites | undefined): number {
  const roundTripMs = sites?.roundTripMs ?? 0;
  return typeof roundTripMs === 'number' ? roundTripMs : 2 * Math.max(...roundTripMs);
}

/** Gives each node the attribute `site`. */
export function withSites(
  config: ClusterConfig,
  names: readonly NodeId[],
  sites: Sites | undefined,
): ClusterConfig {
  if (sites === undefined) return config;
  const nodes = names.map((name, host) => {
    const node = config.nodes[name] ?? defaultNode;
    const site = siteNames[siteOfHost(sites, host)] ?? '';
    return [name, { ...node, attributes: { ...node.attributes, site } }] as const;
  });
  return { ...config, nodes: Object.fromEntries(nodes) };
}
