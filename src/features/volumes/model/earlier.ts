/* A host may have kept a volume that the log does not know: that of a restored cluster, or one that was given up while the host was away. */

import type { ClusterConfig } from '../../../model/config.ts';
import { type NodeId, nodeId, primitiveOf } from '../../../model/ids.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { hostsOf } from '../../copies/model/hosts.ts';
import { isSurveyed, nodesRunning } from './placement.ts';
import type { Found, Volume } from './volume.ts';
import { membersOf } from './wanted.ts';

interface Around {
  readonly config: Pick<ClusterConfig, 'nodes' | 'resources'>;
  readonly status: ClusterStatus;
}

/** The nodes with an earlier volume, until it is decided which data counts. */
export function keepersOf({ earlier = {} }: Volume): readonly NodeId[] {
  return Object.keys(earlier).toSorted().map(nodeId);
}

/** The nodes on which the service runs with plain directories. */
export function plainUsers({ owner, earlier }: Volume, around: Around): readonly NodeId[] {
  const running = nodesRunning(membersOf(owner, around.config), around.status);
  return running.filter((node) => !earlier?.[node]?.isMounted);
}

/** The volume that counts if a person chooses this node; undefined: its plain directories do. */
export function earlierOn(node: NodeId, volume: Volume, around: Around): Found | undefined {
  return plainUsers(volume, around).includes(node) ? undefined : volume.earlier?.[node];
}

/** A node deletes its note when the data leaves the volume. So if exactly its own nodes have one, it has not been given up. */
export function isUndisputed(volume: Volume, around: Around): boolean {
  const keepers = keepersOf(volume);
  const all = Object.values(volume.earlier ?? {});
  const isSame = ({ id, nodes }: Found): boolean =>
    id === all[0]?.id && nodes.length === all.length && nodes.every((it) => keepers.includes(it));
  return all.length > 0 && all.every(isSame) && plainUsers(volume, around).length === 0;
}

/** Whether the working nodes have said what they have, and whether the service runs there. */
export function isHeard(volume: Volume, around: Around): boolean {
  const { members, instances } = around.status;
  const working = hostsOf(around).filter((node) =>
    members.some((it) => it.node === node && it.presence === 'joined'),
  );
  const isProbed = membersOf(volume.owner, around.config).every((id) =>
    working.every((node) =>
      instances.some((it) => it.node === node && primitiveOf(it.instance) === id),
    ),
  );
  return isProbed && isSurveyed(volume, around);
}
