import type { ClusterConfig } from '../../model/config.ts';
import { nodeId } from '../../model/ids.ts';
import { twoNodeLack, twoNodeLackText } from '../../model/quorum/two-node.ts';
import type { Source } from './source.ts';

/**
 * It says that a node is off as soon as the message for it is written. Whether the node has read it depends on a daemon that
 * nothing starts without Pacemaker, so that alone it is no reason to go on where the other node may still run.
 */
export const messageAgent = 'fence_sbd';

/**
 * Of two nodes neither has a majority alone. With Pacemaker a pair survives the loss of either node by its fence devices
 * or by ignoring the quorum: here it needs the two-node mode for the same, or a third voter.
 */
export function withTwoNodes(config: ClusterConfig, { notes }: Source): ClusterConfig {
  const members = Object.entries(config.nodes)
    .filter(([, { kind = 'member' }]) => kind === 'member')
    .map(([name]) => nodeId(name));
  const place = notes.at(undefined, 'options');
  if (members.length !== 2) return config;
  const { options, fencing } = config;
  const devices = fencing?.devices.filter(({ agent }) => agent !== messageAgent) ?? [];
  const lack = twoNodeLack({ ...config, fencing: fencing && { ...fencing, devices } }, members);
  if (options.takeover === 'fencing' && lack === undefined) {
    place.adapted(
      'two nodes, each with a fence device: when one is lost, the other goes on once the device says that it is off',
    );
    return { ...config, options: { ...options, twoNode: true, onLeaseLost: 'keep' } };
  }
  const missing = lack === undefined ? 'fencing is off' : twoNodeLackText(lack);
  place.adapted(
    `two nodes, of which one votes: when that one is lost, the other stops everything and waits (${missing}). ` +
      'To survive either loss: a small third machine with `role: witness`, or a fence device for each node with `two-node: true`',
  );
  return config;
}
