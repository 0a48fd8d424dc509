import { isIpv4, isIpv6 } from './ip-address.ts';
import { networkOf, parseNetwork } from './networks.ts';

/** An IP address of this host. */
export interface HostAddress {
  readonly device: string;
  readonly address: string;
}

const loopback = ['127.0.0.1', '::1'];
/** Addresses of one link only (RFC 4291): clients could use them only with the name of their own device. */
const linkLocal = /^fe[89ab]/i;

/**
 * The addresses on which a server listens now: those of the host that a list of addresses, networks and devices names, and
 * always the loopback ones. `0.0.0.0` and `::` stand for all, so nothing else is listed with them.
 */
export function listenAddresses(
  listen: readonly string[],
  present: readonly HostAddress[],
): readonly string[] {
  const all = listen.filter((item) => item === '::' || item === '0.0.0.0');
  if (all.includes('::')) return ['::'];
  const named = present.filter(
    (own) => !linkLocal.test(own.address) && listen.some((item) => names(item, own)),
  );
  const own = present.filter(({ address }) => loopback.includes(address));
  const found = [...new Set([...own, ...named].map(({ address }) => address))];
  return all.length === 0 ? found : [...all, ...found.filter((address) => !isIpv4(address))];
}

/** Whether a text can name addresses: it is one, a network, or the name of a device. */
export function isListenName(text: string): boolean {
  if (text.includes('/')) return parseNetwork(text) !== undefined;
  if (isIpv4(text) || isIpv6(text)) return true;
  // As Linux names devices; a mistyped address is none.
  return /^[^\s/:]{1,15}$/.test(text) && !/^[\d.]+$/.test(text);
}

function names(item: string, { device, address }: HostAddress): boolean {
  if (item === device || item === address) return true;
  const network = item.includes('/') ? parseNetwork(item) : undefined;
  if (network === undefined || isIpv4(item.split('/')[0] ?? '') !== isIpv4(address)) return false;
  return networkOf(address, Number(network.split('/')[1])) === network;
}
