import { sortedTexts } from '../../base/order.ts';
import { beyondLease } from '../agents/beyond-lease.ts';
import type { ClusterConfig, PrimitiveConfig } from '../config.ts';
import { mayOverlap } from '../fencing/takeover-needs.ts';
import type { ResourceId } from '../ids.ts';
import { chainTo, settingsOf } from '../resources/resource-settings.ts';
import { warmGroupOf } from '../resources/warm-standby.ts';

type Resources = Pick<ClusterConfig, 'resources'>;

/**
 * Those of the resources that a node runs which continue after the end of its lease, although they must not run twice.
 * @param keeps resources that may continue without a lease
 */
export function outlasting(
  config: Resources,
  running: readonly PrimitiveConfig[],
  keeps: readonly ResourceId[] = [],
): readonly ResourceId[] {
  const left = running
    .filter((primitive) => keeps.includes(primitive.id) || beyondLease(primitive) !== undefined)
    .filter(({ id }) => mustRunOnce(config, id));
  return sortedTexts(new Set(left.map(({ id }) => id)));
}

/** Whether two nodes must not run a resource: true for all except interchangeable copies of clones. */
export function mustRunOnce({ resources }: Resources, id: ResourceId): boolean {
  if (warmGroupOf({ resources }, id) !== undefined) return false;
  return chainTo(resources, id).every(
    (part) => part.kind !== 'clone' || part.unique === true || part.promotable !== undefined,
  );
}

/** Whether a second owner does no harm, or its settings accept one. */
export function mayRunTwice(
  config: Pick<ClusterConfig, 'resources' | 'defaults'>,
  id: ResourceId,
  level: number | undefined,
): boolean {
  const settings = settingsOf(config, id);
  return !mustRunOnce(config, id) || mayOverlap(settings, level) || !!settings.acceptSplitBrain;
}
