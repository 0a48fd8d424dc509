import type { NodeId } from '../../../../model/ids.ts';
import { type CatalogNode, isSameName, type ServiceInstance } from '../../model/catalog.ts';
import { type CatalogCopy, tagsOf } from '../agent/catalog-copy.ts';
import type { HttpAnswer, HttpCall } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';
import { needRole, type ReadContext } from './context.ts';
import { askedDatacenter } from './datacenters.ts';
import { type Fields, fieldsOf } from './fields.ts';
import { readFilter } from './filter.ts';
import { type Route, read, write } from './routes.ts';
import type { Row } from './rows.ts';

const otherWay =
  'register services at the agent of their node (/v1/agent/service/register), and addresses outside the cluster in `services:` of its configuration';

/** `/v1/catalog` and `/v1/status`. */
export function catalogRoutes(context: ReadContext): readonly Route[] {
  const { copy, reads, rows } = context;
  const nodes = (): readonly CatalogNode[] => copy.catalog?.nodes ?? [];
  const peers = (): readonly string[] =>
    nodes()
      .filter(({ isMember }) => isMember)
      .map(({ address }) => `${address.includes(':') ? `[${address}]` : address}:8300`);
  const plain = (body: () => unknown): HttpAnswer => {
    if (copy.catalog === undefined) throw new Refusal(500, 'No cluster leader');
    const headers = { 'content-type': 'application/json' };
    return { status: 200, headers, body: JSON.stringify(body()) };
  };
  const refused = (): never => {
    throw new Refusal(403, otherWay);
  };
  return [
    // Clients only look whether there is an answer. Which node leads is of no use to them: each one serves them.
    read('/v1/status/leader', () => plain(() => peers()[0] ?? '')),
    read('/v1/status/peers', () => plain(peers)),
    read('/v1/catalog/datacenters', () =>
      plain(() => [rows.datacenter, ...(context.sites?.() ?? [])]),
    ),
    read('/v1/catalog/nodes', (call) => {
      const found = (): readonly CatalogNode[] => nodes().filter(withMeta(call));
      return reads.answer(
        call,
        listOf(call, () => found().map((node) => rows.node(node))),
      );
    }),
    read('/v1/catalog/services', (call) => {
      const filter = readFilter(call.query);
      const isAsked = (instance: ServiceInstance): boolean =>
        filter?.(rows.catalogService(instance)) ?? true;
      return reads.answer(call, () =>
        tagsOf(onAskedNodes(call, copy.catalog?.instances ?? [], copy).filter(isAsked)),
      );
    }),
    read('/v1/catalog/service/*', (call, service) =>
      reads.answer(
        call,
        listOf(call, () => {
          const site = servingSite(call, service, context);
          return chosen(call, service, site).map((instance) => site.rows.catalogService(instance));
        }),
      ),
    ),
    read('/v1/catalog/node/*', (call, node) =>
      ofNode(call, node, context, (Node, own) =>
        Node === null
          ? null
          : { Node, Services: Object.fromEntries(own.map((row) => [row.ID, row])) },
      ),
    ),
    read('/v1/catalog/node-services/*', (call, node) =>
      ofNode(call, node, context, (Node, own) => ({ Node, Services: Node === null ? null : own })),
    ),
    write('/v1/catalog/register', (call) => {
      needRole(call, 'register');
      return isKnownAlready(fieldsOf(call.body), copy) ? plain(() => true) : refused();
    }),
    write('/v1/catalog/deregister', refused),
  ];
}

/** Whether a registration names only a node of the cluster with its address. Some clients send that at each start. */
function isKnownAlready(body: Fields, copy: CatalogCopy): boolean {
  if (copy.catalog === undefined) throw new Refusal(500, 'No cluster leader');
  const node = copy.nodeNamed(body.text('Node') ?? '');
  const datacenter = body.text('Datacenter') ?? copy.catalog.cluster;
  const hasMore =
    ['Service', 'Check', 'Checks'].some((key) => body.has(key)) ||
    Object.entries(body.map('NodeMeta')).some(([key, value]) => node?.attributes[key] !== value);
  const isHere = isSameName(datacenter, copy.catalog.cluster);
  return node !== undefined && node.address === body.text('Address') && isHere && !hasMore;
}

/** `bodyOf` gets `null` for an unknown node, which clients in Go test for. */
function ofNode(
  call: HttpCall,
  name: string,
  { copy, reads, rows }: ReadContext,
  bodyOf: (node: Row | null, services: readonly Row[]) => object | null,
): Promise<HttpAnswer> {
  const filter = readFilter(call.query) ?? ((): boolean => true);
  return reads.answer(call, () => {
    const found = copy.nodeNamed(name);
    if (found === undefined) return bodyOf(null, []);
    const own = copy.catalog?.instances.filter(({ node }) => node === found.node) ?? [];
    return bodyOf(rows.node(found), own.map((item) => rows.service(item)).filter(filter));
  });
}

/** This site, or with `elsewhere` the nearest one that has an instance for the client. A client that names a site gets that one. */
export function servingSite(
  call: HttpCall,
  service: string,
  context: ReadContext,
  isUsable: (instance: ServiceInstance) => boolean = ({ status }) => status !== 'critical',
): ReadContext {
  const others = askedDatacenter(call.query) === undefined ? context.elsewhere?.(service) : [];
  if (others === undefined || others.length === 0) return context;
  return [context, ...others].find((site) => chosen(call, service, site).some(isUsable)) ?? context;
}

/** The instances of a service that a client has asked for, in the order in which it should use them. */
export function chosen(
  call: HttpCall,
  service: string,
  { copy, order }: ReadContext,
): readonly ServiceInstance[] {
  const { query } = call;
  const tags = query.getAll('tag').filter((tag) => tag !== '');
  const found = onAskedNodes(call, copy.instancesOf(service), copy).filter((instance) =>
    tags.every((tag) => instance.tags.some((own) => isSameName(own, tag))),
  );
  return order(found, query.get('near'));
}

/** What is on the nodes that `?node-meta=` leaves. */
export function onAskedNodes<Item extends { readonly node: NodeId | undefined }>(
  call: HttpCall,
  items: readonly Item[],
  copy: CatalogCopy,
): readonly Item[] {
  const isAsked = withMeta(call);
  return items.filter(({ node }) => isAsked(copy.nodeOf(node)));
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
