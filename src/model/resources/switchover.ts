import { sortedTexts } from '../../base/order.ts';
import type { ClusterConfig, ResourceConfig } from '../config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import { SWITCHOVER_LEVEL } from '../levels.ts';
import { type ClusterStatus, works } from '../status.ts';
import { chainTo } from './resource-settings.ts';
import { primitivesOf } from './resources.ts';

/** Whether a move of this resource is a switchover. */
export function switchesOver(resource: ResourceConfig | undefined, level: number = 1): boolean {
  return level >= SWITCHOVER_LEVEL && resource?.kind === 'clone' && resource.promotable?.max === 1;
}

/** The nodes with a working copy of a clone, by its role. Undefined: a move of the resource is no switchover. */
export function switchoverNodes(
  { resources }: Pick<ClusterConfig, 'resources'>,
  { instances, members, level }: ClusterStatus,
  resource: ResourceId,
): Readonly<Record<'promoted' | 'others', readonly NodeId[]>> | undefined {
  const clone = chainTo(resources, resource).at(-1);
  if (clone === undefined || !switchesOver(clone, level)) return undefined;
  const [first] = primitivesOf(clone);
  const copies = instances.filter(
    (it) =>
      primitiveOf(it.instance) === first?.id &&
      works(it) &&
      members.some(({ node, presence }) => node === it.node && presence === 'joined'),
  );
  const having = (role: string): readonly NodeId[] =>
    sortedTexts(new Set(copies.filter((it) => it.role === role).map(({ node }) => node)));
  return { promoted: having('promoted'), others: having('started') };
}
