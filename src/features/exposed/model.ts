import type { FeatureModel } from '../../model/feature-model.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { PortProtocol } from '../../model/port-protocol.ts';
import { isBindingAttribute } from './model/binding.ts';

/** Maximum number of ports that are watched of one resource. */
export const PORTS_MAX = 8;

export const DNS_PORT = 53;

/** A TCP port of a floating address. */
export interface Place {
  readonly address: string;
  readonly port: number;
}

/** A port on which a resource without `health` listens. */
export interface ExposedPort extends Place {
  readonly server: ResourceId;
  /** Another node has reached it once. Until then it may be closed to them on purpose. */
  readonly wasOpen: boolean;
  /** At most one of each node. */
  readonly faults: readonly PortFault[];
}

/** The holder of the address finds the first two, other nodes the rest. */
export type PortCause = 'not-listening' | 'not-accepting' | 'refused' | 'dropped' | 'silent';

export interface PortFault {
  readonly node: NodeId;
  /** The later assignment of the address and the server: a fault ends with a restart or a move. */
  readonly run: number;
  readonly cause: PortCause;
}

/** A command of the log. Nodes send only changes. */
export type PortNews =
  | { readonly kind: 'listens'; readonly server: ResourceId; readonly places: readonly Place[] }
  | ({ readonly kind: 'open' } & Place)
  | ({ readonly kind: 'fault' } & Place & PortFault)
  | ({ readonly kind: 'fine'; readonly node: NodeId } & Place);

/** The port follows the applied state by itself, so there are no calls. */
export const exposedProtocol: PortProtocol<never, PortNews> = new PortProtocol('exposed');

/** A new value for the attribute with the binding of a server; undefined: the attribute is removed. */
export interface BindingNews {
  readonly attribute: string;
  readonly value: string | undefined;
}

export const bindingProtocol: PortProtocol<never, BindingNews> = new PortProtocol('bindings');

export const featureModel: FeatureModel = { isRepeatedAttribute: isBindingAttribute };

export function placeKey({ address, port }: Place): string {
  return `${address} ${port}`;
}

/** A fault is reported when it has lasted this long. */
export const LASTING_MS = 5000;
/** A server that does not listen yet counts as starting for at most this long. */
export const STARTING_MS = 60_000;
