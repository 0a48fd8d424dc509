import type { NodeContext } from '../../../core/node/context.ts';
import { instanceId, primitiveOf } from '../../../model/ids.ts';
import { type InstanceStatus, type Order, works } from '../../../model/status.ts';
import type { HandedAddress } from '../model/handed-addresses.ts';
import type { Handover } from '../model.ts';
import { liveHandovers } from '../state.ts';

/** What the log says about one address and its servers, as this node needs it. */
export interface Whereabouts {
  /** The address on this node, if it is set there. */
  readonly own: InstanceStatus | undefined;
  /** The address on another member. */
  readonly holder: InstanceStatus | undefined;
  /** The orders for this node. */
  readonly stop: Order | undefined;
  readonly start: Order | undefined;
  readonly serverStops: readonly Order[];
  readonly serverStarts: readonly Order[];
  /** Another node works on the address or a server. */
  readonly isBusyElsewhere: boolean;
  readonly servers: readonly InstanceStatus[];
  /** The handovers of other nodes, newest first. */
  readonly others: readonly Handover[];
}

export function whereaboutsOf(
  { resource, servers }: HandedAddress,
  { state, self }: NodeContext,
): Whereabouts {
  const address = instanceId(resource);
  const isServer = ({ instance }: Pick<Order, 'instance'>): boolean =>
    servers.includes(primitiveOf(instance));
  const rows = [resource, ...servers].map((id) => state.rowsOf(id));
  const instances = rows.flatMap((it) => it.instances);
  const orders = rows
    .flatMap((it) => it.orders)
    .filter((it) => it.action !== 'probe' && (it.instance === address || isServer(it)))
    .sort((a, b) => a.id - b.id);
  const here = orders.filter(({ node }) => node === self);
  const ofAddress = here.find((it) => it.instance === address);
  const ofServers = here.filter(isServer);
  const places = instances.filter(
    (it) => it.instance === address && works(it) && state.member(it.node)?.presence === 'joined',
  );
  return {
    own: places.find(({ node }) => node === self),
    holder: places.find(({ node }) => node !== self),
    stop: ofAddress?.action === 'stop' ? ofAddress : undefined,
    start: ofAddress?.action === 'start' ? ofAddress : undefined,
    serverStops: ofServers.filter(({ action }) => action === 'stop' || action === 'demote'),
    serverStarts: ofServers.filter(({ action }) => action === 'start'),
    isBusyElsewhere: here.length < orders.length,
    servers: instances.filter((it) => it.node === self && isServer(it)),
    others: liveHandovers(state, resource).filter(({ node }) => node !== self),
  };
}
