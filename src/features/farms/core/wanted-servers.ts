import { readAddressPort } from '../../../model/network/address-port.ts';
import { isIpv4, isIpv6 } from '../../../model/network/ip-address.ts';
import type { Catalog, ServiceInstance } from '../../services/model/catalog.ts';
import type { FarmConfig } from '../model.ts';

/** A back end as the balancers of a farm must have it. */
export interface FarmServer {
  /** `192.0.2.11:8080`, also for IPv6: HAProxy allows no brackets in names. Nothing else from outside is in its file. */
  readonly name: string;
  /** Share of the clients, 1 to 256; 0: it gets no new ones. */
  readonly share: number;
  /** A note for people who read the file: `web on alpha`. */
  readonly note: string | undefined;
}

/** HAProxy knows no larger one. */
const SHARE_MAX = 256;

/**
 * The back ends of a farm: those that its configuration names, and the instances of its services that clients may use now.
 * Undefined catalog: it is not known yet.
 */
export function wantedServers(
  farm: FarmConfig,
  catalog: Pick<Catalog, 'instances'> | undefined,
): readonly FarmServer[] {
  const found = new Map<string, FarmServer>();
  for (const target of farm.to) {
    const address = readAddressPort(target);
    const servers =
      address === undefined
        ? (catalog?.instances ?? [])
            .filter(({ service, status }) => service === target && status !== 'critical')
            .flatMap(ofInstance)
        : [{ name: serverName(address), share: 1, note: undefined }];
    for (const server of servers) if (!found.has(server.name)) found.set(server.name, server);
  }
  const shares = byName(Object.entries(farm.shares));
  const drained = new Set(byName(farm.drained.map((text) => [text, 0])).keys());
  const servers = [...found.values()].map((server) => ({
    ...server,
    share: shares.get(server.name) ?? server.share,
  }));
  const largest = Math.max(1, ...servers.map(({ share }) => share));
  const factor = Math.min(1, SHARE_MAX / largest);
  return servers.map((server) => ({
    ...server,
    share: drained.has(server.name) ? 0 : Math.max(1, Math.round(server.share * factor)),
  }));
}

export function serverName({
  address,
  port,
}: {
  readonly address: string;
  readonly port: number;
}): string {
  return `${address.toLowerCase()}:${port}`;
}

/** Programs may register host names: balancers do not look them up. */
function ofInstance(instance: ServiceInstance): readonly FarmServer[] {
  const { address, port, service, node, status, weights } = instance;
  if (!(isIpv4(address) || isIpv6(address)) || !Number.isInteger(port)) return [];
  if (port < 1 || port > 65_535) return [];
  const share = status === 'passing' ? weights.passing : weights.warning;
  const note = node === undefined ? service : `${service} on ${node}`;
  return [{ name: serverName(instance), share, note }];
}

function byName(entries: readonly (readonly [text: string, value: number])[]): Map<string, number> {
  return new Map(
    entries.flatMap(([text, value]) => {
      const address = readAddressPort(text);
      return address === undefined ? [] : [[serverName(address), value] as const];
    }),
  );
}
