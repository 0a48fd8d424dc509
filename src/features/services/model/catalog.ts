import type { NodeId } from '../../../model/ids.ts';
import type { AddressCheck, ServiceAddress } from '../model.ts';

/**
 * Where clients find the services of the cluster. It follows from the replicated state alone, so each node has the same
 * one; copies outside the agent may be older.
 */
export interface Catalog {
  readonly clusterId: string;
  readonly cluster: string;
  /** Index of the log entry that changed it last. */
  readonly version: number;
  /** The nodes, in the order of their names. */
  readonly nodes: readonly CatalogNode[];
  /** The instances, in the order of their services, nodes and ids. */
  readonly instances: readonly ServiceInstance[];
  /** The names in `services:`, also those without an instance; absent: none. */
  readonly configured?: readonly ConfiguredService[];
  /** Addresses outside the cluster that nodes check; absent: none. */
  readonly probes?: readonly AddressProbe[];
}

export interface ConfiguredService {
  readonly name: string;
  /** The cluster runs it, so no program can register an instance under this name. */
  readonly isOfCluster: boolean;
  /** Without an instance here, clients get those of another site. */
  readonly elsewhere?: 'nearest';
}

/** A check of an address in `services:`. Each of the nodes reports its result, and they must agree. */
export interface AddressProbe extends ServiceAddress {
  readonly service: string;
  readonly nodes: readonly NodeId[];
  readonly check: AddressCheck;
}

export interface CatalogNode {
  readonly node: NodeId;
  /** IP address that other hosts use for it. */
  readonly address: string;
  readonly incarnation: number;
  /** False: it is lost, has left or was never there, so none of its instances serves. */
  readonly isMember: boolean;
  /** Attributes of the configuration, such as its site. */
  readonly attributes: Readonly<Record<string, string>>;
}

export type ServiceStatus = 'passing' | 'warning' | 'critical';

export interface ServiceInstance {
  readonly service: string;
  /** Unique on its node. Those that do not come from a program begin with `holdfast:`. */
  readonly id: string;
  /** Undefined: it runs outside the cluster. */
  readonly node: NodeId | undefined;
  /** IP address, or the host name that a program has registered. */
  readonly address: string;
  /** 0: it has none. */
  readonly port: number;
  /** Copies of a promotable clone also have `promoted` or `unpromoted`. */
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  readonly weights: ServiceWeights;
  /** A program has registered it with `EnableTagOverride`. */
  readonly tagOverride?: true;
  /** The worst of its checks, and critical while its node is no member. Clients get only those that are not critical. */
  readonly status: ServiceStatus;
  readonly checks: readonly ServiceCheck[];
  /** Who knows of it: the cluster runs it, a program registered it, or the configuration names its address. */
  readonly source: 'cluster' | 'program' | 'address';
  /** Grows from each instance to later ones: the log entry that added it, or the order that started it. */
  readonly createdAt: number;
}

/** Shares of the clients that it gets, by its status. */
export interface ServiceWeights {
  readonly passing: number;
  readonly warning: number;
}

export interface ServiceCheck {
  readonly id: string;
  readonly name: string;
  readonly status: ServiceStatus;
  /** Why, as a sentence or as the check printed it. */
  readonly output: string;
}

/** Clients ask for services, tags and nodes without regard to case, by HTTP as by DNS. */
export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}
