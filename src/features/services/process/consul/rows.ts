import { createHash } from 'node:crypto';
import type { Catalog, CatalogNode, ServiceCheck, ServiceInstance } from '../../model/catalog.ts';
import type { CatalogCopy } from '../agent/catalog-copy.ts';

/** Plain data as clients of Consul expect it. */
export type Row = Readonly<Record<string, unknown>>;

/** Consul reports with this check whether the agent of a node answers. */
const nodeCheckId = 'serfHealth';
/** Clients look for the reason of these checks in `Notes`. */
const maintenanceCheck = /^_(?:service_maintenance:|node_maintenance$)/;

/** Makes the objects of Consul's API from the catalog. */
export class Rows {
  readonly #copy: CatalogCopy;
  readonly #uuids = new Map<string, string>();

  constructor(copy: CatalogCopy) {
    this.#copy = copy;
  }

  /** Consul's word for a cluster. */
  get datacenter(): string {
    return this.#copy.catalog?.cluster ?? '';
  }

  node({ node, address, attributes }: Pick<CatalogNode, 'node' | 'address' | 'attributes'>): Row {
    return {
      ID: this.#uuid(node),
      Node: node,
      Address: address,
      Datacenter: this.datacenter,
      TaggedAddresses: { lan: address, wan: address },
      Meta: attributes,
      ...this.#indices(`node:${node}`),
    };
  }

  /** The node of an instance. One outside the cluster has a node of its own there, named as its address. */
  nodeOf({ node, address }: ServiceInstance): Row {
    const found = this.#copy.nodeOf(node);
    if (found !== undefined) return this.node(found);
    return { ...this.node({ node: address as CatalogNode['node'], address, attributes: {} }) };
  }

  service(instance: ServiceInstance): Row {
    const { id, service, tags, address, meta, port, weights, createdAt } = instance;
    return {
      ID: id,
      Service: service,
      Tags: tags,
      Address: address,
      Meta: meta,
      Port: port,
      Weights: weightsRow(weights),
      EnableTagOverride: instance.tagOverride === true,
      CreateIndex: createdAt,
      ModifyIndex: this.#copy.indexOf(service),
    };
  }

  /** A line of the catalog: the node and the service in one. */
  catalogService(instance: ServiceInstance): Row {
    const { Meta: NodeMeta, CreateIndex: _, ModifyIndex: __, ...node } = this.nodeOf(instance);
    const { id, service, tags, address, meta, port, weights, createdAt } = instance;
    return {
      ...node,
      NodeMeta,
      ServiceID: id,
      ServiceName: service,
      ServiceTags: tags,
      ServiceAddress: address,
      ServiceMeta: meta,
      ServicePort: port,
      ServiceWeights: weightsRow(weights),
      ServiceEnableTagOverride: instance.tagOverride === true,
      CreateIndex: createdAt,
      ModifyIndex: this.#copy.indexOf(service),
    };
  }

  health(instance: ServiceInstance): Row {
    return {
      Node: this.nodeOf(instance),
      Service: this.service(instance),
      Checks: [...this.nodeChecks(instance.node), ...this.serviceChecks(instance)],
    };
  }

  serviceChecks(instance: ServiceInstance): readonly Row[] {
    return instance.checks.map((check) => this.check(instance, check));
  }

  check(instance: ServiceInstance, { id, name, status, output }: ServiceCheck): Row {
    const { node, address, service, tags, createdAt } = instance;
    return {
      Node: node ?? address,
      CheckID: id,
      Name: name,
      Status: status,
      Notes: maintenanceCheck.test(id) ? output : '',
      Output: output,
      ServiceID: instance.id,
      ServiceName: service,
      ServiceTags: tags,
      Type: '',
      Definition: {},
      CreateIndex: createdAt,
      ModifyIndex: this.#copy.indexOf(service),
    };
  }

  nodeChecks(node: CatalogNode['node'] | undefined): readonly Row[] {
    const found = this.#copy.nodeOf(node);
    if (found === undefined) return [];
    return [
      {
        Node: found.node,
        CheckID: nodeCheckId,
        Name: 'Membership of the node',
        Status: found.isMember ? 'passing' : 'critical',
        Notes: '',
        Output: found.isMember ? 'the node is a member' : 'the node is no member',
        ServiceID: '',
        ServiceName: '',
        ServiceTags: [],
        Type: '',
        Definition: {},
        ...this.#indices(`node:${found.node}`),
      },
    ];
  }

  #indices(topic: string): Row {
    return { CreateIndex: 1, ModifyIndex: this.#copy.indexOfTopic(topic) };
  }

  #uuid(node: string): string {
    const { clusterId = '' }: Partial<Catalog> = this.#copy.catalog ?? {};
    const known = this.#uuids.get(node) ?? nodeUuid(clusterId, node);
    this.#uuids.set(node, known);
    return known;
  }
}

function weightsRow({ passing, warning }: ServiceInstance['weights']): Row {
  return { Passing: passing, Warning: warning };
}

/** Clients of Consul know nodes by UUIDs. This one follows from the names, so it is the same on every node and for ever. */
function nodeUuid(clusterId: string, node: string): string {
  const digest = createHash('sha1').update(`${clusterId} ${node}`).digest();
  // Version 5 and the variant of RFC 9562.
  digest[6] = ((digest[6] ?? 0) & 0x0f) | 0x50;
  digest[8] = ((digest[8] ?? 0) & 0x3f) | 0x80;
  const hex = digest.toString('hex', 0, 16);
  return [
    [0, 8],
    [8, 12],
    [12, 16],
    [16, 20],
    [20, 32],
  ]
    .map(([from, to]) => hex.slice(from, to))
    .join('-');
}
