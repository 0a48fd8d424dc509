import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { isFloatingAddress } from '../../../model/config-file/checks/check-addresses.ts';
import {
  type Floating,
  floatingOf,
  healthChecks,
  placedWith,
} from '../../../model/health/health-checks.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { balancerName } from '../../farms/model.ts';

/** A resource that is placed with floating addresses, and has no `health` that asks a port. */
export interface WatchedServer {
  readonly primitive: PrimitiveConfig;
  /** In the order in which `health` chooses among them. */
  readonly floating: readonly Floating[];
  /** The resource whose `health` checks it by a command or a socket. */
  readonly checkedBy?: ResourceId | undefined;
}

type Servers = ReadonlyMap<ResourceId, WatchedServer>;

/** Made once for each configuration, which never changes. */
const known = new WeakMap<ClusterConfig, Servers>();

export function watchedServers(config: ClusterConfig | undefined): Servers {
  if (config === undefined || config.options.watchPorts === false) return new Map();
  const found = known.get(config) ?? serversIn(config);
  known.set(config, found);
  return found;
}

function serversIn(config: ClusterConfig): Servers {
  // A balancer would pass each question on to a back end.
  const others = new Set<string>([
    ...healthChecks(config).flatMap(({ server, form }) => ('port' in form ? server : [])),
    ...(config.farms ?? []).map(({ name }) => balancerName(name)),
  ]);
  const withAddresses = config.resources.filter((top) => floatingOf([top]).length > 0);
  const tops = new Set(withAddresses.flatMap((top) => [top, ...placedWith(config, top)]));
  const servers = new Map<ResourceId, WatchedServer>();
  for (const top of tops) {
    const floating = floatingOf([top, ...placedWith(config, top)]);
    for (const primitive of primitivesOf(top)) {
      if (isFloatingAddress(primitive) || others.has(primitive.id)) continue;
      const isOff = chainTo([top], primitive.id).some(({ meta }) => meta.health?.check === 'off');
      const checkedBy = healthChecks(config).find(({ server }) => server === primitive.id)?.subject;
      if (!isOff) servers.set(primitive.id, { primitive, floating, checkedBy });
    }
  }
  return servers;
}
