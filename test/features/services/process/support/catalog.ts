import type {
  Catalog,
  CatalogNode,
  ServiceInstance,
} from '../../../../../src/features/services/model/catalog.ts';
import type { CatalogView } from '../../../../../src/features/services/process/catalog-view.ts';
import { nodeId } from '../../../../../src/model/ids.ts';

/** A node with the address `10.0.0.NUMBER`. */
export function node(
  name: string,
  number: number,
  changes: Partial<CatalogNode> = {},
): CatalogNode {
  return {
    node: nodeId(name),
    address: `10.0.0.${number}`,
    incarnation: 1,
    isMember: true,
    attributes: {},
    ...changes,
  };
}

export function instance(
  service: string,
  of: CatalogNode | undefined,
  changes: Partial<ServiceInstance> = {},
): ServiceInstance {
  return {
    service,
    id: service,
    node: of?.node,
    address: of?.address ?? '192.0.2.1',
    port: 80,
    tags: [],
    meta: {},
    weights: { passing: 1, warning: 1 },
    status: 'passing',
    checks: [],
    source: 'program',
    createdAt: 1,
    ...changes,
  };
}

export function catalogOf(
  nodes: readonly CatalogNode[],
  instances: readonly ServiceInstance[],
): Catalog {
  return { clusterId: 'test', cluster: 'Shop', version: 7, nodes, instances };
}

/** A view that a test changes. */
export class TestView implements CatalogView {
  readonly #listeners = new Set<() => void>();
  catalog: Catalog | undefined;
  ageMs = 0;
  index = 1;

  constructor(catalog?: Catalog) {
    this.catalog = catalog;
  }

  indexOf(): number {
    return this.index;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  change(catalog: Catalog): void {
    this.catalog = catalog;
    this.index += 1;
    for (const listener of this.#listeners) listener();
  }
}
