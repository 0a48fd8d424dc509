import { cached } from '../../../base/cached.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import {
  floatingAddresses,
  isFloatingAddress,
  keyOf,
} from '../../../model/config-file/checks/check-addresses.ts';
import { floatingOf, healthChecks, placedWith } from '../../../model/health/health-checks.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { wayOf } from '../../../model/kinds/address-way.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';

/**
 * For each resource with floating addresses, all primitives that are placed with it and may serve them. A resource is missing if
 * the sockets of its host do not show whether its addresses work, or if a health check shows that better.
 */
export const addressUsers: (
  config: ClusterConfig,
) => ReadonlyMap<ResourceId, readonly PrimitiveConfig[]> = cached((config: ClusterConfig) => {
  const checked = new Set(
    healthChecks(config).map((it) => 'port' in it.form && it.floating?.resource),
  );
  const users = new Map<ResourceId, readonly PrimitiveConfig[]>();
  for (const top of config.resources.filter((it) => floatingOf([it]).length > 0)) {
    const near = [top, ...placedWith(config, top)].flatMap(primitivesOf);
    const servers = near.filter((it) => !isFloatingAddress(it));
    if (servers.some(needsNoSocket)) continue;
    for (const { id, parameters } of primitivesOf(top).filter(isFloatingAddress)) {
      // A provider may translate its address to the node's own one, and a gateway only forwards.
      const isPassedOn = wayOf(parameters)?.followsLater || settingsOf(config, id).keepConnections;
      if (!isPassedOn && !checked.has(id)) users.set(id, servers);
    }
  }
  return users;
});

/** NAT takes the clients to the published ports of a container. */
function needsNoSocket({ agent, parameters }: PrimitiveConfig): boolean {
  return kindOf(agent).hasOwnNetwork?.(parameters) === true;
}

/** All floating addresses of the cluster, by `keyOf`. */
export const floatingKeys: (config: ClusterConfig) => ReadonlySet<string> = cached(
  (config: ClusterConfig) => new Set(floatingAddresses(config).map((it) => keyOf(it.address))),
);
