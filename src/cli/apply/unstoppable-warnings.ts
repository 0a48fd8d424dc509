import type { ClusterConfig } from '../../model/config.ts';
import type { ResourceId } from '../../model/ids.ts';
import { unstoppable } from '../../model/lease/unstoppable.ts';

/** New resources that cannot fail over without a person, one line each with the way out. */
export function unstoppableWarnings(
  config: ClusterConfig,
  fresh: ReadonlySet<ResourceId>,
): readonly string[] {
  const hasDevice = (config.fencing?.devices.length ?? 0) > 0;
  return unstoppable(config, hasDevice)
    .filter(({ resource }) => fresh.has(resource))
    .map(({ resource, why, instead }) => {
      const better = instead === undefined ? '' : `use ${instead}, `;
      return (
        `${resource} has no automatic failover: ${why}, and a node that is cut off cannot stop it, so it waits for holdfast fence confirm; ` +
        `${better}add a fence device, or set accept-split-brain: true if it may run twice`
      );
    });
}
