import type { NodeId } from '../../../../model/ids.ts';
import { addressBytes } from '../../../../model/network/networks.ts';
import type { Catalog, CatalogNode, ServiceInstance } from '../../model/catalog.ts';
import type { Distance } from '../nearness.ts';
import type { Domain } from './asked-name.ts';

/** An instance that may serve clients, ready for records. */
export interface Endpoint {
  /** Undefined: the instance has the name of a host in place of an address. */
  readonly address: Uint8Array | undefined;
  /** The name that has this address. */
  readonly target: string;
  readonly port: number;
  readonly share: number;
  /** The tags in lower case. */
  readonly tags: readonly string[];
}

/** What names stand for, in a form in which they are found quickly. Made again when the catalog changes. */
export interface Zone {
  readonly domain: Domain;
  /** `shop.consul`: the end of the names that answers contain. */
  readonly suffix: string;
  /** Changes with the data. */
  readonly serial: number;
  /** The endpoints of a service, by its name in lower case, in groups of equal distance, the nearest first. */
  readonly endpoints: (service: string) => readonly (readonly Endpoint[])[];
  readonly nodes: ReadonlyMap<string, ZoneNode>;
  /** The name of an address in hexadecimal digits. */
  readonly nameOf: (hex: string) => string | undefined;
  /** The nodes that answer questions, this one first. */
  readonly servers: readonly ZoneNode[];
  readonly sites?: OtherZones | undefined;
}

/** The zones of other sites. */
export interface OtherZones {
  /** `unheard`: there is no copy of its catalog. Undefined: it is no other site. */
  named(site: string): Zone | 'unheard' | undefined;
  /** Those that may get the clients of a service that has no instance here, the nearest first. */
  elsewhere(service: string): readonly Zone[];
}

export interface ZoneNode {
  readonly name: string;
  readonly address: Uint8Array | undefined;
  readonly attributes: Readonly<Record<string, string>>;
}

export interface ZoneOptions {
  /** The domain of all names, such as `consul`. */
  readonly domain: string;
  readonly datacenter: string;
  /** This node. */
  readonly self: NodeId;
  readonly distance: Distance;
  /** Grows with each change of the catalog. */
  readonly serial: number;
  readonly sites?: OtherZones | undefined;
}

const serversMax = 3;
const shareMax = 65_535;

export function zoneOf(catalog: Catalog, options: ZoneOptions): Zone {
  const { self, distance } = options;
  const domain = options.domain.toLowerCase().replace(/\.$/, '');
  const datacenter = options.datacenter.toLowerCase();
  const suffix = `${datacenter}.${domain}`;
  const nodes = new Map(
    catalog.nodes.map((node) => [node.node.toLowerCase(), zoneNode(node, suffix)]),
  );
  const members = catalog.nodes.filter(({ isMember, node }) => isMember && isDnsName(node));
  return {
    domain: { labels: domain.split('.'), datacenter },
    suffix,
    serial: options.serial,
    sites: options.sites,
    endpoints: endpointsBy(catalog, distance, nodes, suffix),
    nodes,
    nameOf: reverseNames(catalog, nodes, domain),
    servers: members
      .toSorted((a, b) => (a.node === self ? -1 : b.node === self ? 1 : 0))
      .slice(0, serversMax)
      .map((node) => zoneNode(node, suffix)),
  };
}

/** Records are made when the first client asks: a large catalog may change often, and few ask for all of it. */
function endpointsBy(
  { instances }: Catalog,
  distance: Distance,
  nodes: ReadonlyMap<string, ZoneNode>,
  suffix: string,
): Zone['endpoints'] {
  const services = Map.groupBy(instances, ({ service }) => service.toLowerCase());
  const made = new Map<string, readonly (readonly Endpoint[])[]>();
  return (service) => {
    const known = made.get(service);
    if (known !== undefined) return known;
    const serving = services.get(service)?.filter(canServe);
    if (serving === undefined) return [];
    const groups = [...Map.groupBy(serving, ({ node }) => distance(node))]
      .sort(([a], [b]) => a - b)
      .map(([, group]) => group.map((instance) => endpointOf(instance, nodes, suffix)));
    made.set(service, groups);
    return groups;
  };
}

function canServe({ status, address }: ServiceInstance): boolean {
  return status !== 'critical' && (addressBytes(address) !== undefined || isDnsName(address));
}

/** Whether DNS can carry a name, or several parts of one with dots. */
export function isDnsName(name: string): boolean {
  return name.length <= 190 && /^[\w-]{1,63}(?:\.[\w-]{1,63})*$/.test(name);
}

function zoneNode({ node, address, attributes }: CatalogNode, suffix: string): ZoneNode {
  return {
    name: `${node.toLowerCase()}.node.${suffix}`,
    address: addressBytes(address),
    attributes,
  };
}

function endpointOf(
  { node, address, port, tags, weights: shares, status }: ServiceInstance,
  nodes: ReadonlyMap<string, ZoneNode>,
  suffix: string,
): Endpoint {
  const bytes = addressBytes(address);
  const host = node === undefined || !isDnsName(node) ? undefined : nodes.get(node.toLowerCase());
  const isOfHost = bytes !== undefined && host !== undefined && isSame(host.address, bytes);
  const own = bytes === undefined ? address : `${hexOf(bytes)}.addr.${suffix}`;
  return {
    address: bytes,
    target: isOfHost ? host.name : own,
    port,
    share: Math.min(shareMax, status === 'warning' ? shares.warning : shares.passing),
    tags: tags.map((tag) => tag.toLowerCase()),
  };
}

/** A node goes before the services that have its address. */
function reverseNames(
  catalog: Catalog,
  nodes: ReadonlyMap<string, ZoneNode>,
  domain: string,
): Zone['nameOf'] {
  let names: ReadonlyMap<string, string> | undefined;
  return (hex) => {
    names ??= new Map([
      ...catalog.instances
        .filter(({ service }) => isDnsName(service))
        .map(({ service, address }) => namedAddress(address, `${service}.service.${domain}`)),
      ...catalog.nodes
        .filter(({ node }) => isDnsName(node))
        .map(({ node, address }) => namedAddress(address, nodes.get(node.toLowerCase())?.name)),
    ]);
    return names.get(hex);
  };
}

function namedAddress(address: string, name = ''): readonly [hex: string, name: string] {
  return [hexOf(addressBytes(address) ?? new Uint8Array()), name.toLowerCase()];
}

function isSame(a: Uint8Array | undefined, b: Uint8Array): boolean {
  return a !== undefined && hexOf(a) === hexOf(b);
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
