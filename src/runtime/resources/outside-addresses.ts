import { isIP, isIPv4 } from 'node:net';
import type { Seeking } from '../../model/outside.ts';
import { type Device, type DeviceAddress, findDevice, isFloating } from '../gate/devices.ts';

/** Addresses of a resource that are set on this host, and not by the heart. */
export interface OutsideAddresses {
  readonly addresses: readonly string[];
  /** Why the resource does not run as configured; undefined: it does. */
  readonly obstacle: string | undefined;
}

/**
 * Finds floating addresses that another program has set, or that the cluster has released. Undefined: there is none, or one is
 * the host's own, which the cluster neither sets nor removes.
 * @param givenDevice the parameter `device`
 */
export function outsideAddresses(
  wanted: readonly string[],
  givenDevice: string | undefined,
  devices: readonly Device[],
  seeks: Seeking,
): OutsideAddresses | undefined {
  // An address on the loopback device is for a balancer in front of the host, unless the resource names that device.
  const meant = devices.filter(({ isLoopback, name }) => !isLoopback || name === givenDevice);
  const found = meant.flatMap((device) =>
    device.addresses
      .filter((form) => wanted.includes(form.address) && (seeks.isDisarmed || !isFloating(form)))
      .map((form) => ({ device, form })),
  );
  if (found.length === 0) return undefined;
  if (found.some(({ device, form }) => isOfHost(form, device, wanted, seeks))) return undefined;
  const addresses = [...new Set(found.map(({ form }) => form.address))];
  const missing = wanted.find((address) => !addresses.includes(address));
  const name = givenDevice && (findDevice(givenDevice, devices)?.name ?? givenDevice);
  const misplaced = found.find(({ device }) => device.name !== (name ?? device.name));
  const obstacle =
    missing === undefined
      ? misplaced && `${misplaced.form.address} is on ${misplaced.device.name}, not on ${name}`
      : `${missing} is not set`;
  return { addresses, obstacle };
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
    ({ address, scope }) => isIP(address) === isIP(form.address) && scope !== 'link',
  );
  // The kernel lists the oldest IPv4 address first.
  const own = isIPv4(form.address) ? family.slice(0, 1) : family;
  return isLoopback || own.every(({ address }) => wanted.includes(address));
}
