import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { isFloatingAddress, keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import { featureModels } from '../../../model/feature-model.ts';
import {
  type Floating,
  floatingOf,
  healthChecks,
  placedWith,
} from '../../../model/health/health-checks.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { DECLARED_LEVEL } from '../../../model/levels.ts';
import { readAddressPort } from '../../../model/network/address-port.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { type Place, PORTS_MAX } from '../model.ts';

/** A resource that is placed with floating addresses, and has no `health` that asks a port. */
export interface WatchedServer {
  readonly primitive: PrimitiveConfig;
  /** In the order in which `health` chooses among them. */
  readonly floating: readonly Floating[];
  /** The resource whose `health` checks it by a command or a socket. */
  readonly checkedBy?: ResourceId | undefined;
  /** Its ports, if a feature declares them and monitors the server. Other nodes then ask only whether the way to them is open. */
  readonly declared?: readonly Place[] | undefined;
}

type Servers = ReadonlyMap<ResourceId, WatchedServer>;

/** Made once for each configuration, which never changes. */
const known = new WeakMap<ClusterConfig, { readonly all: Servers; readonly undeclared: Servers }>();

export function watchedServers({
  config,
  level,
}: {
  readonly config: ClusterConfig | undefined;
  readonly level: number;
}): Servers {
  if (config === undefined || config.options.watchPorts === false) return new Map();
  let found = known.get(config);
  if (found === undefined) {
    const all = serversIn(config);
    found = { all, undeclared: new Map([...all].filter(([, it]) => it.declared === undefined)) };
    known.set(config, found);
  }
  return level < DECLARED_LEVEL ? found.undeclared : found.all;
}

function serversIn(config: ClusterConfig): Servers {
  const others = new Set(
    healthChecks(config).flatMap(({ server, form }) => ('port' in form ? server : [])),
  );
  const ports = new Map(featureModels.flatMap((feature) => feature.ports?.(config) ?? []));
  const withAddresses = config.resources.filter((top) => floatingOf([top]).length > 0);
  const tops = new Set(withAddresses.flatMap((top) => [top, ...placedWith(config, top)]));
  const servers = new Map<ResourceId, WatchedServer>();
  for (const top of tops) {
    const floating = floatingOf([top, ...placedWith(config, top)]);
    for (const primitive of primitivesOf(top)) {
      if (isFloatingAddress(primitive) || others.has(primitive.id)) continue;
      const isOff = chainTo([top], primitive.id).some(({ meta }) => meta.health?.check === 'off');
      const checkedBy = healthChecks(config).find(({ server }) => server === primitive.id)?.subject;
      const declared = ports
        .get(primitive.id)
        ?.flatMap((text) => placeAt(text, floating))
        .slice(0, PORTS_MAX);
      if (isOff || declared?.length === 0) continue;
      servers.set(primitive.id, { primitive, floating, checkedBy, declared });
    }
  }
  return servers;
}

/** The list is empty if the text names none of these addresses. */
function placeAt(text: string, floating: readonly Floating[]): readonly Place[] {
  const place = readAddressPort(text);
  const found = place && floating.find(({ address }) => keyOf(address) === keyOf(place.address));
  return place && found ? [{ address: found.address, port: place.port }] : [];
}
