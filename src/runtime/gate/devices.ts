import { isIP } from 'node:net';

export interface DeviceAddress {
  readonly address: string;
  readonly prefix: number;
  /** IPv4: another address of the same network is older, and is the source of what the host sends. */
  readonly isSecondary: boolean;
  /** IPv6: the kernel still checks that no other host has it. */
  readonly isTentative: boolean;
  /** The time until the kernel removes it; undefined: never. */
  readonly lifetimeS: number | undefined;
  /** The time until it is deprecated; undefined: never. */
  readonly preferredS: number | undefined;
  readonly broadcast: string | undefined;
  readonly scope: string;
  /** IPv4: `eth0:1`, or the name of the device. */
  readonly label: string | undefined;
}

/** A network device of this host. */
export interface Device {
  readonly name: string;
  /** Alternative names (`altname` of ip(8)). */
  readonly otherNames: readonly string[];
  readonly isLoopback: boolean;
  /** The device is switched on. */
  readonly isUp: boolean;
  readonly hasCarrier: boolean;
  readonly addresses: readonly DeviceAddress[];
  readonly mac?: string | undefined;
  /** The device below a macvlan or a VLAN. */
  readonly parent?: string | undefined;
}

/** The device that people mean by a name: its own, another one (`enp1s0`), or the label of an address (`eth0:1`). */
export function findDevice(name: string, devices: readonly Device[]): Device | undefined {
  const [beforeColon] = name.split(':', 1);
  return (
    devices.find((device) => device.name === name || device.otherNames.includes(name)) ??
    devices.find((device) => device.name === beforeColon)
  );
}

/** A renewal is for a second, before a restart of the heart for up to `detect.max`. */
const floatingLifetimeMaxS = 60;
const floatingPreferredMaxS = 1;

/**
 * Whether the cluster has set an address: it lives for a short time, and is preferred for a second at most.
 * Others live for ever or longer (DHCP), and are preferred for nearly as long.
 */
export function isFloating({
  lifetimeS,
  preferredS,
}: Pick<DeviceAddress, 'lifetimeS' | 'preferredS'>): boolean {
  return (
    lifetimeS !== undefined &&
    lifetimeS <= floatingLifetimeMaxS &&
    preferredS !== undefined &&
    preferredS <= floatingPreferredMaxS
  );
}

/**
 * Whether the device of a floating address has an address of the host's own configuration in the same family. Link-local
 * ones do not count: the kernel sets them by itself.
 */
export function hasOwnAddress(
  { address, device: name }: { readonly address: string; readonly device: string },
  devices: readonly Device[],
): boolean {
  const family = isIP(address);
  const addresses = findDevice(name, devices)?.addresses ?? [];
  return addresses.some(
    (it) => isIP(it.address) === family && it.scope !== 'link' && !isFloating(it),
  );
}
