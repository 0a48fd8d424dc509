import { closeSync, readFileSync } from 'node:fs';
import { ipBytes } from './address-bytes.ts';
import { inNamespace } from './libc.ts';
import { openSocket, setOption } from './socket-calls.ts';

const IPPROTO_IP = 0;
const IP_MULTICAST_IF = 32;

/**
 * Those of the addresses that this host has at this very moment, for a caller that must act before anything else can happen.
 * The test for IPv4 is IP_MULTICAST_IF, because bind(2) accepts any address with `ip_nonlocal_bind`.
 */
export function presentAmong(
  addresses: readonly string[],
  device: string,
  namespace?: string,
): ReadonlySet<string> {
  const [ipv4, ipv6] = [false, true].map((is) => addresses.filter((it) => it.includes(':') === is));
  const listed = ipv6?.length ? inNamespace(namespace, () => ipv6On(device)) : [];
  const socket = openSocket('ipv4', 'datagram', 0, namespace);
  try {
    return new Set([
      ...(ipv4 ?? []).filter((it) => setOption(socket, IPPROTO_IP, IP_MULTICAST_IF, ipBytes(it))),
      ...(ipv6 ?? []).filter((it) => listed.includes(ipBytes(it).toString('hex'))),
    ]);
  } finally {
    closeSync(socket);
  }
}

function ipv6On(device: string): readonly string[] {
  const lines = readFileSync('/proc/thread-self/net/if_inet6', 'latin1').split('\n');
  return lines.filter((line) => line.endsWith(` ${device}`)).map((line) => line.slice(0, 32));
}
