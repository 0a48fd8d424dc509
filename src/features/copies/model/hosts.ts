import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { ClusterStatus } from '../../../model/status.ts';

export interface Around {
  readonly config: Pick<ClusterConfig, 'nodes'>;
  readonly status: Pick<ClusterStatus, 'members' | 'instances' | 'orders'>;
}

/** The nodes that may have a copy. */
export function hostsOf({ config, status }: Around): readonly NodeId[] {
  return status.members
    .filter(
      ({ node, isSharedWitness }) => !isSharedWitness && config.nodes[node]?.role !== 'witness',
    )
    .map(({ node }) => node);
}

export function isJoined(node: NodeId, { status }: Pick<Around, 'status'>): boolean {
  return status.members.some((it) => it.node === node && it.presence === 'joined');
}
