import type { CatalogView } from '../catalog-view.ts';
import type { HttpPart } from '../http/call.ts';

/** The paths that Consul passes to the data center in `?dc=`. An agent answers the others itself. */
const passedOn = /^\/v1\/(?:kv\b|session\/|health\/|status\/|catalog\/(?!datacenters$))/;

/** The data center that a request is for, if that is not this cluster. */
export function otherDatacenter(
  path: string,
  query: URLSearchParams,
  { catalog }: Pick<CatalogView, 'catalog'>,
): string | undefined {
  const asked = query.get('dc') || query.get('datacenter');
  if (!asked || !passedOn.test(path)) return undefined;
  return asked.toLowerCase() === catalog?.cluster.toLowerCase() ? undefined : asked;
}

/** Answers all requests for other data centers, so that the parts behind it get only those for this cluster. */
export function datacentersPart(view: CatalogView): HttpPart {
  return ({ path, query }) => {
    const other = otherDatacenter(path, query, view);
    if (other === undefined) return undefined;
    const own = view.catalog?.cluster;
    const reason =
      own === undefined
        ? 'this node does not know its cluster yet'
        : `this is ${own}, not ${other.slice(0, 100)}`;
    // Clients look for these first words.
    return Promise.resolve({ status: 500, body: `No path to datacenter: ${reason}` });
  };
}
