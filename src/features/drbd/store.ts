import { sortedTexts } from '../../base/order.ts';
import type { FeatureStore } from '../../core/store/feature-store.ts';
import { entryOf } from '../../core/store/section-entry.ts';
import type { State } from '../../core/store/state.ts';
import type { Command } from '../../model/command.ts';
import { mayStillRun } from '../../model/fencing/takeover-needs.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { kept } from '../../sections/kept/kept.ts';
import { banAttribute, banIn, banText, type DrbdBan, drbdResources } from './model/bans.ts';

type Change = Extract<Command, { kind: 'drbd-ban' }>;

export const featureStore: FeatureStore<Change> = { kind: 'drbd-ban', apply: changeDrbdBan };

/**
 * Decides in the order of the log, so of two sides that ask only the first may write. `conflict` means that the node has
 * old data, `unsafe` that it may ask again.
 */
function changeDrbdBan(state: State, command: Change): Outcome {
  const { change, drbd, node } = command;
  const ban = banIn(state.sections.of(kept).get(''), drbd);
  const resources = drbdResources(state.config ?? { resources: [] })
    .filter((resource) => resource.drbd === drbd)
    .map(({ primitive }) => primitive.id);
  if (resources.length === 0) {
    return refused('not-found', `no resource of the cluster has drbd_resource ${drbd}`);
  }
  const member = state.members.get(node);
  if (member === undefined) return refused('not-found', `there is no node ${node}`);
  const hasOldData = ban !== undefined && !ban.current.includes(node);
  if (change === 'unban') return unban(state, command, hasOldData ? undefined : ban);
  if (change === 'override' && !hasOldData) return unchanged;
  if (change === 'ban' && hasOldData) {
    return refused('conflict', `${drbd} was written on ${ban.current.join(', ')} without ${node}`);
  }
  // A lost node is about to be fenced. Its ban would leave no node that may be promoted.
  if (member.presence !== 'joined') return refused('unsafe', `${node} is no working member now`);
  const primaries = primariesOf(state, resources);
  if (primaries.length > 0 && !primaries.includes(node)) {
    return refused('exists', `${drbd} may still be primary on ${primaries.join(', ')}`);
  }
  const peers = (command.peers ?? []).filter((peer) => ban?.current.includes(peer) ?? true);
  // Also if the nodes are the same: the new index voids an `unban` that is on its way.
  return write(state, command, change === 'ban' ? [node, ...peers] : [node]);
}

/** Only a node with the current data knows who else has it. */
function unban(state: State, command: Change, ban: DrbdBan | undefined): Outcome {
  if (ban === undefined || ban.index !== command.index) return unchanged;
  if (command.peers === undefined) return write(state, command, undefined);
  const fresh = command.peers.filter((peer) => !ban.current.includes(peer));
  return fresh.length === 0 ? unchanged : write(state, command, [...ban.current, ...fresh]);
}

function write(state: State, command: Change, nodes: readonly NodeId[] | undefined): Outcome {
  const { drbd, by, atMs } = command;
  const current = nodes && sortedTexts(new Set(nodes));
  const value = current && banText({ current, index: state.index });
  const attribute = { node: undefined, name: banAttribute(drbd), value };
  return state.sections.apply({ kind: 'keep-attribute', ...attribute, by, atMs }, entryOf(state));
}

/** The nodes that the cluster has promoted or is promoting, unless they are known to be off. */
function primariesOf(state: State, resources: readonly ResourceId[]): readonly NodeId[] {
  const promoted = [...state.instances.values()].filter(({ role }) => role === 'promoted');
  const promoting = [...state.orders.values()].filter(({ action }) => action === 'promote');
  const nodes = [...promoted, ...promoting].flatMap(({ instance, node }) => {
    const member = state.members.get(node);
    const resource = primitiveOf(instance);
    if (member === undefined || !resources.includes(resource)) return [];
    return member.presence === 'joined' || mayStillRun(member, resource, true) ? [node] : [];
  });
  return sortedTexts(new Set(nodes));
}
