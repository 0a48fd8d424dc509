import type { CatalogView } from '../catalog-view.ts';
import type { HttpAnswer, HttpPart } from '../http/call.ts';

/** The paths that Consul passes to the data center in `?dc=`. An agent answers the others itself. */
const passedOn = /^\/v1\/(?:kv\b|session\/|health\/|status\/|catalog\/(?!datacenters$))/;

export function askedDatacenter(query: URLSearchParams): string | undefined {
  return query.get('dc') || query.get('datacenter') || undefined;
}

/** The data center that a request is for, if that is not this cluster. */
export function otherDatacenter(
  path: string,
  query: URLSearchParams,
  { catalog }: Pick<CatalogView, 'catalog'>,
): string | undefined {
  const asked = askedDatacenter(query);
  if (!asked || !passedOn.test(path)) return undefined;
  return asked.toLowerCase() === catalog?.cluster.toLowerCase() ? undefined : asked;
}

/**
 * Answers all requests for other data centers, so that the parts behind it get only those for this cluster. `siteOf` gives
 * the part for another site, `unheard` if there is no copy of its catalog, or undefined if it is no site.
 */
export function datacentersPart(
  view: CatalogView,
  siteOf: (name: string) => HttpPart | 'unheard' | undefined = () => undefined,
): HttpPart {
  return (call) => {
    const other = otherDatacenter(call.path, call.query, view)?.slice(0, 100);
    if (other === undefined) return undefined;
    const own = view.catalog?.cluster;
    const site = siteOf(other);
    if (site === 'unheard') {
      return noPath(`${other} has sent no services since this node booted: holdfast site status`);
    }
    if (site === undefined) {
      // Older releases ignored the data center.
      if (own !== undefined && call.acceptsLegacy?.({ kind: 'datacenter', name: other }))
        return undefined;
      const unknown = 'this node does not know its cluster yet';
      return noPath(own === undefined ? unknown : `this is ${own}, not ${other}`);
    }
    const isRead = call.method === 'GET' || call.method === 'HEAD';
    const onlyServices = `only the services of ${other} can be read here; \`mirrors:\` copies keys`;
    return (isRead ? site(call) : undefined) ?? noPath(onlyServices);
  };
}

/** Clients look for these first words. */
function noPath(reason: string): Promise<HttpAnswer> {
  return Promise.resolve({ status: 500, body: `No path to datacenter: ${reason}` });
}
