import type { ClusterConfig } from '../../model/config.ts';
import type { ResourceId } from '../../model/ids.ts';
import { unstoppable } from '../../model/lease/unstoppable.ts';

/** New resources that two nodes may run after a network partition, one line each with the way out. */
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
        `${resource}: ${why}, and the end of the lease does not stop it: after a network partition two nodes may run it (split brain); ` +
        `${better}add a fence device, or accept it with accept-split-brain: true`
      );
    });
}
