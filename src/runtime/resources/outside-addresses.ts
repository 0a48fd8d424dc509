import { isIP, isIPv4 } from 'node:net';
import type { Seeking } from '../../model/lease/outside.ts';
import { isLinkLocal } from '../../model/network/address-identity.ts';
import { type Device, type DeviceAddress, findDevice, isFloating } from '../gate/devices.ts';

/** Addresses of a resource that are set on this host, and not by the heart. */
export interface OutsideAddresses {
  readonly addresses: readonly string[];
  /** Why the resource does not run as configured; undefined: it does. */
  readonly obstacle: string | undefined;
}

/** The virtual MAC and the label that the resource has. */
interface Marks {
  readonly mac?: string | undefined;
  readonly label?: string | undefined;
}

/**
 * Finds floating addresses that another program has set, or that the cluster has released. Undefined: there is none, or one is
 * the host's own, which the cluster neither sets nor removes.
 * @param givenDevice the parameter `device`, or the device of the virtual MAC
 */
export function outsideAddresses(
  wanted: readonly string[],
  givenDevice: string | undefined,
  devices: readonly Device[],
  seeks: Seeking,
  marks: Marks = {},
): OutsideAddresses | undefined {
  // An address on the loopback device is for a balancer in front of the host, unless the resource names that device.
  const meant = devices.filter(({ isLoopback, name }) => !isLoopback || name === givenDevice);
  const found = meant.flatMap((device) =>
    device.addresses
      .filter((form) => wanted.includes(form.address) && (seeks.isDisarmed || !isFloating(form)))
      .map((form) => ({ device, form })),
  );
  if (found.length === 0) return undefined;
  // The device of a virtual MAC has no address of the host.
  const others = found.filter(({ device }) => marks.mac === undefined || device.mac !== marks.mac);
  if (others.some(({ device, form }) => isOfHost(form, device, wanted, seeks))) return undefined;
  const addresses = [...new Set(found.map(({ form }) => form.address))];
  const missing = wanted.find((address) => !addresses.includes(address));
  const name = givenDevice && (findDevice(givenDevice, devices)?.name ?? givenDevice);
  const misplaced = found.find(({ device }) => device.name !== (name ?? device.name));
  const obstacle =
    missing === undefined
      ? misplaced && `${misplaced.form.address} is on ${misplaced.device.name}, not on ${name}`
      : `${missing} is not set`;
  const [unlike] = found.flatMap(({ device, form }) => differenceOf(form, device, marks) ?? []);
  return { addresses, obstacle: obstacle ?? unlike };
}

/** The kernel changes neither of these while the address is set. */
function differenceOf(
  form: DeviceAddress,
  device: Device,
  { mac, label }: Marks,
): string | undefined {
  if (mac !== undefined && device.mac !== mac) {
    return `${form.address} has the MAC address ${device.mac}, not ${mac}`;
  }
  const isOther = label !== undefined && form.label !== undefined && form.label !== label;
  return isOther ? `${form.address} has the label ${form.label}, not ${label}` : undefined;
}

/** An address of a link or from DHCP. In an armed cluster also one without which its device would have none. */
function isOfHost(
  form: DeviceAddress,
  { addresses, isLoopback }: Device,
  wanted: readonly string[],
  { links, isDisarmed }: Seeking,
): boolean {
  if (isFloating(form)) return false;
  if (links.includes(form.address) || form.lifetimeS !== undefined) return true;
  if (isDisarmed) return false;
  const family = addresses.filter(
    ({ address, scope }) =>
      isIP(address) === isIP(form.address) && (scope !== 'link' || isLinkLocal(form.address)),
  );
  // The kernel lists the oldest IPv4 address first.
  const own = isIPv4(form.address) ? family.slice(0, 1) : family;
  return isLoopback || own.every(({ address }) => wanted.includes(address));
}
