import { type NodeContext, peerView } from '../../../core/node/context.ts';
import { type InstanceId, type LinkId, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { tieTestOf } from '../../../model/local-data/data-ties.ts';
import { isIntact } from '../../../model/status.ts';
import { type Around, nodesRunning, partnerOf } from '../model/placement.ts';
import { areSamePaths, otherOf, type Volume } from '../model/volume.ts';

/** One volume as the keeper on one node finds it in the applied state. */
export interface View extends Around {
  readonly volume: Volume;
  readonly self: NodeId;
  readonly incarnation: number;
  readonly other: NodeId | undefined;
  /** The other node is a working member, and the path of an open link reaches it. */
  readonly isOtherPresent: boolean;
  /** The first path that reaches it. */
  readonly route: LinkId | undefined;
  /** The path on which the other node is ready to meet this one. */
  readonly invitedRoute: LinkId | undefined;
  /** The node that should have the second copy. */
  readonly partner: NodeId | undefined;
  /** This node has the order to start the volume, and need not wait. */
  readonly isOrdered: boolean;
  /** It has started it, and has no other order for it. */
  readonly isRunning: boolean;
  readonly hasRival: boolean;
  /** The log knows this incarnation as a working member. */
  readonly isMember: boolean;
  /** A request could be answered now. */
  readonly hasQuorum: boolean;
}

export function viewOf(volume: Volume, around: Around, context: NodeContext): View {
  const { self, incarnation, state, raft } = context;
  const { status } = around;
  const other = otherOf(volume, self);
  const isOwn = (it: { readonly instance: InstanceId; readonly node: NodeId }): boolean =>
    it.node === self && primitiveOf(it.instance) === volume.name;
  const orders = status.orders.filter(isOwn);
  // Workers of a large cluster do not watch each other.
  const links = peerView(context, other ?? self)?.links;
  const routes = (state.member(other ?? self)?.addresses ?? [])
    .map(({ link }) => link)
    .filter((link) => state.member(self)?.addresses.some((it) => it.link === link))
    .filter((link) => links?.some((it) => it.link === link && it.up) ?? true);
  const isReached = routes.some((it) => volume.link === 'cut' || it === (volume.route ?? it));
  // No rule puts the start of a volume after the stop of its users, and a start that moves directories must not miss a write.
  const isEarly = (): boolean =>
    !areSamePaths(volume.ordered, volume.paths) &&
    nodesRunning(volume.users, { ...status, orders: [] }).includes(self);
  const own = state.member(self);
  const isMember = own?.presence === 'joined' && own.incarnation === incarnation;
  const member = other && state.member(other);
  const { invites } = (other && volume.copies[other]) ?? {};
  return {
    ...around,
    volume,
    self,
    incarnation,
    other,
    isOtherPresent: member?.presence === 'joined' && isReached,
    route: routes[0],
    invitedRoute: routes.find(
      (it) => it === invites?.route && invites.incarnation === member?.incarnation,
    ),
    partner: partnerOf(self, volume, { ...around, isTiedAway: tieTestOf(around.config, status) }),
    isOrdered: orders.some(({ action }) => action === 'start') && !isEarly(),
    isRunning: orders.length === 0 && status.instances.some((it) => isOwn(it) && isIntact(it)),
    hasRival: nodesRunning([volume.name], status).some((node) => node !== self),
    isMember,
    hasQuorum: raft.leader !== undefined && isMember && !context.isPaused,
  };
}
