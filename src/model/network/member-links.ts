import type { MemberAddress } from '../status.ts';
import { isIpv4, isIpv6 } from './ip-address.ts';

/** UDP and TCP port of a node, unless another is said. */
export const DEFAULT_PORT = 7400;

/** Reads `192.0.2.1`, `192.0.2.1:7400` or `[2001:db8::1]:7400`; undefined: the text is invalid. */
export function parseLinkAddress(text: string): Omit<MemberAddress, 'link'> | undefined {
  const match = /^\[([^\]]+)\](?::(\d{1,5}))?$/.exec(text) ?? /^([^:]+)(?::(\d{1,5}))?$/.exec(text);
  const host = match?.[1] ?? text;
  const port = match?.[2] === undefined ? DEFAULT_PORT : Number(match[2]);
  const isRight = (isIpv4(host) || isIpv6(host)) && port > 0 && port < 65_536;
  return isRight ? { host, port } : undefined;
}

/** The shortest text that `parseLinkAddress` reads as this. */
export function linkAddressText({ host, port }: Omit<MemberAddress, 'link'>): string {
  if (port === DEFAULT_PORT) return host;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Number of a path in datagrams: the recorded one, or else its place in the node's list. */
export function linkNumber(addresses: readonly MemberAddress[], at: number): number {
  return addresses[at]?.number ?? at;
}

/**
 * Gives each path the number that the other nodes have for it, and a new one a number that no path has: datagrams name
 * their path by it, so it must be the same on all nodes, whatever paths each of them has.
 */
export function numberLinks(
  links: readonly MemberAddress[],
  others: readonly (readonly MemberAddress[])[],
): readonly MemberAddress[] {
  const numbers = new Map<string, number>();
  for (const addresses of others) {
    for (const [at, { link }] of addresses.entries()) {
      if (!numbers.has(link)) numbers.set(link, linkNumber(addresses, at));
    }
  }
  return links.map(({ link, host, port }, at) => {
    const taken = new Set(numbers.values());
    const free = taken.has(at) ? firstFree(taken) : at;
    const number = numbers.get(link) ?? free;
    numbers.set(link, number);
    return number === at ? { link, host, port } : { link, host, port, number };
  });
}

/** Puts addresses in the place of those on the same paths; new paths come last. */
export function withAddresses(
  present: readonly MemberAddress[],
  changed: readonly MemberAddress[],
): readonly MemberAddress[] {
  const replaced = present.map((old) => changed.find(({ link }) => link === old.link) ?? old);
  const added = changed.filter(({ link }) => !present.some((old) => old.link === link));
  return [...replaced, ...added];
}

export function sameAddress(a: MemberAddress, b: MemberAddress): boolean {
  return a.link === b.link && a.host === b.host && a.port === b.port;
}

function firstFree(taken: ReadonlySet<number>): number {
  let number = 0;
  while (taken.has(number)) number += 1;
  return number;
}
