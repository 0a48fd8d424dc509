import { type AddressPort, readAddressPort } from '../../../model/network/address-port.ts';
import { type FarmConfig, readListener } from '../model.ts';
import { type FarmServer, serverName } from './wanted-servers.ts';

/** All that the balancer of a farm with `mode: udp` must know. Its file has this as JSON. */
export interface UdpPlan extends Pick<FarmConfig, 'algorithm' | 'check' | 'drainMs' | 'connectMs'> {
  readonly farm: string;
  readonly listeners: readonly AddressPort[];
  readonly alsoTcp: boolean;
  /** Back ends see the address of the client instead of that of the balancer. */
  readonly keepsSource: boolean;
  readonly servers: readonly UdpServer[];
}

export interface UdpServer extends Pick<FarmServer, 'name' | 'share'> {
  /** It gets clients only while no other one works. */
  readonly isFallback?: true;
}

export function udpPlan(farm: FarmConfig, servers: readonly UdpServer[]): UdpPlan {
  const { name, algorithm, check, drainMs, connectMs } = farm;
  const fallbacks = farm.fallback
    .flatMap((text) => readAddressPort(text) ?? [])
    .map((address): UdpServer => ({ name: serverName(address), share: 1, isFallback: true }))
    .filter((fallback) => !servers.some((server) => server.name === fallback.name));
  return {
    farm: name,
    algorithm,
    check,
    drainMs,
    connectMs,
    listeners: farm.listen
      .flatMap((text) => readListener(text) ?? [])
      .map(({ host, port }) => ({ address: host, port })),
    alsoTcp: farm.alsoTcp === true,
    keepsSource: farm.clientAddress === 'source',
    servers: [...servers.map(({ name, share }) => ({ name, share })), ...fallbacks],
  };
}

/** The reverse of `serverName`. */
export function serverAddress(name: string): AddressPort {
  const colon = name.lastIndexOf(':');
  return { address: name.slice(0, colon), port: Number(name.slice(colon + 1)) };
}
