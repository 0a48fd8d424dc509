import { SocketAddress } from 'node:net';
import { addressBytes } from '../../model/network/networks.ts';
import { families } from './socket-calls.ts';

/** The 4 or 16 bytes of an IP address. Throws if the text is none. */
export function ipBytes(address: string): Buffer {
  const bytes = addressBytes(address);
  if (bytes === undefined) throw new Error(`${address} is not an IP address`);
  return Buffer.from(bytes);
}

/** In the spelling of ip(8). Throws a `RangeError` unless there are 4 or 16 bytes. */
export function ipText(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.');
  if (bytes.length !== 16) throw new RangeError(`${bytes.length} bytes are no IP address`);
  const address = bytes.toString('hex').replace(/(.{4})(?!$)/g, '$1:');
  return new SocketAddress({ address, family: 'ipv6' }).address;
}

/** The last address of an IPv4 network. */
export function broadcastOf(address: string, prefix: number): string {
  const bytes = ipBytes(address);
  bytes.writeUInt32BE((bytes.readUInt32BE() | (2 ** (32 - prefix) - 1)) >>> 0);
  return ipText(bytes);
}

export function familyOf(address: string): number {
  return address.includes(':') ? families.ipv6 : families.ipv4;
}

export function macBytes(mac: string): Buffer {
  return Buffer.from(mac.replaceAll(':', ''), 'hex');
}

export function macText(bytes: Buffer): string {
  return bytes.toString('hex').replace(/(..)(?!$)/g, '$1:');
}

/** The Internet checksum (RFC 1071) of an even number of bytes. */
export function internetChecksum(bytes: Buffer): number {
  let sum = 0;
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return sum ^ 0xffff;
}
