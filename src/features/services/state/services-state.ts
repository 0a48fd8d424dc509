import type { NodeId } from '../../../model/ids.ts';
import type { ServiceStatus } from '../model/catalog.ts';
import type { Registration } from '../model/registration.ts';

/** What the catalog of services contains beside the resources of the cluster. */
export interface ServicesState {
  /** The registrations by node and id, in the order in which they came. */
  readonly registrations: Map<string, HeldRegistration>;
  /** Each maintenance by what it is for. */
  readonly maintenance: Map<string, Maintenance>;
  /** The addresses by service and address. */
  readonly addresses: Map<string, AddressState>;
  /** The joined services, by service. */
  readonly joined: Map<string, JoinedService>;
  /** Grows with each change in this process, so that the leader need not search for changes. */
  changes: number;
}

export interface HeldRegistration {
  readonly kind: 'registration';
  readonly registration: Registration;
  /** Index of the log entry. */
  readonly createdAt: number;
  /** Characters of it as JSON. */
  readonly size: number;
}

/** Instances that clients do not get although they may work. What is undefined stands for all. */
export interface Maintenance extends MaintenanceOf {
  readonly kind: 'maintenance';
  readonly reason: string;
  readonly by: string;
  readonly sinceMs: number;
}

export interface MaintenanceOf {
  readonly service?: string | undefined;
  readonly node?: NodeId | undefined;
  /** The id of an instance on that node. */
  readonly id?: string | undefined;
}

/** What nodes have found out about an address in `services:`. */
export interface AddressState {
  readonly kind: 'address';
  readonly service: string;
  /** The address with its port: `192.0.2.31:389`. */
  readonly address: string;
  readonly verdicts: readonly AddressVerdict[];
  /** The last one on which all nodes agreed that had to. */
  readonly agreed?: Finding;
}

export interface Finding {
  readonly status: ServiceStatus;
  readonly output: string;
}

export interface AddressVerdict extends Finding {
  readonly node: NodeId;
}

/** A service of the configuration that stays open, because programs had joined it without `open: true`. */
export interface JoinedService {
  readonly kind: 'joined';
  readonly service: string;
}

export type ServicesItem = HeldRegistration | Maintenance | AddressState | JoinedService;

export function emptyServices(): ServicesState {
  return {
    registrations: new Map(),
    maintenance: new Map(),
    addresses: new Map(),
    joined: new Map(),
    changes: 0,
  };
}

/** No name has a blank. */
export function registrationKey({ node, id }: Pick<Registration, 'node' | 'id'>): string {
  return `${node} ${id}`;
}

export function maintenanceKey({ service, node, id }: MaintenanceOf): string {
  return [service, node, id].map((name) => name ?? '').join(' ');
}

export function addressKey({
  service,
  address,
}: Pick<AddressState, 'service' | 'address'>): string {
  return `${service} ${address}`;
}

export function itemsOf(state: ServicesState): readonly ServicesItem[] {
  const { registrations, maintenance, addresses, joined } = state;
  return [
    ...registrations.values(),
    ...maintenance.values(),
    ...addresses.values(),
    ...joined.values(),
  ];
}

export function addItem(state: ServicesState, item: ServicesItem): void {
  state.changes += 1;
  if (item.kind === 'registration') {
    state.registrations.set(registrationKey(item.registration), item);
  } else if (item.kind === 'maintenance') state.maintenance.set(maintenanceKey(item), item);
  else if (item.kind === 'joined') state.joined.set(item.service, item);
  else state.addresses.set(addressKey(item), item);
}
