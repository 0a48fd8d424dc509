import type { ClusterConfig } from '../config.ts';
import { type FenceDevice, KDUMP_AGENT, levelsFor } from '../fencing/fencing.ts';
import type { NodeId } from '../ids.ts';

/**
 * Fence agents that do not switch the power off: they cut the network or the storage, or do nothing. Such a node keeps
 * its state and could also continue alone (docs/dev/model, T4).
 */
const powerlessAgents: ReadonlySet<string> = new Set([
  'fence_brocade',
  'fence_cisco_mds',
  'fence_dummy',
  'fence_heuristics_ping',
  'fence_ifmib',
  'fence_kdump',
  'fence_mpath',
  'fence_sanbox2',
  'fence_scsi',
]);

/** Whether the fence agent switches the power off, judged by its name. */
export function cutsPower({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return !powerlessAgents.has(agent.slice(agent.lastIndexOf('/') + 1));
}

/** `fence_kdump` succeeds only when the kernel of the node has crashed: its state is gone, as without power. */
function seesCrash({ agent }: Pick<FenceDevice, 'agent'>): boolean {
  return agent.slice(agent.lastIndexOf('/') + 1) === KDUMP_AGENT;
}

/** Why two nodes cannot fence each other; undefined where they can. */
export type TwoNodeLack =
  /** There are more or fewer nodes. */
  | { readonly kind: 'not-two'; readonly count: number }
  /** One of them must not vote, or runs nothing. */
  | { readonly kind: 'role'; readonly node: NodeId }
  /** No device that the other one can run takes this node's power. */
  | { readonly kind: 'no-device'; readonly node: NodeId };

/** What the two-node mode still lacks for these nodes. */
export function twoNodeLack(
  { nodes, fencing }: Pick<ClusterConfig, 'nodes' | 'fencing'>,
  members: readonly NodeId[],
): TwoNodeLack | undefined {
  if (members.length !== 2) return { kind: 'not-two', count: members.length };
  for (const node of members) {
    const role = nodes[node]?.role ?? 'auto';
    if (role === 'learner' || role === 'witness') return { kind: 'role', node };
    const other = members.find((member) => member !== node);
    const canRun = ({ runners }: FenceDevice): boolean =>
      other !== undefined && (runners === undefined || runners.includes(other));
    const levels = levelsFor(fencing, node).filter((level) => level.length > 0);
    const isUsable = levels.some((level) => level.every(canRun) && level.some(cutsPower));
    const isPower = levels.every((level) => level.some(cutsPower) || level.some(seesCrash));
    if (!isUsable || !isPower) return { kind: 'no-device', node };
  }
  return undefined;
}

export function twoNodeLackText(lack: TwoNodeLack): string {
  switch (lack.kind) {
    case 'not-two':
      return `the two-node mode is for two nodes, but the cluster has ${lack.count}`;
    case 'role':
      return `${lack.node} is a learner or a witness: in the two-node mode both vote and run resources`;
    case 'no-device':
      return `the other node has no fence device that can power off ${lack.node}`;
  }
}
