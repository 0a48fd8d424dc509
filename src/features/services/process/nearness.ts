import type { NodeId } from '../../../model/ids.ts';
import type { Catalog, ServiceInstance } from '../model/catalog.ts';

/** The measured round trip between two nodes in ms; undefined: none was measured. */
export type RoundTrip = (from: NodeId, to: NodeId) => number | undefined;

/** How far the nodes are from one of them: a smaller number is nearer. Nodes with the same number count as equally near. */
export type Distance = (node: NodeId | undefined) => number;

const sameSite = 1;
const unmeasured = 100;

/**
 * The node itself is nearest, then the nodes of its site (attribute `site`), then the others by their round trip. Times that
 * differ by less than half are the same: otherwise all clients of a site would use one instance.
 */
export function distancesFrom(from: NodeId, catalog: Catalog, roundTrip: RoundTrip): Distance {
  const site = siteOf(catalog, from);
  const distances = new Map<NodeId, number>(
    catalog.nodes.map(({ node, attributes }) => {
      if (node === from) return [node, 0];
      if (site !== undefined && attributes.site === site) return [node, sameSite];
      const ms = roundTrip(from, node);
      return [node, ms === undefined ? unmeasured : sameSite + 1 + stepOf(ms)];
    }),
  );
  return (node) => (node === undefined ? undefined : distances.get(node)) ?? unmeasured;
}

/** Nearest first, otherwise in the given order. */
export function nearestFirst<T extends Pick<ServiceInstance, 'node'>>(
  instances: readonly T[],
  distance: Distance,
): readonly T[] {
  return instances.toSorted((a, b) => distance(a.node) - distance(b.node));
}

/** The order for a client that names a node; `_agent` and all that is no node stand for this one. */
export function nearestTo(
  near: string,
  self: NodeId,
  instances: readonly ServiceInstance[],
  catalog: Catalog,
  roundTrip: RoundTrip,
): readonly ServiceInstance[] {
  const from = catalog.nodes.find(({ node }) => node === near)?.node ?? self;
  return nearestFirst(instances, distancesFrom(from, catalog, roundTrip));
}

function siteOf({ nodes }: Catalog, wanted: NodeId): string | undefined {
  return nodes.find(({ node }) => node === wanted)?.attributes.site;
}

/** 0 up to 2 ms, which is the noise of a local network; then one step for each factor of 1.5. */
export function stepOf(ms: number): number {
  return ms <= 2 ? 0 : Math.ceil(Math.log(ms / 2) / Math.log(1.5));
}
