import { isIpv4, isIpv6 } from './ip-address.ts';

export interface AddressPort {
  readonly address: string;
  readonly port: number;
}

/** Reads `192.0.2.31:389` or `[2001:db8::1]:389`. Undefined: it is something else, or has no port and there is no usual one. */
export function readAddressPort(text: string, usualPort = 0): AddressPort | undefined {
  const match = /^\[([^\]]+)\](?::(\d{1,5}))?$/.exec(text) ?? /^([^:]+)(?::(\d{1,5}))?$/.exec(text);
  const address = match?.[1] ?? text;
  const port = match?.[2] === undefined ? usualPort : Number(match[2]);
  const isRight = (isIpv4(address) || isIpv6(address)) && port > 0 && port < 65_536;
  return isRight ? { address, port } : undefined;
}

/** `192.0.2.31:389`, `[2001:db8::1]:389`; without a port only the address. */
export function addressText({ address, port }: AddressPort): string {
  if (port === 0) return address;
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}
