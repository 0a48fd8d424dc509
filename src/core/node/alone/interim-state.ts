import type { Command } from '../../../model/command.ts';
import { type InstanceId, isExclusive, type NodeId, type ResourceId } from '../../../model/ids.ts';
import { isOwnFault } from '../../../model/nodes/progress.ts';
import { type Outcome, unchanged } from '../../../model/outcome.ts';
import {
  type ResourceSwitch,
  switchText,
  withSwitch,
} from '../../../model/resources/resource-switch.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { ClusterState } from '../../store/cluster-state.ts';
import { type NodeContext, peerView, type Unstamped } from '../context.ts';

/**
 * A node that is no member gets an incarnation above this in its assumed state. No index of the log is as high, so nothing
 * that it has begun can end in the gate of a later membership.
 */
export const FIRST_OUTSIDE: number = 2 ** 40;

/** The voter of a pair, if this node is the other one. */
export function onlyVoterOf({ raft, self, state }: NodeContext): NodeId | undefined {
  if (state.config?.options.twoNode === true) return undefined;
  const { voters } = raft.configurationStatus().configuration;
  const [voter] = voters;
  return voters.length === 1 && voter !== self && state.members().length === 2 ? voter : undefined;
}

/** The other node, if this one is the only voter of two. */
export function lonePeer({ raft, self }: NodeContext): NodeId | undefined {
  const { voters, learners } = raft.configurationStatus().configuration;
  const isLone = voters.length === 1 && voters[0] === self;
  return isLone && learners.length === 1 ? learners[0] : undefined;
}

/** The same outside the two-node mode, where that node may continue alone. */
export function loneVotersPartner(context: NodeContext): NodeId | undefined {
  const { memberCount, config } = context.state;
  return memberCount === 2 && config?.options.twoNode !== true ? lonePeer(context) : undefined;
}

/** The heart has heard from a voter that the incarnation of this member is over. The applied log may not show that yet. */
export function isLost({ view, incarnation }: NodeContext): boolean {
  return incarnation !== 0 && view?.over === incarnation;
}

/**
 * Whether the log has an update of the resource to a new definition. It stands still while this node is alone, because the
 * log would not know of its progress.
 */
export function standsStill(
  { updates = [] }: Pick<ClusterStatus, 'updates'>,
  resource: ResourceId,
): boolean {
  return updates.some((update) => update.isNew && update.resource === resource);
}

/**
 * A copy of the applied state in which the peer is off, and no restart of copies is under way. If this node is no member, it has
 * joined again there.
 */
export function stateWithout(peer: NodeId, context: NodeContext): ClusterState {
  const { self, incarnation } = context;
  const state = ClusterState.restore(context.state.snapshot());
  const lost = state.member(peer);
  if (lost !== undefined) {
    const { incarnation } = lost;
    assume(state, { kind: 'lost', node: peer, incarnation }, context);
    assume(state, { kind: 'down', node: peer, incarnation, proof: 'lease' }, context);
  }
  for (const { resource, index: follows, isNew } of state.facts().updates ?? []) {
    if (!isNew)
      assume(state, { kind: 'update', resource, follows, steps: [{ kind: 'end' }] }, context);
  }
  const own = state.member(self);
  if (own?.behind !== undefined) {
    // The work without a quorum needs neither the log nor the leader.
    const mark = { node: self, incarnation: own.incarnation, cause: undefined };
    assume(state, { kind: 'behind', ...mark }, context);
  }
  if (incarnation !== 0 || own === undefined) return state;
  const { addresses, selfStopMs, watchdogMs, version, level, incarnation: previous } = own;
  const { watchdogResetMs } = own;
  const host = { addresses, selfStopMs, watchdogMs, watchdogResetMs, version, level };
  state.skip(FIRST_OUTSIDE + state.index);
  assume(state, { kind: 'join', node: self, previous, ...host }, context);
  return state;
}

/** Applies to an assumed state what would otherwise be an entry of the log. */
export function assume(
  state: ClusterState,
  command: Unstamped<Command>,
  { wallMs }: Pick<NodeContext, 'wallMs'>,
): Outcome {
  return state.assume({ ...command, atMs: wallMs } as Command);
}

export function assumeSwitch(
  state: ClusterState,
  item: ResourceSwitch,
  context: NodeContext,
): Outcome {
  if (state.config === undefined) return unchanged;
  const config = withSwitch(state.config, item);
  const text = { source: state.configSource, by: item.by, what: switchText(item) };
  return assume(
    state,
    { kind: 'configure', config, ifVersion: state.configVersion, ...text },
    context,
  );
}

/**
 * The node to which an instance belongs now that the peer is back: by a decision since the assumption was made
 * (`firstOrder`), or by an earlier one about a node that has been running all the time.
 */
export function ownerAfter(
  instance: InstanceId,
  firstOrder: number,
  { self, state, view, incarnation }: NodeContext,
): NodeId | undefined {
  const isSame = (node: NodeId): boolean => {
    if (node === self) return incarnation !== 0;
    const seen = view?.peers.find((peer) => peer.node === node);
    const member = state.member(node);
    return (
      member?.presence === 'joined' &&
      seen?.heard === true &&
      seen.incarnation === member.incarnation
    );
  };
  const counts = (node: NodeId, order: number): boolean => order >= firstOrder || isSame(node);
  const { instances, orders } = state.facts();
  const owner = instances.find(
    ({ instance: of, node, assignment }) =>
      of === instance && assignment !== undefined && counts(node, assignment),
  );
  const starting = orders.find(
    ({ instance: of, node, action, id }) =>
      of === instance && action === 'start' && counts(node, id),
  );
  return owner?.node ?? starting?.node;
}

/**
 * Whether the cluster has yet to learn what runs on this node: a join or a probe is under way, or the voter cannot work. It starts none
 * of that elsewhere before, unless it ends the lease of this node. So a stop would leave clients with nothing.
 */
export function isDeciding(context: NodeContext): boolean {
  const { self, state, incarnation } = context;
  const voter = onlyVoterOf(context);
  const seen = voter === undefined ? undefined : peerView(context, voter);
  if (seen === undefined) return false;
  return (
    incarnation === 0 ||
    seen.incarnation !== state.member(seen.node)?.incarnation ||
    isOwnFault(seen.progress?.behind) ||
    [...state.orders()].some(({ node, action }) => node === self && action === 'probe')
  );
}

/** Whether the log gives an exclusive instance to another node, whatever has become of that since. */
export function isOwnedElsewhere(instance: InstanceId, context: NodeContext): boolean {
  const owner = isExclusive(instance) ? ownerAfter(instance, 0, context) : undefined;
  return owner !== undefined && owner !== context.self;
}
