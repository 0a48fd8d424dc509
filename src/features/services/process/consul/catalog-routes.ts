import type { NodeId } from '../../../../model/ids.ts';
import type { CatalogNode, ServiceInstance } from '../../model/catalog.ts';
import { tagsOf } from '../agent/catalog-copy.ts';
import type { HttpAnswer, HttpCall } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';
import type { ConsulContext } from './context.ts';
import { readFilter } from './filter.ts';
import { type Route, read, write } from './routes.ts';
import type { Row } from './rows.ts';

const otherWay =
  'register services at the agent of their node (/v1/agent/service/register), and addresses outside the cluster in `services:` of its configuration';

/** `/v1/catalog` and `/v1/status`. */
export function catalogRoutes(context: ConsulContext): readonly Route[] {
  const { copy, reads, rows } = context;
  const nodes = (): readonly CatalogNode[] => copy.catalog?.nodes ?? [];
  const peers = (): readonly string[] =>
    nodes()
      .filter(({ isMember }) => isMember)
      .map(({ address }) => `${address.includes(':') ? `[${address}]` : address}:8300`);
  const plain = (body: () => object): HttpAnswer => {
    if (copy.catalog === undefined) throw new Refusal(500, 'No cluster leader');
    return { status: 200, body: body() };
  };
  const refused = (): never => {
    throw new Refusal(403, otherWay);
  };
  return [
    // Clients only look whether there is an answer. Which node leads is of no use to them: each one serves them.
    read('/v1/status/leader', () => {
      const [first = ''] = plain(peers).body as readonly string[];
      const headers = { 'content-type': 'application/json' };
      return { status: 200, headers, body: JSON.stringify(first) };
    }),
    read('/v1/status/peers', () => plain(peers)),
    read('/v1/catalog/datacenters', () => plain(() => [rows.datacenter])),
    read('/v1/catalog/nodes', (call) => {
      const found = (): readonly CatalogNode[] => nodes().filter(withMeta(call));
      return reads.answer(
        call,
        listOf(call, () => found().map((node) => rows.node(node))),
      );
    }),
    read('/v1/catalog/services', (call) =>
      reads.answer(call, () =>
        Object.fromEntries(copy.names.map((name) => [name, tagsOf(copy.instancesOf(name)) ?? []])),
      ),
    ),
    read('/v1/catalog/service/*', (call, service) =>
      reads.answer(
        call,
        listOf(call, () =>
          chosen(call, service, context).map((instance) => rows.catalogService(instance)),
        ),
      ),
    ),
    read('/v1/catalog/node/*', (call, node) =>
      ofNode(call, node, context, (found, own) => ({
        Node: found,
        Services: Object.fromEntries(own.map((item) => [item.id, rows.service(item)])),
      })),
    ),
    read('/v1/catalog/node-services/*', (call, node) =>
      ofNode(call, node, context, (found, own) => ({
        Node: found,
        Services: own.map((item) => rows.service(item)),
      })),
    ),
    write('/v1/catalog/register', refused),
    write('/v1/catalog/deregister', refused),
  ];
}

function ofNode(
  call: HttpCall,
  name: string,
  { copy, reads, rows }: ConsulContext,
  bodyOf: (node: Row, own: readonly ServiceInstance[]) => object,
): Promise<HttpAnswer> {
  return reads.answer(call, () => {
    const node = copy.nodeOf(name as NodeId);
    if (node === undefined) return {};
    const own = copy.catalog?.instances.filter((item) => item.node === name) ?? [];
    return bodyOf(rows.node(node), own);
  });
}

/** The instances of a service that a client has asked for, in the order in which it should use them. */
export function chosen(
  call: HttpCall,
  service: string,
  { copy, order }: ConsulContext,
): readonly ServiceInstance[] {
  const { query } = call;
  const tags = query.getAll('tag').filter((tag) => tag !== '');
  const isAsked = withMeta(call);
  const found = copy
    .instancesOf(service)
    .filter((instance) => tags.every((tag) => instance.tags.includes(tag)))
    .filter(({ node }) => isAsked(copy.nodeOf(node)));
  return order(found, query.get('near'));
}

/** `?node-meta=KEY:VALUE`: only nodes with this attribute; all must match. */
function withMeta({
  query,
}: HttpCall): (node: Pick<CatalogNode, 'attributes'> | undefined) => boolean {
  const wanted = query.getAll('node-meta').map((text) => {
    const colon = text.indexOf(':');
    return colon < 0 ? [text, ''] : [text.slice(0, colon), text.slice(colon + 1)];
  });
  return (node) => wanted.every(([key = '', value]) => node?.attributes[key] === value);
}

/** The rows that the filter of the client leaves. A wrong filter is refused before the client waits. */
export function listOf(call: HttpCall, rows: () => readonly Row[]): () => readonly Row[] {
  const filter = readFilter(call.query);
  return filter === undefined ? rows : () => rows().filter(filter);
}
