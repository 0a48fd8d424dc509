// Where the addresses of one resource are on this host.

import type { InstanceId } from '../../model/ids.ts';
import type { Texts } from '../../model/kinds/parameters.ts';
import { addressIdentity, isLinkLocal } from '../../model/network/address-identity.ts';
import { deviceOfAddresses } from '../../model/network/virtual-mac.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { type Device, findDevice } from '../gate/devices.ts';

/** The devices without the addresses that cannot be those of a resource: the link-local ones of other networks. */
export function seenBy(parameters: Texts, devices: readonly Device[]): readonly Device[] {
  const { device: given } = parameters;
  if (given === undefined) return devices;
  const own = [findDevice(given, devices)?.name ?? given, deviceOfAddresses(parameters)];
  return devices.map((it) => ({
    ...it,
    addresses: it.addresses.filter(({ address }) => {
      const identity = addressIdentity({ address, device: it.name });
      return own.some((device) => addressIdentity({ address, device }) === identity);
    }),
  }));
}

/** An address that the agent does not follow, for its removal. Only a link-local one needs its device for that. */
export function unfollowed(
  instance: InstanceId,
  address: string,
  parameters: Texts,
  devices: readonly Device[],
): HeldAddress {
  if (!isLinkLocal(address)) return { instance, address, prefix: 32, device: 'lo' };
  const [found] = findAddresses(instance, [address], devices);
  return found ?? { instance, address, prefix: 128, device: deviceOfAddresses(parameters) ?? 'lo' };
}

/** Finds addresses on the devices that are `seenBy` their resource. An address with two prefix lengths is returned once, with that of its network. */
export function findAddresses(
  instance: InstanceId,
  addresses: readonly string[],
  devices: readonly Device[],
): readonly HeldAddress[] {
  const wanted = new Set(addresses);
  const found = new Map<string, HeldAddress>();
  for (const { name: device, addresses: present } of devices) {
    for (const { address, prefix } of present) {
      const known = found.get(address);
      if (!wanted.has(address) || (known !== undefined && known.prefix < prefix)) continue;
      found.set(address, { instance, address, prefix, device });
    }
  }
  return [...found.values()];
}

export function isThere(address: string, devices: readonly Device[]): boolean {
  return devices.some((device) => device.addresses.some((item) => item.address === address));
}
