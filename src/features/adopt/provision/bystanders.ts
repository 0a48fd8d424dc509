import type { ClusterConfig } from '../../../model/config.ts';
import { isFloatingAddress } from '../../../model/config-file/checks/check-addresses.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { influencesOf, reachedFrom } from '../../../model/runs/neighbours.ts';

/**
 * The actions of the former manager, such as `Move db (alpha -> bravo)`, that interrupt more than the broken services and the
 * addresses that serve only these.
 */
export function actionsOnBystanders(
  actions: readonly string[],
  broken: readonly ResourceId[],
  config: ClusterConfig,
): readonly string[] {
  const { dependents, prerequisites } = influencesOf(config);
  const addresses = allPrimitives(config)
    .filter(isFloatingAddress)
    .map(({ id }) => id);
  const useless = addresses.filter((address) => {
    const tied = [dependents, prerequisites].flatMap((edges) => [...reachedFrom([address], edges)]);
    const servers = tied.filter((id) => !addresses.includes(id));
    return servers.length > 0 && servers.every((id) => broken.includes(id));
  });
  // The action on a copy, such as `db:0`, may concern one that works, so it matches no name.
  const free = new Set<string>([...broken, ...useless]);
  return actions.filter((action) => !free.has(action.split(' ')[1] ?? ''));
}
