import { networkOf } from './networks.ts';

export interface PlacedAddress {
  /** As the kernel prints it (`plainAddress`). */
  readonly address: string;
  readonly device?: string | undefined;
}

/**
 * The key of an address in maps and comparisons (docs/dev/adr/0150). A link-local IPv6 address is another one on each device:
 * `fe80::1%eth0`. Any other is the same wherever it is. So is a link-local one whose device is not known.
 */
export function addressIdentity({ address, device }: PlacedAddress): string {
  if (device === undefined || !isLinkLocal(address)) return address;
  // A label, such as eth0:1, stands for its device.
  return `${address}%${device.split(':', 1)[0]}`;
}

/** The reverse of `addressIdentity`. */
export function placeOfIdentity(identity: string): PlacedAddress {
  const [address = '', device] = identity.split('%');
  return { address, device };
}

/** An address without a device may be on any. */
export function mayBeSameAddress(a: PlacedAddress, b: PlacedAddress): boolean {
  if (a.device === undefined || b.device === undefined) return a.address === b.address;
  return addressIdentity(a) === addressIdentity(b);
}

/** fe80::/10. Not 169.254.0.0/16: Linux answers for an IPv4 address on all devices. */
export function isLinkLocal(address: string): boolean {
  return /^fe[89ab][\da-f]:/i.test(address);
}

/** A valid `ADDRESS` or `ADDRESS/PREFIX` in the spelling of the kernel, without the prefix length. */
export function plainAddress(text: string): string {
  const [address = ''] = text.split('/');
  return address.includes(':') ? networkOf(address, 128).replace('/128', '') : address;
}
