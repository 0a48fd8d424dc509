import { textHash } from '../../base/text-hash.ts';
import type { Texts } from '../kinds/parameters.ts';
import { readAddressList } from './address-list.ts';
import { addressBytes } from './networks.ts';

/** The MAC address that moves with a floating address, and the name of the macvlan device that has both. */
export interface VirtualMac {
  readonly mac: string;
  readonly device: string;
}

/** The same on every node, and in every version: clients remember it. Undefined: the address has the MAC address of its node. */
export function virtualMacOf(parameters: Texts): VirtualMac | undefined {
  const { mac: written, ip = '', device: parent = '' } = parameters;
  if (written === undefined) return undefined;
  const mac = written === 'virtual' ? derivedMac(ip) : written.toLowerCase();
  const name = `vmac${hexOf(digestOf(`${mac} ${parent}`)).join('')}`;
  return { mac, device: parameters['mac-device'] ?? name };
}

/** The device that has the addresses of a resource; undefined: the host finds it from their network. */
export function deviceOfAddresses(parameters: Texts): string | undefined {
  return virtualMacOf(parameters)?.device ?? parameters.device;
}

/** Why a text cannot be the MAC address of a device; undefined: it can. */
export function macFault(text: string): string | undefined {
  if (!/^[\da-f]{2}(?::[\da-f]{2}){5}$/i.test(text)) return 'is not a MAC address';
  if (Number.parseInt(text.slice(0, 2), 16) % 2 === 1) return 'is a multicast address';
  return /^[0:]+$/.test(text) ? 'is not a MAC address' : undefined;
}

/** Locally administered: 02:68 and the first IPv4 address, or 02:66 and a digest of the first IPv6 address. */
function derivedMac(ip: string): string {
  const list = readAddressList(ip);
  const [first = ''] = (typeof list === 'string' ? '' : (list[0] ?? '')).split('/');
  const bytes = [...(addressBytes(first) ?? [])];
  return hexOf(
    bytes.length === 4 ? [2, 0x68, ...bytes] : [2, 0x66, ...digestOf(String(bytes))],
  ).join(':');
}

function digestOf(text: string): readonly number[] {
  const hash = textHash(text);
  return [24, 16, 8, 0].map((shift) => (hash >>> shift) & 0xff);
}

function hexOf(bytes: readonly number[]): readonly string[] {
  return bytes.map((byte) => byte.toString(16).padStart(2, '0'));
}
