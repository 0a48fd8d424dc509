import { type Instant, msBetween } from '../../../../base/instant.ts';
import { isSameData } from '../../../../base/same-data.ts';
import type { NodeId } from '../../../../model/ids.ts';
import {
  type Catalog,
  type CatalogNode,
  isSameName,
  type ServiceInstance,
} from '../../model/catalog.ts';
import type { CatalogView } from '../catalog-view.ts';
import { type SavedIndices, TopicIndices } from './topic-indices.ts';

/** What a copy is, for the next process of this host. */
export interface SavedCatalog {
  readonly catalog: Catalog;
  readonly index: number;
  readonly indices: SavedIndices;
  readonly confirmedAt: Instant;
}

/** Topics of `indexOfTopic` beside `service:NAME` and `node:NAME`. Names have no case. */
export const namesTopic = 'names';
export const nodesTopic = 'nodes';

/** The catalog as the agent has sent it last. Objects that did not change remain the same ones. */
export class CatalogCopy implements CatalogView {
  readonly #now: () => Instant;
  readonly #listeners = new Set<() => void>();
  #catalog: Catalog | undefined;
  /** By their names in lower case. */
  #services: ReadonlyMap<string, readonly ServiceInstance[]> = new Map();
  #nodes: ReadonlyMap<NodeId, CatalogNode> = new Map();
  #indices: TopicIndices;
  #index: number;
  #confirmedAt: Instant | undefined;
  /** Undefined: the agent cannot be asked. Otherwise the age of its own state. */
  #agentAgeMs: number | undefined;

  constructor(now: () => Instant, saved?: SavedCatalog) {
    this.#now = now;
    this.#indices = new TopicIndices(saved?.indices ?? { first: 1, removed: 1, changed: [] });
    this.#index = saved?.index ?? 1;
    if (saved === undefined) return;
    this.#confirmedAt = saved.confirmedAt;
    this.#keep(saved.catalog);
  }

  get catalog(): Catalog | undefined {
    return this.#catalog;
  }

  get ageMs(): number {
    if (this.#agentAgeMs !== undefined) return this.#agentAgeMs;
    return this.#confirmedAt === undefined ? 0 : msBetween(this.#confirmedAt, this.#now());
  }

  get index(): number {
    return this.#index;
  }

  indexOf(service: string): number {
    return this.indexOfTopic(`service:${service}`);
  }

  indexOfTopic(topic: string): number {
    return this.#indices.of(topic, this.#has(topic));
  }

  instancesOf(service: string): readonly ServiceInstance[] {
    return this.#services.get(service.toLowerCase()) ?? [];
  }

  nodeOf(node: NodeId | undefined): CatalogNode | undefined {
    return node === undefined ? undefined : this.#nodes.get(node);
  }

  /** The node that a client means. */
  nodeNamed(name: string): CatalogNode | undefined {
    const isMeant = ({ node }: CatalogNode): boolean => isSameName(node, name);
    return this.nodeOf(name as NodeId) ?? this.#catalog?.nodes.find(isMeant);
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when the copy has a log entry, at the latest after this time: who changes something wants to see it. */
  has(entry: number, timeoutMs: number): Promise<void> {
    const isThere = (): boolean => (this.#catalog?.version ?? 0) >= entry;
    if (isThere()) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        stop();
        resolve();
      };
      const timer = setTimeout(end, timeoutMs);
      const stop = this.onChange(() => isThere() && end());
    });
  }

  /** The agent has answered. Without a catalog the present one is still right. `ageMs`: of the state of the agent. */
  confirm(ageMs: number, catalog?: Catalog): void {
    this.#confirmedAt = this.#now();
    this.#agentAgeMs = ageMs;
    if (catalog === undefined) return;
    this.#take(catalog);
    for (const listener of [...this.#listeners]) listener();
  }

  /** The answers about a service have changed, although the catalog has not. */
  touch(service: string): void {
    this.#index += 1;
    this.#indices.touch(`service:${service}`, this.#index);
    for (const listener of [...this.#listeners]) listener();
  }

  /** The agent does not answer. */
  lost(): void {
    this.#agentAgeMs = undefined;
  }

  save(): SavedCatalog | undefined {
    const catalog = this.#catalog;
    const confirmedAt = this.#confirmedAt;
    if (catalog === undefined || confirmedAt === undefined) return undefined;
    return { catalog, index: this.#index, indices: this.#indices.save(), confirmedAt };
  }

  #take(fresh: Catalog): void {
    const before = this.#catalog;
    // A cluster that was made again has smaller numbers, and clients must notice its changes, too.
    const index = Math.max(fresh.version, before === undefined ? 1 : this.#index + 1);
    this.#index = index;
    const former = { services: this.#services, nodes: this.#nodes };
    this.#keep(shared(fresh, before));
    if (before === undefined) {
      this.#indices = new TopicIndices({ first: index, removed: index, changed: [] });
      return;
    }
    const changedNodes = new Set<NodeId>();
    for (const name of keysOf(former.nodes, this.#nodes)) {
      if (isSameForClients(former.nodes.get(name), this.#nodes.get(name))) continue;
      changedNodes.add(name);
      this.#indices.touch(nodesTopic, index);
      this.#indices.touch(`node:${name}`, index);
    }
    for (const name of keysOf(former.services, this.#services)) {
      this.#compare(name, former.services.get(name) ?? [], changedNodes);
    }
    const present = this.#services.size + this.#nodes.size;
    this.#indices.tidy(present, (topic) => this.#has(topic), index);
  }

  #has(topic: string): boolean {
    const [kind, name] = topic.split(':', 2);
    return kind !== 'service' || this.instancesOf(name ?? '').length > 0;
  }

  #compare(name: string, old: readonly ServiceInstance[], changedNodes: ReadonlySet<NodeId>): void {
    const present = this.instancesOf(name);
    const before = new Set(old);
    const after = new Set(present);
    const changed = [
      ...old.filter((item) => !after.has(item)),
      ...present.filter((item) => !before.has(item)),
    ];
    const isMoved = present.some(({ node }) => node !== undefined && changedNodes.has(node));
    if (changed.length === 0 && !isMoved) return;
    this.#indices.touch(`service:${name}`, this.#index);
    for (const { node } of changed) {
      if (node !== undefined) this.#indices.touch(`node:${node}`, this.#index);
    }
    if (!isSameData(tagsOf(old), tagsOf(present))) this.#indices.touch(namesTopic, this.#index);
  }

  #keep(catalog: Catalog): void {
    this.#catalog = catalog;
    this.#nodes = new Map(catalog.nodes.map((node) => [node.node, node]));
    const services = new Map<string, ServiceInstance[]>();
    for (const instance of catalog.instances) {
      const name = instance.service.toLowerCase();
      const list = services.get(name);
      if (list === undefined) services.set(name, [instance]);
      else list.push(instance);
    }
    this.#services = services;
  }
}

/** The services of these instances, each with all its tags. */
export function tagsOf(instances: readonly ServiceInstance[]): Record<string, readonly string[]> {
  return Object.fromEntries(
    Map.groupBy(instances, ({ service }) => service)
      .entries()
      .map(([name, own]) => [name, [...new Set(own.flatMap(({ tags }) => tags))].sort()]),
  );
}

/** The fresh catalog with the former objects where they are equal: so changes are found without comparing everything. */
function shared(fresh: Catalog, before: Catalog | undefined): Catalog {
  if (before === undefined) return fresh;
  const nodes = new Map(before.nodes.map((node) => [node.node, node]));
  const keyOf = ({ node, id, service }: ServiceInstance): string => `${node} ${id} ${service}`;
  const instances = new Map(before.instances.map((instance) => [keyOf(instance), instance]));
  return {
    ...fresh,
    nodes: fresh.nodes.map((node) => sameOr(nodes.get(node.node), node)),
    instances: fresh.instances.map((item) => sameOr(instances.get(keyOf(item)), item)),
  };
}

function sameOr<T>(old: T | undefined, fresh: T): T {
  return old !== undefined && isSameData(old, fresh) ? old : fresh;
}

/** The incarnation is in no answer. */
function isSameForClients(a: CatalogNode | undefined, b: CatalogNode | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  return isSameData({ ...a, incarnation: 0 }, { ...b, incarnation: 0 });
}

function keysOf<Key>(a: ReadonlyMap<Key, unknown>, b: ReadonlyMap<Key, unknown>): ReadonlySet<Key> {
  return new Set([...a.keys(), ...b.keys()]);
}
