import { isIPv4, isIPv6 } from 'node:net';
import { cached } from '../../base/cached.ts';
import type { InstanceId } from '../../model/ids.ts';
import { readAddressList } from '../../model/network/address-list.ts';
import { networkOf } from '../../model/network/networks.ts';
import { virtualMacOf } from '../../model/network/virtual-mac.ts';
import { parseDuration } from '../../model/text/duration.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { type Device, findDevice, isFloating } from '../gate/devices.ts';

/** The parameters of a resource of class `address`, for this host. */
export interface AddressParameters {
  readonly held: readonly HeldAddress[];
  /** Between two announcements while it is held; undefined: only when something has happened. */
  readonly announceMs: number | undefined;
}

/** Why a host cannot have the addresses. */
export interface AddressTrouble {
  readonly reason: string;
  /** The host lacks a network, which may come: the parameters may be right. */
  readonly mayPass: boolean;
}

/**
 * The addresses that a resource asks for: `ip` (also as IP/PREFIX, several, ranges), and `prefix` and `device`, which
 * are found from the network of this host that an address lies in.
 * @param others addresses that this node holds: they may lie in a network in which the host has none
 */
export function readAddressParameters(
  instance: InstanceId,
  parameters: Readonly<Record<string, string>>,
  devices: readonly Device[],
  others: readonly HeldAddress[] = [],
): AddressParameters | AddressTrouble {
  const announceMs = readAnnounce(parameters.announce);
  if (typeof announceMs === 'string') return wrong(announceMs);
  const list = readAddressList(parameters.ip ?? '');
  if (typeof list === 'string') return wrong(list);
  const virtual = virtualMacOf(parameters)?.device;
  const real = devices.filter(({ name }) => name !== virtual);
  const networks = {
    lit: distinctNetworks([...networksOn(real, true), ...others.flatMap(networksOfHeld)]),
    dark: distinctNetworks(networksOn(real, false)),
  };
  const held: HeldAddress[] = [];
  for (const ip of list) {
    const found = findPlace(instance, { ...parameters, ip }, devices, networks);
    if ('reason' in found) return found;
    held.push(withDevice(found, parameters));
  }
  return { held, announceMs };
}

/** The address with its label, and on the device of its virtual MAC. */
function withDevice(held: HeldAddress, parameters: Readonly<Record<string, string>>): HeldAddress {
  const { label } = parameters;
  const labelled = label === undefined ? held : { ...held, label };
  const virtual = virtualMacOf(parameters);
  if (virtual === undefined) return labelled;
  const virtualMac = { mac: virtual.mac, parent: held.device };
  return { ...labelled, device: virtual.device, virtualMac };
}

/** The address on the device that has the cable, which is there also while its virtual MAC is on another node. */
export function onParent(held: HeldAddress): HeldAddress {
  return held.virtualMac === undefined ? held : { ...held, device: held.virtualMac.parent };
}

/** The interval is at most once a second: more often has no use. */
export function readAnnounce(text: string | undefined): number | undefined | string {
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 1000 && ms <= 3_600_000) return ms;
  return `announce must be a time from 1s to 1h: ${text}`;
}

function findPlace(
  instance: InstanceId,
  parameters: Readonly<Record<string, string>>,
  devices: readonly Device[],
  networks: { readonly lit: readonly Network[]; readonly dark: readonly Network[] },
): HeldAddress | AddressTrouble {
  const { ip, prefix: givenPrefix, device: givenName, via } = parameters;
  const read = readAddress(ip);
  if (typeof read === 'string') return wrong(read);
  const { address, prefix: prefixOfIp } = read;
  const bits = isIPv4(address) ? 32 : 128;
  if (prefixOfIp !== undefined && givenPrefix !== undefined && prefixOfIp !== givenPrefix) {
    return wrong(`prefix ${givenPrefix} contradicts ip ${ip}`);
  }
  const prefixText = prefixOfIp ?? givenPrefix;
  const wanted = prefixText === undefined ? undefined : readPrefix(prefixText, bits);
  if (prefixText !== undefined && wanted === undefined) {
    return wrong(`prefix must be 1 to ${bits}: ${prefixText}`);
  }
  if (givenName !== undefined && !devicePattern.test(givenName)) {
    return wrong(`device is not the name of a network device: ${givenName}`);
  }
  if (!isHostAddress(address)) return wrong(`ip cannot be a floating address: ${address}`);
  const given = givenName === undefined ? undefined : findDevice(givenName, devices);
  if (givenName !== undefined && given === undefined) {
    return { reason: `this host has no device ${givenName}`, mayPass: true };
  }
  if (via !== undefined) {
    const device = given?.name ?? 'lo';
    return { instance, address, prefix: wanted ?? bits, device, isRouted: true };
  }
  const dark = nearestNetwork(address, networks.dark, given?.name);
  const near = nearestNetwork(address, networks.lit, given?.name) ?? (given && dark);
  const device = given?.name ?? near?.device;
  if (device === undefined) {
    const reason =
      dark === undefined
        ? `no network of this host contains ${address}: set a device and a prefix`
        : `${dark.device} has no carrier, and its network contains ${address}`;
    return { reason, mayPass: true };
  }
  const prefix = wanted ?? near?.prefix;
  if (prefix === undefined) {
    const reason = `device ${givenName} has no network that contains ${address}: set a prefix`;
    return { reason, mayPass: true };
  }
  return { instance, address, prefix, device };
}

function wrong(reason: string): AddressTrouble {
  return { reason, mayPass: false };
}

/**
 * The address that the parameter `ip` names, as the kernel prints it, and its prefix if it is
 * there.
 */
export function readAddress(
  ip: string | undefined,
): { readonly address: string; readonly prefix: string | undefined } | string {
  if (ip === undefined || ip === '') return 'ip is missing';
  const [address = '', prefix, ...more] = ip.split('/');
  const isAddress = isIPv4(address) || (isIPv6(address) && !address.includes('%'));
  if (more.length > 0 || !isAddress) return `ip is not an IP address: ${ip}`;
  return { address: normalize(address), prefix };
}

/**
 * The pattern allows also another name of a device (`altname`, up to 127 characters), and the label of an address
 * (`eth0:1`).
 */
const devicePattern = /^[^\s/;]{1,127}$/;

function readPrefix(text: string, bits: number): number | undefined {
  const prefix = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  return prefix >= 1 && prefix <= bits ? prefix : undefined;
}

/** Neither loopback, multicast, unspecified nor broadcast. */
function isHostAddress(address: string): boolean {
  if (!isIPv4(address)) return !/^(::1?|ff[0-9a-f]{2}:.*)$/.test(address);
  const first = Number(address.split('.')[0]);
  return first !== 0 && first !== 127 && first < 224;
}

interface Network {
  readonly device: string;
  readonly prefix: number;
  /** The name as `networkOf` spells it. */
  readonly name: string;
}

type Place = Pick<HeldAddress, 'address' | 'prefix' | 'device'>;

/** The networks of the host's own configuration, on devices with a carrier or without. */
function networksOn(devices: readonly Device[], hasCarrier: boolean): readonly Network[] {
  const meant = devices.filter((device) => device.hasCarrier === hasCarrier && !device.isLoopback);
  return meant.flatMap(({ name: device, addresses }) =>
    ownNetworks(addresses).map((network) => ({ ...network, device })),
  );
}

/** Each of hundreds of addresses is placed by the same look at the devices, and beside all others. */
const ownNetworks = cached((addresses: Device['addresses']) =>
  addresses.filter((item) => !isFloating(item)).flatMap(networksAround),
);
const networksOfHeld = cached((held: HeldAddress) =>
  networksAround(held).map((network) => ({ ...network, device: onParent(held).device })),
);

function networksAround({
  address,
  prefix,
}: Omit<Place, 'device'>): readonly Omit<Network, 'device'>[] {
  if (prefix === 0 || prefix === (isIPv4(address) ? 32 : 128)) return [];
  return [{ prefix, name: networkOf(address, prefix) }];
}

function distinctNetworks(networks: readonly Network[]): readonly Network[] {
  return [...new Map(networks.map((it) => [`${it.name} ${it.device}`, it])).values()];
}

/** The narrowest network that holds an address, on one device or any. */
function nearestNetwork(
  address: string,
  networks: readonly Network[],
  device: string | undefined,
): Network | undefined {
  const holding = networks.filter(
    (network) =>
      (device === undefined || network.device === device) &&
      network.name.includes(':') === address.includes(':') &&
      network.name === networkOf(address, network.prefix),
  );
  return holding.reduce<Network | undefined>(
    (best, network) => (best === undefined || network.prefix > best.prefix ? network : best),
    undefined,
  );
}

/** The one spelling that the kernel prints too (RFC 5952). */
function normalize(address: string): string {
  return isIPv4(address) ? address : new URL(`http://[${address}]`).hostname.slice(1, -1);
}
